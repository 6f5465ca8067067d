/** Finds what changes during a recording, or with the load of another service. A scenario has only the average. */
import { countLeading, mean, percentile, pow, standardDeviation, sum } from "../../base/index.ts";
import { overlapsOf } from "./concurrency-limit.ts";
import { dependsOnLoad, MAX_OBSERVATIONS, SLACK } from "./independence.ts";
import { callTimeOf, endsAtTimeout, lastAttemptOf, sortedOf, surpriseOf } from "./policies.ts";
import { leadOf, overheadOf, type CallWaits } from "./queueing.ts";
import { callsOf, type Endpoint, type Request } from "./requests.ts";

/** A smaller shift of the work, as a fraction of a request's time, is not a change. */
const MIN_SHIFT = 0.1;

/**
 * Compares the earlier with the later requests of the recording that gives the load, without their known waits.
 *
 * @param others - The sorted times of the requests of other services. `isShared` is set if those delay this endpoint.
 */
export function findChanges(
  { requests }: Endpoint,
  { fromUs, toUs }: Readonly<Record<"fromUs" | "toUs", number>>,
  waits: CallWaits,
  toleranceUs: number,
  others: readonly Record<"startsUs" | "endsUs", Float64Array>[],
): Record<
  "work" | "errors" | "hasLoadErrors" | "calls" | "hasRegularCalls" | "isShared" | "hasBadReplica",
  boolean
> {
  const stride = Math.ceil(requests.length / MAX_OBSERVATIONS);
  const calm = requests.filter(
    (one, at) =>
      at % stride === 0 &&
      one.startUs >= fromUs &&
      one.startUs <= toUs &&
      one.source !== "lost" &&
      one.outage === undefined &&
      !one.isShed &&
      !one.isMistimed,
  );
  const timed = calm.filter((one) => !one.hasFailed && !endsAtTimeout(one));
  const works = timed
    .map((one) => ({ us: leadOf(one, waits) - one.queuedUs, load: one.startUs }))
    .filter(({ us }) => !Number.isNaN(us));
  const slackUs = MIN_SHIFT * mean(timed.map(({ startUs, endUs, queuedUs }) => endUs - startUs - queuedUs));
  const own = requests.filter(
    ({ startUs, outage, isShed, outcome, calls }) =>
      startUs >= fromUs &&
      startUs <= toUs &&
      outage === undefined &&
      !isShed &&
      outcome !== "timeout" &&
      calls.every((call) => call.outcome === "ok"),
  );
  const served = own.filter(({ source }) => source === "server");
  const whole = calm.filter(
    ({ hasFailed, calls }) => !hasFailed && calls.every(({ outcome }) => outcome === "ok"),
  );
  const callees = Map.groupBy(callsOf(whole), ({ endpoint }) => endpoint);
  // Skip the calls that are rare, or that each request makes once.
  const counts = Array.from(callees).flatMap(([callee, { length }]) =>
    length < MIN_SHIFT * whole.length || length === whole.length
      ? []
      : [
          whole.map(({ calls, startUs }) => ({
            us: calls.filter(({ endpoint }) => endpoint === callee).length,
            load: startUs,
          })),
        ],
  );
  const timings = whole.filter(({ calls }) => calls.length > 0).map((one) => timingOf(one, toleranceUs));
  // A wait for a connection lengthens the time between calls, but is not work.
  const unpooled = timings.filter(({ calls }) => !calls.some((call) => waits.delayed.has(call)));
  // The test is the one for contention, with the time in place of the load.
  return {
    work: [works, unpooled.map(({ laterWorkUs, startUs }) => ({ us: laterWorkUs, load: startUs }))].some(
      (some) => dependsOnLoad(some, slackUs + toleranceUs),
    ),
    errors: isUneven(inPeriods(own), hasError, MIN_ERROR_SURPRISE),
    hasLoadErrors: failsUnderLoad(requests, new Set(own), toleranceUs),
    hasBadReplica: isUneven(
      [[...Map.groupBy(served, ({ instance }) => instance).values()]],
      hasError,
      MIN_ERROR_SURPRISE,
    ),
    calls: [...counts, unpooled.map(({ overlaps, startUs }) => ({ us: overlaps, load: startUs }))].some(
      (some) => dependsOnLoad(some, 0),
    ),
    hasRegularCalls: hasRegularCalls(own),
    isShared: others.some(({ startsUs, endsUs }) =>
      dependsOnLoad(
        works.map(({ us, load: atUs }) => ({
          us,
          load: countBefore(startsUs, atUs) - countBefore(endsUs, atUs),
        })),
        (SLACK / MIN_SHIFT) * slackUs + toleranceUs,
      ),
    ),
  };
}

/** Returns the number of a request's calls that start during another, and its work after its first call. */
function timingOf({ calls, startUs, endUs }: Request, toleranceUs: number) {
  let [overlaps, laterWorkUs, busyUntilUs] = [0, 0, calls[0]!.sentUs];
  for (const call of calls) {
    if (call.sentUs + toleranceUs < busyUntilUs) overlaps++;
    laterWorkUs += Math.max(0, call.sentUs - busyUntilUs);
    busyUntilUs = Math.max(
      busyUntilUs,
      call.topic === undefined ? lastAttemptOf(call).receivedUs : call.sentUs,
    );
  }
  return { calls, startUs, overlaps, laterWorkUs: laterWorkUs + Math.max(0, endUs - busyUntilUs) };
}

/** Returns whether the time between the client and server spans of some calls changes during the recording. */
export function hasChangingOverhead(
  calls: readonly Request[],
  waits: CallWaits,
  toleranceUs: number,
): boolean {
  const stride = Math.ceil(calls.length / MAX_OBSERVATIONS);
  const some = calls.filter((_, at) => at % stride === 0);
  return dependsOnLoad(
    some.map((call) => ({ us: overheadOf(call, waits), load: call.sentUs })),
    MIN_SHIFT * mean(some.map(callTimeOf)) + toleranceUs,
  );
}

const countBefore = (timesUs: Float64Array, atUs: number): number =>
  countLeading(timesUs.length, (at) => timesUs[at]! < atUs);

/** The numbers of parts into which a recording is divided to find one that differs. */
const PARTS = [4, 16, 64];
/** The negative log-probability from which a part differs. It is higher for errors, because the attempts of a call often fail together. */
const [MIN_SURPRISE, MIN_ERROR_SURPRISE] = [12, 25];

/** The fewest requests in a part whose count of calls is tested for regularity. */
const MIN_PART = 10;

const hasError = ({ hasFailed, outcome }: Request): boolean => hasFailed || outcome === "error";

/** Returns whether a count differs from its expected value by more than chance, and by enough to matter. */
const differs = (count: number, total: number, share: number, minSurprise: number): boolean =>
  Math.abs(count - share * total) > MIN_SHIFT * share * total &&
  surpriseOf(count, total, share) > minSurprise;

/** Returns whether the `judged` requests fail more often if they find more others in flight. */
function failsUnderLoad(
  requests: readonly Request[],
  judged: ReadonlySet<Request>,
  toleranceUs: number,
): boolean {
  if (!requests.some((one) => hasError(one) && judged.has(one))) return false;
  const visits = Array.from(Map.groupBy(requests, ({ instance }) => instance).values()).flatMap((own) => {
    own.sort((a, b) => a.startUs - b.startUs);
    const counts = overlapsOf(
      own.map(({ startUs }) => startUs),
      own.map(({ endUs }) => endUs),
      toleranceUs,
    );
    return own.flatMap((one, at) => (judged.has(one) ? { isError: hasError(one), load: counts[at]! } : []));
  });
  const loads = sortedOf(visits.map(({ load }) => load));
  const share = visits.filter(({ isError }) => isError).length / visits.length;
  return [0.25, 0.5, 0.75, 0.9].some((rank) => {
    const splitLoad = percentile(loads, rank);
    const [low, high] = [false, true].map((isHigh) => {
      const part = visits.filter(({ load }) => load > splitLoad === isHigh);
      return [part.filter(({ isError }) => isError).length, part.length] as const;
    }) as [readonly [number, number], readonly [number, number]];
    return (
      high[0] > (1 + MIN_SHIFT) * share * high[1] &&
      surpriseOf(...low, share) + surpriseOf(...high, share) > MIN_SURPRISE
    );
  });
}

/** Returns several divisions of requests into consecutive parts of equal size. */
function inPeriods(requests: readonly Request[]): Request[][][] {
  const sorted = requests.toSorted((a, b) => a.startUs - b.startUs);
  return PARTS.map((parts) => {
    const size = Math.ceil(sorted.length / parts);
    return Array.from({ length: parts }, (_, at) => sorted.slice(at * size, (at + 1) * size));
  });
}

/** Returns whether the share of the selected requests in a part of some division differs from that in all parts. */
function isUneven(
  divisions: readonly Request[][][],
  selects: (request: Request) => boolean,
  minSurprise: number,
): boolean {
  return divisions.some((parts) => {
    const counts = parts.map((part) => part.filter(selects).length);
    const share = sum(counts) / sum(parts.map(({ length }) => length));
    return parts.some(({ length }, at) => differs(counts[at]!, length, share, minSurprise));
  });
}

/**
 * For each number of parts, the variance of their counts that independent draws fall below with a probability of
 * 0.01%, relative to the binomial variance. These are quantiles of the chi-squared distribution.
 */
const MIN_DISPERSION = new Map([
  [16, 0.16],
  [64, 0.47],
]);

/**
 * Returns whether an optional call occurs more regularly than independent draws explain. A cache with a TTL has that
 * effect, because it misses once per key and TTL.
 */
function hasRegularCalls(requests: readonly Request[]): boolean {
  const callers = Map.groupBy(callsOf(requests), ({ endpoint }) => endpoint).values();
  const optional = Array.from(callers, (calls) => new Set(calls.map(({ caller }) => caller))).filter(
    ({ size }) => size < 0.9 * requests.length,
  );
  if (optional.length === 0) return false;
  return inPeriods(requests).some((division) => {
    const { length } = division[0]!;
    const parts = division.filter((part) => part.length === length);
    return optional.some((calling) => {
      const counts = parts.map((part) => part.filter((one) => calling.has(one)).length);
      const binomial = mean(counts) * (1 - mean(counts) / length);
      return (
        length >= MIN_PART &&
        binomial >= 1 &&
        pow(standardDeviation(counts), 2) < (MIN_DISPERSION.get(division.length) ?? 0) * binomial
      );
    });
  });
}

/** Returns whether the shares of the endpoints among some requests change over time. */
export function hasChangingMix(requests: readonly Request[]): boolean {
  const divisions = inPeriods(requests);
  return [...new Set(requests.map(({ endpoint }) => endpoint))].some((endpoint) =>
    isUneven(divisions, (request) => request.endpoint === endpoint, MIN_SURPRISE),
  );
}

/**
 * Returns the lowest and the highest rate in equal parts of a period, as multiples of the mean rate. Returns undefined
 * if Poisson arrivals at a constant rate explain the differences.
 */
export function findRateRange(
  requests: readonly Request[],
  fromUs: number,
  toUs: number,
): [low: number, high: number] | undefined {
  for (const parts of PARTS) {
    const counts = Array.from({ length: parts }, () => 0);
    for (const { startUs } of requests)
      counts[Math.min(parts - 1, Math.floor((parts * (startUs - fromUs)) / (toUs - fromUs)))]!++;
    if (counts.some((count) => differs(count, requests.length, 1 / parts, MIN_SURPRISE)))
      return [
        (parts * Math.min(...counts)) / requests.length,
        (parts * Math.max(...counts)) / requests.length,
      ];
  }
  return undefined;
}
