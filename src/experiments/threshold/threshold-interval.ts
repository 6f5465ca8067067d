import normalQuantile from "@stdlib/stats-base-dists-normal-quantile";
import type { Trials } from "./trials.ts";
import { ln } from "../../base/index.ts";

/** The confidence interval of a threshold. An end is undefined if the threshold may lie beyond all tried values. */
export interface ThresholdInterval {
  readonly low: number | undefined;
  readonly high: number | undefined;
}

/**
 * Returns the confidence interval of the value up to which a condition holds with the given probability. It assumes
 * only that the pass rate is nonincreasing, and inverts a likelihood ratio test. The test compares two nonincreasing
 * fits: the best one overall, and the best one that crosses `probability` at a candidate threshold. The candidate is in
 * the interval if the second fit explains the trials nearly as well as the first.
 *
 * See Banerjee & Wellner, "Likelihood ratio tests for monotone functions" (Annals of Statistics 2001), and for values
 * on a grid, Tang, Banerjee & Kosorok (2012). The two papers derive different limiting distributions. This function
 * uses χ² with one degree of freedom, which gives the larger critical value. It uses only half of the allowed error
 * probability, because adaptive sampling and stopping reduce coverage.
 *
 * Undecided runs widen both ends: `low` is valid even if all of them failed, and `high` even if all of them passed.
 * `trials` must be in ascending order.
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

/** The combined run counts of one or more adjacent parameter values, which the fit gives a single pass rate. */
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
 * Returns the binomial log-likelihood of groups of runs, each with its own pass rate. That rate is the group's observed
 * one, clamped to the given bounds. For groups from `fallingBlocks`, clamping gives the best nonincreasing fit within
 * those bounds.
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
