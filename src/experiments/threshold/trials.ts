import { ln } from "../../base/index.ts";

/**
 * The results of a threshold search at the parameter value `at`. `runs` is the number of runs with a verdict, and
 * `passed` is the number in which the user's condition (such as a latency limit) held. 0 ≤ `passed` ≤ `runs`.
 */
export interface Trials {
  readonly at: number;
  readonly passed: number;
  readonly runs: number;
  /** Number of runs that could not tell whether the condition held. They are not included in `runs`. */
  readonly undecided: number;
}

/** Returns the trials with one more run. `didHold` is undefined for an undecided run. */
export function addTrial({ at, passed, runs, undecided }: Trials, didHold: boolean | undefined): Trials {
  if (didHold === undefined) return { at, passed, runs, undecided: undecided + 1 };
  return { at, passed: passed + (didHold ? 1 : 0), runs: runs + 1, undecided };
}

/** Adds up the `passed` and `runs` counts of several parameter values. */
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

/**
 * Evidence against the assumption that runs pass less often as the varied parameter increases. A significantly larger
 * fraction of the runs passed at the parameter values in `higher` than at those in `lower`.
 */
export interface Reversal {
  readonly lower: readonly Trials[];
  readonly higher: readonly Trials[];
}

/** The critical value of the likelihood ratio statistic. It gives a false positive rate of about 1 in 10,000. */
const CRITICAL_VALUE = 16;

/**
 * Finds where the pass rate rises with the varied parameter, although it should only fall. Returns the most significant
 * rise, or undefined if none is significant.
 *
 * For adjacent groups of parameter values, a likelihood ratio test (Wilks 1938) decides whether the two groups have
 * different pass rates.
 */
export function findReversal(
  trials: readonly Trials[],
  criticalValue = CRITICAL_VALUE,
): Reversal | undefined {
  let maxStatistic = criticalValue;
  let found: Reversal | undefined;
  for (let from = 0; from < trials.length - 1; from++)
    for (let middle = from + 1; middle < trials.length; middle++)
      for (const to of [middle + 1, trials.length]) {
        const lower = trials.slice(from, middle);
        const higher = trials.slice(middle, to);
        const [a, b] = [pool(lower), pool(higher)];
        if (a.passed * b.runs >= b.passed * a.runs) continue;
        const ratio =
          2 *
          (binomialLogLikelihood(a) +
            binomialLogLikelihood(b) -
            binomialLogLikelihood(pool(trials.slice(from, to))));
        if (ratio <= maxStatistic) continue;
        maxStatistic = ratio;
        found = { lower, higher };
      }
  return found;
}

/** Returns the log-likelihood of trials at their observed proportion. */
function binomialLogLikelihood({ passed, runs }: Pick<Trials, "passed" | "runs">): number {
  const failed = runs - passed;
  return (passed === 0 ? 0 : passed * ln(passed / runs)) + (failed === 0 ? 0 : failed * ln(failed / runs));
}
