/**
 * Compares high latency percentiles with those of a reference: the requests before the fault, or those of the same run
 * without the faults. A minority of slow clients or replicas barely moves the mean.
 */
import { countLeading, formatPercent, formatTime, mean } from "../../base/index.ts";
import type { LatencySample } from "../request-log.ts";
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
 * Determines how many fast requests it takes to conclude that a slowdown is over. The run of fast requests must be long
 * enough that this many slow ones would be expected in it. For example, if 1% of the requests were slow, it takes 700
 * fast requests in a row. The probability of such a run by chance is about 1 in 1000.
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
 * Ensures that there is enough fault-free data to blame slow requests on the fault. For example, suppose that 1% of the
 * requests are slow after the fault. If that were normal, 300 fault-free requests would be expected to include 3 slow
 * ones, so finding none is meaningful. If the expected number is below this constant, finding none can be a coincidence
 * (with a probability of 5% or more).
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
 * Checks the p95 and p99 latency of `observed` against `reference`, which holds requests that no fault affected. A
 * percentile is too high if it is more than 3 times the same percentile of `reference`.
 *
 * A percentile that is too high is reported only if the slow requests are spread over the whole time span. A single
 * busy moment can delay many requests at once, so it does not show a lasting problem.
 *
 * @param compare - Formats the comparison that ends the description. For example, it turns "about 5 ms" into "against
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
 * Finds the time at which the tail latency returns to normal, if it is too high at the start of `observed`. The
 * `reference` samples are from requests that no fault affected.
 *
 * @param compare - See `checkTail`.
 * @param isLasting - Whether the fault or load change is permanent. If so, slow requests may come in recurring bursts,
 *   and a short quiet time does not prove a recovery. In that case, `checkTail` decides whether the tail latency is too
 *   high over the time span as a whole.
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
 * Finds a period of high tail latency that begins at `fromUs`. Returns the time at which the period ends and the
 * longest gap between its bursts of slow requests, µs, or undefined if there is no such period.
 *
 * The function goes through the requests in order of start time and tracks the excess of slow requests. For example, 30
 * slow requests out of 1000, where 1% is normal, are an excess of 20. The excess grows during the slowdown and shrinks
 * afterward, so the period ends where the excess peaks. A peak counts only if the excess built up steadily rather than
 * in separate bursts (see `isSustained`). The last such peak is used.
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
    // Give up the search if the fraction of slow requests has stayed normal for the first `AFTERMATH_US` after
    // `fromUs`. Slow requests that come later are a new problem, not the direct effect of the fault.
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
 * Returns true if slow requests occur steadily or fade gradually, and false if they come in separate bursts. `excesses`
 * holds, for consecutive time intervals, the number of slow requests beyond the normal number.
 *
 * Most intervals must have an excess, and the mean excess must be large compared with the variation from one interval
 * to the next. Bursts fail this test because they cause a large variation. Only increases count as variation, because
 * decreases are expected while a slowdown fades.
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
