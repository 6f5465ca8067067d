import { ln } from "../../base/index.ts";
import { pool, type Trials } from "./trials.ts";

/**
 * Evidence that the pass rate does not fall monotonically: the condition held significantly more often at the values in
 * `higher` than at those in `lower`.
 */
export interface Reversal {
  readonly lower: readonly Trials[];
  readonly higher: readonly Trials[];
}

/** The critical value of the likelihood ratio statistic. It gives a false positive rate of about 1 in 10,000. */
const CRITICAL_VALUE = 16;

/**
 * Finds the most significant increase in a pass rate that should only fall as the value rises. Compares adjacent groups
 * of values with a likelihood ratio test of two proportions against one (Wilks 1938). Returns undefined if no increase
 * is significant.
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
