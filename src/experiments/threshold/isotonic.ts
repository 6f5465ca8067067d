import { ln } from "../../base/index.ts";
import type { Trials } from "./trials.ts";

/** Neighbouring values with one share for all of them. */
type Block = Pick<Trials, "passed" | "runs">;

/**
 * The most likely shares that never rise from one value to the next: neighbours that rise are pooled (Ayer, Brunk, Ewing, Reid &
 * Silverman 1955). `trials` in ascending order.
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
 * The logarithm of the probability of these runs, each block with its own share; one below `least` or above `most` is moved there,
 * which gives the most likely falling shares between the two.
 */
export function logLikelihood(blocks: readonly Block[], least = 0, most = 1): number {
  let sum = 0;
  for (const { passed, runs } of blocks) {
    const share = Math.min(most, Math.max(least, passed / runs));
    if (passed > 0) sum += passed * ln(share);
    if (passed < runs) sum += (runs - passed) * ln(1 - share);
  }
  return sum;
}
