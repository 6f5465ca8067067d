import betaQuantile from "@stdlib/stats-base-dists-beta-quantile";
import type { Estimate } from "./estimate.ts";

/**
 * The share of runs in which something held, with the interval of Clopper & Pearson (1934): exact binomial tails, so it covers
 * at least as often as it says, also for none or all of few runs. Undefined without a run.
 */
export function shareInterval(passed: number, runs: number, confidence: number): Estimate | undefined {
  if (runs === 0) return undefined;
  const tail = (1 - confidence) / 2;
  return {
    value: passed / runs,
    low: passed === 0 ? 0 : betaQuantile(tail, passed, runs - passed + 1),
    high: passed === runs ? 1 : betaQuantile(1 - tail, passed + 1, runs - passed),
  };
}

/**
 * By how much a share differs between two variants, of pairs that are 1 for yes and 0 for no: the share of pairs that only the other
 * variant won, less the share that only the first did. Each has half of the error allowed (Bonferroni), so the interval covers at least
 * as often as it says, and has a width also where no pair differs.
 */
export function shareDifferenceInterval(
  pairs: readonly (readonly [one: number, other: number])[],
  confidence: number,
): Estimate | undefined {
  const shareOf = (winner: 0 | 1): Estimate | undefined => {
    const won = pairs.filter((pair) => pair[winner] === 1 && pair[1 - winner] === 0).length;
    return shareInterval(won, pairs.length, (1 + confidence) / 2);
  };
  const [one, other] = [shareOf(0), shareOf(1)];
  if (one === undefined || other === undefined) return undefined;
  return { value: other.value - one.value, low: other.low - one.high, high: other.high - one.low };
}
