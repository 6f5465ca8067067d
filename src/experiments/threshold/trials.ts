/** Runs at one value of a parameter that could tell whether a condition held, and in how many of them it did. 0 ≤ held ≤ runs. */
export interface Trials {
  readonly at: number;
  readonly passed: number;
  readonly runs: number;
  /** Further runs, which could not tell. */
  readonly undecided: number;
}

/** One more run; `didHold` is undefined where it could not tell. */
export function addTrial({ at, passed, runs, undecided }: Trials, didHold: boolean | undefined): Trials {
  if (didHold === undefined) return { at, passed, runs, undecided: undecided + 1 };
  return { at, passed: passed + (didHold ? 1 : 0), runs: runs + 1, undecided };
}

/** The trials at several values, as if they had been at one. */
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
