/**
 * Separates slow requests caused by a fault from a system's normal long latency tail. A baseline is often too short to
 * contain that tail, so the tail is measured in a control run (the same run without the faults).
 */
import { countLeading, ln } from "../../base/index.ts";
import { MIN_OVERDUE_US } from "../coverage.ts";
import { REQUEST_BIN_US, type RequestSeries } from "../request-log.ts";
import { latencySamples, sumBins, type LatencySample, type RequestTotals } from "../request-queries.ts";
import { allRequestsOf, type ClientGroupEvidence, type RecoveryEvidence } from "./evidence.ts";
import { countOf } from "./tail-latency.ts";
import { isClearlyFewer, maximum } from "./trend.ts";

/**
 * A request is slow if it takes at least 20 times the mean latency (`SLOW_FACTOR`). That would be too lenient if the
 * mean is already high, so 5 times the mean (`MIN_SLOW_FACTOR`) is enough for a request that takes at least 500 ms
 * (`MIN_OVERDUE_US`).
 */
const SLOW_FACTOR = 20;
const MIN_SLOW_FACTOR = 5;
/**
 * Slow requests count as a latency tail if they make up at most this fraction of the requests that started around the
 * same time.
 */
const MAX_TAIL_FRACTION = 0.2;
/** The number of bins on each side of a slow request that form its neighborhood. */
const NEIGHBOR_BINS = 10;
/**
 * A slow request that completes within this many microseconds after the end of a fault is attributed to the fault, not
 * to the normal latency tail.
 */
const POST_FAULT_MARGIN_US = 1_000_000;
/**
 * A request is too slow to belong to the normal tail if its latency is at least this multiple of the highest latency in
 * the run without the faults.
 */
const OUTLIER_FACTOR = 1.5;
/**
 * If a client group has at least this many stuck requests in a run without faults, its slow requests count as hangs and
 * not as a normal latency tail. A request is stuck if, at the end of the run, it has waited `OUTLIER_FACTOR` times as
 * long as the slowest completed request.
 */
const MIN_HANGING = 2;
/**
 * The latency measured before a fault is distrusted if more than this fraction of the requests, and at least
 * `MIN_CENSORED`, were still in flight when the fault started. Mostly the fast requests had completed by then, so the
 * measured latency is too low.
 */
export const MAX_CENSORED_FRACTION = 0.1;
const MIN_CENSORED = 2;
/** The factors by which the rate of slow requests may have increased. A CUSUM test runs for each factor. */
const RATE_RATIOS = [2, 4, 16, 64, 1024];
/**
 * The log-likelihood ratio at which an excess of slow requests is significant. It allows for multiple comparisons,
 * because many time spans and durations are tested.
 */
const MIN_LOG_LIKELIHOOD = 10;

/**
 * A batch of requests with a similar start time and duration. For requests still in flight, the duration is their age.
 */
interface Sample {
  /** The index of the time bin in which these requests started, in the columns of `RequestSeries.byStart`. */
  readonly row: number;
  readonly startUs: number;
  readonly durationUs: number;
  readonly requests: number;
  readonly isInFlight: boolean;
}

/**
 * The requests of the same run without the faults. Requests from the first half of the time before the first fault are
 * left out, because that time may be a cold start.
 */
export interface ControlRequests {
  readonly samples: readonly Sample[];
  readonly totals: RequestTotals;
  readonly latencies: readonly LatencySample[];
}

/**
 * The latency tail that a client group has even when nothing fails: a steady share of requests that are far slower than
 * the mean. It is measured by rerunning the scenario without its faults.
 */
export interface LongTail {
  readonly byOperation: ReadonlyMap<string, ControlRequests>;
  readonly all: ControlRequests;
  /** The length and the end of the time span in which the fault-free tail was measured, in microseconds. */
  readonly spanUs: number;
  readonly endUs: number;
  /** The duration of the longest slow request, µs. */
  readonly longestUs: number;
}

/**
 * Whether a client group has slow requests that may be unrelated to the faults. There are two kinds:
 * - A request that had already been waiting for a long time when the first fault started.
 * - A slow request that completed when no fault was active or had just ended, while most requests around it were fast.
 */
export function hasSlowOutliers({ operations }: ClientGroupEvidence, evidence: RecoveryEvidence): boolean {
  const { faultStartUs, faultEndUs, intervals } = evidence;
  const faults = intervals.length > 0 ? intervals : [{ fromUs: faultStartUs, toUs: faultEndUs }];
  return Array.from(operations.values()).some((series) => {
    const slowUs = slowLimitUs(series, evidence);
    const slow = atLeast(samplesSinceBaseline(series, evidence), slowUs);
    const counts = countByRow(slow, series.byStart.timesUs.length);
    return slow.some(({ row, startUs, durationUs }) => {
      if (startUs + slowUs <= faultStartUs) return true;
      const around = (values: readonly number[]): number =>
        values.slice(Math.max(0, row - NEIGHBOR_BINS), row + NEIGHBOR_BINS + 1).reduce((a, b) => a + b, 0);
      const doneUs = startUs + durationUs;
      return (
        around(counts) <= MAX_TAIL_FRACTION * around(series.byStart.requests) &&
        !faults.some(({ fromUs, toUs }) => doneUs >= fromUs && doneUs < toUs + POST_FAULT_MARGIN_US)
      );
    });
  });
}

/**
 * Returns the long latency tail of each client group in a control run (the run without the faults), by group name. A
 * group is omitted if it is degraded even without the faults, which is the case if its slow requests:
 * - Never complete.
 * - Come in bursts.
 * - Appear only after the time at which the first fault would have started.
 */
export function findLongTails(control: RecoveryEvidence): Map<string, LongTail> {
  const { groups, faultStartUs, endUs } = control;
  const fromUs = baselineFromUs(control);
  const requestsOf = (series: RequestSeries): ControlRequests => ({
    samples: samplesSinceBaseline(series, control),
    totals: sumBins(series.byStart, fromUs, endUs),
    latencies: latencySamples(series, fromUs, endUs),
  });
  const countEarly = (samples: readonly Sample[]): number =>
    countOf(samples.filter(({ startUs }) => startUs < faultStartUs));
  return new Map(
    groups.flatMap((group): [string, LongTail][] => {
      const byOperation = new Map<string, ControlRequests>();
      const allSlow: Sample[][] = [];
      for (const [operation, series] of group.operations) {
        const requests = requestsOf(series);
        const slow = atLeast(requests.samples, slowLimitUs(series, control));
        const fraction = countOf(slow) / Math.max(1, countOf(requests.samples));
        const [early, expected] = [countEarly(slow), fraction * countEarly(requests.samples)];
        if (isClearlyFewer(early, expected) || (fraction > MAX_TAIL_FRACTION && early <= expected / 2))
          return [];
        byOperation.set(operation, requests);
        allSlow.push(slow);
      }
      const slow = allSlow.flat();
      const completedUs = longestUs(slow.filter(({ isInFlight }) => !isInFlight));
      if (completedUs === 0 || countOf(atLeast(slow, OUTLIER_FACTOR * completedUs)) >= MIN_HANGING) return [];
      const all = requestsOf(allRequestsOf(group));
      const tail = { byOperation, all, spanUs: endUs - fromUs, endUs, longestUs: longestUs(slow) };
      return measureExcess(group, tail, fromUs, endUs).endUs === fromUs ? [[group.name, tail]] : [];
    }),
  );
}

/**
 * Returns a client group's normal latency tail, or undefined if it has no long tail.
 *
 * Also returns undefined for a group that was merged with similar groups for the analysis, because the tail was
 * measured only for the merged whole. The whole is named after its first group, so `groups.includes` is needed to tell
 * the two apart.
 */
export function tailOf(
  group: ClientGroupEvidence,
  { groups, longTails }: RecoveryEvidence,
): LongTail | undefined {
  const tail = longTails?.get(group.name);
  return tail !== undefined && groups.includes(group) ? tail : undefined;
}

/**
 * Records how long a fault caused extra slow requests in a client group, beyond the group's normal latency tail. Times
 * are virtual microseconds.
 */
export interface TailExcess {
  /**
   * The time at which the fault stops slowing down new requests. Requests that start later are as fast as in a rerun
   * without the faults.
   */
  readonly endUs: number;
  /** The time by which all requests that the fault slowed down have completed. */
  readonly completedUs: number;
}

/**
 * Determines how long the fault caused more slow requests in a client group than a rerun without the faults has.
 *
 * Returns undefined if the slow requests cannot be treated as a normal tail plus a temporary excess, so that the
 * ordinary latency checks apply. There are two cases:
 * - The group has no long latency tail in the rerun.
 * - The excess lasts past the midpoint between the end of the fault and the end of the run.
 */
export function findTailExcess(
  group: ClientGroupEvidence,
  evidence: RecoveryEvidence,
): TailExcess | undefined {
  const { faultEndUs, endUs } = evidence;
  const tail = tailOf(group, evidence);
  if (tail === undefined) return undefined;
  const excess = measureExcess(group, tail, faultEndUs, endUs);
  const completedUs = Math.max(excess.completedUs, faultEndUs + excessInFlightUs(group, tail, evidence));
  return completedUs <= (faultEndUs + endUs) / 2 ? { ...excess, completedUs } : undefined;
}

/**
 * Returns an upper bound, in microseconds, on how long the requests that were in flight at the end of the fault take to
 * clear. They have cleared once the number remaining is no more than the normal latency tail explains.
 */
function excessInFlightUs(
  { operations }: ClientGroupEvidence,
  tail: LongTail,
  { faultEndUs, endUs }: RecoveryEvidence,
): number {
  const remaining = Array.from(operations.values())
    .flatMap((series) => samplesOf(series, 0, endUs))
    .filter(({ startUs }) => startUs < faultEndUs)
    .map((one) => ({ ...one, durationUs: one.startUs + one.durationUs - faultEndUs }));
  const outliers = atLeast(remaining, OUTLIER_FACTOR * tail.longestUs);
  if (outliers.length > 0) return longestUs(outliers);
  const highestUs = levelsOf(remaining, MIN_OVERDUE_US).findLast((levelUs) => {
    // Test whether too many requests remain in flight at the time `faultEndUs + levelUs`. The normal number
    // (`expected`) is the average number of requests in flight that are older than `levelUs` in the rerun without the
    // faults. `totalUs` starts at `levelUs`, which counts one more slow request, in case the rerun missed one by
    // chance.
    const long = atLeast(tail.all.samples, levelUs);
    const totalUs = long.reduce((sum, one) => sum + one.requests * (one.durationUs - levelUs), levelUs);
    const expected = totalUs / tail.spanUs;
    const count = countOf(atLeast(remaining, levelUs));
    return count > expected && count * ln(count / expected) - count + expected >= MIN_LOG_LIKELIHOOD;
  });
  return 2 * (highestUs ?? 0);
}

/**
 * Finds the end of the period in which a client group has more slow requests than in the rerun without the faults.
 * Examines the requests that start between `fromUs` and `toUs`, for each operation and for all operations together.
 *
 * If there is no such period, the result's `endUs` and `completedUs` both equal `fromUs`.
 */
function measureExcess(
  { operations }: ClientGroupEvidence,
  tail: LongTail,
  fromUs: number,
  toUs: number,
): TailExcess {
  const pairs = Array.from(operations, ([operation, series]) => ({
    series,
    reference: tail.byOperation.get(operation)?.samples ?? [],
  }));
  if (pairs.length > 1) pairs.push({ series: allRequestsOf({ operations }), reference: tail.all.samples });
  // Add 1/N to every expected fraction of slow requests, where N is the number of requests in the run without the
  // faults. Otherwise, a latency above that run's maximum would have a probability of 0.
  const unseen = 1 / countOf(tail.all.samples);
  let [endUs, completedUs] = [fromUs, fromUs];
  const extend = (startUs: number, durationUs: number): void => {
    endUs = Math.max(endUs, startUs);
    completedUs = Math.max(completedUs, startUs + durationUs);
  };
  for (const { series, reference } of pairs) {
    const { timesUs, requests } = series.byStart;
    const samples = samplesOf(series, fromUs, toUs);
    const total = Math.max(1, countOf(reference));
    const meanUs = reference.reduce((sum, one) => sum + one.requests * one.durationUs, 0) / total;
    for (const one of atLeast(samples, OUTLIER_FACTOR * tail.longestUs))
      extend(one.startUs + 1, one.durationUs);
    for (const levelUs of levelsOf(samples, meanUs)) {
      const long = atLeast(reference, levelUs);
      const referenceCount = countOf(long);
      // The request log merges requests with a similar duration and completion time into one entry. This makes slow
      // requests look as if they arrived in bursts, so their number per time bin varies more than a Poisson count.
      // `dispersion` is the ratio of the two variances, and the test below raises its threshold by that factor.
      // Durations below `MIN_OVERDUE_US` are not corrected.
      const dispersion =
        levelUs < MIN_OVERDUE_US || referenceCount === 0
          ? 1
          : long.reduce((sum, one) => sum + one.requests * one.requests, 0) / referenceCount;
      // Compute the fraction of requests that normally take at least `levelUs`, from the fault-free run. Leave out the
      // requests from the last `levelUs` of that run, because it ended before they could take that long.
      const eligible = countOf(reference.filter(({ startUs }) => startUs + levelUs <= tail.endUs));
      const fraction = (referenceCount + 2 * Math.sqrt(referenceCount)) / Math.max(1, eligible) + unseen;
      const counts = countByRow(atLeast(samples, levelUs), timesUs.length);
      let row = countLeading(timesUs.length, (at) => timesUs[at]! < fromUs);
      while ((row = endOfStrongestExcess(counts, requests, fraction, row, dispersion)) > 0)
        extend(timesUs[row - 1]! + REQUEST_BIN_US, 2 * levelUs);
    }
  }
  return { endUs, completedUs };
}

/**
 * Finds the period with the strongest evidence that slow requests are more frequent than normal. Runs a Poisson CUSUM
 * test (Lucas 1985) for each factor in `RATE_RATIOS`.
 *
 * @param slow - The number of slow requests in each time bin.
 * @param requests - The number of all requests in each time bin.
 * @param fraction - The fraction of requests that are normally slow.
 * @param first - The index of the bin at which to start.
 * @param dispersion - The variance of the counts divided by their mean. It is 1 for Poisson counts.
 * @returns The index of the first bin after the period, or 0 if no period is statistically significant.
 */
function endOfStrongestExcess(
  slow: readonly number[],
  requests: readonly number[],
  fraction: number,
  first: number,
  dispersion: number,
): number {
  let [largest, end] = [dispersion * MIN_LOG_LIKELIHOOD, 0];
  for (const ratio of RATE_RATIOS) {
    const weight = ln(ratio);
    for (let [row, sum] = [first, 0]; row < slow.length; row++) {
      sum = Math.max(0, sum + slow[row]! * weight - (ratio - 1) * fraction * requests[row]!);
      if (sum > largest) [largest, end] = [sum, row + 1];
    }
  }
  return end;
}

/** Returns the requests that started in `fromUs` ≤ t < `toUs`. */
function samplesOf({ byStart, byDuration }: RequestSeries, fromUs: number, toUs: number): Sample[] {
  const samples: Sample[] = [];
  const add = (startUs: number, durationUs: number, requests: number, isInFlight: boolean): void => {
    if (requests === 0 || startUs < fromUs || startUs >= toUs) return;
    const rows = countLeading(byStart.timesUs.length, (row) => byStart.timesUs[row]! <= startUs);
    samples.push({ row: Math.max(0, rows - 1), startUs, durationUs, requests, isInFlight });
  };
  for (const { timesUs, requests, totalUs } of byDuration.values())
    for (const [row, endUs] of timesUs.entries()) {
      const durationUs = totalUs[row]! / requests[row]!;
      add(endUs - durationUs, durationUs, requests[row]!, false);
    }
  for (const [row, us] of byStart.timesUs.entries())
    add(
      us,
      Math.max(0, toUs - us - REQUEST_BIN_US),
      byStart.requests[row]! - byStart.succeeded[row]! - byStart.failed[row]!,
      true,
    );
  return samples;
}

/**
 * Returns the time from which requests serve as the reference for normal latency. This is halfway through the
 * fault-free period before the first fault, because the first half of that period may be a cold start.
 */
function baselineFromUs({ baselineStartUs, faultStartUs }: RecoveryEvidence): number {
  return (baselineStartUs + faultStartUs) / 2;
}

/**
 * Returns the requests of a series, except those that completed before `baselineFromUs` and so may belong to a cold
 * start.
 */
function samplesSinceBaseline(series: RequestSeries, evidence: RecoveryEvidence): Sample[] {
  const fromUs = baselineFromUs(evidence);
  return samplesOf(series, 0, evidence.endUs).filter(
    ({ startUs, durationUs }) => startUs + durationUs >= fromUs,
  );
}

/**
 * Whether the time before the fault is too short to measure the normal latency. That is the case if many requests were
 * still in flight when the fault started, so that mostly the fast ones were measured.
 */
export function isBaselineCensored(
  { byStart, byEnd }: Pick<RequestSeries, "byStart" | "byEnd">,
  evidence: RecoveryEvidence,
): boolean {
  const toUs = evidence.faultStartUs - REQUEST_BIN_US + 1;
  const inFlight = sumBins(byStart, 0, toUs).requests - sumBins(byEnd, 0, toUs).requests;
  const started = sumBins(byStart, evidence.baselineStartUs, toUs).requests;
  return inFlight >= MIN_CENSORED && inFlight > MAX_CENSORED_FRACTION * started;
}

/**
 * Returns the latency, in microseconds, at or above which a request counts as slow. It is a multiple of the mean
 * latency before the fault.
 *
 * If that mean is unavailable, the result is:
 * - 0 if the mean is biased, because many requests were still in flight when the fault started. Every request then
 *   counts as possibly slow.
 * - Infinity if no request succeeded before the fault.
 */
function slowLimitUs(series: RequestSeries, evidence: RecoveryEvidence): number {
  if (isBaselineCensored(series, evidence)) return 0;
  const { byEnd } = series;
  const toUs = evidence.faultStartUs - REQUEST_BIN_US + 1;
  const recent = sumBins(byEnd, baselineFromUs(evidence), toUs);
  // Slow requests can block all closed-loop clients, so that no request succeeds in the second half of the time before
  // the fault. In that case, compute the mean latency over the whole time before the fault.
  const { succeeded, latencyUs } =
    recent.succeeded > 0 ? recent : sumBins(byEnd, evidence.baselineStartUs, toUs);
  if (latencyUs === 0) return Infinity;
  const meanUs = latencyUs / succeeded;
  return Math.min(SLOW_FACTOR * meanUs, Math.max(MIN_OVERDUE_US, MIN_SLOW_FACTOR * meanUs));
}

/**
 * Returns the latency thresholds at which slow requests are counted, µs: the powers of two from `minUs` up to the
 * duration of the longest request in `samples`.
 */
function levelsOf(samples: readonly Sample[], minUs: number): number[] {
  const maxUs = longestUs(samples);
  const levelsUs = [];
  for (let us = 1; us <= maxUs; us *= 2) if (us >= minUs) levelsUs.push(us);
  return levelsUs;
}

function longestUs(samples: readonly Sample[]): number {
  return maximum(samples.map(({ durationUs }) => durationUs));
}

function atLeast(samples: readonly Sample[], levelUs: number): Sample[] {
  return samples.filter(({ durationUs }) => durationUs >= levelUs);
}

function countByRow(samples: readonly Sample[], rows: number): number[] {
  const counts = Array.from({ length: rows }, () => 0);
  for (const { row, requests } of samples) counts[row]! += requests;
  return counts;
}
