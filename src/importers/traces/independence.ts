/**
 * Tests whether durations are pure work. Work does not depend on how many other requests are in flight when it arrives.
 * A wait does, whatever its cause: a queue, a lock, a shared CPU, a batch or a rate limit.
 */

/** A duration, and a measure of the load at its start, such as the number of others in flight. */
export interface Observation {
  readonly us: number;
  readonly load: number;
}

/** Differences within this fraction of a request's time are ignored, because a busy host causes them too. */
export const SLACK = 0.03;
/** A difference that this many observations do not show is too small to matter. */
export const MAX_OBSERVATIONS = 3_000;

/** The quantiles of `load` at which the observations are split in two. */
const SPLITS = [0.03, 0.1, 0.3, 0.5, 0.7, 0.9, 0.97];
/** Chance exceeds this scaled Kolmogorov-Smirnov distance with a probability of 2 exp(-2 × 2.1²), or 0.03%. */
const CRITICAL_DISTANCE = 2.1;

/**
 * Returns whether the durations that started at a low and at a high load have different distributions, by the
 * two-sample Kolmogorov-Smirnov test.
 *
 * @param slackUs - The distributions count as equal if a shift by this much aligns them.
 * @param weight - The fraction of an observation that each one counts as.
 */
export function dependsOnLoad(observations: readonly Observation[], slackUs: number, weight = 1): boolean {
  if (observations.length === 0) return false;
  const sorted = observations.toSorted((a, b) => a.us - b.us);
  const loads = new Float64Array(sorted.map(({ load }) => load)).sort();
  const quantiles = new Set(SPLITS.map((split) => loads[Math.floor(split * loads.length)]!));
  return [...quantiles].some((quantile) => {
    const [low, high]: [number[], number[]] = [[], []];
    // The split is above the quantile, unless that is the highest load.
    const isHighest = quantile === loads.at(-1)!;
    for (const { us, load } of sorted)
      (load < quantile || (load === quantile && !isHighest) ? low : high).push(us);
    if (low.length === 0) return false;
    const distance = Math.max(leadOf(low, high, slackUs), leadOf(high, low, slackUs));
    return distance > CRITICAL_DISTANCE * Math.sqrt((1 / low.length + 1 / high.length) / weight);
  });
}

/** Returns the most by which one distribution function exceeds another that is shifted left. Both lists are sorted. */
function leadOf(some: readonly number[], others: readonly number[], shiftUs: number): number {
  let [lead, passed] = [0, 0];
  for (let at = 0; at < some.length; at++) {
    while (passed < others.length && others[passed]! <= some[at]! + shiftUs) passed++;
    lead = Math.max(lead, (at + 1) / some.length - passed / others.length);
  }
  return lead;
}
