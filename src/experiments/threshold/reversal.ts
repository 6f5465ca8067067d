import { ln } from "../../base/index.ts";
import { pool, type Trials } from "./trials.ts";

/** Values at which a condition held clearly more often than at lower ones, though it should hold less and less. */
export interface Reversal {
  readonly lower: readonly Trials[];
  readonly higher: readonly Trials[];
}

/** A response that falls or stays the same is taken for one that rises with a probability of about 1 in 10,000. */
const CLEARLY = 16;

/**
 * The clearest rise of a response that should only fall: neighbours on both sides of a value, held against each other by the
 * likelihood ratio of two shares against one (Wilks 1938). Undefined where no rise is clear.
 */
export function findReversal(trials: readonly Trials[], atLeast = CLEARLY): Reversal | undefined {
  let clearest = atLeast;
  let found: Reversal | undefined;
  for (let from = 0; from < trials.length - 1; from++)
    for (let middle = from + 1; middle < trials.length; middle++)
      for (const to of [middle + 1, trials.length]) {
        const lower = trials.slice(from, middle);
        const higher = trials.slice(middle, to);
        const [a, b] = [pool(lower), pool(higher)];
        if (a.passed * b.runs >= b.passed * a.runs) continue;
        const ratio = 2 * (ofShare(a) + ofShare(b) - ofShare(pool(trials.slice(from, to))));
        if (ratio <= clearest) continue;
        clearest = ratio;
        found = { lower, higher };
      }
  return found;
}

/** The log-likelihood of trials under their own share. */
function ofShare({ passed, runs }: Pick<Trials, "passed" | "runs">): number {
  const lost = runs - passed;
  return (passed === 0 ? 0 : passed * ln(passed / runs)) + (lost === 0 ? 0 : lost * ln(lost / runs));
}
