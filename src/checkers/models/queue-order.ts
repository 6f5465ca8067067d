import { countLeading } from "../../base/index.ts";
import { toCanonicalJson, type Operation } from "../../history/index.ts";

const NEVER = Infinity;

/** An element's enqueue and, if known, its dequeue. */
interface Element {
  readonly enqueue: Operation;
  readonly dequeue: Operation | undefined;
}

/**
 * Creates a fast linearizability check for a queue. The check takes a number of history entries and returns whether
 * that prefix of the history is linearizable, in O(n log n) time. It cannot always tell, because an unfinished dequeue
 * may have taken any element. In that case, the check returns undefined.
 *
 * The check looks for these violations (Henzinger, Sezgin and Vafeiadis, "Aspect-oriented linearizability proofs",
 * CONCUR 2013):
 *
 * - An element is dequeued without having been enqueued, or is dequeued twice.
 * - x is enqueued before y, but y is dequeued before x (FIFO queues only).
 * - A dequeue reports an empty queue, although the queue definitely held an element at every point during that dequeue.
 *
 * This list is complete only if all enqueued elements are distinct.
 *
 * @returns The check, or undefined if an element is enqueued twice.
 */
export function decideQueue(
  operations: readonly Operation[],
  isFifo: boolean,
): ((entries: number) => boolean | undefined) | undefined {
  const enqueues = operations
    .filter(({ f }) => f === "enqueue")
    .sort((a, b) => a.invokeEntry - b.invokeEntry);
  const enqueueIndexes = new Map(
    enqueues.map((enqueue, enqueueIndex) => [toCanonicalJson(enqueue.input), enqueueIndex]),
  );
  if (enqueueIndexes.size < enqueues.length) return undefined;
  const dequeues = operations.filter(({ f }) => f === "dequeue");
  const enqueueIndexByDequeue = Int32Array.from(dequeues, ({ type, output }) =>
    type === "ok" && output !== null ? (enqueueIndexes.get(toCanonicalJson(output)) ?? -1) : -1,
  );
  return (entries) => {
    const taken: (Operation | undefined)[] = Array.from({ length: enqueues.length });
    const empty: Operation[] = [];
    let firstOpen = NEVER;
    for (const [index, dequeue] of dequeues.entries()) {
      const { type, output, invokeEntry, completeEntry } = dequeue;
      if (invokeEntry >= entries) continue;
      const isOpen = completeEntry < 0 || completeEntry >= entries || type === "info";
      if (isOpen) firstOpen = Math.min(firstOpen, invokeEntry);
      else if (type === "ok" && output === null) empty.push(dequeue);
      else if (type === "ok") {
        const enqueue = enqueues[enqueueIndexByDequeue[index]!];
        if (enqueue === undefined || taken[enqueueIndexByDequeue[index]!] !== undefined) return false;
        if (enqueue.invokeEntry > completeEntry || hasFailed(enqueue, entries)) return false;
        taken[enqueueIndexByDequeue[index]!] = dequeue;
      }
    }
    const elements = enqueues.flatMap((enqueue, enqueueIndex): Element[] =>
      enqueue.invokeEntry < entries && !hasFailed(enqueue, entries)
        ? [{ enqueue, dequeue: taken[enqueueIndex] }]
        : [],
    );
    const results = [
      isFifo ? isInOrder(elements, entries, firstOpen) : true,
      couldBeEmpty(empty, elements, entries, firstOpen),
    ];
    return results.includes(false) ? false : results.includes(undefined) ? undefined : true;
  };
}

function hasFailed({ type, completeEntry }: Operation, entries: number): boolean {
  return type === "fail" && completeEntry < entries;
}

function endOf({ type, completeEntry }: Operation, entries: number): number {
  return type === "ok" && completeEntry < entries ? completeEntry : NEVER;
}

/** Checks FIFO order. `elements` must be sorted by enqueue invocation. */
function isInOrder(elements: readonly Element[], entries: number, firstOpen: number): boolean | undefined {
  const byEnd = elements
    .filter(({ enqueue }) => endOf(enqueue, entries) < NEVER)
    .sort((a, b) => a.enqueue.completeEntry - b.enqueue.completeEntry);
  let next = 0;
  let latest = -1;
  let hasUndequeued = false;
  let result: boolean | undefined = true;
  for (const { enqueue, dequeue } of elements) {
    for (; next < byEnd.length && byEnd[next]!.enqueue.completeEntry < enqueue.invokeEntry; next++) {
      const before = byEnd[next]!.dequeue;
      if (before === undefined) hasUndequeued = true;
      else latest = Math.max(latest, before.invokeEntry);
    }
    if (dequeue === undefined) continue;
    if (latest > dequeue.completeEntry) return false;
    if (!hasUndequeued) continue;
    if (firstOpen > dequeue.completeEntry) return false;
    result = undefined;
  }
  return result;
}

/** Returns whether the queue could have been empty at some point during each dequeue in `empty`. */
function couldBeEmpty(
  empty: readonly Operation[],
  elements: readonly Element[],
  entries: number,
  firstOpen: number,
): boolean | undefined {
  if (empty.length === 0) return true;
  const occupied = elements
    .map(({ enqueue, dequeue }) => [endOf(enqueue, entries), dequeue?.invokeEntry ?? NEVER] as const)
    .filter(([from, to]) => from < to)
    .sort(([a], [b]) => a - b);
  const isPossible = (intervals: readonly (readonly [from: number, to: number])[]): boolean => {
    const joined = mergeIntervals(intervals);
    return empty.every(({ invokeEntry, completeEntry }) => {
      const interval = joined[lastStartingBefore(joined, invokeEntry)];
      return interval === undefined || interval[1] < completeEntry;
    });
  };
  if (isPossible(occupied)) return true;
  if (firstOpen === NEVER) return false;
  return isPossible(occupied.filter(([, to]) => to < NEVER)) ? undefined : false;
}

/** Merges overlapping intervals. */
function mergeIntervals(intervals: readonly (readonly [number, number])[]): [number, number][] {
  const joined: [number, number][] = [];
  for (const [from, to] of intervals) {
    const last = joined.at(-1);
    if (last !== undefined && from < last[1]) last[1] = Math.max(last[1], to);
    else joined.push([from, to]);
  }
  return joined;
}

/** Returns the index of the last interval that starts before `entry`, or -1. */
function lastStartingBefore(intervals: readonly (readonly [number, number])[], entry: number): number {
  return countLeading(intervals.length, (index) => intervals[index]![0] < entry) - 1;
}
