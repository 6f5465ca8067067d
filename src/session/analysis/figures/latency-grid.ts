import { hasValidResponse, type Operation } from "../trace/operations.ts";
import { completedBetween, intervalFor, pointTimes, type RunSoFar } from "./run-series.ts";

/** Number of logarithmic latency buckets per decade. Each is 10^(1/5) = 1.58 times as wide as the previous one. */
const BUCKETS_PER_DECADE = 5;

/** Returns the bucket of a latency in microseconds. */
export const bucketOf = (us: number): number =>
  Math.floor(Math.log10(Math.max(1, us)) * BUCKETS_PER_DECADE + 1e-9);

/** Returns a bucket's lower bound, in microseconds. */
export const bucketLowerBoundUs = (bucket: number): number => 10 ** (bucket / BUCKETS_PER_DECADE);

/** The operations of a run by completion time and latency. */
export interface LatencyGrid {
  readonly timesUs: readonly number[];
  /** The lower bound of each row, in ascending order. The last is Infinity, for operations without a response. */
  readonly boundsUs: readonly number[];
  /** By time and then by row. Ends at `seenUs`. */
  readonly cells: readonly (readonly (readonly Operation[])[])[];
}

export function latencyGridOf({ info, data }: RunSoFar, seenUs: number): LatencyGrid {
  const timesUs = pointTimes(info.untilUs, intervalFor(2 * info.untilUs));
  const columns = timesUs
    .filter((toUs) => toUs <= seenUs)
    .map((toUs, at) =>
      Map.groupBy(completedBetween(data, timesUs[at - 1] ?? 0, toUs), (one) =>
        hasValidResponse(one) ? bucketOf(one.completeUs - one.invokeUs) : Infinity,
      ),
    );
  const used = columns.flatMap((column) => Array.from(column.keys())).filter(Number.isFinite);
  const low = Math.min(...used);
  const length = used.length === 0 ? 0 : Math.max(...used) - low + 1;
  const buckets = [...Array.from({ length }, (_, at) => low + at), Infinity];
  return {
    timesUs,
    boundsUs: buckets.map(bucketLowerBoundUs),
    cells: columns.map((column) => buckets.map((bucket) => column.get(bucket) ?? [])),
  };
}
