import { ln } from "../../base/index.ts";
import type { Trials } from "./trials.ts";

/** Adjacent values that are pooled into one proportion. */
type Block = Pick<Trials, "passed" | "runs">;

/**
 * Returns the maximum likelihood nonincreasing proportions, by pooling adjacent violators (Ayer, Brunk, Ewing, Reid &
 * Silverman 1955). `trials` must be in ascending order.
 */
export function fallingBlocks(trials: readonly Trials[]): readonly Block[] {
  const blocks: Block[] = [];
  for (const { passed, runs } of trials) {
    if (runs === 0) continue;
    let last: Block = { passed, runs };
    for (
      let before = blocks.at(-1);
      before !== undefined && before.passed * last.runs <= last.passed * before.runs;
      before = blocks.at(-1)
    ) {
      blocks.pop();
      last = { passed: before.passed + last.passed, runs: before.runs + last.runs };
    }
    blocks.push(last);
  }
  return blocks;
}

/**
 * Returns the log-likelihood of the blocks, with each proportion clamped to the given bounds. Clamping gives the best
 * nonincreasing fit within those bounds.
 */
export function logLikelihood(blocks: readonly Block[], lowerBound = 0, upperBound = 1): number {
  let sum = 0;
  for (const { passed, runs } of blocks) {
    const proportion = Math.min(upperBound, Math.max(lowerBound, passed / runs));
    if (passed > 0) sum += passed * ln(proportion);
    if (passed < runs) sum += (runs - passed) * ln(1 - proportion);
  }
  return sum;
}
