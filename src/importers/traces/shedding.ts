/** Finds the requests that a service rejected because too many were in flight. */
import { createMoments, percentile, pushAll } from "../../base/index.ts";
import { overlapsOf } from "./concurrency-limit.ts";
import { medianOf, sortedOf } from "./policies.ts";
import { requestsOf, type Request, type Service } from "./requests.ts";

export interface Shedding {
  /** The most requests that a replica admits. Undefined if rejections rise with the load, but at no fixed number. */
  readonly maxInFlight: number | undefined;
  readonly rejected: number;
}

/** A failure within this fraction of the median time of a success did no work, and waited for no slot. */
const QUICK = 0.2;
const MIN_REJECTED = 10;
/** The fraction of the requests on each side of a limit that may contradict it. */
const MAX_EXCEPTIONS = 0.2;

/** Returns the requests of a service that failed at once. */
export function quickFailuresOf({ endpoints }: Service): Set<Request> {
  const quick: Request[] = [];
  for (const { requests } of endpoints.values()) {
    const failed = requests.filter(({ hasFailed, calls }) => hasFailed && calls.length === 0);
    if (failed.length === 0 || requests.every(({ hasFailed }) => hasFailed)) continue;
    const times = requests.filter(({ hasFailed }) => !hasFailed).map(({ startUs, endUs }) => endUs - startUs);
    const limitUs = QUICK * medianOf(times);
    pushAll(
      quick,
      failed.filter(({ startUs, endUs }) => endUs - startUs < limitUs),
    );
  }
  return new Set(quick);
}

/** Returns undefined unless quick failures depend on the requests in flight. Sets `isShed` if a limit explains them. */
export function findShedding(service: Service, toleranceUs: number): Shedding | undefined {
  const quick = quickFailuresOf(service);
  if (quick.size < MIN_REJECTED) return undefined;
  const timed = requestsOf(service).filter(({ source, isMistimed }) => source !== "lost" && !isMistimed);
  const arrivals = [...Map.groupBy(timed, ({ instance }) => instance).values()].flatMap((own) => {
    own.sort((a, b) => a.startUs - b.startUs);
    const startsUs = own.map(({ startUs }) => startUs);
    const endsUs = own.map((request) => (quick.has(request) ? -Infinity : request.endUs));
    return Array.from(overlapsOf(startsUs, endsUs, toleranceUs), (inFlight, at) => ({
      request: own[at]!,
      inFlight,
    }));
  });
  const [failed, admitted] = [true, false].map((isQuick) =>
    arrivals.filter(({ request }) => quick.has(request) === isQuick),
  ) as [typeof arrivals, typeof arrivals];
  if (failed.length === 0 || admitted.length === 0) return undefined;
  const maxInFlight = 1 + percentile(sortedOf(admitted.map(({ inFlight }) => inFlight)), 0.995);
  const [rejected, excess] = [failed, admitted].map(
    (some) => some.filter(({ inFlight }) => inFlight >= maxInFlight).length,
  ) as [number, number];
  const others = failed.length - rejected;
  if (
    rejected >= MIN_REJECTED &&
    excess <= MAX_EXCEPTIONS * rejected &&
    others <= MAX_EXCEPTIONS * (others + admitted.length)
  ) {
    // If nearly all have this cause, the rest only seem to have arrived just after an end.
    const isOnlyCause = others <= MAX_EXCEPTIONS * rejected;
    for (const { request, inFlight } of failed) request.isShed = isOnlyCause || inFlight >= maxInFlight;
    return { maxInFlight, rejected };
  }
  const [high, low] = [failed, admitted].map((some) => {
    const moments = createMoments(some.map(({ inFlight }) => inFlight));
    return { mean: moments.mean, error: Math.sqrt(moments.squares) / moments.count };
  });
  const isLoadDependent =
    high!.mean - low!.mean >
    Math.max(0.1 * low!.mean, 5 * Math.sqrt(high!.error * high!.error + low!.error * low!.error));
  return isLoadDependent ? { maxInFlight: undefined, rejected: failed.length } : undefined;
}
