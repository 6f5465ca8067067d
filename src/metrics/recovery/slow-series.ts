/**
 * Finds a series of slow requests after a fault, such as the requests during a warm-up.
 *
 * The mean latency check averages batches of consecutive requests, so it can miss such a series at a low request rate.
 * The series can be shorter than one batch, and there can be too few requests before the fault to define "slow". This
 * test therefore compares each request with the control run (the same run without the faults). For a queue or a stream,
 * it compares each message.
 */
import { countLeading, formatInstant, formatTime, groupBy, ln, mean } from "../../base/index.ts";
import { sumBins, type RequestBins } from "../request-log.ts";
import { endOfRaisedBacklogs, formatLag, indexAt, MIN_LAG_US } from "./backlogs.ts";
import {
  allRequestsOf,
  formatRequests,
  type ClientGroupEvidence,
  type Finding,
  type RecoveryEvidence,
  type SystemEvidence,
} from "./evidence.ts";
import { formatSpan, maximum } from "./trend.ts";

/**
 * For the system to count as recovered, the latency of requests must return to at most this multiple of the mean
 * latency without the fault.
 */
export const MAX_LATENCY_FACTOR = 3;
/** The minimum number of requests for a usable mean. */
export const MIN_REQUESTS = 10;
/**
 * If fewer requests than this succeed before the fault, an individual operation type, such as `write`, can have too few
 * to estimate its mean latency.
 */
export const SMALL_BASELINE = 3 * MIN_REQUESTS;
/**
 * The request rate, per µs, from which the test in this file is unnecessary. The mean latency check averages batches of
 * `MIN_REQUESTS` consecutive requests. At this rate, a batch spans at most a second, which is precise enough to tell
 * when requests stop being slow.
 */
const MAX_RATE_PER_US = MIN_REQUESTS / 1_000_000;
/**
 * Candidate values for the fraction of requests that are slow while the system is still recovering from a fault. Each
 * is tested as a separate hypothesis. The lower fractions occur if only some replicas or calls are slow.
 */
const SERIES_FRACTIONS = [0.75, 0.3, 0.1];
/**
 * A hypothesis such as "30% of the requests after the fault are slow" is tested only if that fraction is at least this
 * multiple of the fraction that is slow without the fault.
 */
const MIN_INCREASE = 2;
/**
 * Thresholds for the log-likelihood ratio of two hypotheses: requests are slow more often for a while after the fault,
 * or they are slow only as often as usual. `SIGNIFICANT` corresponds to odds of about 400 to 1 for the first, and
 * `PLAUSIBLE` to 20 to 1.
 */
const SIGNIFICANT = 6;
const PLAUSIBLE = 3;
/**
 * Defines a confidence interval of about 95% for the time at which requests stop being slow after a fault. The interval
 * contains every candidate time whose log-likelihood is within this margin of the maximum.
 */
const END_MARGIN = 1.92;
/**
 * Confirming that individual requests are still slow after a fault takes an extra run without the faults. That run is
 * made only if it could lengthen the recovery time by more than this, µs.
 */
const MIN_EXTENSION_US = 1_000_000;

/** The latency of a client group without the faults. A request is slow if it exceeds `MAX_LATENCY_FACTOR` times its operation's mean. */
export interface NormalLatency {
  /** The mean latency by operation type, such as `read`, µs. Types without a successful request are omitted. */
  readonly meansUs: ReadonlyMap<string, number>;
  readonly slowFraction: number;
  /**
   * The highest latency in the measured part of the run, µs. Requests of one operation type that start in the same 100
   * ms bin are first averaged into one value. `observations` is the number of such values.
   */
  readonly longestUs: number;
  readonly observations: number;
}

/**
 * The successful requests of one operation that started in one time bin. They are not independent, so they count as one
 * observation.
 */
interface Observation {
  readonly operation: string;
  /**
   * The time that this observation belongs to, µs. For client requests, it is the start of their time bin. For a
   * message in a queue or stream, it is when the message was seen to have completed.
   */
  readonly timeUs: number;
  readonly latencyUs: number;
}

interface Series {
  readonly operations: readonly string[];
  readonly logLikelihood: number;
  /** The time of the last slow request or message in the series, µs. */
  readonly lastUs: number;
  readonly hasEnded: boolean;
}

/**
 * Returns the normal latencies, measured in a control run (the run without the faults). The map has two kinds of
 * entries:
 * - The latency of each client group's requests, keyed by the group's name.
 * - The time for which messages stay pending in each system, such as a queue. The key is the label that
 *   `formatLag(system)` returns.
 *
 * The first half of the time before the first fault is skipped, because it may be a cold start.
 */
export function findNormalLatencies(control: RecoveryEvidence): Map<string, NormalLatency> {
  const fromUs = (control.baselineStartUs + control.faultStartUs) / 2;
  return new Map([
    ...control.groups.map(({ name, operations }) => [name, summarize(observe(operations, fromUs))] as const),
    ...control.systems.map((one) => [formatLag(one), summarizeLag(one, control, fromUs)] as const),
  ]);
}

/**
 * Returns whether individual requests or messages may still be slow after goodput, mean latency and backlogs have
 * recovered. This is a rough estimate, based on the latencies from before the fault. If it is true, the analysis reruns
 * the scenario without the faults to get a better reference (see `findNormalLatencies`).
 *
 * @param normalUs - Returns the time at which goodput, mean latency and backlogs recovered, or undefined if they did
 *   not.
 */
export function mayHaveSlowSeries(evidence: RecoveryEvidence, normalUs: () => number | undefined): boolean {
  const ofRequests = evidence.groups.map((group) => {
    if (sparseOperations(group, evidence).size === 0) return 0;
    const baseline = baselineLatency(group, evidence);
    const { byStart } = allRequestsOf(group);
    if (baseline.observations < SMALL_BASELINE && isSparse(byStart, evidence))
      return byStart.timesUs.at(-1)! >= evidence.faultEndUs ? Infinity : 0;
    return maximum(findSeries(group, baseline, evidence).map((series) => series.lastUs));
  });
  const ofMessages = evidence.systems.flatMap((system) => {
    const baseline = baselineLag(system, evidence);
    // Assume that the reference has at least `SMALL_BASELINE` latency values. The run without the faults will provide
    // more values than the time before the fault does. Slow messages that are not significant against a small reference
    // can be significant against that larger one.
    const normal = { ...baseline, observations: Math.max(baseline.observations, SMALL_BASELINE) };
    return findMessageSeries(system, normal, evidence).map((one) => (one.hasEnded ? one.lastUs : Infinity));
  });
  const lastUs = maximum([...ofRequests, ...ofMessages]);
  return lastUs === Infinity || (lastUs > 0 && lastUs > (normalUs() ?? 0) + MIN_EXTENSION_US);
}

/**
 * Returns the last time at which requests or messages are slow significantly more often than usual after the fault, µs;
 * 0 if they never are. The usual latencies come from the run without the faults if available, and otherwise from the
 * time before the fault.
 */
export function endOfSlowSeries(evidence: RecoveryEvidence): number {
  const { groups, systems, normalLatencies } = evidence;
  const ofRequests = groups
    .filter((group) => sparseOperations(group, evidence).size > 0)
    .flatMap((group) =>
      findSeries(group, normalLatencies?.get(group.name) ?? baselineLatency(group, evidence), evidence),
    );
  const ofMessages = systems.flatMap((system) =>
    findMessageSeries(
      system,
      normalLatencies?.get(formatLag(system)) ?? baselineLag(system, evidence),
      evidence,
    ),
  );
  return maximum(
    [...ofRequests, ...ofMessages].map(({ logLikelihood, lastUs }) =>
      logLikelihood < SIGNIFICANT ? 0 : lastUs,
    ),
  );
}

/**
 * Returns copies of the client groups from which the low-rate operation types are removed, because `checkSlowSeries`
 * already checks their latency against the run without the faults. If that run was not made, returns the groups
 * unchanged.
 */
export function withoutSeriesTested(evidence: RecoveryEvidence): readonly ClientGroupEvidence[] {
  if (evidence.normalLatencies === undefined) return evidence.groups;
  return evidence.groups.map((group) => {
    const tested = sparseOperations(group, evidence);
    const operations = new Map(Array.from(group.operations).filter(([name]) => !tested.has(name)));
    return tested.size === 0 ? group : { ...group, operations };
  });
}

/**
 * Checks whether messages stay in a queue or stream for unusually long after the fault, and reports when that ends.
 * Returns nothing if they do not, or if the run without the faults was not made (`evidence.normalLatencies` is unset).
 */
export function checkSlowMessages(system: SystemEvidence, evidence: RecoveryEvidence): Finding[] {
  const signal = formatLag(system);
  const normal = evidence.normalLatencies?.get(signal);
  if (normal === undefined) return [];
  return findMessageSeries(system, normal, evidence).flatMap(
    ({ logLikelihood, lastUs, hasEnded }): Finding[] => {
      if (hasEnded)
        return logLikelihood < SIGNIFICANT ? [] : [{ state: "normal", normalFromUs: lastUs, signal }];
      if (evidence.isLasting) return [];
      const limit = formatTime(MAX_LATENCY_FACTOR * normal.longestUs);
      const description = `${signal} repeatedly exceeded ${limit} until ${formatInstant(lastUs)}, which it never does without the faults, and too few messages have followed to confirm a recovery`;
      return [{ state: "unclear", description }];
    },
  );
}

/**
 * Looks for an initial period after the fault in which newly arriving messages often take unusually long to be
 * processed. Returns that period if its log-likelihood ratio reaches `PLAUSIBLE`. Messages that arrived before the end
 * of the fault are left to `checkLag`.
 */
function findMessageSeries(
  system: SystemEvidence,
  normal: NormalLatency,
  evidence: RecoveryEvidence,
): Omit<Series, "operations">[] {
  if (!system.lag.some((lagUs) => lagUs > MAX_LATENCY_FACTOR * normal.longestUs)) return [];
  const observed = observeMessages(system, evidence, evidence.faultEndUs);
  const series = locateSeries(observed, referenceFor(observed, normal, evidence));
  if (series.logLikelihood < PLAUSIBLE) return [];
  // Ignore the slow messages unless they continue well after the system's backlog has drained. Until then, they may
  // only have waited in that backlog, which the backlog check already reports.
  return series.lastUs > endOfRaisedBacklogs({ ...evidence, systems: [system] }) + MIN_EXTENSION_US
    ? [series]
    : [];
}

/**
 * Returns the normal latencies with which to compare the latencies measured after the fault (`observed`). After a
 * temporary fault, this is just `normal`.
 *
 * A system can tolerate a permanent fault even if many requests become slower. Under such a fault, a request counts as
 * slow only if it takes `MAX_LATENCY_FACTOR` times as long as both of these:
 * - The slowest request in `normal`.
 * - The slowest request in the last quarter of the time after the fault.
 */
function referenceFor(
  observed: readonly Observation[],
  normal: NormalLatency,
  { faultEndUs, endUs, isLasting }: RecoveryEvidence,
): NormalLatency {
  if (!isLasting) return normal;
  const settled = observed.filter(({ timeUs }) => timeUs >= endUs - (endUs - faultEndUs) / 4);
  const longestUs = Math.max(normal.longestUs, maximum(settled.map(({ latencyUs }) => latencyUs)));
  return { ...normal, slowFraction: 1, longestUs };
}

/**
 * Checks whether a client group's low-rate requests are slow unusually often for a while after the fault, and reports
 * when that ends. Returns nothing if the run without the faults was not made (`evidence.normalLatencies` is unset).
 */
export function checkSlowSeries(group: ClientGroupEvidence, evidence: RecoveryEvidence): Finding[] {
  const { normalLatencies, isLasting, faultEndUs, endUs } = evidence;
  const normal = normalLatencies?.get(group.name);
  if (normal === undefined) return [];
  return findSeries(group, normal, evidence).flatMap((series): Finding[] => {
    const { operations, logLikelihood, lastUs, hasEnded } = series;
    const label = formatRequests(group, operations);
    if (hasEnded)
      return logLikelihood < SIGNIFICANT
        ? []
        : [{ state: "normal", normalFromUs: lastUs, signal: `the latency of the ${label}` }];
    // The slow requests have not ended. If the fault never ends either, report nothing here. The checks of goodput and
    // of mean and tail latency decide whether the system copes with such a fault.
    if (isLasting) return [];
    let [count, foundUs, normalUs] = [0, 0, 0];
    for (const operation of operations) {
      const { succeeded, latencyUs } = sumBins(group.operations.get(operation)!.byStart, faultEndUs, endUs);
      count += succeeded;
      foundUs += latencyUs;
      normalUs += succeeded * normal.meansUs.get(operation)!;
    }
    const description = `the mean latency of ${label} ${formatSpan(faultEndUs, endUs)} is ${formatTime(foundUs / count)}, against ${formatTime(normalUs / count)} without the faults, and too few requests have followed the last slow one to confirm a recovery`;
    return [{ state: "unclear", description }];
  });
}

/**
 * Returns the periods after the fault in which a client group's requests are slow unusually often, with a
 * log-likelihood ratio of at least `PLAUSIBLE`. Tests each operation type with fewer than 10 requests per second
 * separately, and also all types together if their combined rate is that low.
 */
function findSeries(group: ClientGroupEvidence, normal: NormalLatency, evidence: RecoveryEvidence): Series[] {
  const sparse = sparseOperations(group, evidence);
  const names = Array.from(sparse.keys()).filter((name) => normal.meansUs.has(name));
  const observed = observe(sparse, evidence.faultEndUs).filter(({ operation }) =>
    normal.meansUs.has(operation),
  );
  const reference = referenceFor(observed, normal, evidence);
  const all = withoutQueued(observed, reference);
  const seriesOf = (operations: readonly string[], afterUs = -Infinity): Series => {
    const observations = all.filter((one) => one.timeUs > afterUs && operations.includes(one.operation));
    return { operations, ...locateSeries(observations, reference) };
  };
  const joint = seriesOf(names.length > 1 && isSparse(allRequestsOf(group).byStart, evidence) ? names : []);
  // The requests of a single infrequent operation type show less precisely when the slowness ends than all requests
  // together (`joint`). So if `joint` is significant, test each type only on its requests after the end that `joint`
  // found.
  const coveredUs = joint.logLikelihood >= SIGNIFICANT ? joint.lastUs : -Infinity;
  const single = names.map((name) => seriesOf([name], coveredUs));
  return [joint, ...single].filter(({ logLikelihood }) => logLikelihood >= PLAUSIBLE);
}

/**
 * Omits each slow request that starts before an earlier slow request completes, because it may be slow only as a result
 * of queueing behind that request. Requests that are far slower than the slowest normal request are always kept.
 */
function withoutQueued(observations: readonly Observation[], normal: NormalLatency): Observation[] {
  let busyUntilUs = 0;
  return observations.filter((one) => {
    if (!isSlow(one, normal.meansUs)) return true;
    const isQueued = one.timeUs < busyUntilUs;
    busyUntilUs = Math.max(busyUntilUs, one.timeUs + one.latencyUs);
    return !isQueued || isOutlier(one, normal);
  });
}

/**
 * Tests whether the time-ordered latencies in `observations` begin with a period in which unusually many are slow, and
 * estimates the end of that period by maximum likelihood.
 *
 * The earliest plausible end is chosen, so that a request that is slow by chance does not extend the period. A request
 * that is far slower than the slowest normal request does extend it, because chance does not explain such a latency.
 */
function locateSeries(
  observations: readonly Observation[],
  normal: NormalLatency,
): Omit<Series, "operations"> {
  const slow = observations.map((one) => isSlow(one, normal.meansUs));
  const outliers = observations.map((one) => isOutlier(one, normal));
  const scans = SERIES_FRACTIONS.flatMap((fraction) => [
    scan(slow, normal.slowFraction, fraction),
    scan(outliers, 1 / (normal.observations + 2), fraction),
  ]);
  const best = scans.reduce((a, b) => (b.logLikelihood > a.logLikelihood ? b : a));
  const length = maximum(
    scans.map((one) => (one === best || one.logLikelihood >= SIGNIFICANT ? one.length : 0)),
  );
  const last = Math.max(best.earliestEnd, outliers.slice(0, length).lastIndexOf(true));
  const following = observations.length - 1 - Math.max(last, best.likeliestEnd);
  return {
    logLikelihood: best.logLikelihood,
    lastUs: observations[last]?.timeUs ?? 0,
    hasEnded: -following * ln(1 - best.fraction) >= PLAUSIBLE,
  };
}

/**
 * Tests whether `events` starts with a stretch in which `true` occurs with frequency `fraction` instead of
 * `normalFraction`, and estimates the change point (Hinkley and Hinkley 1970). The scan stops when the log-likelihood
 * has fallen `SIGNIFICANT` below its maximum. The returned `length` is the number of values scanned.
 */
function scan(events: readonly boolean[], normalFraction: number, fraction: number) {
  const sums: number[] = [];
  let [sum, logLikelihood] = [0, 0];
  if (fraction >= MIN_INCREASE * normalFraction) {
    const [ifTrue, ifFalse] = [ln(fraction / normalFraction), ln((1 - fraction) / (1 - normalFraction))];
    while (sums.length < events.length && sum > logLikelihood - SIGNIFICANT) {
      sums.push((sum += events[sums.length]! ? ifTrue : ifFalse));
      logLikelihood = Math.max(logLikelihood, sum);
    }
  }
  return {
    fraction,
    logLikelihood,
    length: sums.length,
    likeliestEnd: sums.indexOf(logLikelihood),
    earliestEnd: sums.findIndex((one) => one >= logLikelihood - END_MARGIN),
  };
}

/**
 * Returns the operation types with fewer than 10 requests per second after the fault. The mean latency check averages
 * `MIN_REQUESTS` requests at a time, which is too coarse at such a rate. Returns none if the load was raised, because
 * the normal latency is then higher.
 */
function sparseOperations(
  group: ClientGroupEvidence,
  evidence: RecoveryEvidence,
): ClientGroupEvidence["operations"] {
  return new Map(
    Array.from(group.operations).filter(
      ([, { byStart }]) => !evidence.isLoadRaised && isSparse(byStart, evidence),
    ),
  );
}

function isSparse(byStart: RequestBins, { faultEndUs, endUs }: RecoveryEvidence): boolean {
  return sumBins(byStart, faultEndUs, endUs).requests < MAX_RATE_PER_US * (endUs - faultEndUs);
}

function baselineLatency({ operations }: ClientGroupEvidence, evidence: RecoveryEvidence): NormalLatency {
  return summarize(observe(operations, evidence.baselineStartUs, evidence.faultStartUs));
}

/** Returns the observations that start and complete within a time span, in time order. */
function observe(
  operations: ClientGroupEvidence["operations"],
  fromUs: number,
  toUs = Infinity,
): Observation[] {
  const observations: Observation[] = [];
  for (const [operation, { byStart }] of operations) {
    const { timesUs, succeeded, latencyUs, lastEndUs } = byStart;
    for (let row = countLeading(timesUs.length, (at) => timesUs[at]! < fromUs); timesUs[row]! < toUs; row++)
      if (succeeded[row]! > 0 && lastEndUs[row]! < toUs)
        observations.push({
          operation,
          timeUs: timesUs[row]!,
          latencyUs: latencyUs[row]! / succeeded[row]!,
        });
  }
  return observations.sort((a, b) => a.timeUs - b.timeUs);
}

function baselineLag(system: SystemEvidence, evidence: RecoveryEvidence): NormalLatency {
  return summarizeLag(system, evidence, evidence.baselineStartUs, evidence.faultStartUs);
}

/**
 * Derives message latencies from a system's lag samples, which give the age of its oldest pending message.
 *
 * Returns one latency for each sampling interval in which the oldest message completed. The latency is that message's
 * age in the previous sample, or 0 if the message came and went between two samples. Messages that arrived before
 * `fromUs` are skipped.
 */
function observeMessages(
  { lag, completed }: SystemEvidence,
  evidence: RecoveryEvidence,
  fromUs: number,
  toUs = Infinity,
): Observation[] {
  const { sampleTimesUs } = evidence;
  const observations: Observation[] = [];
  for (let row = indexAt(fromUs, evidence) + 1; row < lag.length && sampleTimesUs[row]! < toUs; row++) {
    const [timeUs, latencyUs] = [sampleTimesUs[row]!, lag[row - 1]!];
    const arrivalUs = sampleTimesUs[row - 1]! - latencyUs;
    const hasCompleted =
      latencyUs > 0 ? timeUs - lag[row]! > arrivalUs : completed[row]! > completed[row - 1]!;
    if (hasCompleted && arrivalUs >= fromUs) observations.push({ operation: "", timeUs, latencyUs });
  }
  return observations;
}

/**
 * Summarizes how long messages stay pending in a system when there is no fault. Periodic samples miss short-lived
 * messages, so "slow" cannot be defined relative to a mean. Instead, a message counts as slow only if it is pending for
 * far longer than the longest sampled time, and for longer than `MIN_LAG_US`.
 */
function summarizeLag(
  system: SystemEvidence,
  evidence: RecoveryEvidence,
  fromUs: number,
  toUs = Infinity,
): NormalLatency {
  const longestUs = maximum(system.lag.slice(indexAt(fromUs, evidence), indexAt(toUs, evidence)));
  return {
    meansUs: new Map(),
    slowFraction: 1,
    longestUs: Math.max(longestUs, MIN_LAG_US / MAX_LATENCY_FACTOR),
    observations: observeMessages(system, evidence, fromUs, toUs).length,
  };
}

/**
 * Computes the mean latency of each operation type, the fraction of slow requests and the highest latency. The mean of
 * a type with few requests can be too low by chance, which would make ordinary requests look slow. Such a mean is
 * raised to the mean of all types if that is higher.
 */
function summarize(observations: readonly Observation[]): NormalLatency {
  const latenciesOf = (some: readonly Observation[]): number[] => some.map(({ latencyUs }) => latencyUs);
  const all = latenciesOf(observations);
  const meansUs = new Map(
    Array.from(
      groupBy(observations, ({ operation }) => operation),
      ([operation, own]) => [
        operation,
        Math.max(mean(latenciesOf(own)), own.length < SMALL_BASELINE ? mean(all) : 0),
      ],
    ),
  );
  return {
    meansUs,
    // Estimate the fraction of slow requests as (slow + 1) / (total + 2), which is Laplace's rule of succession. The
    // estimate is then above 0 even if a small sample contains no slow request.
    slowFraction: (observations.filter((one) => isSlow(one, meansUs)).length + 1) / (all.length + 2),
    longestUs: maximum(all),
    observations: all.length,
  };
}

function isSlow({ operation, latencyUs }: Observation, meansUs: NormalLatency["meansUs"]): boolean {
  return latencyUs > MAX_LATENCY_FACTOR * meansUs.get(operation)!;
}

function isOutlier({ latencyUs }: Observation, { longestUs }: NormalLatency): boolean {
  return latencyUs > MAX_LATENCY_FACTOR * longestUs;
}
