/** Reads and combines the series of a request log. */
import { countLeading } from "../base/index.ts";
import type { RequestBins, DurationBins, RequestSeries } from "./request-log.ts";

/** The sums of the columns of `RequestBins` over a time span. */
export type RequestTotals = Record<Exclude<keyof RequestBins, "timesUs" | "lastEndUs" | "longestUs">, number>;

/** Sums the bins that start in `fromUs` ≤ t < `toUs`. */
export function sumBins(bins: RequestBins, fromUs: number, toUs: number): RequestTotals {
  const { timesUs } = bins;
  const totals = { requests: 0, succeeded: 0, failed: 0, latencyUs: 0, latencySquares: 0 };
  for (let row = countLeading(timesUs.length, (at) => timesUs[at]! < fromUs); timesUs[row]! < toUs; row++) {
    totals.requests += bins.requests[row]!;
    totals.succeeded += bins.succeeded[row]!;
    totals.failed += bins.failed[row]!;
    totals.latencyUs += bins.latencyUs[row]!;
    totals.latencySquares += bins.latencySquares[row]!;
  }
  return totals;
}

/** Returns the number of requests in flight at each of some ascending times. */
export function inFlightAt({ byStart, byEnd }: RequestSeries, timesUs: readonly number[]): number[] {
  let count = 0;
  return timesUs.map((toUs, index) => {
    const fromUs = timesUs[index - 1] ?? 0;
    return (count += sumBins(byStart, fromUs, toUs).requests - sumBins(byEnd, fromUs, toUs).requests);
  });
}

/**
 * Returns the start time, at the resolution of `REQUEST_BIN_US`, of each in-flight request that started in a time span.
 */
export function inFlightStarts(byStart: RequestBins, fromUs: number, toUs: number): number[] {
  const { timesUs, requests, succeeded, failed } = byStart;
  return timesUs.flatMap((timeUs, row) =>
    timeUs < fromUs || timeUs >= toUs
      ? []
      : new Array<number>(requests[row]! - succeeded[row]! - failed[row]!).fill(timeUs),
  );
}

/** Successful requests of a similar duration that completed at about the same time. */
export interface LatencySample {
  readonly endUs: number;
  /**
   * The mean latency of the requests in this sample, µs. They come from one power-of-two bucket, so their latencies
   * differ by less than a factor of 2.
   */
  readonly latencyUs: number;
  readonly requests: number;
}

/** Returns the latencies of the successful requests that completed in `fromUs` ≤ t < `toUs`, in no particular order. */
export function latencySamples(
  { byDuration }: Pick<RequestSeries, "byDuration">,
  fromUs: number,
  toUs: number,
): LatencySample[] {
  const samples: LatencySample[] = [];
  for (const [key, { timesUs, requests, totalUs }] of byDuration) {
    if (key < 0) continue;
    for (let row = countLeading(timesUs.length, (at) => timesUs[at]! < fromUs); timesUs[row]! < toUs; row++)
      samples.push({
        endUs: timesUs[row]!,
        latencyUs: totalUs[row]! / requests[row]!,
        requests: requests[row]!,
      });
  }
  return samples;
}

/**
 * Returns a copy of the series in which `byStart` and `byEnd` have only the bins that start before `toUs`.
 *
 * `byDuration` is left whole, and is the same object as in the original. It is organized by completion time, so cutting
 * it at `toUs` would lose requests that started before `toUs` but completed later.
 */
export function truncateSeries({ byStart, byEnd, byDuration }: RequestSeries, toUs: number): RequestSeries {
  const truncate = (bins: RequestBins): RequestBins => {
    const rows = countLeading(bins.timesUs.length, (row) => bins.timesUs[row]! < toUs);
    const copy = { ...bins };
    for (const column of Object.keys(copy) as (keyof RequestBins)[])
      copy[column] = bins[column].slice(0, rows);
    return copy;
  };
  return { byStart: truncate(byStart), byEnd: truncate(byEnd), byDuration };
}

/** Returns the requests of several series as one. */
export function mergeSeries(parts: readonly RequestSeries[]): RequestSeries {
  const keys = new Set(parts.flatMap(({ byDuration }) => Array.from(byDuration.keys())));
  return {
    byStart: mergeBins(parts.map(({ byStart }) => byStart)),
    byEnd: mergeBins(parts.map(({ byEnd }) => byEnd)),
    byDuration: new Map(
      Array.from(keys, (key) => [
        key,
        mergeDurations(parts.flatMap((part) => part.byDuration.get(key) ?? [])),
      ]),
    ),
  };
}

function mergeDurations(parts: readonly DurationBins[]): DurationBins {
  const timesUs = parts.flatMap((part) => part.timesUs);
  const order = Array.from(timesUs.keys()).sort((a, b) => timesUs[a]! - timesUs[b]!);
  const merge = (column: keyof DurationBins): number[] => {
    const values = parts.flatMap((part) => part[column]);
    return order.map((row) => values[row]!);
  };
  return { timesUs: merge("timesUs"), requests: merge("requests"), totalUs: merge("totalUs") };
}

function mergeBins(parts: readonly RequestBins[]): RequestBins {
  const timesUs = parts
    .flatMap((part) => part.timesUs)
    .sort((a, b) => a - b)
    .filter((us, row, all) => us !== all[row - 1]);
  const rowsOfParts = parts.map((part) =>
    part.timesUs.map((us) => countLeading(timesUs.length, (row) => timesUs[row]! < us)),
  );
  const merge = (column: keyof RequestBins, combine = (a: number, b: number): number => a + b): number[] => {
    const values = timesUs.map(() => 0);
    rowsOfParts.forEach((rows, index) => {
      const own = parts[index]![column];
      for (let from = 0; from < rows.length; from++)
        values[rows[from]!] = combine(values[rows[from]!]!, own[from]!);
    });
    return values;
  };
  return {
    timesUs,
    requests: merge("requests"),
    succeeded: merge("succeeded"),
    failed: merge("failed"),
    latencyUs: merge("latencyUs"),
    latencySquares: merge("latencySquares"),
    lastEndUs: merge("lastEndUs", Math.max),
    longestUs: merge("longestUs", Math.max),
  };
}
