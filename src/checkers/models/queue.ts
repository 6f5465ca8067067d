import { toCanonicalJson, type Operation, type Value } from "../../history/index.ts";
import { abbreviateJson } from "../describe.ts";
import type { Model, ModelMismatch } from "../model.ts";
import { decideQueue } from "./queue-order.ts";

/**
 * An initially empty FIFO queue. `dequeue` returns the oldest element, or nil if the queue is empty, so nil cannot be
 * enqueued. The state is the canonical text of each element, oldest first.
 */
export const queue: Model<readonly string[]> = {
  name: "queue",
  description: "enqueue an element, dequeue the oldest (nil when empty); drain the rest",
  noun: "the queue",
  operations: ["enqueue", "dequeue", "drain"],
  validate: findQueueMismatch,
  init: [],
  step: (state, operation) =>
    operation.f === "enqueue" ? [...state, toCanonicalJson(operation.input)] : applyDequeue(state, operation),
  key: (state) => state.join(","),
  describe: (state) => abbreviateJson(`[${state.join(",")}]`),
  isObserver: isEmptyDequeue,
  findUseful,
  expand: expandDrains,
  elementOf,
  decide: (operations) => decideQueue(operations, true),
  narrow: withOrderPruning,
};

function elementOf({ f, input, output }: Operation): string {
  return toCanonicalJson(f === "enqueue" ? input : output);
}

/** Returns whether the operation is a dequeue that found the queue empty. */
function isEmptyDequeue({ f, type, output }: Operation): boolean {
  return f === "dequeue" && type === "ok" && output === null;
}

function findQueueMismatch(operation: Operation): ModelMismatch | undefined {
  const { f, type, output } = operation;
  if (f === "drain" && type === "ok" && output !== null && !Array.isArray(output))
    return {
      part: "output",
      problem: "a drain must return a list of the removed elements",
      accepted: ["[1 2]", "nil for none"],
    };
  if (operation.f !== "enqueue" || operation.input !== null) return undefined;
  return {
    part: "input",
    problem: "nil is reserved for an empty queue, so an enqueue requires a non-nil value",
    accepted: ["any value but nil"],
  };
}

/**
 * Returns the queue's contents after a dequeue, or undefined if the dequeue cannot take effect in `state`.
 *
 * An indeterminate dequeue removes the oldest element, whatever it is. If the queue is empty, the result is undefined.
 * This saves work, because a dequeue that removes nothing is the same as one that never took effect.
 */
function applyDequeue(state: readonly string[], operation: Operation): readonly string[] | undefined {
  if (isEmptyDequeue(operation)) return state.length === 0 ? state : undefined;
  if (state.length === 0) return undefined;
  return operation.type === "info" || state[0] === toCanonicalJson(operation.output)
    ? state.slice(1)
    : undefined;
}

/**
 * Returns a filter that drops an indeterminate enqueue if no dequeue returned its element. Such an enqueue is not
 * needed to explain any result, so the search can assume that it never took effect.
 */
function findUseful(operations: readonly Operation[]): (info: Operation) => boolean {
  const seen = new Set(
    operations
      .filter(({ f, type }) => f === "dequeue" && type === "ok")
      .map(({ output }) => toCanonicalJson(output)),
  );
  return (info) => info.f === "dequeue" || seen.has(toCanonicalJson(info.input));
}

/**
 * The state of a queue, plus a record of which elements have ever been enqueued. The record lets the search reject an
 * enqueue early if another element must be enqueued first.
 *
 * The record covers the elements that the history enqueues once and dequeues once. They are numbered 0, 1, 2, and so
 * on, in the order in which their dequeues completed.
 *
 * - `items`: the queue's contents.
 * - `next`: the lowest number that has not been enqueued yet.
 * - `ahead`: the numbers above `next` that have already been enqueued.
 */
interface OrderedQueueState {
  readonly items: readonly string[];
  readonly next: number;
  readonly ahead: readonly number[];
}

/**
 * Returns a queue model that speeds up the search by rejecting enqueues that contradict the observed dequeue order.
 *
 * For example, take two elements x and y, where x is enqueued once and dequeued once. If the dequeue of x completed
 * before the dequeue of y began, FIFO order requires x to be enqueued first. The model therefore rejects enqueuing y
 * before x.
 *
 * Without this rule, the search might detect the wrong choice only when y reaches the head of the queue, after trying every
 * order of the operations in between.
 */
function withOrderPruning(operations: readonly Operation[]): Model<unknown> {
  const dequeueWindows = findDequeueWindows(operations);
  const inDequeueOrder = [...dequeueWindows]
    .filter(([, dequeueWindow]) => dequeueWindow.enqueues === 1 && dequeueWindow.dequeues === 1)
    .sort(([, a], [, b]) => a.latest - b.latest);
  const ranks = new Map(inDequeueOrder.map(([element], rank) => [element, rank]));
  const narrowed: Model<OrderedQueueState> = {
    ...(queue as unknown as Model<OrderedQueueState>),
    init: { items: [], next: 0, ahead: [] },
    step({ items, next, ahead }, operation) {
      const after = queue.step(items, operation);
      if (after === undefined || operation.f !== "enqueue") return after && { items: after, next, ahead };
      const element = toCanonicalJson(operation.input);
      const progress = advance(next, ahead, ranks.get(element));
      const firstMissing = inDequeueOrder[progress.next]?.[1].latest ?? Infinity;
      return firstMissing < dequeueWindows.get(element)!.earliest ? undefined : { items: after, ...progress };
    },
    key: ({ items, next, ahead }) => `${next} ${ahead.join(" ")}: ${items.join(",")}`,
  };
  return narrowed;
}

function advance(
  next: number,
  ahead: readonly number[],
  rank: number | undefined,
): Omit<OrderedQueueState, "items"> {
  if (rank === undefined) return { next, ahead };
  const done = [...ahead, rank].sort((a, b) => a - b);
  let count = 0;
  while (done[count] === next + count) count++;
  return { next: next + count, ahead: done.slice(count) };
}

/**
 * What the history says about one queue element: how many operations enqueue it, and how many dequeues returned it.
 * `earliest` and `latest` are indexes into the history that bound when the element left the queue.
 */
interface DequeueWindow {
  enqueues: number;
  dequeues: number;
  earliest: number;
  latest: number;
}

/**
 * Computes, for each element, the earliest and latest time at which it may have left the queue. Times are indexes into
 * the history.
 *
 * Normally, these are the start and end of the dequeues that returned the element. If the element was enqueued more
 * often than it was returned, an indeterminate dequeue may have taken it. The earliest time is then no later than the
 * start of the first indeterminate dequeue.
 */
function findDequeueWindows(operations: readonly Operation[]): Map<string, DequeueWindow> {
  const dequeueWindows = new Map<string, DequeueWindow>();
  let earliestUnknown = Infinity;
  for (const operation of operations) {
    const { f, type, input, output, invokeEntry, completeEntry } = operation;
    const element = toCanonicalJson(f === "enqueue" ? input : output);
    const dequeueWindow = dequeueWindows.get(element) ?? {
      enqueues: 0,
      dequeues: 0,
      earliest: Infinity,
      latest: -1,
    };
    dequeueWindows.set(element, dequeueWindow);
    if (f === "enqueue") {
      dequeueWindow.enqueues++;
    } else if (type === "info") {
      earliestUnknown = Math.min(earliestUnknown, invokeEntry);
    } else {
      dequeueWindow.dequeues++;
      dequeueWindow.earliest = Math.min(dequeueWindow.earliest, invokeEntry);
      dequeueWindow.latest = Math.max(dequeueWindow.latest, completeEntry);
    }
  }
  for (const take of dequeueWindows.values()) {
    if (take.enqueues > take.dequeues) take.earliest = Math.min(take.earliest, earliestUnknown);
  }
  return dequeueWindows;
}

/**
 * A marker in the state that records an indeterminate dequeue. One of the elements before the marker was taken, but it
 * is unknown which.
 */
const TAKEN = "";

/**
 * A queue that dequeues each element once, in any order: Knossos's `unordered-queue`, plus the `drain` of Jepsen's
 * total queue.
 *
 * The state is a list of the elements as canonical JSON. An indeterminate dequeue takes an unknown element, so it
 * appends a `TAKEN` marker instead of removing one. For example, [a, b, TAKEN, c] means that either a or b is gone, and
 * c was enqueued afterward.
 *
 * The elements between two markers are kept sorted, so that their enqueue order does not produce distinct states. The
 * state resets to empty when every element has been taken.
 */
export const unorderedQueue: Model<readonly string[]> = {
  name: "unordered-queue",
  description: "enqueue elements, dequeue them in any order, each at most once; drain the rest",
  noun: "the queue",
  operations: ["enqueue", "dequeue", "drain"],
  validate: findQueueMismatch,
  init: [],
  step(state, operation) {
    if (operation.f === "enqueue") return enqueue(state, toCanonicalJson(operation.input));
    if (isEmptyDequeue(operation)) return state.length === 0 ? state : undefined;
    const next =
      operation.type === "info" ? [...state, TAKEN] : removeElement(state, toCanonicalJson(operation.output));
    return next === undefined ? undefined : normalize(next);
  },
  key: (state) => state.join(","),
  describe: (state) => abbreviateJson(`{${state.filter((element) => element !== TAKEN).join(",")}}`),
  isObserver: isEmptyDequeue,
  findUseful,
  expand: expandDrains,
  elementOf,
  decide: (operations) => decideQueue(operations, false),
};

function enqueue(state: readonly string[], element: string): readonly string[] {
  let at = state.length;
  while (at > 0 && state[at - 1]! !== TAKEN && state[at - 1]! > element) at--;
  return state.toSpliced(at, 0, element);
}

/**
 * Removes the newest copy of `element`, or returns undefined if there is none.
 *
 * Removing the newest copy leaves the older ones to account for indeterminate dequeues. For example, in [a, TAKEN, a],
 * the indeterminate dequeue `TAKEN` must have taken the first a, so only the second a can be removed.
 */
function removeElement(state: readonly string[], element: string): readonly string[] | undefined {
  const at = state.lastIndexOf(element);
  return at < 0 ? undefined : state.toSpliced(at, 1);
}

/**
 * Validates and simplifies the state of an unordered queue. Each `TAKEN` marker stands for an indeterminate dequeue,
 * which took one of the elements listed before the marker. For example:
 *
 * - [a, TAKEN] becomes [], because every element is gone.
 * - [a, b, TAKEN] is returned unchanged.
 * - [TAKEN, a] is impossible, because there was nothing to take. The result is undefined.
 */
function normalize(state: readonly string[]): readonly string[] | undefined {
  let remaining = 0;
  for (const element of state) {
    remaining += element === TAKEN ? -1 : 1;
    if (remaining < 0) return undefined;
  }
  return remaining === 0 ? [] : state;
}

/**
 * Replaces each `drain`, which dequeues until the queue is empty, with individual dequeues.
 *
 * - A successful drain becomes one dequeue per returned element, each with the drain's start and end, plus a final
 *   dequeue that returns nil (empty). The final dequeue lasts until the end of the history. It detects lost elements,
 *   because the model's queue never becomes empty if an element was lost.
 * - An indeterminate drain may have taken any number of elements, so it becomes one indeterminate dequeue for each
 *   enqueue in the history.
 * - A failed drain is dropped.
 */
export function expandDrains(operations: readonly Operation[]): readonly Operation[] {
  if (!operations.some(({ f }) => f === "drain")) return operations;
  const end =
    operations.reduce((latest, one) => Math.max(latest, one.invokeEntry, one.completeEntry), -1) + 1;
  const enqueued = operations.filter(({ f }) => f === "enqueue").length;
  return operations.flatMap((operation) => {
    if (operation.f !== "drain") return [operation];
    if (operation.type === "fail") return [];
    const dequeue = { ...operation, f: "dequeue", input: null };
    if (operation.type === "info") return Array.from({ length: enqueued }, () => ({ ...dequeue }));
    const taken = ((operation.output ?? []) as readonly Value[]).map((output) => ({ ...dequeue, output }));
    return [...taken, { ...dequeue, output: null, completeEntry: end }];
  });
}
