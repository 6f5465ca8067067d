import type { InputError } from "../base/index.ts";

/**
 * Thrown for an external failure during a command, such as a full disk. The process exits as it does for an input
 * error.
 */
export class IoError extends Error {
  readonly problem: InputError;

  constructor(problem: InputError) {
    super(problem.problem);
    this.problem = problem;
  }
}

/** Converts a write failure to an input error. `name` is the file name as the user gave it, or undefined for stdout. */
export function toWriteError(
  flag: string,
  name: string | undefined,
  error: NodeJS.ErrnoException,
): InputError {
  const isFolderMissing = error.code === "ENOENT" || error.code === "ENOTDIR";
  return {
    file: flag,
    line: 0,
    column: 0,
    problem: isFolderMissing ? "the output directory does not exist" : fileProblem(error, "written"),
    ...(name === undefined ? {} : { found: name }),
  };
}

export function fileProblem(error: NodeJS.ErrnoException, verb: "read" | "written" = "read"): string {
  switch (error.code) {
    case "ENOENT":
      return "there is no such file";
    case "EISDIR":
      return "this is a folder, not a file";
    case "EACCES":
      return `the file cannot be ${verb}: permission denied`;
    case "ENOSPC":
      return "the disk is full";
    default:
      return `the file cannot be ${verb}: ${error.code ?? error.message}`;
  }
}
