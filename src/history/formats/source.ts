import { shorten, type InputError } from "../../base/index.ts";
import { findMixture } from "./mixed-formats.ts";

/** Thrown inside this room's readers at the first thing that cannot be read, and turned into a Result by them. */
export class SyntaxProblem extends Error {
  readonly offset: number;
  readonly details: ProblemDetails;

  constructor(offset: number, problem: string, details: ProblemDetails = {}) {
    super(problem);
    this.offset = offset;
    this.details = details;
  }
}

/** The optional parts of an InputError. */
export type ProblemDetails = Pick<InputError, "found" | "accepted" | "nearest">;

/** Turns an offset in a text into line and column. Quick when asked for growing offsets. */
export interface Places {
  readonly file: string;
  at(offset: number): { line: number; column: number };
  /** The place behind the text. */
  end(): { line: number; column: number };
}

/** `firstLine` is the number of the text's first line in its file. */
export function createPlaces(file: string, text: string, firstLine = 1): Places {
  let line = firstLine;
  let lineStart = 0;
  return {
    file,
    end() {
      return this.at(text.length);
    },
    at(offset) {
      if (offset < lineStart) {
        line = firstLine;
        lineStart = 0;
      }
      let end = text.indexOf("\n", lineStart);
      while (end >= 0 && end < offset) {
        line++;
        lineStart = end + 1;
        end = text.indexOf("\n", lineStart);
      }
      return { line, column: offset - lineStart + 1 };
    },
  };
}

/** An InputError at an offset of a text. */
export function errorAt(
  places: Places,
  offset: number,
  problem: string,
  details: ProblemDetails = {},
): InputError {
  return { file: places.file, ...places.at(offset), problem, ...details };
}

/** Where reading a text stopped, and why. */
export function errorOf(problem: SyntaxProblem, places: Places, text: string): InputError {
  const mixture = findMixture(text, problem.offset);
  return mixture === undefined
    ? errorAt(places, problem.offset, problem.message, problem.details)
    : errorAt(places, mixture.start, mixture.problem, mixture.details);
}

/** The text at an offset, up to the end of its word or line, shortened for a message. */
export function excerpt(text: string, offset: number): string {
  const match = /^[^\s,]+/.exec(text.slice(offset, offset + 40));
  return match === null ? text.slice(offset, offset + 1) : match[0];
}

/** The line at an offset of a text, shortened for a message. */
export function excerptOfLine(text: string, offset: number): string {
  return shorten(/^[^\r\n]*/.exec(text.slice(offset, offset + 200))![0].trim());
}
