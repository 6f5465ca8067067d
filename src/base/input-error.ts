import { nearestName } from "./text/nearest-name.ts";
import { shorten } from "./text/format-text.ts";

/**
 * An error in user input, reported before anything has been run or written. `line` and `column` are one-based. They are
 * 0 if the error has no source location, as with a command-line flag.
 */
export interface InputError {
  readonly file: string;
  readonly line: number;
  readonly column: number;
  /** A one-sentence description without a final period. */
  readonly problem: string;
  /** The offending text, truncated. */
  readonly found?: string;
  /** The valid names, or example values such as `150ms`. */
  readonly accepted?: readonly string[];
  /** The valid name closest to the offending text. */
  readonly nearest?: string;
}

/** Thrown for an invalid scenario, history or option. The message lists all errors. */
export class InvalidInputError extends Error {
  override readonly name = "InvalidInputError";
  readonly errors: readonly InputError[];

  constructor(errors: readonly InputError[]) {
    super(errors.map(formatInputError).join("\n"));
    this.errors = errors;
  }
}

/** The maximum number of errors reported for one input. */
export const MAX_REPORTED_ERRORS = 20;

/**
 * Returns the errors to report. If some are left out, the last one says how many.
 *
 * @param total - The number of errors, if `errors` has only the first ones.
 */
export function firstErrors(errors: readonly InputError[], total = errors.length): InputError[] {
  const listed = errors.slice(0, MAX_REPORTED_ERRORS);
  if (total === listed.length) return listed;
  const last = listed.pop()!;
  return [
    ...listed,
    { ...last, problem: `${last.problem} (error ${listed.length + 1} of ${total}; the rest are not shown)` },
  ];
}

/** Like `firstErrors`, but creates only the errors that are reported. Finding a source location can be slow. */
export function describeFirstErrors<T>(
  problems: readonly T[],
  describe: (problem: T) => InputError,
): InputError[] {
  return firstErrors(problems.slice(0, MAX_REPORTED_ERRORS).map(describe), problems.length);
}

/** Creates the error for an unknown name. The error lists the valid names and suggests the closest one. */
export function unknownName(
  location: { file: string; line: number; column: number },
  noun: string,
  found: string,
  accepted: readonly string[],
): InputError {
  const nearest = nearestName(found, accepted);
  return {
    ...location,
    problem: `unknown ${noun} "${shorten(found)}"`,
    found: shorten(found),
    accepted,
    ...(nearest === undefined ? {} : { nearest }),
  };
}

/**
 * Formats an error as `file:line:column: problem`, followed by the offending text, a suggestion and the valid values.
 */
export function formatInputError(error: InputError): string {
  const location = error.line > 0 ? `${error.file}:${error.line}:${error.column}` : error.file;
  const lines = [`${location}: ${error.problem}`];
  if (error.found !== undefined && !error.problem.includes(error.found))
    lines.push(`  found: ${error.found}`);
  if (error.nearest !== undefined) lines.push(`  did you mean "${error.nearest}"?`);
  if (error.accepted !== undefined && error.accepted.length > 0)
    lines.push(`  expected: ${error.accepted.join(", ")}`);
  // Control characters from a damaged file are invisible, and a terminal may act on them.
  return lines.join("\n").replaceAll(/[^\P{Cc}\n\t]/gu, "\ufffd");
}
