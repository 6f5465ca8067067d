/** Compares the tail of the latency with a reference. A minority of slow clients or replicas barely moves the mean. */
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
/** A percentile may reach this multiple of the reference. */
const MAX_TAIL_FACTOR = 3;
/** The minimum number of requests for a reference to have a usable tail. */
const MIN_REFERENCE_REQUESTS = 20;
/**
 * An excess of slow requests has ended if none has occurred for so long that this many were expected at the earlier
 * frequency. That corresponds to odds of about 1000 to 1.
 */
const MIN_MISSING_SLOW = 7;
/**
 * Slow requests come in bursts. An excess has ended once the time since the last slow request exceeds this multiple of
 * the longest gap between bursts.
 */
const QUIET_TIME_FACTOR = 2;
/** Fewer slow requests than this can be a coincidence. */
const MIN_SLOW_REQUESTS = 10;
/**
 * If fewer than this many slow requests are expected in the reference, seeing none can be a coincidence (with a
 * probability of 5% or more).
 */
const MIN_EXPECTED_SLOW = 3;
/**
 * An excess of slow requests must appear in this many of the `BLOCKS` time blocks. Not all are required, because a
 * decaying excess can miss its last blocks by chance.
 */
const MIN_EXCESS_BLOCKS = 0.75 * BLOCKS;

/** Latency samples, and the time span in which their requests completed. */
interface Observation {
  readonly samples: readonly LatencySample[];
  readonly fromUs: number;
  readonly toUs: number;
}

/**
 * Checks that the high percentiles of the latency are within 3 times those of a reference. An excess counts only if it is steady,
 * because the slow requests of one busy period are not independent.
 *
 * @param compare - Returns the end of the description, given the reference's percentile as text.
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
 * Finds the end of an excess of slow requests that is present from the start of the observation.
 *
 * @param compare - See `checkTail`.
 * @param isLasting - Whether the cause persists. If so, a short quiet time after the excess may be only a gap between
 *   bursts, and the whole observation is checked instead.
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
 * Finds an excess of slow requests that is present from the start of the observation. Returns the start time of its
 * last slow request and the longest gap within it, µs.
 *
 * It uses the cumulative sum of slow requests beyond the normal fraction. That sum peaks where the fraction returns to
 * normal, so healthy time afterward does not move the end. If there are several peaks, the last one that ends a
 * sustained excess is used.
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
    // An excess that begins later is a relapse.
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
 * Returns whether an excess of slow requests is steady or decaying across the time blocks, rather than coming in
 * separate bursts. The standard error is estimated only from the increases between blocks, because a decline is not
 * noise.
 */
function isSustained(excesses: readonly number[]): boolean {
  const variance = mean(differences(excesses).map((step) => (step > 0 ? step * step : 0)));
  return (
    excesses.filter((excess) => excess > 0).length >= MIN_EXCESS_BLOCKS &&
    mean(excesses) > 3 * Math.sqrt(variance / BLOCKS)
  );
}

/**
 * Whether the slow requests are statistically significant. There must be too many to be a coincidence, and the
 * reference must be large enough that it would have contained some if they were normal.
 */
function isSignificant(slow: number, count: number, referenceCount: number): boolean {
  return slow >= MIN_SLOW_REQUESTS && (slow / count) * referenceCount >= MIN_EXPECTED_SLOW;
}

/**
 * Returns the latency above which a request is slow, and the largest fraction of slow requests that is normal.
 *
 * That fraction is the larger of `tail` and the reference's own slow fraction plus three binomial standard errors. The
 * margin matters near a step in the distribution: with a cache that misses about 5% of the time, chance decides whether
 * the p95 is a hit or a miss.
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
 * Returns the slow requests and their fraction, overall and per time block, if that fraction steadily exceeds the
 * normal fraction.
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

/** Returns the latency that a fraction of the requests exceeds, µs; 0 without samples. */
function tailLatencyUs(samples: readonly LatencySample[], tail: number): number {
  let above = tail * countOf(samples);
  const descending = samples.toSorted((a, b) => b.latencyUs - a.latencyUs);
  return descending.find(({ requests }) => (above -= requests) < 0)?.latencyUs ?? 0;
}

/** Returns the number of requests that the samples represent. */
export function countOf(samples: readonly Pick<LatencySample, "requests">[]): number {
  return samples.reduce((sum, { requests }) => sum + requests, 0);
}
