import normalQuantile from "@stdlib/stats-base-dists-normal-quantile";
import { fallingBlocks, logLikelihood } from "./isotonic.ts";
import type { Trials } from "./trials.ts";

/** Values of the parameter between which the boundary lies; undefined where it may lie beyond all that were tried. */
export interface BoundaryInterval {
  readonly low: number | undefined;
  readonly high: number | undefined;
}

/**
 * The interval of the value up to which a condition holds in at least a share of the runs, by the likelihood ratio of a response
 * that never rises: a boundary is possible as long as shares of at least this one below it and at most this one above it explain the
 * trials nearly as well as any falling shares do. No curve is assumed.
 *
 * Banerjee & Wellner, "Likelihood ratio tests for monotone functions" (Annals of Statistics 2001); for values on a grid, Tang,
 * Banerjee & Kosorok (2012). The limit is that of χ² with one degree of freedom, the larger of the two that they find, at half of the
 * error allowed: earlier runs decide where later ones are placed and when there are enough, which makes an interval miss more often.
 *
 * Runs that could not tell count against both ends: `low` holds even if none of them held, `high` even if all did. `trials` in
 * ascending order.
 */
export function boundaryInterval(
  trials: readonly Trials[],
  confidence: number,
  share = 0.5,
): BoundaryInterval {
  if (trials.every(({ undecided }) => undecided === 0)) return decidedInterval(trials, confidence, share);
  const asIfHeld = (all: 0 | 1): readonly Trials[] =>
    trials.map(({ at, passed, runs, undecided }) => ({
      at,
      passed: passed + all * undecided,
      runs: runs + undecided,
      undecided: 0,
    }));
  const { low } = decidedInterval(asIfHeld(0), confidence, share);
  const { high } = decidedInterval(asIfHeld(1), confidence, share);
  return { low, high };
}

/** The interval by the runs that could tell. */
export function decidedInterval(
  trials: readonly Trials[],
  confidence: number,
  share: number,
): BoundaryInterval {
  const z = normalQuantile(1 - (1 - confidence) / 4, 0, 1);
  return likelihoodInterval(trials, share, z);
}

/** Returns the boundaries whose likelihood ratio is within `z` standard errors of the best one. Ignores undecided runs. */
export function likelihoodInterval(trials: readonly Trials[], share: number, z: number): BoundaryInterval {
  const best = logLikelihood(fallingBlocks(trials));
  const possible: number[] = [];
  // The boundary lies behind the first `below` values.
  for (let below = 0; below <= trials.length; below++) {
    const likelihood =
      logLikelihood(fallingBlocks(trials.slice(0, below)), share, 1) +
      logLikelihood(fallingBlocks(trials.slice(below)), 0, share);
    if (2 * (best - likelihood) <= z * z) possible.push(below);
  }
  return { low: trials[possible[0]! - 1]?.at, high: trials[possible.at(-1)!]?.at };
}
