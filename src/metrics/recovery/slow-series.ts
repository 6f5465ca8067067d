/**
 * Finds a series of slow requests after a fault, such as those of a warm-up. At a low rate, the whole series can be shorter than one of
 * the batches that the mean latency needs, and the baseline can be too small to define "slow". This test therefore considers each
 * request, and compares it with the control run.
 */
import { countLeading, formatTime, groupBy, ln, mean } from "../../base/index.ts";
import { sumBins, type RequestBins } from "../request-log.ts";
import {
  allRequestsOf,
  formatOwner,
  type ClientGroupEvidence,
  type Finding,
  type RecoveryEvidence,
} from "./evidence.ts";
import { formatSpan, maximum } from "./trend.ts";

/** Latency must return to within this multiple of the normal mean. */
export const MAX_LATENCY_FACTOR = 3;
/** Fewer requests than this give no usable mean. */
export const MIN_REQUESTS = 10;
/** A baseline with fewer requests than this can leave single operations without a usable mean. */
export const SMALL_BASELINE = 3 * MIN_REQUESTS;
/** From this rate on, a batch of `MIN_REQUESTS` is short enough to locate the end of a series. */
const MAX_RATE_PER_US = MIN_REQUESTS / 1_000_000;
/** The fractions of slow requests that a series is tested for. The lower ones occur if only some replicas or calls are slow. */
const SERIES_FRACTIONS = [0.75, 0.3, 0.1];
/** A fraction is tested only if it is at least this multiple of the normal one. */
const MIN_INCREASE = 2;
/** The log-likelihood ratios from which a series is significant (odds of about 400 to 1) and plausible (20 to 1). */
const SIGNIFICANT = 6;
const PLAUSIBLE = 3;
/** The ends whose log-likelihood is within this of the maximum form a confidence interval of about 95%. */
const END_MARGIN = 1.92;
/** A series that ends at most this long after the other signals are normal does not justify a control run, µs. */
const MIN_EXTENSION_US = 1_000_000;

/** The latency of a client group without the faults. A request is slow if it exceeds `MAX_LATENCY_FACTOR` times its operation's mean. */
export interface NormalLatency {
  /** The mean latency of each operation that has a success, µs. */
  readonly meansUs: ReadonlyMap<string, number>;
  readonly slowFraction: number;
  /** The highest latency of an observation, µs. */
  readonly longestUs: number;
  readonly observations: number;
}

/** The successful requests of one operation that started in one time bin. They are not independent, so they count once. */
interface Observation {
  readonly operation: string;
  readonly startUs: number;
  readonly latencyUs: number;
}

interface Series {
  readonly operations: readonly string[];
  readonly logLikelihood: number;
  /** The bin in which its last slow request starts, µs. */
  readonly lastUs: number;
  readonly hasEnded: boolean;
}

/** Returns the normal latency of each client group of a control run, by name. The first half of the baseline may be a cold start. */
export function findNormalLatencies(control: RecoveryEvidence): Map<string, NormalLatency> {
  const fromUs = (control.baselineStartUs + control.faultStartUs) / 2;
  return new Map(
    control.groups.map(({ name, operations }) => [name, summarize(observe(operations, fromUs))]),
  );
}

/**
 * Whether the baseline cannot rule out a series that outlasts the other signals, so that the run needs `findNormalLatencies`.
 *
 * @param normalUs - Returns the time from which the other signals are normal, if they are.
 */
export function mayHaveSlowSeries(evidence: RecoveryEvidence, normalUs: () => number | undefined): boolean {
  const lastUs = maximum(
    evidence.groups.map((group) => {
      if (sparseOperations(group, evidence).size === 0) return 0;
      const baseline = baselineLatency(group, evidence);
      const { byStart } = allRequestsOf(group);
      if (baseline.observations < SMALL_BASELINE && isSparse(byStart, evidence))
        return byStart.timesUs.at(-1)! >= evidence.faultEndUs ? Infinity : 0;
      return maximum(findSeries(group, baseline, evidence).map((series) => series.lastUs));
    }),
  );
  return lastUs === Infinity || (lastUs > 0 && lastUs > (normalUs() ?? 0) + MIN_EXTENSION_US);
}

/** Returns the end of the last significant series, µs; 0 if there is none. Without a control run, the baseline is the reference. */
export function endOfSlowSeries(evidence: RecoveryEvidence): number {
  return maximum(
    evidence.groups
      .filter((group) => sparseOperations(group, evidence).size > 0)
      .flatMap((group) =>
        findSeries(
          group,
          evidence.normalLatencies?.get(group.name) ?? baselineLatency(group, evidence),
          evidence,
        ),
      )
      .map(({ logLikelihood, lastUs }) => (logLikelihood < SIGNIFICANT ? 0 : lastUs)),
  );
}

/** Returns a finding for each series of a client group; none if the evidence has no `normalLatencies`. */
export function checkSlowSeries(group: ClientGroupEvidence, evidence: RecoveryEvidence): Finding[] {
  const { normalLatencies, isLasting, faultEndUs, endUs } = evidence;
  const normal = normalLatencies?.get(group.name);
  if (normal === undefined) return [];
  return findSeries(group, normal, evidence).flatMap((series): Finding[] => {
    const { operations, logLikelihood, lastUs, hasEnded } = series;
    const label = `${operations.length < group.operations.size ? `${operations.join(" and ")} ` : ""}requests${formatOwner(group)}`;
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
    const description = `the mean latency of ${label} ${formatSpan(faultEndUs, endUs)} is ${formatTime(foundUs / count)}, against ${formatTime(normalUs / count)} without the faults, and too few have followed the last slow one`;
    return [{ state: "unclear", description }];
  });
}

/** Returns the plausible series among all requests of a client group, and among those of each operation, if they are sparse. */
function findSeries(group: ClientGroupEvidence, normal: NormalLatency, evidence: RecoveryEvidence): Series[] {
  const { faultEndUs, endUs, isLasting } = evidence;
  const sparse = sparseOperations(group, evidence);
  const names = Array.from(sparse.keys()).filter((name) => normal.meansUs.has(name));
  const observed = observe(sparse, faultEndUs).filter(({ operation }) => normal.meansUs.has(operation));
  // A lasting fault may make many requests slow and still be tolerated, so only outliers against its settled state count.
  const settled = observed.filter(({ startUs }) => startUs >= endUs - (endUs - faultEndUs) / 4);
  const longestUs = Math.max(normal.longestUs, maximum(settled.map(({ latencyUs }) => latencyUs)));
  const reference = isLasting ? { ...normal, slowFraction: 1, longestUs } : normal;
  const all = withoutQueued(observed, reference);
  const seriesOf = (operations: readonly string[], afterUs = -Infinity): Series => {
    const observations = all.filter((one) => one.startUs > afterUs && operations.includes(one.operation));
    return { operations, ...locateSeries(observations, reference) };
  };
  const joint = seriesOf(names.length > 1 && isSparse(allRequestsOf(group).byStart, evidence) ? names : []);
  // A rare operation locates the end of a series less precisely, so it needs evidence of its own to extend the joint one.
  const coveredUs = joint.logLikelihood >= SIGNIFICANT ? joint.lastUs : -Infinity;
  const single = names.map((name) => seriesOf([name], coveredUs));
  return [joint, ...single].filter(({ logLikelihood }) => logLikelihood >= PLAUSIBLE);
}

/** Leaves out the slow requests, except outliers, that start before an earlier slow one completes. They may only have waited for it. */
function withoutQueued(observations: readonly Observation[], normal: NormalLatency): Observation[] {
  let busyUntilUs = 0;
  return observations.filter((one) => {
    if (!isSlow(one, normal.meansUs)) return true;
    const isQueued = one.startUs < busyUntilUs;
    busyUntilUs = Math.max(busyUntilUs, one.startUs + one.latencyUs);
    return !isQueued || isOutlier(one, normal);
  });
}

/**
 * Returns the most likely series that starts with the first observation. Its end is the earliest plausible one, so that a request
 * that is slow by chance does not extend it. Chance does not explain an outlier, which is slow even against the longest normal request.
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
    lastUs: observations[last]?.startUs ?? 0,
    hasEnded: -following * ln(1 - best.fraction) >= PLAUSIBLE,
  };
}

/**
 * Tests whether a sequence of events starts at a higher frequency than normal, and estimates the index of the change point (Hinkley and
 * Hinkley 1970). It stops after `length` values if a significant stretch has had the normal frequency.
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

/** Returns the operations that are too rare for batches; none under a raised load, which has a higher normal latency. */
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
          startUs: timesUs[row]!,
          latencyUs: latencyUs[row]! / succeeded[row]!,
        });
  }
  return observations.sort((a, b) => a.startUs - b.startUs);
}

/** The mean of an operation with few observations is at least that of all operations. */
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
