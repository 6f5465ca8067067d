/**
 * Finds a series of slow requests after a fault, such as those of a warm-up. At a low rate, the whole series can be shorter than one of
 * the batches that the mean latency needs, and the baseline can be too small to define "slow". This test therefore considers each
 * request, and compares it with the control run.
 */
import { countLeading, formatTime, ln } from "../../base/index.ts";
import { sumBins, type RequestBins, type RequestSeries, type RequestTotals } from "../request-log.ts";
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
/** The fraction of slow requests in a series. */
const SERIES_FRACTION = 0.75;
/** The lowest fraction of slow requests that counts as normal, so that a single one is never a series. */
const MIN_NORMAL_FRACTION = 0.01;
/** The log-likelihood ratios from which a series is significant (odds of about 400 to 1) and plausible (20 to 1). */
const SIGNIFICANT = 6;
const PLAUSIBLE = 3;
/** The ends whose log-likelihood is within this of the maximum form a confidence interval of about 95%. */
const END_MARGIN = 1.92;
/** A series has ended if this many fast requests follow it. */
const MIN_FOLLOWING = 3;
/** A series that ends at most this long after the other signals are normal does not justify a control run, µs. */
const MIN_EXTENSION_US = 1_000_000;

/** The latency of a client group without the faults. */
export interface NormalLatency {
  /** The mean latency of each operation, µs. */
  readonly meansUs: ReadonlyMap<string, number>;
  /** The fraction of requests that are slow: they exceed `MAX_LATENCY_FACTOR` times that mean. */
  readonly slowFraction: number;
  /** The longest duration of a request, µs. */
  readonly longestUs: number;
}

/** The successful requests of one operation that started in one time bin. They are not independent, so they count once. */
interface Observation {
  readonly operation: string;
  readonly startUs: number;
  readonly meanUs: number;
  readonly isSlow: boolean;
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
    control.groups.map((group) => {
      const meansUs = meanLatencies(group, ({ byStart }) => sumBins(byStart, fromUs, Infinity));
      const slowFraction = slowFractionOf(observe(group, meansUs, fromUs));
      return [
        group.name,
        { meansUs, slowFraction, longestUs: maximum(allRequestsOf(group).byStart.longestUs) },
      ];
    }),
  );
}

/** Laplace's rule of succession allows for slow requests that a small sample has missed. */
function slowFractionOf(observations: readonly Observation[]): number {
  const slow = observations.filter(({ isSlow }) => isSlow).length;
  return Math.max(MIN_NORMAL_FRACTION, (slow + 1) / (observations.length + 2));
}

/**
 * Whether the run itself cannot rule out a series that outlasts the other signals, so that it needs `findNormalLatencies`.
 *
 * @param normalUs - Returns the time from which the other signals are normal, if they are.
 */
export function mayHaveSlowSeries(evidence: RecoveryEvidence, normalUs: () => number | undefined): boolean {
  const { groups, baselineStartUs, faultStartUs, faultEndUs, isLoadRaised } = evidence;
  if (isLoadRaised) return false;
  const baselineOf = ({ byEnd }: RequestSeries) => sumBins(byEnd, baselineStartUs, faultStartUs);
  const lastUs = maximum(
    groups.map((group) => {
      const { byStart } = allRequestsOf(group);
      if (baselineOf(allRequestsOf(group)).succeeded < SMALL_BASELINE)
        return isSparse(byStart, evidence) && byStart.timesUs.at(-1)! >= faultEndUs ? Infinity : 0;
      const meansUs = meanLatencies(group, baselineOf);
      // About a tenth of the requests of a skewed distribution can be slow.
      const series = findSeries(group, { meansUs, slowFraction: 0.1, longestUs: 0 }, evidence);
      return maximum(series.map((one) => one.lastUs));
    }),
  );
  return lastUs === Infinity || (lastUs > 0 && lastUs > (normalUs() ?? 0) + MIN_EXTENSION_US);
}

/** Returns a finding for each series of a client group. There is none without `normalLatencies`, or under a raised load. */
export function checkSlowSeries(group: ClientGroupEvidence, evidence: RecoveryEvidence): Finding[] {
  const { normalLatencies, isLasting, isLoadRaised, faultEndUs, endUs } = evidence;
  const normal = isLoadRaised ? undefined : normalLatencies?.get(group.name);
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
    const description = `the mean latency of ${label} ${formatSpan(faultEndUs, endUs)} is ${formatTime(foundUs / count)}, against ${formatTime(normalUs / count)} without the faults`;
    return [{ state: "unclear", description }];
  });
}

/** Returns the plausible series among all requests of a client group, and among those of each operation, if they are sparse. */
function findSeries(group: ClientGroupEvidence, normal: NormalLatency, evidence: RecoveryEvidence): Series[] {
  const sparse = new Map(
    Array.from(group.operations).filter(
      ([operation, { byStart }]) => normal.meansUs.has(operation) && isSparse(byStart, evidence),
    ),
  );
  const all = observe({ operations: sparse }, normal.meansUs, evidence.faultEndUs);
  // A lasting fault may make more requests slow than the control run has, and still be tolerated.
  const lastQuarterUs = evidence.endUs - (evidence.endUs - evidence.faultEndUs) / 4;
  const slowFraction = Math.max(
    normal.slowFraction,
    evidence.isLasting ? slowFractionOf(all.filter(({ startUs }) => startUs >= lastQuarterUs)) : 0,
  );
  const names = Array.from(sparse.keys());
  const seriesOf = (operations: readonly string[], afterUs = -Infinity): Series => {
    const observations = all.filter((one) => one.startUs > afterUs && operations.includes(one.operation));
    return { operations, ...scan(observations, { ...normal, slowFraction }) };
  };
  const joint = seriesOf(names.length > 1 && isSparse(allRequestsOf(group).byStart, evidence) ? names : []);
  // A rare operation locates the end of a series less precisely, so it needs evidence of its own to extend the joint one.
  const coveredUs = joint.logLikelihood >= SIGNIFICANT ? joint.lastUs : -Infinity;
  const single = names.map((name) => seriesOf([name], coveredUs));
  return [joint, ...single].filter(({ logLikelihood }) => logLikelihood >= PLAUSIBLE);
}

/**
 * Returns the series that starts with the first observation, by a likelihood test for a change point in a Bernoulli sequence (Hinkley
 * and Hinkley 1970). Its end is the earliest plausible one, so that a request that is slow by chance does not extend it. Chance does
 * not explain one that is slow even compared with the longest normal request.
 */
function scan(
  observations: readonly Observation[],
  { slowFraction, longestUs }: NormalLatency,
): Omit<Series, "operations"> {
  if (slowFraction >= SERIES_FRACTION) return { logLikelihood: 0, lastUs: 0, hasEnded: true };
  const slow = ln(SERIES_FRACTION / slowFraction);
  const fast = ln((1 - SERIES_FRACTION) / (1 - slowFraction));
  const sums: number[] = [];
  let [sum, logLikelihood] = [0, 0];
  // The scan stops at a significant stretch of fast requests.
  while (sums.length < observations.length && sum > logLikelihood - SIGNIFICANT) {
    sums.push((sum += observations[sums.length]!.isSlow ? slow : fast));
    logLikelihood = Math.max(logLikelihood, sum);
  }
  const last = Math.max(
    sums.findIndex((one) => one >= logLikelihood - END_MARGIN),
    observations
      .slice(0, sums.length)
      .findLastIndex(({ isSlow, meanUs }) => isSlow && meanUs > MAX_LATENCY_FACTOR * longestUs),
  );
  const following = observations.length - 1 - Math.max(last, sums.indexOf(logLikelihood));
  return { logLikelihood, lastUs: observations[last]?.startUs ?? 0, hasEnded: following >= MIN_FOLLOWING };
}

/** Returns the observations from `fromUs` on, in time order, of the operations that have a mean. */
function observe(
  { operations }: Pick<ClientGroupEvidence, "operations">,
  meansUs: ReadonlyMap<string, number>,
  fromUs: number,
): Observation[] {
  const observations: Observation[] = [];
  for (const [operation, { byStart }] of operations) {
    const { timesUs, succeeded, latencyUs } = byStart;
    if (!meansUs.has(operation)) continue;
    const limitUs = MAX_LATENCY_FACTOR * meansUs.get(operation)!;
    for (let row = countLeading(timesUs.length, (at) => timesUs[at]! < fromUs); row < timesUs.length; row++) {
      if (succeeded[row] === 0) continue;
      const meanUs = latencyUs[row]! / succeeded[row]!;
      observations.push({ operation, startUs: timesUs[row]!, meanUs, isSlow: meanUs > limitUs });
    }
  }
  return observations.sort((a, b) => a.startUs - b.startUs);
}

/** Returns the mean latency of each operation that has a success, µs. With few requests, it is at least the mean of the whole group. */
function meanLatencies(
  group: ClientGroupEvidence,
  totalsOf: (series: RequestSeries) => RequestTotals,
): Map<string, number> {
  const all = totalsOf(allRequestsOf(group));
  return new Map(
    Array.from(group.operations).flatMap(([operation, series]) => {
      const { succeeded, latencyUs } = totalsOf(series);
      const floorUs = succeeded < MIN_REQUESTS ? all.latencyUs / all.succeeded : 0;
      return succeeded === 0 ? [] : [[operation, Math.max(floorUs, latencyUs / succeeded)] as const];
    }),
  );
}

function isSparse(byStart: RequestBins, { faultEndUs, endUs }: RecoveryEvidence): boolean {
  return sumBins(byStart, faultEndUs, endUs).requests < MAX_RATE_PER_US * (endUs - faultEndUs);
}
