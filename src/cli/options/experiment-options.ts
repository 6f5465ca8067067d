import { InvalidArgumentError, Option, type Command } from "commander";
import { err, InvalidInputError, ok, type InputError, type Result } from "../../base/index.ts";
import {
  FACTOR_FORMS,
  parseFactorValues,
  resolveFactors,
  type Factor,
  type SweepSource,
} from "../../experiments/index.ts";
import { parseDurationFlag } from "./limits.ts";
import { workersOption } from "./precision-options.ts";
import { unusedFlags } from "./common.ts";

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

// The flags that select where the jobs of an experiment run.

export interface ExecutorFlags {
  /** Number of local worker threads. Ignored if `redis` is set. */
  readonly workers: number;
  readonly redis?: string;
}

/** Adds `--workers` and `--redis`, which exclude each other. */
export function addExecutorOptions(command: Command): void {
  command
    .addOption(workersOption())
    .addOption(redisOption("Send the runs to `lightcone worker` processes through this Redis server"))
    .hook("preAction", () => {
      const unused = unusedFlags(command, {
        workers:
          command.opts<ExecutorFlags>().redis !== undefined &&
          "with --redis, each `lightcone worker` sets its own number of threads",
      });
      if (unused.length > 0) throw new InvalidInputError(unused);
    });
}

export function redisOption(description: string): Option {
  return new Option("--redis <url>", description).argParser(parseRedisUrl);
}

function parseRedisUrl(text: string): string {
  if (URL.canParse(text) && /^rediss?:\/\/[^/]/.test(text)) return text;
  throw new InvalidArgumentError("expected a URL such as redis://127.0.0.1 or redis://host:6379");
}
