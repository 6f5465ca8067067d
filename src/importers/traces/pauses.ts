/** Finds the pauses of a process. The requests that a pause stalls look as if they had all waited for one slot. */
import { percentile, sum } from "../../base/index.ts";
import { callTimeOf, durationOf, medianOf } from "./policies.ts";
import { requestsOf, type Request, type Service } from "./requests.ts";

/** A pause lasts at least this time, and this many times as long as is usual. */
const [MIN_PAUSE_US, MIN_PAUSE_RATIO] = [1e6, 5];
/** Fewer stalled requests can be slow by chance. */
const MIN_STALLED = 3;

/** A paused process starts its spans late, but the client spans show when the requests were sent. */
const arrivalOf = (request: Request): number =>
  request.endUs - Math.max(durationOf(request), callTimeOf(request));

/** Marks the requests that a pause stalled, and their callers, as part of an outage. Returns the number of the former. */
export function markPauses(service: Service, toleranceUs: number): number {
  const timed = requestsOf(service).filter(
    (one) => one.outage === undefined && one.source !== "lost" && !one.isMistimed,
  );
  if (timed.every((one) => one.endUs - arrivalOf(one) < MIN_PAUSE_US)) return 0;
  const mediansUs = new Map(
    Array.from(
      Map.groupBy(timed, ({ endpoint }) => endpoint),
      ([endpoint, own]) => [endpoint, medianOf(own.map(durationOf))],
    ),
  );
  const stalled = [...Map.groupBy(timed, ({ instance }) => instance).values()]
    .flatMap(findStalls)
    .filter(
      ({ requests, stallUs }) =>
        requests.filter(({ endpoint }) => stallUs > MIN_PAUSE_RATIO * mediansUs.get(endpoint)!).length >=
          MIN_STALLED && !isSerial(requests, toleranceUs),
    )
    .flatMap(({ requests }) => requests);
  for (const request of stalled)
    for (let one: Request | undefined = request; one !== undefined; one = one.caller)
      one.outage ??= "timeout";
  return new Set(stalled).size;
}

/** An outlier lasts this many times the median. Fewer than `MAX_OUTLIERS` are too few to estimate their frequency. */
const [MIN_OUTLIER_RATIO, MAX_OUTLIERS] = [10, 10];
/** Outliers matter if they take this fraction of the time of all requests. */
const MIN_OUTLIER_SHARE = 0.1;

/** Returns whether a few requests of one endpoint take much of its time, as after a short pause or a clock step. */
export function hasOutliers(requests: readonly Request[]): boolean {
  if (requests.every((one) => durationOf(one) < MIN_PAUSE_US)) return false;
  const durationsUs = requests
    .filter(
      (one) => one.outage === undefined && one.outcome === "ok" && one.source !== "lost" && !one.isMistimed,
    )
    .map(durationOf);
  if (durationsUs.length === 0) return false;
  const limitUs = Math.max(MIN_PAUSE_US, MIN_OUTLIER_RATIO * medianOf(durationsUs));
  const outliersUs = durationsUs.filter((us) => us > limitUs);
  return outliersUs.length < MAX_OUTLIERS && sum(outliersUs) > MIN_OUTLIER_SHARE * sum(durationsUs);
}

/** Returns the unusually long periods in which a process had requests but ended none, with those requests. */
function findStalls(requests: Request[]): { requests: Request[]; stallUs: number }[] {
  requests.sort((a, b) => a.endUs - b.endUs);
  const stallsUs = new Float64Array(requests.length);
  for (let [at, earliestUs] = [requests.length - 1, Infinity]; at >= 0; at--) {
    earliestUs = Math.min(earliestUs, arrivalOf(requests[at]!));
    stallsUs[at] = requests[at]!.endUs - Math.max(earliestUs, requests[at - 1]?.endUs ?? -Infinity);
  }
  // In a short recording, the 99th percentile would be the pause itself.
  const usualRank = Math.max(0.5, Math.min(0.99, 1 - MIN_STALLED / requests.length));
  const limitUs = Math.max(MIN_PAUSE_US, MIN_PAUSE_RATIO * percentile(stallsUs.toSorted(), usualRank));
  // After the last arrival, only slow requests remain, so long gaps between their ends are normal.
  const lastArrivalUs = requests.reduce((us, one) => Math.max(us, arrivalOf(one)), -Infinity);
  return requests.flatMap(({ endUs }, at) =>
    stallsUs[at]! > limitUs && endUs - stallsUs[at]! <= lastArrivalUs
      ? { requests: requests.slice(at).filter((one) => arrivalOf(one) < endUs), stallUs: stallsUs[at]! }
      : [],
  );
}

/** Returns whether requests ended one by one in order of arrival, as they do behind a slow request with a limit of 1. */
function isSerial(requests: readonly Request[], toleranceUs: number): boolean {
  const ordered = requests.toSorted((a, b) => arrivalOf(a) - arrivalOf(b));
  const later = ordered.filter(({ endUs }, at) => at === 0 || endUs > ordered[at - 1]!.endUs + toleranceUs);
  return later.length >= 0.9 * ordered.length;
}
