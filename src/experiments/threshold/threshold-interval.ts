import normalQuantile from "@stdlib/stats-base-dists-normal-quantile";
import type { Trials } from "./trials.ts";
import { ln } from "../../base/index.ts";

/** The confidence interval of a threshold. An end is undefined if the threshold may lie beyond all tried values. */
export interface ThresholdInterval {
  readonly low: number | undefined;
  readonly high: number | undefined;
}

/**
 * Returns a confidence interval for the threshold: the parameter value at which the pass rate falls to `probability`.
 * The only assumption is that the pass rate never rises as the parameter increases. `trials` must be sorted by
 * parameter value.
 *
 * A value is in the interval if a likelihood ratio test cannot rule it out as the threshold. See Banerjee & Wellner,
 * "Likelihood ratio tests for monotone functions" (Annals of Statistics 2001), and for values on a grid, Tang, Banerjee
 * & Kosorok (2012).
 *
 * The interval errs on the wide side in three ways:
 *
 * - The test uses the χ² distribution with one degree of freedom, the more conservative of the options in these papers.
 * - A `confidence` of 95% gives a 97.5% interval. The test assumes runs that were planned in advance, but the search
 *   picks values and stops based on earlier results.
 * - Runs without a verdict count as failures for `low` and as passes for `high`.
 */
export function thresholdInterval(
  trials: readonly Trials[],
  confidence: number,
  probability = 0.5,
): ThresholdInterval {
  if (trials.every(({ undecided }) => undecided === 0))
    return decidedInterval(trials, confidence, probability);
  const resolveUndecided = (outcome: 0 | 1): readonly Trials[] =>
    trials.map(({ at, passed, runs, undecided }) => ({
      at,
      passed: passed + outcome * undecided,
      runs: runs + undecided,
      undecided: 0,
    }));
  const { low } = decidedInterval(resolveUndecided(0), confidence, probability);
  const { high } = decidedInterval(resolveUndecided(1), confidence, probability);
  return { low, high };
}

/**
 * Returns the confidence interval of the threshold, ignoring the runs that could not tell whether the condition held.
 */
export function decidedInterval(
  trials: readonly Trials[],
  confidence: number,
  probability: number,
): ThresholdInterval {
  const z = normalQuantile(1 - (1 - confidence) / 4, 0, 1);
  return likelihoodInterval(trials, probability, z);
}

/**
 * Returns the interval of thresholds whose likelihood ratio statistic is at most `z` squared, that is, within `z`
 * standard errors of the best fit. Ignores undecided runs.
 */
export function likelihoodInterval(
  trials: readonly Trials[],
  probability: number,
  z: number,
): ThresholdInterval {
  const best = logLikelihood(fallingBlocks(trials));
  const possible: number[] = [];
  // Test the hypothesis that the threshold lies between the tried parameter values at indexes `below - 1` and `below`.
  for (let below = 0; below <= trials.length; below++) {
    const likelihood =
      logLikelihood(fallingBlocks(trials.slice(0, below)), probability, 1) +
      logLikelihood(fallingBlocks(trials.slice(below)), 0, probability);
    if (2 * (best - likelihood) <= z * z) possible.push(below);
  }
  return { low: trials[possible[0]! - 1]?.at, high: trials[possible.at(-1)!]?.at };
}

/** The combined run counts of adjacent parameter values that are treated as having the same pass rate. */
type Block = Pick<Trials, "passed" | "runs">;

/**
 * Smooths the observed pass rates so that they never rise as the parameter increases. Neighbors that break this order
 * are merged: 9/10, 4/10, 6/10 becomes 9/10, 10/20. `trials` must be sorted by parameter value.
 *
 * This is the pool adjacent violators algorithm (Ayer, Brunk, Ewing, Reid & Silverman 1955), which gives the maximum
 * likelihood fit.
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
 * Returns the binomial log-likelihood of groups of runs, assuming that each group's true pass rate is its observed
 * rate, clamped to the given bounds.
 *
 * Callers use the bounds to test a hypothesis such as "all of these groups pass at least half of the time". A group
 * that passed 3 of 10 runs is then scored at a rate of 0.5, which lowers the result.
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
