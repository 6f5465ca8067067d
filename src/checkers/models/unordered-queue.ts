import { toCanonicalJson } from "../../history/index.ts";
import { abbreviateJson } from "../describe.ts";
import type { Model } from "../model.ts";
import { expandDrains } from "./drains.ts";
import { elementOf, findUseful, isEmptyDequeue, findQueueMismatch } from "./queue.ts";
import { decideQueue } from "./queue-order.ts";

/**
 * A marker in the state that records an indeterminate dequeue. One of the elements before the marker was taken, but it
 * is unknown which.
 */
const TAKEN = "";

/**
 * A queue that dequeues each element once, in any order: Knossos's `unordered-queue`, plus the `drain` of Jepsen's
 * total queue. The state is the canonical text of each element, sorted between `TAKEN` markers. It resets to empty when
 * every element has been taken.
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
      operation.type === "info" ? [...state, TAKEN] : take(state, toCanonicalJson(operation.output));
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

/** Removes the last copy of `element`, because an earlier copy may be the one that an indeterminate dequeue took. */
function take(state: readonly string[], element: string): readonly string[] | undefined {
  const at = state.lastIndexOf(element);
  return at < 0 ? undefined : state.toSpliced(at, 1);
}

/** Normalizes a state. Returns undefined if more elements were dequeued than were available. */
function normalize(state: readonly string[]): readonly string[] | undefined {
  let remaining = 0;
  for (const element of state) {
    remaining += element === TAKEN ? -1 : 1;
    if (remaining < 0) return undefined;
  }
  return remaining === 0 ? [] : state;
}
