import type { InputError } from "../base/index.ts";

/** Thrown for what goes wrong outside of Lightcone in the middle of its work: a full disk, for one. It ends the process as an input error does. */
export class OutsideError extends Error {
  readonly problem: InputError;

  constructor(problem: InputError) {
    super(problem.problem);
    this.problem = problem;
  }
}
