/** The engine words its errors for the CLI. This module rewords them for callers of the library. */
import { InvalidInputError, type InputError } from "../base/index.ts";
import { InternalError } from "../scenario/index.ts";

/**
 * Replaces the flags and shell commands in an engine error with options and function calls. Returns any other error
 * unchanged.
 *
 * @param file - The name that errors use for the caller's scenario.
 */
export function toLibraryError(error: unknown, file: string): unknown {
  if (error instanceof InvalidInputError) return new InvalidInputError(error.errors.map(withOptionNames));
  if (error instanceof InternalError) return new InternalError(error.cause, error, replayCall(error, file));
  return error;
}

/** The flags that a problem description can mention. Quoted text is the caller's input, which must not be changed. */
const QUOTED_TEXT_OR_FLAG = /"[^"]*"|--(?:set|vary|metric)\b/g;

function withOptionNames(error: InputError): InputError {
  return {
    ...error,
    file: error.file.replace(/^--[\w-]+/, optionName),
    problem: error.problem.replace(QUOTED_TEXT_OR_FLAG, (text) =>
      text.startsWith("--") ? `\`${optionName(text)}\`` : text,
    ),
  };
}

/** Returns the option that corresponds to a flag, such as `maxRuns` for `--max-runs`. */
function optionName(flag: string): string {
  if (flag === "--metric") return "metrics";
  return flag.slice(2).replace(/-(\w)/g, (_, letter: string) => letter.toUpperCase());
}

function replayCall({ file, seed, set }: InternalError, callerFile: string): string {
  // Fuzzing and shrinking run generated scenarios, which the caller cannot pass to `simulate`.
  if (file !== callerFile) return "repeat the call with the same arguments";
  const overrides = set.length === 0 ? "" : `, set: ${JSON.stringify(Object.fromEntries(set))}`;
  return `call simulate() with the same scenario and programs, and { seed: ${JSON.stringify(seed)}${overrides} }`;
}
