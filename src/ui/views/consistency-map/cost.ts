import { percentile } from "../../../base/index.ts";
import type { FaultSpan } from "../../run/data/fault-spans.ts";
import { isAnswered, type Operation } from "../../run/data/operations.ts";

/** Latency and availability that a run's clients saw. */
export interface Cost {
  /** Undefined where no such operation was answered. */
  readonly reads: Latency | undefined;
  readonly writes: Latency | undefined;
  /** Of all that were invoked. */
  readonly all: Answered;
  /** Of operations invoked during a partition; undefined when there were none. */
  readonly partitioned: Answered | undefined;
}

export interface Latency {
  /** The operations that were answered, which the percentiles cover. */
  readonly count: number;
  readonly invoked: number;
  readonly p50Us: number;
  readonly p99Us: number;
}

export interface Answered {
  readonly operations: number;
  readonly answered: number;
  /** 0 to 1. */
  readonly share: number;
}

/** A stretch of time, µs: from its start up to and without its end. */
type Stretch = readonly [fromUs: number, endUs: number];

/**
 * Measures the operations of a run. One is answered when it ended ok, or when a `cas` was told that the value is another
 * one. While the network is partitioned only an answer that came before it was whole again counts: later, waiting is over.
 */
export function measureCost(operations: readonly Operation[], spans: readonly FaultSpan[]): Cost {
  const stretches = partedStretches(spans);
  const whilePartitioned = operations.flatMap((operation) => {
    const stretch = stretches.find(([from, end]) => operation.invokeUs >= from && operation.invokeUs < end);
    return stretch === undefined ? [] : [isAnswered(operation) && operation.completeUs < stretch[1]];
  });
  return {
    reads: latencyOf(operations.filter(isRead)),
    writes: latencyOf(operations.filter((operation) => !isRead(operation))),
    all: countAnswered(operations.map(isAnswered)),
    partitioned: whilePartitioned.length === 0 ? undefined : countAnswered(whilePartitioned),
  };
}

/** Times during which some nodes could not reach others, in order; overlapping ones are merged. */
export function partedStretches(spans: readonly FaultSpan[]): readonly Stretch[] {
  const parting = spans.filter(({ kind }) => PARTING.includes(kind));
  const stretches: [number, number][] = [];
  for (const { startUs, endUs = Infinity } of parting.toSorted((a, b) => a.startUs - b.startUs)) {
    const last = stretches.at(-1);
    if (last !== undefined && startUs <= last[1]) last[1] = Math.max(last[1], endUs);
    else stretches.push([startUs, endUs]);
  }
  return stretches;
}

/** Kinds of faults that partition nodes. */
const PARTING: readonly string[] = ["partition", "isolate", "cut"];

/** A transaction reads when it writes nothing. */
function isRead({ f, input }: Operation): boolean {
  if (f !== "txn") return f === "read";
  return Array.isArray(input) && input.every((step: unknown) => Array.isArray(step) && step[0] === "r");
}

function latencyOf(operations: readonly Operation[]): Latency | undefined {
  const waits = operations
    .filter(isAnswered)
    .map(({ invokeUs, completeUs }) => completeUs - invokeUs)
    .sort((a, b) => a - b);
  if (waits.length === 0) return undefined;
  return {
    count: waits.length,
    invoked: operations.length,
    p50Us: percentile(waits, 0.5),
    p99Us: percentile(waits, 0.99),
  };
}

function countAnswered(answers: readonly boolean[]): Answered {
  const answered = answers.filter(Boolean).length;
  return {
    operations: answers.length,
    answered,
    share: answers.length === 0 ? 0 : answered / answers.length,
  };
}
