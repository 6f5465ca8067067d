import { nearestName } from "./text/nearest-name.ts";
import { shorten } from "./text/shorten.ts";

/**
 * Something a person gave us that we cannot use. Nothing has been run or written when one is reported.
 * `line` and `column` count from 1; 0 means that the error has no place in a file (a command-line flag).
 */
export interface InputError {
  readonly file: string;
  readonly line: number;
  readonly column: number;
  /** The problem, in one sentence without a full stop. */
  readonly problem: string;
  /** The text found there, shortened. */
  readonly found?: string;
  /** Accepted names, or a form such as `150ms`. */
  readonly accepted?: readonly string[];
  /** The accepted name nearest to what was found. */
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

/** An error about a name that is not known: lists the known ones and suggests the nearest. */
export function unknownName(
  place: { file: string; line: number; column: number },
  what: string,
  found: string,
  accepted: readonly string[],
): InputError {
  const nearest = nearestName(found, accepted);
  return {
    ...place,
    problem: `unknown ${what} "${shorten(found)}"`,
    found: shorten(found),
    accepted,
    ...(nearest === undefined ? {} : { nearest }),
  };
}

/** One error as people read it: `file:line:column: problem`, then what is accepted, then the nearest name. */
export function formatInputError(error: InputError): string {
  const place = error.line > 0 ? `${error.file}:${error.line}:${error.column}` : error.file;
  const lines = [`${place}: ${error.problem}`];
  if (error.found !== undefined && !error.problem.includes(error.found))
    lines.push(`  found: ${error.found}`);
  if (error.nearest !== undefined) lines.push(`  did you mean "${error.nearest}"?`);
  if (error.accepted !== undefined && error.accepted.length > 0)
    lines.push(`  expected: ${error.accepted.join(", ")}`);
  return lines.join("\n");
}
