import { countLeading } from "../../base/index.ts";
import { valueText, type Operation } from "../../history/index.ts";

const NEVER = Infinity;

/** One element: when its enqueue began and ended, and its dequeue. NEVER where there is none, or nobody knows. */
interface Element {
  readonly enqueue: Operation;
  readonly dequeue: Operation | undefined;
}

/**
 * Linearizability of a queue in n log n time, when no element is enqueued twice. Of a queue whose elements can be told apart, an order
 * exists exactly when none of these is found (Henzinger, Sezgin, Vafeiadis: Aspect-oriented linearizability proofs, CONCUR 2013):
 *
 * - an element is dequeued that nobody had enqueued, or one is dequeued twice;
 * - x was enqueued before y, and y was dequeued before x (first in, first out only);
 * - the queue was found empty, though at each moment of that some element was certainly in it: enqueued and not yet being dequeued.
 *
 * A dequeue that has not ended may have taken anything. The answer is undefined where that matters; the whole
 * decision is, where an element is enqueued twice.
 */
export function decideQueue(
  operations: readonly Operation[],
  isFifo: boolean,
): ((entries: number) => boolean | undefined) | undefined {
  const enqueues = operations
    .filter(({ f }) => f === "enqueue")
    .sort((a, b) => a.invokeEntry - b.invokeEntry);
  const places = new Map(enqueues.map((enqueue, place) => [valueText(enqueue.input), place]));
  if (places.size < enqueues.length) return undefined;
  const dequeues = operations.filter(({ f }) => f === "dequeue");
  const takes = Int32Array.from(dequeues, ({ type, output }) =>
    type === "ok" && output !== null ? (places.get(valueText(output)) ?? -1) : -1,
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
        const enqueue = enqueues[takes[index]!];
        if (enqueue === undefined || taken[takes[index]!] !== undefined) return false;
        if (enqueue.invokeEntry > completeEntry || hasFailed(enqueue, entries)) return false;
        taken[takes[index]!] = dequeue;
      }
    }
    const elements = enqueues.flatMap((enqueue, place): Element[] =>
      enqueue.invokeEntry < entries && !hasFailed(enqueue, entries)
        ? [{ enqueue, dequeue: taken[place] }]
        : [],
    );
    const answers = [
      isFifo ? isInOrder(elements, entries, firstOpen) : true,
      isEmptyAtTimes(empty, elements, entries, firstOpen),
    ];
    return answers.includes(false) ? false : answers.includes(undefined) ? undefined : true;
  };
}

function hasFailed({ type, completeEntry }: Operation, entries: number): boolean {
  return type === "fail" && completeEntry < entries;
}

function endOf({ type, completeEntry }: Operation, entries: number): number {
  return type === "ok" && completeEntry < entries ? completeEntry : NEVER;
}

/** `elements` are in order of the beginnings of their enqueues. */
function isInOrder(elements: readonly Element[], entries: number, firstOpen: number): boolean | undefined {
  const byEnd = elements
    .filter(({ enqueue }) => endOf(enqueue, entries) < NEVER)
    .sort((a, b) => a.enqueue.completeEntry - b.enqueue.completeEntry);
  let next = 0;
  let latest = -1;
  let hasLeft = false;
  let answer: boolean | undefined = true;
  for (const { enqueue, dequeue } of elements) {
    for (; next < byEnd.length && byEnd[next]!.enqueue.completeEntry < enqueue.invokeEntry; next++) {
      const before = byEnd[next]!.dequeue;
      if (before === undefined) hasLeft = true;
      else latest = Math.max(latest, before.invokeEntry);
    }
    if (dequeue === undefined) continue;
    if (latest > dequeue.completeEntry) return false;
    if (!hasLeft) continue;
    if (firstOpen > dequeue.completeEntry) return false;
    answer = undefined;
  }
  return answer;
}

/** Was there a moment in each of these dequeues at which the queue can have been empty? */
function isEmptyAtTimes(
  empty: readonly Operation[],
  elements: readonly Element[],
  entries: number,
  firstOpen: number,
): boolean | undefined {
  if (empty.length === 0) return true;
  const inside = elements
    .map(({ enqueue, dequeue }) => [endOf(enqueue, entries), dequeue?.invokeEntry ?? NEVER] as const)
    .filter(([from, to]) => from < to)
    .sort(([a], [b]) => a - b);
  const isPossible = (zones: readonly (readonly [from: number, to: number])[]): boolean => {
    const joined = joinZones(zones);
    return empty.every(({ invokeEntry, completeEntry }) => {
      const zone = joined[lastFrom(joined, invokeEntry)];
      return zone === undefined || zone[1] < completeEntry;
    });
  };
  if (isPossible(inside)) return true;
  if (firstOpen === NEVER) return false;
  return isPossible(inside.filter(([, to]) => to < NEVER)) ? undefined : false;
}

/** Zones that overlap are one. */
function joinZones(zones: readonly (readonly [number, number])[]): [number, number][] {
  const joined: [number, number][] = [];
  for (const [from, to] of zones) {
    const last = joined.at(-1);
    if (last !== undefined && from < last[1]) last[1] = Math.max(last[1], to);
    else joined.push([from, to]);
  }
  return joined;
}

/** The place of the last zone that begins before an entry, or −1. */
function lastFrom(zones: readonly (readonly [number, number])[], entry: number): number {
  return countLeading(zones.length, (index) => zones[index]![0] < entry) - 1;
}
