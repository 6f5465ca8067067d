/**
 * Detects a period of slow requests after a fault, such as a warm-up, in workloads with a low request rate.
 *
 * The regular latency check averages batches of consecutive requests. At a low rate, the whole slow period can fit
 * inside one batch and go unnoticed. The test in this file therefore looks at individual requests (or messages, for a
 * queue or a stream). It takes the normal latency from the control run, which is the same run without the faults,
 * because the time before the fault may contain too few requests.
 */
import { countLeading, formatInstant, formatTime, ln, mean } from "../../base/index.ts";
import type { RequestBins } from "../request-log.ts";
import { sumBins } from "../request-queries.ts";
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
 * The number of fault-free requests needed for a reliable estimate of the normal latency. With fewer, the analysis
 * looks for more data: it uses the mean of all operation types, or reruns the scenario without the faults.
 */
export const SMALL_BASELINE = 3 * MIN_REQUESTS;
/**
 * Requests are examined one by one only below this request rate, per µs (10 requests per second). At this rate or
 * above, the regular check of the mean latency is precise enough, because each batch of `MIN_REQUESTS` requests that it
 * averages spans at most a second.
 */
const MAX_RATE_PER_US = MIN_REQUESTS / 1_000_000;
/**
 * The hypotheses to test after a fault: that 75%, 30% or 10% of the requests are slow. A likelihood ratio test compares
 * each hypothesis with the alternative that requests are slow only as often as they are without the fault. The low
 * fractions cover cases in which only some replicas or calls are slow.
 */
const SERIES_FRACTIONS = [0.75, 0.3, 0.1];
/**
 * A hypothesis such as "30% of the requests after the fault are slow" is tested only if that fraction is at least this
 * multiple of the fraction that is slow without the fault.
 */
const MIN_INCREASE = 2;
/**
 * Thresholds for the strength of the evidence that a slowdown is real rather than random, as log-likelihood ratios. At
 * `SIGNIFICANT`, a real slowdown explains the latencies about 400 times better than chance does. At `PLAUSIBLE`, it
 * explains them 20 times better.
 */
const SIGNIFICANT = 6;
const PLAUSIBLE = 3;
/**
 * Defines a confidence interval of about 95% for the time at which requests stop being slow after a fault. The interval
 * contains every candidate time whose log-likelihood is within this margin of the maximum.
 */
const END_MARGIN = 1.92;
/**
 * How long individual requests must seem to stay slow after goodput, mean latency and backlogs have recovered for the
 * analysis to investigate, µs. Investigating requires rerunning the scenario without the faults, which is not worth the
 * cost for a smaller correction to the recovery time.
 */
const MIN_EXTENSION_US = 1_000_000;

/**
 * The latency that a client group sees when there is no fault. It defines "slow": a request is slow if it takes more
 * than `MAX_LATENCY_FACTOR` times the mean latency of its operation type.
 */
export interface NormalLatency {
  /** The mean latency by operation type, such as `read`, µs. Types without a successful request are omitted. */
  readonly meansUs: ReadonlyMap<string, number>;
  readonly slowFraction: number;
  /**
   * Statistics of the fault-free data. Each data point is the mean latency of the requests of one operation type that
   * started in the same 100 ms bin.
   * - `longestUs` is the highest data point, µs.
   * - `observations` is the number of data points.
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
 * Measures the normal latencies in a control run, which is the same run without the faults. The map has two kinds of
 * entries:
 * - The latency of each client group's requests, keyed by the group's name.
 * - The time for which messages stay pending in each system, such as a queue. The key is the label that
 *   `formatLag(system)` returns.
 *
 * The beginning of the control run is skipped, because it may be a cold start. Measuring starts halfway to the time at
 * which the original run has its first fault.
 */
export function findNormalLatencies(control: RecoveryEvidence): Map<string, NormalLatency> {
  const fromUs = (control.baselineStartUs + control.faultStartUs) / 2;
  return new Map([
    ...control.groups.map(({ name, operations }) => [name, summarize(observe(operations, fromUs))] as const),
    ...control.systems.map((one) => [formatLag(one), summarizeLag(one, control, fromUs)] as const),
  ]);
}

/**
 * Decides whether it is worth rerunning the scenario without the faults to measure the normal latencies (see
 * `findNormalLatencies`). Returns true if individual requests or messages seem to stay slow after goodput, mean latency
 * and backlogs have recovered. For this rough check, "slow" is relative to the latencies before the fault.
 *
 * @param normalUs - A callback that computes when goodput, mean latency and backlogs recovered. It yields undefined if
 *   they never did.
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
    // Count the latencies from before the fault as at least `SMALL_BASELINE` measurements, even if there are fewer.
    // With few measurements, the statistical test is less sensitive. It could then skip the rerun without the faults,
    // although the additional data from that rerun would have confirmed a slowdown.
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
 * Removes the infrequent operation types (fewer than 10 requests per second) from each client group, and returns the
 * resulting groups. This avoids checking the latency of those types twice, because `checkSlowSeries` already compares
 * it with a fault-free run. If there was no fault-free run, returns the groups unchanged.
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
 * Looks for a period right after the fault in which many new messages take unusually long to be processed. Returns that
 * period if a real slowdown explains the latencies at least 20 times better than chance does (`PLAUSIBLE`), and
 * otherwise an empty list. Messages that arrived before the fault ended are ignored here, because `checkLag` covers
 * them.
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
  // Report the slow messages only if they continue for more than `MIN_EXTENSION_US` after the backlog has drained. A
  // message that is slow before then may simply have waited in the backlog, which the backlog check already reports.
  return series.lastUs > endOfRaisedBacklogs({ ...evidence, systems: [system] }) + MIN_EXTENSION_US
    ? [series]
    : [];
}

/**
 * Returns the latencies that count as normal after the fault. After a temporary fault, these are the fault-free
 * latencies in `normal`.
 *
 * Under a permanent fault, a healthy system may settle at a higher latency. The highest normal latency is therefore
 * raised to the highest one seen in the last quarter of the time after the fault. Only requests that take more than
 * `MAX_LATENCY_FACTOR` times as long count as slow.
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
 * Checks whether unusually many of a client group's requests are slow for a while after the fault, and reports the time
 * of the last slow one. Only operation types with fewer than 10 requests per second are checked. The check needs the
 * latencies of a fault-free run (`evidence.normalLatencies`), and returns an empty list without them.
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
    // Requests may still have been slow when the run ended. Under a permanent fault, this can be acceptable, so report
    // nothing. The checks of goodput and of mean and tail latency decide whether the system copes with a permanent
    // fault.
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
 * Returns the periods after the fault in which unusually many of a client group's requests are slow. A period is
 * included if a real slowdown is at least 20 times as likely as chance to produce its latencies (`PLAUSIBLE`).
 *
 * Only operation types with fewer than 10 requests per second are tested, because the mean latency check is precise
 * enough for more frequent types. Each type is tested separately. If the group's total rate is also that low, all types
 * are tested together as well.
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
  // The test on all operation types combined (`joint`) has the most data, so it gives the best estimate of when the
  // slowdown ended. If that test found a statistically significant slowdown, accept its end time, and search the
  // individual types only for slow requests after that time.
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
 * Finds the initial period of `observations` (latencies in time order) in which requests are slow more often than in
 * the fault-free data (`normal`).
 *
 * If several end times fit the data almost equally well, the earliest is used, so that one request that is slow by
 * chance does not lengthen the period. Extreme latencies (over `MAX_LATENCY_FACTOR` times the fault-free maximum) do
 * lengthen it, because chance does not explain them.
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
 * Estimates which request is the last of a slow period, by change-point detection (Hinkley and Hinkley 1970). It keeps
 * a running sum, the log-likelihood ratio, which each slow request raises and each fast request lowers. The scan stops
 * once the sum is `SIGNIFICANT` below its peak.
 *
 * @param events - For each request in time order, whether it was slow.
 * @param normalFraction - The fraction of requests that are slow without the fault.
 * @param fraction - The fraction assumed to be slow during the slow period, one of `SERIES_FRACTIONS`.
 * @returns The peak of the sum (`logLikelihood`), the index of the peak (`likeliestEnd`), the first index that comes
 *   close to the peak (`earliestEnd`) and the number of requests scanned (`length`).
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
 * Returns the operation types whose requests must be examined one by one: those with fewer than 10 requests per second
 * after the fault. At such a rate, the batches that the mean latency check averages span more than a second and can
 * hide a short slowdown.
 *
 * Returns an empty map if the load was raised permanently. The higher load alone can make requests slower, so slow
 * requests would prove nothing.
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
 * Estimates message latencies from a system's lag samples, which give the age of its oldest unprocessed message. Each
 * pair of consecutive samples produces at most one latency:
 * - If the oldest message is 300 ms old in the first sample and gone in the second, the latency is 300 ms.
 * - If the first sample shows no lag, and any messages complete before the second, the latency is 0.
 *
 * Messages that arrived before `fromUs` are skipped.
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
 * Determines the normal message latency of a queue or stream from its fault-free lag samples, which give the age of its
 * oldest unprocessed message.
 *
 * The normal latency is the highest sampled lag. A mean cannot be computed, because most fast messages come and go
 * between two samples. A message counts as slow if its latency exceeds max(`MIN_LAG_US`, `MAX_LATENCY_FACTOR` × highest
 * sampled lag).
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
 * Computes the mean latency of each operation type, the fraction of slow requests and the highest latency.
 *
 * With fewer than `SMALL_BASELINE` observations, a type's mean can be too low by chance, which would make ordinary
 * requests look slow. Such a type gets the larger of its own mean and the mean of all types.
 */
function summarize(observations: readonly Observation[]): NormalLatency {
  const latenciesOf = (some: readonly Observation[]): number[] => some.map(({ latencyUs }) => latencyUs);
  const all = latenciesOf(observations);
  const meansUs = new Map(
    Array.from(
      Map.groupBy(observations, ({ operation }) => operation),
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
