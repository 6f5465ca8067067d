import { InvalidArgumentError, Option } from "commander";
import { parseValueList, VALUES_FORMS } from "../../experiments/index.ts";

/** The `--set path=value` arguments, in command-line order. */
export type Settings = readonly (readonly [path: string, value: string])[];

export function settingsOption(description = "Set a parameter or scenario path; repeatable"): Option {
  return new Option("--set <path=value>", description)
    .argParser<Settings>((text, before) => [...(before ?? []), parseSetting(text)])
    .default([], "none");
}

/** Splits a setting such as `network.loss=0.1` at the first `=`. */
export function parseSetting(text: string): readonly [string, string] {
  const [path, value] = splitAssignment(text);
  if (path === "" || value === undefined)
    throw new InvalidArgumentError("expected path=value, such as network.loss=0.1");
  return [path, value];
}

/** Parses `latency=1ms,2ms` or `latency=log(1ms..1s, 4)` into a path and its values. */
export function parseVariation(text: string): readonly [string, readonly string[]] {
  const [path, values] = parseVaried(text);
  const read = parseValueList(values);
  if (!read.ok) throw new InvalidArgumentError(`${read.error}; ${VARIED_FORMS}`);
  return [path, read.value];
}

const VARIED_FORMS = `expected a form such as ${VALUES_FORMS.map((form) => `name=${form.replace(/ /g, "")}`).join(" ")}`;

/** Splits a `--vary` argument into a path and its unparsed values. */
export function parseVaried(text: string): readonly [path: string, values: string] {
  const [path, values] = splitAssignment(text);
  if (path === "" || values === undefined || values === "")
    throw new InvalidArgumentError(
      `${path === "" ? "the parameter name is missing" : "no values are given"}; ${VARIED_FORMS}`,
    );
  return [path, values];
}

function splitAssignment(text: string): readonly [string, string | undefined] {
  const equals = text.indexOf("=");
  return equals < 0 ? [text, undefined] : [text.slice(0, equals).trim(), text.slice(equals + 1).trim()];
}
