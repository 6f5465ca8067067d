/**
 * Finds a series of slow requests after a fault, such as the requests during a warm-up.
 *
 * The mean latency check can miss such a series at a low request rate: the series can be shorter than one of its
 * batches, and the baseline can be too small to define "slow". This test therefore compares each request with the
 * control run (the same run without the faults). For a queue or a stream, it compares each message.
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

/** Latency must return to within this multiple of the normal mean. */
export const MAX_LATENCY_FACTOR = 3;
/** The minimum number of requests for a usable mean. */
export const MIN_REQUESTS = 10;
/** A baseline with fewer requests than this can leave single operations without a usable mean. */
export const SMALL_BASELINE = 3 * MIN_REQUESTS;
/**
 * At this request rate or above, the mean latency check is precise enough: its batches of `MIN_REQUESTS` are short
 * enough to locate the end of a series of slow requests.
 */
const MAX_RATE_PER_US = MIN_REQUESTS / 1_000_000;
/**
 * Each value is a hypothesis for the fraction of requests that are slow during a series. The lower fractions occur if
 * only some replicas or calls are slow.
 */
const SERIES_FRACTIONS = [0.75, 0.3, 0.1];
/**
 * A value of `SERIES_FRACTIONS` is tested only if it is at least this multiple of the normal fraction of slow requests.
 */
const MIN_INCREASE = 2;
/**
 * Log-likelihood ratio thresholds for a series of slow requests. `SIGNIFICANT` corresponds to odds of about 400 to 1,
 * and `PLAUSIBLE` to 20 to 1.
 */
const SIGNIFICANT = 6;
const PLAUSIBLE = 3;
/**
 * Defines a confidence interval of about 95% for the end of a series. The interval contains every candidate end whose
 * log-likelihood is within this margin of the maximum.
 */
const END_MARGIN = 1.92;
/**
 * An extra control run (without the faults) is made only if a series of slow requests ends more than this long after
 * the other signals are normal, µs.
 */
const MIN_EXTENSION_US = 1_000_000;

/** The latency of a client group without the faults. A request is slow if it exceeds `MAX_LATENCY_FACTOR` times its operation's mean. */
export interface NormalLatency {
  /** The mean latency of each operation that has a success, µs. */
  readonly meansUs: ReadonlyMap<string, number>;
  readonly slowFraction: number;
  /** The highest latency of any observation, µs. */
  readonly longestUs: number;
  readonly observations: number;
}

/**
 * The successful requests of one operation that started in one time bin. They are not independent, so they count as one
 * observation.
 */
interface Observation {
  readonly operation: string;
  /** When the requests start, or when a message completes, µs. */
  readonly timeUs: number;
  readonly latencyUs: number;
}

interface Series {
  readonly operations: readonly string[];
  readonly logLikelihood: number;
  /** The time of its last slow observation, µs. */
  readonly lastUs: number;
  readonly hasEnded: boolean;
}

/**
 * Returns the normal latencies, measured in a control run (the run without the faults). Client groups are keyed by
 * name, and the messages of a system by `formatLag(system)`. The first half of the baseline is skipped, because it may
 * be a cold start.
 */
export function findNormalLatencies(control: RecoveryEvidence): Map<string, NormalLatency> {
  const fromUs = (control.baselineStartUs + control.faultStartUs) / 2;
  return new Map([
    ...control.groups.map(({ name, operations }) => [name, summarize(observe(operations, fromUs))] as const),
    ...control.systems.map((one) => [formatLag(one), summarizeLag(one, control, fromUs)] as const),
  ]);
}

/**
 * Uses the baseline to estimate whether a series of slow requests may continue after the other signals are normal. If
 * so, the analysis needs a control run (without the faults) for `findNormalLatencies`.
 *
 * @param normalUs - Returns the time from which the other signals are normal, or undefined if they are not.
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
    // Assume at least `SMALL_BASELINE` observations. The run without the faults will have more than the baseline, which
    // can make the same outliers significant.
    const normal = { ...baseline, observations: Math.max(baseline.observations, SMALL_BASELINE) };
    return findMessageSeries(system, normal, evidence).map((one) => (one.hasEnded ? one.lastUs : Infinity));
  });
  const lastUs = maximum([...ofRequests, ...ofMessages]);
  return lastUs === Infinity || (lastUs > 0 && lastUs > (normalUs() ?? 0) + MIN_EXTENSION_US);
}

/**
 * Returns the end of the last significant series of slow requests or messages, µs; 0 if there is none. Compares with
 * the run without the faults if available, otherwise with the baseline.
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

/** Returns the client groups without the operations that `checkSlowSeries` compares with a control run. */
export function withoutSeriesTested(evidence: RecoveryEvidence): readonly ClientGroupEvidence[] {
  if (evidence.normalLatencies === undefined) return evidence.groups;
  return evidence.groups.map((group) => {
    const tested = sparseOperations(group, evidence);
    const operations = new Map(Array.from(group.operations).filter(([name]) => !tested.has(name)));
    return tested.size === 0 ? group : { ...group, operations };
  });
}

/** Returns the finding for a series of slow messages of a system, if it has one and the evidence has `normalLatencies`. */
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
 * Looks for a series of unusually slow messages among those that arrive after the fault. Returns it if its
 * log-likelihood ratio reaches `PLAUSIBLE`. `checkLag` covers the earlier messages.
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
  // Messages that only waited for the backlog to drain are already covered by the backlog check.
  return series.lastUs > endOfRaisedBacklogs({ ...evidence, systems: [system] }) + MIN_EXTENSION_US
    ? [series]
    : [];
}

/**
 * Returns the reference latency for the observations. A system can tolerate a permanent fault even if many requests
 * become slower. Under such a fault, only outliers count, and they must also stand out from the last quarter of the
 * time after the fault.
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
 * Returns a finding for each series of slow requests in a client group. Returns none if the evidence has no
 * `normalLatencies`.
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
    // The other checks decide whether a lasting fault is tolerated.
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
 * Returns the plausible series of slow requests in a client group. Tests each low-rate operation separately, and also
 * all operations together if their combined rate is low.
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
  // A rare operation locates the end of a series less precisely than all operations together. It may extend the
  // combined series only with evidence from after that series ends.
  const coveredUs = joint.logLikelihood >= SIGNIFICANT ? joint.lastUs : -Infinity;
  const single = names.map((name) => seriesOf([name], coveredUs));
  return [joint, ...single].filter(({ logLikelihood }) => logLikelihood >= PLAUSIBLE);
}

/**
 * Omits slow requests, other than outliers, that start before an earlier slow request completes. They may only have
 * been queued behind it.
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
 * Returns the most likely series of slow requests that starts with the first observation.
 *
 * The earliest plausible end is chosen, so that a request that is slow by chance does not extend the series. An outlier
 * does extend it: it is far slower than the longest normal request, which chance does not explain.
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
 * Returns the operations that are too rare for the batches of the mean latency check. Returns none if the load was
 * raised, because the normal latency is then higher.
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
 * Derives message latencies from a system's lag samples. Returns one observation for each sampling interval in which
 * the oldest message completed, provided that it arrived at or after `fromUs`. Its latency is the lag in the previous
 * sample, or 0 if the message came and went between two samples.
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
 * Summarizes the normal lag of a system. Periodic samples miss short-lived messages, so they give no usable mean. Only
 * outliers above `MIN_LAG_US` can therefore count as slow.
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
 * Summarizes the observations. For an operation with few observations, the mean is raised to the mean of all operations
 * if that is higher.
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
    // Laplace's rule of succession allows for slow requests that a small sample has missed.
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
