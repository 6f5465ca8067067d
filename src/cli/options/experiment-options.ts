import { InvalidArgumentError, Option } from "commander";
import { err, ok, type InputError, type Result } from "../../base/index.ts";
import {
  FACTOR_FORMS,
  parseFactorValues,
  resolveFactors,
  type Factor,
  type SweepSource,
} from "../../experiments/index.ts";
import { parseDurationFlag } from "./limits.ts";

/** Returns the `--vary` option for commands that sample values from a range. */
export function factorsOption(): Option {
  return new Option(
    "--vary <name=from..to>",
    `Parameter or scenario path and its range or values, such as ${FACTOR_FORMS.map((form) => `load=${form}`).join(", ")}; repeatable`,
  )
    .argParser<readonly Factor[]>((text, before) => [...(before ?? []), parseFactor(text)])
    .makeOptionMandatory();
}

function parseFactor(text: string): Factor {
  const equals = text.indexOf("=");
  const read = parseFactorValues(text.slice(0, equals).trim(), text.slice(equals + 1));
  const forms = `expected ${FACTOR_FORMS.map((form) => `name=${form}`).join(", ")}`;
  if (equals < 1) throw new InvalidArgumentError(forms);
  if (!read.ok) throw new InvalidArgumentError(`${read.error}: ${forms}`);
  return read.value;
}

/** Resolves the factors (varied parameters) against the scenario, and attributes any errors to `--vary`. */
export function factorsFor(
  source: SweepSource,
  factors: readonly Factor[],
): Result<readonly Factor[], readonly InputError[]> {
  const resolved = resolveFactors(source, factors);
  if (resolved.ok) return resolved;
  return err(resolved.error.map((error) => ({ ...error, file: error.file.replace(/^--set /, "--vary ") })));
}

/** Parses `--time-limit` as milliseconds. The value is undefined if the flag is absent. */
export function parseTimeLimit(timeLimit: string | undefined): Result<number | undefined, InputError> {
  if (timeLimit === undefined) return ok(undefined);
  const us = parseDurationFlag("--time-limit", timeLimit);
  return us.ok ? ok(us.value / 1000) : us;
}
