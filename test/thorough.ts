/**
 * Whether the full test suite is running. `npm run test:all` runs the same tests as `npm test` at a larger scale:
 * thousands of random cases instead of hundreds, entire galleries instead of samples, and published results to tighter
 * tolerances. It also runs the regression tests that take several seconds each, which use `it.runIf(isThorough)`.
 */
export const isThorough = process.env["THOROUGH"] === "1";

/**
 * Returns the number of random cases for a property test: the given number in the full test suite, and one tenth of it
 * otherwise. Cases that random inputs rarely hit have dedicated tests.
 */
export function scaledRuns(fullCount: number): number {
  return isThorough ? fullCount : Math.ceil(fullCount / 10);
}

/** Returns all items in the full test suite, and every fifth item otherwise. */
export function sample<T>(all: readonly T[]): readonly T[] {
  return isThorough ? all : all.filter((_, index) => index % 5 === 0);
}
