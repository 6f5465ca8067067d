import { percentile } from "../../base/index.ts";
import type { FaultSpan } from "../api.ts";
import { hasValidResponse, type Operation } from "./trace/operations.ts";

/** Latency and availability observed by a run's clients. */
export interface Cost {
  /** Undefined if no operation of this kind received a response. */
  readonly reads: Latency | undefined;
  readonly writes: Latency | undefined;
  /** Availability over all invoked operations. */
  readonly all: AvailabilityStats;
  /** Availability over operations invoked during a partition. Undefined if there were none. */
  readonly partitioned: AvailabilityStats | undefined;
}

export interface Latency {
  /** Number of operations that received a response. The percentiles cover only these. */
  readonly count: number;
  readonly invoked: number;
  readonly p50Us: number;
  readonly p99Us: number;
}

export interface AvailabilityStats {
  readonly operations: number;
  readonly responded: number;
  /** Fraction of operations that received a response, in [0, 1]. */
  readonly ratio: number;
}

/** Half-open time interval, in microseconds. */
type Interval = readonly [fromUs: number, endUs: number];

/**
 * Measures the latency and availability of a run's operations. An operation counts as served if it succeeded or if a
 * `cas` reported a mismatch. For the availability during a partition, a response counts only if it arrives before the
 * partition heals.
 */
export function measureCost(operations: readonly Operation[], spans: readonly FaultSpan[]): Cost {
  const intervals = partitionIntervals(spans);
  const whilePartitioned = operations.flatMap((operation) => {
    const interval = intervals.find(([from, end]) => operation.invokeUs >= from && operation.invokeUs < end);
    return interval === undefined ? [] : [hasValidResponse(operation) && operation.completeUs < interval[1]];
  });
  return {
    reads: latencyOf(operations.filter(isRead)),
    writes: latencyOf(operations.filter((operation) => !isRead(operation))),
    all: measureAvailability(operations.map(hasValidResponse)),
    partitioned: whilePartitioned.length === 0 ? undefined : measureAvailability(whilePartitioned),
  };
}

/** Returns the sorted intervals during which the network was partitioned. Overlapping intervals are merged. */
export function partitionIntervals(spans: readonly FaultSpan[]): readonly Interval[] {
  const partitions = spans.filter(({ kind }) => PARTITION_KINDS.includes(kind));
  const intervals: [number, number][] = [];
  for (const { startUs, endUs = Infinity } of partitions.toSorted((a, b) => a.startUs - b.startUs)) {
    const last = intervals.at(-1);
    if (last !== undefined && startUs <= last[1]) last[1] = Math.max(last[1], endUs);
    else intervals.push([startUs, endUs]);
  }
  return intervals;
}

/** Fault kinds that partition the network. */
const PARTITION_KINDS: readonly string[] = ["partition", "isolate", "cut"];

/** Returns whether an operation is a read or a read-only transaction. */
function isRead({ f, input }: Operation): boolean {
  if (f !== "txn") return f === "read";
  return Array.isArray(input) && input.every((step: unknown) => Array.isArray(step) && step[0] === "r");
}

function latencyOf(operations: readonly Operation[]): Latency | undefined {
  const latenciesUs = operations
    .filter(hasValidResponse)
    .map(({ invokeUs, completeUs }) => completeUs - invokeUs)
    .sort((a, b) => a - b);
  if (latenciesUs.length === 0) return undefined;
  return {
    count: latenciesUs.length,
    invoked: operations.length,
    p50Us: percentile(latenciesUs, 0.5),
    p99Us: percentile(latenciesUs, 0.99),
  };
}

function measureAvailability(wasServed: readonly boolean[]): AvailabilityStats {
  const responded = wasServed.filter(Boolean).length;
  return {
    operations: wasServed.length,
    responded,
    ratio: wasServed.length === 0 ? 0 : responded / wasServed.length,
  };
}
