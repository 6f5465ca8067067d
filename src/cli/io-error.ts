import type { InputError } from "../base/index.ts";

/** Thrown for what goes wrong outside of Lightcone in the middle of its work: a full disk, for one. It ends the process as an input error does. */
export class OutsideError extends Error {
  readonly problem: InputError;

  constructor(problem: InputError) {
    super(problem.problem);
    this.problem = problem;
  }
}

/** `name`: as it was given; none for stdout. */
export function unwritable(flag: string, name: string | undefined, error: NodeJS.ErrnoException): InputError {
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
