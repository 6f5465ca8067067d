import { validateSeed, type InputError } from "../base/index.ts";

/** Validates a seed that was supplied outside of a scenario file. */
export function seedError(seed: string): InputError | undefined {
  const problem = validateSeed(seed);
  return problem === undefined ? undefined : { file: "the seed", line: 0, column: 0, problem };
}
