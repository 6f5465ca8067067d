/** Finds the requests that come from outside the traced system, and the rate at which they arrive. */
import {
  formatWordList,
  formatPercent,
  formatTime,
  mean,
  percentile,
  pluralize,
  standardDeviation,
  sum,
} from "../../base/index.ts";
import { findRateRange } from "./changes.ts";
import { overlapsOf, Z } from "./concurrency-limit.ts";
import { hasOutliers } from "./pauses.ts";
import { attemptsOf, durationOf, medianOf, sortedOf } from "./policies.ts";
import { endpointsOf, labelOf, rootOf, type CallGraph, type Endpoint, type Request } from "./requests.ts";
import { measured, type Finding } from "./setting.ts";

export interface Load {
  /** The requests from outside, in all recordings. */
  readonly entries: readonly Request[];
  /** The time span of the recording that gives the rates. */
  readonly fromUs: number;
  readonly toUs: number;
  /** Whether some requests are known to be missing from the traces. */
  readonly isSampled: boolean;
  readonly isDamaged: boolean;
  readonly isEvenlySpaced: boolean;
  /** Whether the number of requests in flight stays in a narrow range. A queue of independent arrivals drains or grows. */
  readonly isBounded: boolean;
  /** The times of the last arrival and the last response, from the start. Undefined unless the backlog grows throughout. */
  readonly overload: { readonly arrivalsUs: number; readonly responsesUs: number } | undefined;
  /** The number of requests that one traced request stands for, by the sampling rate of its trace. */
  readonly weightOf: (request: Request) => number;
  /** Set if only some traces state a sampling rate, to a phrase on that. The other weights are then a guess. */
  readonly weightDoubt: string | undefined;
  /** The endpoints whose slowest requests are missing, because they had not ended when the recording did. */
  readonly truncated: ReadonlySet<Endpoint>;
  /** The requests per second that one request between `fromUs` and `toUs` stands for. 0 if there is no rate. */
  readonly ratePerRequest: number;
  /** Returns the requests per second that some requests between `fromUs` and `toUs` stand for, each by its own trace. */
  readonly throughputOf: (requests: readonly Request[]) => number;
  /** Returns the entries between `fromUs` and `toUs`, or all entries if that period has too few. */
  readonly typicalOf: (entries: readonly Request[]) => readonly Request[];
  /** Returns the rate of a subset of the entries, in requests per second. */
  readonly rateOf: (entries: readonly Request[]) => Finding & { readonly perSecond: number };
}

/** Recordings are separated by a gap of at least this time, and of this many mean gaps. */
const [MIN_GAP_US, MIN_GAP_RATIO] = [2e6, 20];
/** Fewer requests give no rate. */
const MIN_REQUESTS = 5;
/** The coefficient of variation of the times between arrivals is 1 for Poisson arrivals. */
const [EVEN_VARIATION, BURSTY_VARIATION] = [0.4, 1.6];
const MIN_SPACING_SAMPLES = 50;
/** A clock step of up to this fraction of the recording hardly changes the rate. */
const MAX_STALL = 0.05;

/** What is known about requests that are missing from the traces. */
export interface Coverage {
  /** The fraction of requests that were traced, if the user states it. The rates that spans state are scaled to it. */
  readonly samplingRate: number | undefined;
  /** Whether a file is truncated or has invalid parts. */
  readonly isDamaged: boolean;
}

/** If more than this fraction of an endpoint's spans is lost, requests without a parent may be calls from those spans. */
const MAX_LOST = 0.05;

export function inferLoad(
  { services, samplingRates, notes, toleranceUs, repeats }: CallGraph,
  { samplingRate, isDamaged }: Coverage,
): Load {
  const endpoints = endpointsOf(services);
  const incomplete = new Set(
    endpoints.filter(
      ({ requests }) =>
        isDamaged || requests.filter(({ source }) => source === "lost").length > MAX_LOST * requests.length,
    ),
  );
  let hasLostCallers = false;
  const arrivals = endpoints
    .flatMap(({ requests }) => {
      const own = requests.filter(({ caller }) => caller === undefined);
      const isOutside =
        2 * own.length > requests.length &&
        !requests.some(({ caller }) => caller !== undefined && incomplete.has(caller.endpoint));
      const outside = isOutside ? own : own.filter(({ isOrphan }) => !isOrphan);
      hasLostCallers ||= own.length - outside.length > MAX_LOST * requests.length;
      return outside;
    })
    .sort((a, b) => a.startUs - b.startUs);
  const stretched = removeStretched(splitAtGaps(arrivals));
  if (stretched.size > 0)
    notes.push(
      `Left out ${pluralize(stretched.size, "successful request")} that span a gap in the traces. The cause can be a clock that was set forward, or a pause.`,
    );
  const entries = stretched.size === 0 ? arrivals : arrivals.filter((entry) => !stretched.has(entry));
  // After a pause, the spans of the requests that arrived during it start together.
  const periods = splitAtGaps(entries);
  const joined = stretched.size === 0 ? joinBursts(periods) : periods;
  const recordings = joined.map((some, at, all) => {
    const { startUs } = some[0]!;
    const isResumed = at > 0 && (stretched.size > 0 || all[at - 1]!.some(({ endUs }) => endUs > startUs));
    const later = isResumed ? some.filter((one) => one.startUs > startUs + MIN_GAP_US) : [];
    return later.length < MIN_REQUESTS ? some : later;
  });
  const scoreOf = (some: readonly Request[]): number =>
    some.filter(({ outage }) => outage === undefined).length;
  const whole = recordings.reduce((best, one) => (scoreOf(one) > scoreOf(best) ? one : best));
  const recording = beforeUnfinished(whole);
  const [fromUs, toUs] = [recording[0]!.startUs, recording.at(-1)!.startUs];
  const endUs = whole.reduce((latest, entry) => Math.max(latest, entry.endUs), fromUs);
  const statedWeightOf = (entry: Request): number => 1 / (samplingRates.get(entry) ?? 1);
  const scale = samplingRate === undefined ? 1 : 1 / samplingRate / mean(entries.map(statedWeightOf));
  const weightOf = (request: Request): number =>
    samplingRates.size === 0 ? scale : scale * statedWeightOf(rootOf(request));
  const weightDoubt =
    entries.some((one) => statedWeightOf(one) > 1) && !entries.every((one) => samplingRates.has(one))
      ? "traces without a sampling rate are taken to be complete"
      : undefined;
  const hasRate = recording.length >= MIN_REQUESTS && toUs > fromUs;
  const total = sum(entries.map(weightOf));
  const isSampled = (samplingRate ?? 1) < 1 || entries.some((one) => weightOf(one) > 1);
  // The busiest of several periods at one rate would overstate it.
  const similar = [recording, ...recordings.filter((one) => one !== whole && hasSameRate(one, recording))];
  const perSecond = hasRate
    ? (1e6 * mean(recording.map(weightOf)) * sum(similar.map(({ length }) => length - 1))) /
      sum(similar.map(lengthUsOf))
    : 1;
  const gapsUs = gapsOf(recording);
  const variation = gapsUs.length < MIN_SPACING_SAMPLES ? 1 : standardDeviation(gapsUs) / mean(gapsUs);
  const isEvenlySpaced = variation < EVEN_VARIATION;
  if (recordings.length > 1 && hasRate)
    notes.push(
      `The traces cover ${recordings.length} separate periods. The load and the request mix are those of the one with the most requests outside outages: ${pluralize(recording.length, "request")} in ${formatTime(toUs - fromUs)}.${similar.length > 1 ? ` The rate is the mean of ${similar.length} such periods that differ only by chance.` : ""}`,
    );
  if (isSampled)
    notes.push(
      `The traces are a sample of ${formatPercent(entries.length / total, 1)} of the requests. The load is scaled up, but a sample hides queueing: the scenario has no limits, and its service times include any waits.`,
    );
  if (entries.some((one) => weightOf(one) !== weightOf(entries[0]!)))
    notes.push(
      `The sampling rate differs between traces. Rates, error rates and the request mix are weighted by it${weightDoubt === undefined ? "" : `, and ${weightDoubt}`}. Service times are not, so they are too high if the sample favors slow traces.`,
    );
  if (isEvenlySpaced)
    notes.push(
      "The requests arrive evenly spaced, as from a load generator such as k6. The scenario uses Poisson arrivals, as from independent users, which overload a system sooner. The latency comparison uses `arrivals: constant`.",
    );
  const inFlight = inFlightOf(recording, toleranceUs);
  const isBounded =
    inFlight.length >= MIN_SPACING_SAMPLES &&
    2 * (percentile(inFlight, 0.1) + 1) > percentile(inFlight, 0.9) + 1;
  const users = isEvenlySpaced ? undefined : closedLoopUsersOf(inFlight, recording, toleranceUs);
  if (users !== undefined)
    notes.push(
      `The requests appear to come from ${pluralize(users, "user")} in a closed loop, as in a load test: each waits for a response before the next request. The scenario uses Poisson arrivals, which do not slow down with the system, so its latency can be much higher. The cause can also be a limit of ${users} at the entry service, if its spans omit the wait for a slot.`,
    );
  const lastUs = whole.at(-1)!.startUs;
  const overloaded = services.filter((service) =>
    endpointsOf([service]).some(({ requests }) => hasGrowingBacklog(servedIn(requests, fromUs, lastUs))),
  );
  const isOverloaded = overloaded.length > 0 || hasGrowingBacklog(recording);
  if (isOverloaded)
    notes.push(
      `The latency${overloaded.length === 0 ? "" : ` of ${formatWordList(overloaded.map(labelOf))}`} grows throughout the recording, as it does if the load exceeds the capacity. The latency of the scenario then depends on the length of its run. Also record a lower load.`,
    );
  const truncated = new Set(
    isOverloaded || recordings.length > 1
      ? []
      : endpoints.filter((one) => isTruncated(one, fromUs, lastUs, endUs)),
  );
  const bursts = periods.filter(([first]) => first!.startUs >= fromUs && first!.startUs <= toUs).length;
  const isChanging = bursts > 1 || (hasRate && findRateRange(recording, fromUs, toUs) !== undefined);
  if ((isChanging || variation > BURSTY_VARIATION) && !isDamaged)
    notes.push(
      "The requests arrive in bursts, or their rate changes. The scenario uses the mean rate, so its queues can differ from those of the recorded system.",
    );
  const isRecorded = ({ startUs }: Request): boolean => startUs >= fromUs && startUs <= toUs;
  const recordedTotal = sum(recording.map(weightOf));
  const typicalOf: Load["typicalOf"] = (some) => {
    const recorded = some.filter(isRecorded);
    return recorded.length < MIN_REQUESTS ? some : recorded;
  };
  const rateOf: Load["rateOf"] = (some) => {
    const recorded = some.filter(isRecorded);
    const { length } = recorded;
    const share = sum(typicalOf(some).map(weightOf)) / (length < MIN_REQUESTS ? total : recordedTotal);
    const own = Number((perSecond * share).toPrecision(3));
    const value = `${own}/s`;
    if (!hasRate || length < MIN_REQUESTS) {
      const period = hasRate && recordings.length > 1 ? " in the period that gives the load" : "";
      return { value, perSecond: own, basis: "assumed", detail: `too few traces${period} to measure a rate` };
    }
    const sample = isSampled
      ? `, in a sample of ${formatPercent(length / sum(recorded.map(weightOf)), 1)}`
      : "";
    const evidence = `${pluralize(length, "request")} in ${formatTime(toUs - fromUs)}${sample}`;
    if (some.some(({ isMistimed }) => isMistimed))
      return { value, perSecond: own, basis: "assumed", detail: `${evidence}, by a clock that was set back` };
    if (some.some(({ instance }) => repeats.get(instance)?.startsOver === true)) {
      const detail = `${evidence}, which one process records twice; it is lower if its clock was set back, and right for replicas without instance IDs`;
      return { value, perSecond: own, basis: "assumed", detail };
    }
    if (gapsUs.some((us) => us > MAX_STALL * (toUs - fromUs)) && hasOutliers(recorded)) {
      const detail = `${evidence}; it is higher if a clock step stretched the slowest request`;
      return { value, perSecond: own, basis: "assumed", detail };
    }
    if (weightDoubt !== undefined)
      return { value, perSecond: own, basis: "assumed", detail: `${evidence}; ${weightDoubt}` };
    if (some.some(({ endpoint }) => truncated.has(endpoint)))
      return { value, perSecond: own, basis: "assumed", detail: `${evidence}; ${UNFINISHED}` };
    const loss = isDamaged ? "a file is damaged" : hasLostCallers && "the spans of some callers are missing";
    if (loss !== false)
      return { value, perSecond: own, basis: "lower bound", detail: `${evidence}, but ${loss}` };
    if (bursts > 1) {
      const detail = `the mean of ${evidence}, which arrive in ${bursts} bursts with idle time between them`;
      return { value, perSecond: own, basis: "assumed", detail };
    }
    if (similar.length >= MIN_BURSTS) {
      const detail = `the rate within ${similar.length} periods; it is lower if the system was idle between them`;
      return { value, perSecond: own, basis: "assumed", detail };
    }
    const range = findRateRange(recorded, fromUs, toUs)?.map((factor) =>
      Number((factor * own).toPrecision(2)),
    );
    if (range !== undefined) {
      const detail = `the mean of ${evidence}; the rate varies from ${range.join("/s to ")}/s`;
      return { value, perSecond: own, basis: "assumed", detail };
    }
    const isKnown = isSampled || samplingRate !== undefined;
    return {
      ...measured(value, isKnown ? evidence : `${evidence}, if every request was traced`),
      perSecond: own,
    };
  };
  const ratePerRequest = hasRate ? (1e6 * mean(recording.map(weightOf))) / (endUs - fromUs) : 0;
  return {
    entries,
    throughputOf: (requests) => (hasRate ? (1e6 * sum(requests.map(weightOf))) / (endUs - fromUs) : 0),
    fromUs,
    toUs: endUs,
    isSampled,
    isDamaged,
    isEvenlySpaced,
    isBounded,
    overload: isOverloaded ? { arrivalsUs: lastUs - fromUs, responsesUs: endUs - fromUs } : undefined,
    weightOf,
    weightDoubt,
    truncated,
    ratePerRequest,
    typicalOf,
    rateOf,
  };
}

export const UNFINISHED = "slow requests that had not ended with the recording are missing";
/** A recording is too short for an endpoint whose p90 latency exceeds this fraction of it. */
const MAX_LATENCY_SHARE = 0.1;

/**
 * Returns whether an endpoint is slow for the length of a recording that stopped without waiting for its requests.
 *
 * @param lastUs - The last arrival.
 * @param endUs - The last response.
 */
function isTruncated({ requests }: Endpoint, fromUs: number, lastUs: number, endUs: number): boolean {
  const limitUs = MAX_LATENCY_SHARE * (endUs - fromUs);
  const slow = requests.filter((one) => one.outage === undefined && durationOf(one) > limitUs);
  return (
    slow.length >= Math.max(MIN_REQUESTS, 0.1 * requests.length) &&
    endUs - lastUs < medianOf(slow.map(durationOf))
  );
}

/** The requests in flight, by Little's law, from which a rising latency counts as a backlog. */
const MIN_BACKLOG = 10;

/** A message waits before its consumer's span starts. */
const arrivalOf = ({ topic, sentUs, startUs }: Request): number =>
  topic === undefined ? startUs : Math.min(sentUs, startUs);

/** Returns the requests with a span of their own that arrived in a period, in order of arrival. */
function servedIn(requests: readonly Request[], fromUs: number, toUs: number): Request[] {
  return requests
    .filter((one) => one.source === "server" && arrivalOf(one) >= fromUs && arrivalOf(one) <= toUs)
    .sort((a, b) => arrivalOf(a) - arrivalOf(b));
}

/**
 * Returns the entries up to the last one of each overloaded endpoint. Its later requests had not ended when the
 * recording did, so the rest of the recording understates its load.
 */
function beforeUnfinished(entries: readonly Request[]): readonly Request[] {
  const lastUs = Array.from(Map.groupBy(entries, ({ endpoint }) => endpoint).values())
    .filter(hasGrowingBacklog)
    .reduce((us, own) => Math.min(us, own.at(-1)!.startUs), Infinity);
  return lastUs === Infinity ? entries : entries.filter(({ startUs }) => startUs <= lastUs);
}

/** Returns whether the median latency rises in each quarter. Under a constant overload, the ratios are 1 : 3 : 5 : 7. */
function hasGrowingBacklog(entries: readonly Request[]): boolean {
  const size = Math.floor(entries.length / 4);
  if (size < MIN_SPACING_SAMPLES) return false;
  const mediansUs = [0, 1, 2, 3].map((at) =>
    percentile(
      sortedOf(entries.slice(at * size, (at + 1) * size).map((one) => one.endUs - arrivalOf(one))),
      0.5,
    ),
  );
  return (
    mediansUs.every((us, at) => at === 0 || us > 1.1 * mediansUs[at - 1]!) &&
    mediansUs[3]! > 2 * mediansUs[0]! &&
    (mediansUs[3]! - mediansUs[0]!) * entries.length >
      MIN_BACKLOG * (arrivalOf(entries.at(-1)!) - arrivalOf(entries[0]!))
  );
}

/** Returns how many others each successful request found in flight, in ascending order. */
function inFlightOf(entries: readonly Request[], toleranceUs: number): Float64Array {
  const admitted = entries.filter(({ hasFailed }) => !hasFailed);
  const counts = overlapsOf(
    admitted.map(({ startUs }) => startUs),
    admitted.map(({ endUs }) => endUs),
    toleranceUs,
  );
  return new Float64Array(counts).sort();
}

/**
 * Returns the number of users if many requests arrive when exactly one of them is idle. Independent arrivals rarely
 * reach their peak, and they find the time-average number in flight (PASTA; Wolff 1982). A user finds fewer.
 */
function closedLoopUsersOf(
  inFlight: Float64Array,
  entries: readonly Request[],
  toleranceUs: number,
): number | undefined {
  if (entries.length < MIN_SPACING_SAMPLES) return undefined;
  const most = inFlight.at(-1) ?? 0;
  const atPeak = inFlight.length - inFlight.indexOf(most);
  if (most > 0 && 2 * atPeak > entries.length) return most + 1;
  // Rejections also keep the number in flight low.
  if (inFlight.length < 0.99 * entries.length || atPeak < MIN_SPACING_SAMPLES / 2) return undefined;
  const busyUs = sum(entries.map(({ startUs, endUs }) => Math.max(0, endUs - startUs - toleranceUs)));
  const expected = (entries.length * busyUs) / lengthUsOf(entries);
  const found = inFlight.reduce((total, count) => total + count, 0);
  return found < 0.9 * expected - Z * Math.sqrt(expected) ? most + 1 : undefined;
}

/** A request that lasts this many times the median of its endpoint is not merely slow. */
const MIN_STRETCH = 10;

/** Removes the successful requests that last from one recording into the next, with their calls, and returns them. */
function removeStretched(recordings: readonly (readonly Request[])[]): Set<Request> {
  const spanning = recordings.slice(0, -1).flatMap((entries, at) => {
    const middleUs = (entries.at(-1)!.startUs + recordings[at + 1]![0]!.startUs) / 2;
    return entries.filter(
      ({ endUs, hasFailed, outage }) => endUs > middleUs && !hasFailed && outage === undefined,
    );
  });
  const roots = Array.from(Map.groupBy(spanning, ({ endpoint }) => endpoint)).flatMap(
    ([{ requests }, own]) => {
      const medianUs = medianOf(requests.map(durationOf));
      return own.filter((one) => durationOf(one) > MIN_STRETCH * medianUs);
    },
  );
  const removed = new Set(roots);
  for (const { calls } of removed) for (const call of calls.flatMap(attemptsOf)) removed.add(call);
  for (const endpoint of new Set(Array.from(removed, (one) => one.endpoint))) {
    const others = endpoint.requests.filter((one) => !removed.has(one));
    if (others.length > 0) endpoint.requests = others;
  }
  return new Set(roots);
}

const lengthUsOf = (entries: readonly Request[]): number => entries.at(-1)!.startUs - entries[0]!.startUs;

/** Returns whether chance explains the difference between the rates of two periods, which have no outage. */
function hasSameRate(some: readonly Request[], others: readonly Request[]): boolean {
  const total = some.length + others.length;
  const share = lengthUsOf(some) / (lengthUsOf(some) + lengthUsOf(others));
  return (
    2 * some.length > others.length &&
    some.every(({ outage }) => outage === undefined) &&
    Math.abs(some.length - share * total) < Z * Math.sqrt(total * share * (1 - share))
  );
}

const gapsOf = (entries: readonly Request[]): number[] =>
  entries.slice(1).map(({ startUs }, at) => startUs - entries[at]!.startUs);

/** Periods are the bursts of one recording if at least this many are this short, or if there are very many. */
const [MIN_BURSTS, MAX_BURST_US, MANY_BURSTS] = [3, 30e6, 10];

/** Joins the periods of recurring traffic, such as a poller's. A gap far above the usual one still ends a recording. */
function joinBursts(periods: readonly Request[][]): readonly Request[][] {
  const short = periods.filter((one) => lengthUsOf(one) < MAX_BURST_US);
  if (short.length < MIN_BURSTS && periods.length < MANY_BURSTS) return periods;
  const gapsUs = periods.slice(1).map(([first], at) => first!.startUs - periods[at]!.at(-1)!.startUs);
  const gapUs = medianOf(gapsUs);
  // Gaps that are shorter than the periods are more likely to be missing from the export.
  if (gapUs < medianOf(periods.map(lengthUsOf))) return periods;
  const limitUs = MIN_GAP_RATIO * gapUs;
  const isBurst = (one: readonly Request[]): boolean =>
    periods.length >= MANY_BURSTS || lengthUsOf(one) < MAX_BURST_US;
  const groups: Request[][][] = [];
  for (const [at, period] of periods.entries())
    if (at > 0 && gapsUs[at - 1]! <= limitUs && isBurst(period) && isBurst(periods[at - 1]!))
      groups.at(-1)!.push(period);
    else groups.push([period]);
  return groups.map((group) => group.flat());
}

function splitAtGaps(entries: readonly Request[]): Request[][] {
  const gapsUs = sortedOf(gapsOf(entries));
  // The 90th percentile of exponential gaps is 2.3 times their mean.
  const limitUs =
    gapsUs.length === 0 ? 0 : Math.max(MIN_GAP_US, (MIN_GAP_RATIO / 2.3) * percentile(gapsUs, 0.9));
  const recordings: Request[][] = [];
  for (const [at, entry] of entries.entries())
    if (at === 0 || entry.startUs - entries[at - 1]!.startUs > limitUs) recordings.push([entry]);
    else recordings.at(-1)!.push(entry);
  return recordings;
}
