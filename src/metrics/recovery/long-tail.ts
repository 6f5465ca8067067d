/**
 * Separates slow requests caused by a fault from a system's normal long latency tail. A baseline is often too short to
 * contain that tail, so the tail is measured in a control run (the same run without the faults).
 */
import { countLeading, ln } from "../../base/index.ts";
import { MIN_OVERDUE_US } from "../coverage.ts";
import {
  latencySamples,
  REQUEST_BIN_US,
  sumBins,
  type LatencySample,
  type RequestSeries,
  type RequestTotals,
} from "../request-log.ts";
import { allRequestsOf, type ClientGroupEvidence, type RecoveryEvidence } from "./evidence.ts";
import { countOf } from "./tail-latency.ts";
import { isClearlyFewer, maximum } from "./trend.ts";

/**
 * A request is slow if it meets either condition:
 * - It takes at least this multiple of the mean latency.
 * - It takes at least `MIN_SLOW_FACTOR` times the mean, and at least `MIN_OVERDUE_US`.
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
 * A slow request that completes within this time after a fault is attributed to the fault, not to a normal latency
 * tail, µs.
 */
const POST_FAULT_MARGIN_US = 1_000_000;
/**
 * A request is an outlier, not part of the normal tail, if it takes this multiple of the longest request in the run
 * without the faults.
 */
const OUTLIER_FACTOR = 1.5;
/**
 * The run without the faults is assumed to have hanging requests if at least this many are still in flight at its end
 * and have waited far longer (`OUTLIER_FACTOR` times) than any completed request took.
 */
const MIN_HANGING = 2;
/** A baseline is censored if more than this fraction of its requests, and at least `MIN_CENSORED`, are in flight at its end. */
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
 * The latency tail that a client group has even when nothing fails, measured by rerunning the scenario without its
 * faults. It exists only if some requests are far slower than the mean and they occur at a constant rate.
 */
export interface LongTail {
  readonly byOperation: ReadonlyMap<string, ControlRequests>;
  readonly all: ControlRequests;
  /** The part of the fault-free run in which the tail was measured: its length (`spanUs`) and its end (`endUs`), µs. */
  readonly spanUs: number;
  readonly endUs: number;
  /** The duration of the longest slow request, µs. */
  readonly longestUs: number;
}

/**
 * Whether a client group has slow requests that the faults do not obviously explain. A slow request qualifies in either
 * case:
 * - It was already slow before the first fault started.
 * - Most requests around it were fast, and it completed neither during a fault nor just after one.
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
 * Returns the normal latency tail of an entry of `evidence.groups`, if it has a long one. Such an entry can combine
 * several similar client groups under the name of the first. For one of those individual groups, returns undefined even
 * if the name matches, because the combined tail does not describe its requests.
 */
export function tailOf(
  group: ClientGroupEvidence,
  { groups, longTails }: RecoveryEvidence,
): LongTail | undefined {
  const tail = longTails?.get(group.name);
  return tail !== undefined && groups.includes(group) ? tail : undefined;
}

/**
 * The end of the period after a fault in which a client group has more slow requests than it does without the faults.
 * Times are virtual microseconds.
 */
export interface TailExcess {
  /**
   * The group's requests that start at or after this time are no slower than in a rerun of the scenario without its
   * faults.
   */
  readonly endUs: number;
  /**
   * The time by which all slow requests that are attributed to the fault, and not to the normal latency tail, have
   * completed. These requests started before `endUs`.
   */
  readonly completedUs: number;
}

/**
 * Returns when a client group's share of slow requests falls back to its share in the run without the faults. Returns
 * undefined if the group has no long latency tail in that run. Also returns undefined if the extra slow requests last
 * into the second half of the time after the fault.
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
 * Considers the requests that started before the end of the fault. Returns an upper bound on how long after the fault
 * an abnormal number of them stays in flight, µs. "Abnormal" means more than the normal latency tail explains.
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
    // `expected` is the number of requests that, at any moment of the run without the faults, will stay in flight for
    // more than another `levelUs`. It follows from Little's law. `totalUs` includes one extra long request, in case
    // that run missed one by chance.
    const long = atLeast(tail.all.samples, levelUs);
    const totalUs = long.reduce((sum, one) => sum + one.requests * (one.durationUs - levelUs), levelUs);
    const expected = totalUs / tail.spanUs;
    const count = countOf(atLeast(remaining, levelUs));
    return count > expected && count * ln(count / expected) - count + expected >= MIN_LOG_LIKELIHOOD;
  });
  return 2 * (highestUs ?? 0);
}

/**
 * Compares the slow requests from `fromUs` on with the normal tail, for each operation and for all operations together.
 * If there is no excess, both returned times are `fromUs`.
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
  // Smoothing: a latency that never occurred in the run without the faults gets a probability of 1/N instead of 0,
  // where N is that run's number of requests.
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
      // Requests are stored in batches (`Sample`) that keep only their mean start time. Long requests therefore appear
      // to start in bursts, and their counts per time bin vary more than Poisson counts do. The CUSUM test below raises
      // its threshold by this factor to compensate.
      const dispersion =
        levelUs < MIN_OVERDUE_US || referenceCount === 0
          ? 1
          : long.reduce((sum, one) => sum + one.requests * one.requests, 0) / referenceCount;
      // Count only the requests that started at least `levelUs` before the end of the run without the faults. Later
      // requests could not have lasted that long.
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
 * Finds the range of time bins, from index `first` on, with the strongest statistical evidence that more than
 * `fraction` of the requests are slow. Returns the index just past that range, or 0 if the evidence is not significant.
 *
 * Runs a Poisson CUSUM test (Lucas 1985) for each of several assumed increases in the rate of slow requests
 * (`RATE_RATIOS`).
 *
 * @param dispersion - The variance of the counts, as a multiple of that of Poisson counts.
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
 * Whether the baseline is censored: requests take so long compared with its length that mostly the fast ones complete
 * within it.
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
 * Returns the latency from which a request counts as slow, µs. It is a multiple of the mean latency before the fault,
 * with two exceptions:
 * - It is 0 if many requests were still in flight when the fault started. The mean then covers only the fast requests,
 *   so any request may be slow.
 * - It is Infinity if no request succeeded before the fault.
 */
function slowLimitUs(series: RequestSeries, evidence: RecoveryEvidence): number {
  if (isBaselineCensored(series, evidence)) return 0;
  const { byEnd } = series;
  const toUs = evidence.faultStartUs - REQUEST_BIN_US + 1;
  const recent = sumBins(byEnd, baselineFromUs(evidence), toUs);
  // The mean latency normally comes from the second half of the time before the fault. If no request succeeded in that
  // half, use the first half too. Slow requests can block all closed-loop clients for that long.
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
