/**
 * Compares high latency percentiles with those of a reference: the requests before the fault, or those of the same run
 * without the faults. A minority of slow clients or replicas barely moves the mean.
 */
import { countLeading, formatPercent, formatTime, mean } from "../../base/index.ts";
import type { LatencySample } from "../request-queries.ts";
import type { Finding } from "./evidence.ts";
import {
  AFTERMATH_US,
  blockBounds,
  BLOCKS,
  decline,
  differences,
  formatSpan,
  maximum,
  nextBinUs,
  standardError,
} from "./trend.ts";

/** The percentiles that are compared. The p95 detects a slowdown that is smaller but affects more requests. */
const PERCENTILES = [99, 95];
/** A latency percentile counts as normal up to this multiple of the same percentile without the fault. */
const MAX_TAIL_FACTOR = 3;
/** The high percentiles are checked only if there are at least this many fault-free requests to compare with. */
const MIN_REFERENCE_REQUESTS = 20;
/**
 * A slowdown counts as over only after enough fast requests in a row. The streak must be so long that it would be
 * expected to contain this many slow requests if the slowdown had continued. For example, if 1% of the requests were
 * slow during the slowdown, it takes 700 fast requests. Such a streak occurs by chance about 1 time in 1000.
 */
const MIN_MISSING_SLOW = 7;
/**
 * Slow requests come in bursts. They count as having stopped once the time since the last one exceeds this multiple of
 * the longest gap between bursts.
 */
const QUIET_TIME_FACTOR = 2;
/**
 * The minimum number of slow requests in the examined time span for the tail latency to be reported as too high. A
 * smaller number can be a coincidence.
 */
const MIN_SLOW_REQUESTS = 10;
/**
 * Sets how many fault-free requests are needed to blame slow requests on the fault. The number needed is this constant
 * divided by the fraction of slow requests after the fault.
 *
 * For example, if 1% are slow, it takes 300 fault-free requests. If 1% were normal, these would contain about 3 slow
 * requests, and at least one with a probability of 95%. A smaller sample could easily miss them.
 */
const MIN_EXPECTED_SLOW = 3;
/**
 * The period with slow requests is split into `BLOCKS` equal intervals. At least this many of them must have more slow
 * requests than is normal. Not all are required, because a fading slowdown can be absent from the last intervals by
 * chance.
 */
const MIN_EXCESS_BLOCKS = 0.75 * BLOCKS;

/** Latency samples, and the time span in which their requests completed. */
interface Observation {
  readonly samples: readonly LatencySample[];
  readonly fromUs: number;
  readonly toUs: number;
}

/**
 * Checks whether the p95 or p99 latency of `observed` is persistently too high. Both of these must hold:
 * - The percentile is more than 3 times the same percentile of `reference`.
 * - The slow requests are spread over the whole time span, rather than caused by a single burst.
 *
 * @param reference - The latencies of requests that no fault affected.
 * @param compare - Given the normal latency as text, returns the end of the finding's description, such as "against
 *   about 5 ms without the faults".
 */
export function checkTail(
  label: string,
  observed: Observation,
  reference: readonly LatencySample[],
  compare: (normal: string) => string,
): Finding {
  if (countOf(reference) < MIN_REFERENCE_REQUESTS) return { state: "normal" };
  const findings = PERCENTILES.map((percent) =>
    checkPercentile(percent, label, observed, reference, compare),
  );
  const inState = (wanted: Finding["state"]): Finding | undefined =>
    findings.find(({ state }) => state === wanted);
  return inState("degraded") ?? inState("unclear") ?? findings[0]!;
}

/**
 * Checks whether the p95 or p99 latency is too high right after a fault, and reports when it returns to normal.
 *
 * @param observed - The latencies after the fault.
 * @param reference - The latencies of requests that no fault affected.
 * @param compare - Given the normal latency as text, returns the end of the finding's description, such as "against
 *   about 5 ms without the faults".
 * @param isLasting - Whether the fault or load change is permanent. Slow requests may then keep recurring, so a
 *   recovery is confirmed only if they have been absent for much longer than any earlier gap between them.
 */
export function checkEndOfTail(
  label: string,
  observed: Observation,
  reference: readonly LatencySample[],
  compare: (normal: string) => string,
  isLasting: boolean,
): Finding {
  if (countOf(reference) < MIN_REFERENCE_REQUESTS) return { state: "normal" };
  const [last] = PERCENTILES.flatMap((percent) => findInitialExcess(percent, observed, reference) ?? []).sort(
    (a, b) => b.endUs - a.endUs,
  );
  if (last === undefined) return { state: "normal" };
  const { percent, endUs, maxGapUs } = last;
  if (!isLasting || observed.toUs - endUs > QUIET_TIME_FACTOR * maxGapUs) return endedAt(endUs, label);
  const whole = checkTail(label, observed, reference, compare);
  if (whole.state !== "normal") return whole;
  const toUs = Math.min(endUs, observed.toUs);
  const during = { ...observed, samples: observed.samples.filter((one) => one.endUs <= toUs), toUs };
  return { state: "unclear", description: describeTail(percent, label, during, reference, compare) };
}

/**
 * Finds a period of high tail latency that begins at `fromUs`, or returns undefined if there is none. The result has
 * the end of the period and the longest lull in slow requests within it, µs.
 *
 * The function keeps a running total of the slow requests minus the number that is normal. For example, if 1% is
 * normal, 30 slow requests out of 1000 are an excess of 20. The excess rises during the slowdown, and falls once
 * requests are slow less often than the normal limit. The period ends at the highest point that the excess reached by
 * rising steadily (see `isSustained`).
 */
function findInitialExcess(
  percent: number,
  { samples, fromUs }: Observation,
  reference: readonly LatencySample[],
): { percent: number; endUs: number; maxGapUs: number } | undefined {
  const referenceCount = countOf(reference);
  const { slowUs, maxFraction } = tailLimit(reference, (100 - percent) / 100);
  if (countOf(samples.filter(({ latencyUs }) => latencyUs > slowUs)) < MIN_SLOW_REQUESTS) return undefined;
  const byStart = samples
    .map(({ endUs, latencyUs, requests }) => ({ startUs: endUs - latencyUs, latencyUs, requests }))
    .filter(({ startUs }) => startUs >= fromUs)
    .sort((a, b) => a.startUs - b.startUs);
  const sums = [0];
  const peaks: { atUs: number; maxGapUs: number }[] = [];
  let [count, slow, largest, peakUs, maxGapUs] = [0, 0, 0, fromUs, 0];
  for (const { startUs, latencyUs, requests } of byStart) {
    // Stop looking for a period of high tail latency if none has begun within `AFTERMATH_US` after `fromUs`. Slow
    // requests that come later are a new problem, not the direct effect of the fault.
    if (largest === 0 && startUs > fromUs + AFTERMATH_US) break;
    count += requests;
    if (latencyUs > slowUs) slow += requests;
    const sum = slow - maxFraction * count;
    sums.push(sum);
    if (sum <= largest) continue;
    [largest, peakUs, maxGapUs] = [sum, startUs, Math.max(maxGapUs, startUs - peakUs)];
    if (isSignificant(slow, count, referenceCount)) peaks.push({ atUs: startUs, maxGapUs });
  }
  const sumAt = (us: number): number =>
    sums[countLeading(byStart.length, (row) => byStart[row]!.startUs <= us)]!;
  const peak = peaks.findLast(({ atUs }) => isSustained(differences(blockBounds(fromUs, atUs).map(sumAt))));
  return peak && { percent, endUs: nextBinUs(peak.atUs), maxGapUs: peak.maxGapUs };
}

/**
 * Returns true if slow requests occur steadily or fade gradually, and false if they come in separate bursts. For
 * example, it accepts 8, 7, 6, 5, 4, 3, 2, 1 and rejects 20, 0, 0, 0, 20, 0, 0, 0.
 *
 * Most intervals must have an excess, and the mean excess must be large compared with the increases from one interval
 * to the next. Decreases are ignored, because they are expected while a slowdown fades.
 *
 * @param excesses - For consecutive time intervals, the number of slow requests beyond the normal number.
 */
function isSustained(excesses: readonly number[]): boolean {
  const variance = mean(differences(excesses).map((step) => (step > 0 ? step * step : 0)));
  return (
    excesses.filter((excess) => excess > 0).length >= MIN_EXCESS_BLOCKS &&
    mean(excesses) > 3 * Math.sqrt(variance / BLOCKS)
  );
}

/**
 * Returns whether there is enough data to treat `slow` slow requests out of `count` as a real slowdown. Both of these
 * must hold:
 * - There are at least `MIN_SLOW_REQUESTS` slow requests.
 * - The `referenceCount` fault-free requests are enough to show whether that rate of slow requests is normal. For
 *   example, a rate of 1% takes 300 fault-free requests (see `MIN_EXPECTED_SLOW`).
 */
function isSignificant(slow: number, count: number, referenceCount: number): boolean {
  return slow >= MIN_SLOW_REQUESTS && (slow / count) * referenceCount >= MIN_EXPECTED_SLOW;
}

/**
 * Returns the latency above which a request is slow (`slowUs`), and the largest fraction of slow requests that is
 * normal (`maxFraction`).
 *
 * `maxFraction` is the fraction of slow requests in `reference`, with a margin of three binomial standard errors added.
 * It is never less than `tail`. The margin matters near a step in the distribution: with a cache that misses about 5%
 * of the time, chance decides whether the p95 is a hit or a miss.
 *
 * @param reference - The latencies of requests that no fault affected.
 * @param tail - The fraction of requests above the checked percentile, such as 0.01 for the p99.
 */
function tailLimit(
  reference: readonly LatencySample[],
  tail: number,
): { slowUs: number; maxFraction: number } {
  const slowUs = MAX_TAIL_FACTOR * tailLatencyUs(reference, tail);
  const fraction = countOf(reference.filter(({ latencyUs }) => latencyUs > slowUs)) / countOf(reference);
  const error = Math.sqrt((fraction * (1 - fraction)) / countOf(reference));
  return { slowUs, maxFraction: Math.max(tail, fraction + 3 * error) };
}

/**
 * Tests whether too many requests are slow throughout a time span. It splits the span into `BLOCKS` equal intervals and
 * computes the fraction of slow requests in each. The mean of these fractions must be more than three standard errors
 * above the largest normal fraction (see `tailLimit`).
 *
 * If it is, returns the slow requests, their overall fraction and the fraction in each interval.
 */
function findSteadyExcess(
  tail: number,
  { samples, fromUs, toUs }: Observation,
  reference: readonly LatencySample[],
): { slow: LatencySample[]; fraction: number; fractions: number[] } | undefined {
  const { slowUs, maxFraction } = tailLimit(reference, tail);
  const slow = samples.filter(({ latencyUs }) => latencyUs > slowUs);
  const fraction = countOf(slow) / countOf(samples);
  if (!isSignificant(countOf(slow), countOf(samples), countOf(reference))) return undefined;
  const inBlock = (some: readonly LatencySample[], block: number): number =>
    countOf(some.filter(({ endUs }) => Math.floor((BLOCKS * (endUs - fromUs)) / (toUs - fromUs)) === block));
  const fractions = Array.from(
    { length: BLOCKS },
    (_, block) => inBlock(slow, block) / Math.max(1, inBlock(samples, block)),
  );
  return mean(fractions) - 3 * standardError(fractions) > maxFraction
    ? { slow, fraction, fractions }
    : undefined;
}

function checkPercentile(
  percent: number,
  label: string,
  observed: Observation,
  reference: readonly LatencySample[],
  compare: (normal: string) => string,
): Finding {
  const tail = (100 - percent) / 100;
  const excess = findSteadyExcess(tail, observed, reference);
  if (excess === undefined) return { state: "normal" };
  const { samples, fromUs, toUs } = observed;
  const { slow, fraction, fractions } = excess;
  const endsUs = slow.map(({ endUs }) => endUs).sort((a, b) => a - b);
  const lastUs = endsUs.at(-1)!;
  if (
    toUs - lastUs > QUIET_TIME_FACTOR * maximum(differences([fromUs, ...endsUs])) &&
    fraction * countOf(samples.filter(({ endUs }) => endUs > lastUs)) >= MIN_MISSING_SLOW
  )
    return endedAt(lastUs, label);
  const description = describeTail(percent, label, observed, reference, compare);
  return { state: decline(fractions, 2) > fraction / 10 ? "unclear" : "degraded", description };
}

function endedAt(normalFromUs: number, label: string): Finding {
  return { state: "normal", normalFromUs, signal: `the tail latency of the ${label}` };
}

function describeTail(
  percent: number,
  label: string,
  { samples, fromUs, toUs }: Observation,
  reference: readonly LatencySample[],
  compare: (normal: string) => string,
): string {
  const tail = (100 - percent) / 100;
  const { slowUs } = tailLimit(reference, tail);
  const fraction = countOf(samples.filter(({ latencyUs }) => latencyUs > slowUs)) / countOf(samples);
  // If most requests are slow, report the median. A high percentile would show the few requests that are slow even
  // without a fault.
  const quoted = fraction > 0.5 ? 50 : percent;
  const format = (some: readonly LatencySample[]): string =>
    `about ${formatTime(tailLatencyUs(some, (100 - quoted) / 100))}`;
  return `${formatPercent(fraction, 1)} of the ${label} that succeeded ${formatSpan(fromUs, toUs)} are slow: the p${quoted} latency is ${format(samples)}, ${compare(format(reference))}`;
}

/**
 * Returns a latency percentile, µs, or 0 without samples. `tail` is the fraction of requests above the percentile, such
 * as 0.01 for the p99.
 */
function tailLatencyUs(samples: readonly LatencySample[], tail: number): number {
  let above = tail * countOf(samples);
  const descending = samples.toSorted((a, b) => b.latencyUs - a.latencyUs);
  return descending.find(({ requests }) => (above -= requests) < 0)?.latencyUs ?? 0;
}

/** Returns the number of requests that the samples represent. */
export function countOf(samples: readonly Pick<LatencySample, "requests">[]): number {
  return samples.reduce((sum, { requests }) => sum + requests, 0);
}
