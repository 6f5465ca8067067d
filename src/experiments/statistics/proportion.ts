import betaQuantile from "@stdlib/stats-base-dists-beta-quantile";
import type { Estimate } from "./estimate.ts";

/**
 * Returns a proportion with its exact binomial interval (Clopper & Pearson 1934). The coverage is at least
 * `confidence`, even for few runs that all agree. Returns undefined if there are no runs.
 */
export function proportionInterval(passed: number, runs: number, confidence: number): Estimate | undefined {
  if (runs === 0) return undefined;
  const tail = (1 - confidence) / 2;
  return {
    value: passed / runs,
    low: passed === 0 ? 0 : betaQuantile(tail, passed, runs - passed + 1),
    high: passed === runs ? 1 : betaQuantile(1 - tail, passed + 1, runs - passed),
  };
}

/**
 * Returns the difference between two paired proportions, given pairs of 0 and 1. It is the fraction of pairs in which
 * only `other` is 1, minus the fraction in which only `one` is 1. The interval of each fraction gets half of the error
 * probability (Bonferroni). The coverage is therefore at least `confidence`, and the interval has a nonzero width even
 * if no pair differs.
 */
export function proportionDifferenceInterval(
  pairs: readonly (readonly [one: number, other: number])[],
  confidence: number,
): Estimate | undefined {
  const proportionOf = (winner: 0 | 1): Estimate | undefined => {
    const count = pairs.filter((pair) => pair[winner] === 1 && pair[1 - winner] === 0).length;
    return proportionInterval(count, pairs.length, (1 + confidence) / 2);
  };
  const [one, other] = [proportionOf(0), proportionOf(1)];
  if (one === undefined || other === undefined) return undefined;
  return { value: other.value - one.value, low: other.low - one.high, high: other.high - one.low };
}
