import type { Operation } from "../../history/index.ts";
import type { AnyModel } from "../model.ts";
import type { Partition } from "./partition.ts";
import type { Schedule } from "./pending.ts";
import { Transitions } from "./transitions.ts";

/**
 * A partition preprocessed for the search. Operations are numbered. The completed operations come first, from 0 to
 * `levels - 1` in completion order. The open (indeterminate) operations follow in invocation order.
 */
export interface SearchProblem extends Schedule {
  readonly operations: readonly Operation[];
  readonly transitions: Transitions;
  /**
   * The history entry of each operation's invocation. `completed` holds the completion entries of the completed
   * operations.
   */
  readonly invoked: Int32Array;
  readonly completed: Int32Array;
  /** For each completed operation L, the number of indeterminate operations that were invoked before L completed. */
  readonly openUpTo: Int32Array;
  readonly isObserver: Uint8Array;
  readonly isMutator: Uint8Array;
  readonly overwrites: Uint8Array;
  /**
   * For each operation, the nearest earlier operation with the same effect in every state, or -1. An indeterminate
   * operation is paired only with another indeterminate one.
   */
  readonly twin: Int32Array;
  /**
   * Each completed operation's position in the bit set of linearized operations. Concurrent operations never have the
   * same slot.
   */
  readonly slot: Int32Array;
  readonly slots: number;
}

export function toSearchProblem(partition: Partition, model: AnyModel): SearchProblem {
  const operations = [...partition.completed, ...partition.open];
  const levels = partition.completed.length;
  const invoked = Int32Array.from(operations, (operation) => operation.invokeEntry);
  const completed = Int32Array.from(partition.completed, (operation) => operation.completeEntry);
  const byInvoke = Int32Array.from(completed.keys()).sort((a, b) => invoked[a]! - invoked[b]!);
  const transitions = new Transitions(model, operations);
  const isObserver = Uint8Array.from(operations, (operation) => (model.isObserver(operation) ? 1 : 0));
  return {
    operations,
    transitions,
    levels,
    invoked,
    completed,
    byInvoke,
    invokedUpTo: countBefore(
      Int32Array.from(byInvoke, (index) => invoked[index]!),
      completed,
    ),
    openUpTo: countBefore(invoked.subarray(levels), completed),
    isObserver,
    isMutator: isObserver.map((flag) => 1 - flag),
    overwrites: Uint8Array.from(operations, (operation) => (model.overwrites?.(operation) === true ? 1 : 0)),
    twin: findTwins(transitions.actions, levels),
    ...assignSlots(byInvoke, invoked, completed),
  };
}

/** Returns, for each limit, the number of `values` below it. Both arrays must be ascending. */
function countBefore(values: Int32Array, limits: Int32Array): Int32Array {
  const counts = new Int32Array(limits.length);
  let count = 0;
  for (let index = 0; index < limits.length; index++) {
    while (count < values.length && values[count]! < limits[index]!) count++;
    counts[index] = count;
  }
  return counts;
}

function findTwins(actions: Int32Array, levels: number): Int32Array {
  const twins = new Int32Array(actions.length);
  const latest = new Map<number, number>();
  for (let index = 0; index < actions.length; index++) {
    if (index === levels) latest.clear();
    twins[index] = latest.get(actions[index]!) ?? -1;
    latest.set(actions[index]!, index);
  }
  return twins;
}

/**
 * Assigns each completed operation a slot (a position in the search's bit set), which it holds from invocation to
 * completion. The slot is then reused.
 */
function assignSlots(
  byInvoke: Int32Array,
  invoked: Int32Array,
  completed: Int32Array,
): { slot: Int32Array; slots: number } {
  const slot = new Int32Array(byInvoke.length);
  const free: number[] = [];
  let slots = 0;
  let done = 0;
  for (const operation of byInvoke) {
    while (completed[done]! < invoked[operation]!) free.push(slot[done++]!);
    slot[operation] = free.pop() ?? slots++;
  }
  return { slot, slots };
}
