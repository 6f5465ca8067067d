import { countLeading } from "../base/index.ts";

/** Time resolution of a request log, µs. */
export const REQUEST_BIN_US = 100_000;

/**
 * Request totals per time bin, as parallel columns. Only bins with at least one request have a row, so the size follows the number
 * of requests and not the length of the run. Plain data.
 */
export interface RequestBins {
  /** Start of each bin, µs, in ascending order. */
  readonly timesUs: number[];
  readonly requests: number[];
  readonly succeeded: number[];
  readonly failed: number[];
  /** Sum and sum of squares of the latencies of the successful requests, µs and µs². */
  readonly latencyUs: number[];
  readonly latencySquares: number[];
  /** The time at which the last of the completed requests completed, µs; 0 if none has. */
  readonly lastEndUs: number[];
  /** The longest duration of a completed request, successful or not, µs; 0 if none has completed. */
  readonly longestUs: number[];
}

/**
 * Totals over time for the completed requests in one duration range, such as 1,024 to 2,047 µs. The arrays are parallel
 * columns, with one row per time bin. Plain data.
 */
export interface DurationBins {
  /**
   * The earliest completion time in each row, µs, in ascending order. A row holds the requests that completed within
   * 100 ms of that time.
   */
  readonly timesUs: number[];
  readonly requests: number[];
  /** Sum of the durations, µs. */
  readonly totalUs: number[];
}

/** The requests of one client group and one operation. */
export interface RequestSeries {
  /** Binned by start time. `requests - succeeded - failed` are still in flight. */
  readonly byStart: RequestBins;
  /** The totals of the completed requests, binned by completion time. */
  readonly byEnd: RequestBins;
  /**
   * The completed requests, grouped into duration ranges whose bounds are powers of two. The key is the number of bits
   * in the duration in µs. For example, key 11 holds the successful requests that took 1,024 to 2,047 µs, and key -11
   * holds the failed ones.
   */
  readonly byDuration: Map<number, DurationBins>;
  /**
   * The number of successful requests that exceeded the SLO's latency threshold, keyed by the start time of their
   * `byEnd` bin. Undefined if no request was slow, or if the series was merged or truncated.
   */
  slow?: Map<number, number>;
  /** The number of degraded responses, keyed like `slow`. */
  degraded?: Map<number, number>;
}

/** Request series by client group, then by operation. Plain data. */
export type RequestLog = Map<string, Map<string, RequestSeries>>;

/** Returns the series of a client group and operation, creating it on first use. */
export function seriesOf(log: RequestLog, group: string, operation: string): RequestSeries {
  let operations = log.get(group);
  if (operations === undefined) log.set(group, (operations = new Map()));
  let series = operations.get(operation);
  if (series === undefined)
    operations.set(
      operation,
      (series = { byStart: createBins(), byEnd: createBins(), byDuration: new Map() }),
    );
  return series;
}

/** Records the start of a request. `startUs` must not decrease from one call of this function to the next. */
export function recordStart({ byStart }: RequestSeries, startUs: number): void {
  appendRequest(byStart, startUs);
}

/** Records the completion of a request whose start was recorded. Calls must be in order of `endUs`. */
export function recordEnd(series: RequestSeries, startUs: number, endUs: number, isSuccess: boolean): void {
  const { timesUs } = series.byStart;
  const last = timesUs.length - 1;
  const row = timesUs[last]! <= startUs ? last : countLeading(last, (at) => timesUs[at]! <= startUs) - 1;
  addOutcome(series.byStart, row, startUs, endUs, isSuccess);
  addOutcome(series.byEnd, appendRequest(series.byEnd, endUs), startUs, endUs, isSuccess);
  const digits = 32 - Math.clz32(Math.min(endUs - startUs, 0xffff_ffff) | 1);
  const key = isSuccess ? digits : -digits;
  let bins = series.byDuration.get(key);
  if (bins === undefined) series.byDuration.set(key, (bins = { timesUs: [], requests: [], totalUs: [] }));
  const latest = bins.timesUs.length - 1;
  if (latest >= 0 && endUs < bins.timesUs[latest]! + REQUEST_BIN_US) {
    bins.requests[latest]!++;
    bins.totalUs[latest]! += endUs - startUs;
  } else {
    bins.timesUs.push(endUs);
    bins.requests.push(1);
    bins.totalUs.push(endUs - startUs);
  }
}

/** Marks a recorded success as slow or degraded. */
export function markSuccess(series: RequestSeries, mark: "slow" | "degraded", endUs: number): void {
  const counts = (series[mark] ??= new Map());
  const binUs = endUs - (endUs % REQUEST_BIN_US);
  counts.set(binUs, (counts.get(binUs) ?? 0) + 1);
}

export function createBins(): RequestBins {
  return {
    timesUs: [],
    requests: [],
    succeeded: [],
    failed: [],
    latencyUs: [],
    latencySquares: [],
    lastEndUs: [],
    longestUs: [],
  };
}

/** Counts a request in the bin of `timeUs` and returns the bin's row. */
function appendRequest(bins: RequestBins, timeUs: number): number {
  const last = bins.timesUs.length - 1;
  if (last >= 0 && timeUs < bins.timesUs[last]! + REQUEST_BIN_US) {
    bins.requests[last]!++;
    return last;
  }
  bins.timesUs.push(timeUs - (timeUs % REQUEST_BIN_US));
  bins.requests.push(1);
  bins.succeeded.push(0);
  bins.failed.push(0);
  bins.latencyUs.push(0);
  bins.latencySquares.push(0);
  bins.lastEndUs.push(0);
  bins.longestUs.push(0);
  return last + 1;
}

function addOutcome(
  bins: RequestBins,
  row: number,
  startUs: number,
  endUs: number,
  isSuccess: boolean,
): void {
  const latencyUs = endUs - startUs;
  bins.lastEndUs[row] = endUs;
  if (latencyUs > bins.longestUs[row]!) bins.longestUs[row] = latencyUs;
  if (!isSuccess) {
    bins.failed[row]!++;
    return;
  }
  bins.succeeded[row]!++;
  bins.latencyUs[row]! += latencyUs;
  bins.latencySquares[row]! += latencyUs * latencyUs;
}
