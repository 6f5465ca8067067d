/**
 * The runs at one parameter value. `runs` counts the decided runs, and `passed` those in which the condition held. 0 ≤
 * `passed` ≤ `runs`.
 */
export interface Trials {
  readonly at: number;
  readonly passed: number;
  readonly runs: number;
  /** Number of additional runs that were undecided. */
  readonly undecided: number;
}

/** Returns the trials with one more run. `didHold` is undefined for an undecided run. */
export function addTrial({ at, passed, runs, undecided }: Trials, didHold: boolean | undefined): Trials {
  if (didHold === undefined) return { at, passed, runs, undecided: undecided + 1 };
  return { at, passed: passed + (didHold ? 1 : 0), runs: runs + 1, undecided };
}

/** Sums the trials at several values. */
export function pool(trials: readonly Trials[]): Pick<Trials, "passed" | "runs"> {
  let passed = 0;
  let runs = 0;
  for (const one of trials) {
    passed += one.passed;
    runs += one.runs;
  }
  return { passed, runs };
}

/** Formats the number of runs in which the condition held: `7 of 9`. */
export function formatPassed(trials: readonly Trials[]): string {
  const { passed, runs } = pool(trials);
  return `${passed} of ${runs}`;
}
