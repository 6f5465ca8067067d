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
  if (!(error instanceof InternalError)) return error;
  const replay = replayCall(error, file);
  const program = error.cause instanceof Error ? throwingPrograms.get(error.cause) : undefined;
  return program === undefined
    ? new InternalError(error.cause, error, replay)
    : new ProgramError(program, error, replay);
}

/** An exception in a program from `defineProgram`. Its `cause` is what the program threw. */
class ProgramError extends InternalError {
  override readonly name = "ProgramError";

  constructor(program: string, error: InternalError, replay: string) {
    super(error.cause, error, replay);
    this.message = `The program "${program}" failed: ${this.message}`;
  }
}

/** The program that threw each error. Errors are not wrapped, because the engine handles some of them by class. */
const throwingPrograms = new WeakMap<Error, string>();

/** Wraps a function of a custom program, so that `toLibraryError` reports its exceptions as that program's. */
export function attributeErrors<A extends unknown[], T>(
  program: string,
  call: (...args: A) => T,
): (...args: A) => T {
  return (...args) => {
    try {
      return call(...args);
    } catch (thrown) {
      const error = thrown instanceof Error ? thrown : new Error(String(thrown), { cause: thrown });
      throwingPrograms.set(error, program);
      throw error;
    }
  };
}

/** The flags that a problem description can mention. Quoted text is the caller's input, which must not be changed. */
const QUOTED_TEXT_OR_FLAG = /"[^"]*"|--(?:set|vary|metric)\b/g;

function withOptionNames(error: InputError): InputError {
  const advice = error.problem.startsWith("unknown program ")
    ? " (pass a custom program in the `programs` option)"
    : "";
  return {
    ...error,
    file: error.file.replace(/^--[\w-]+/, optionName),
    problem:
      error.problem.replace(QUOTED_TEXT_OR_FLAG, (text) =>
        text.startsWith("--") ? `\`${optionName(text)}\`` : text,
      ) + advice,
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
