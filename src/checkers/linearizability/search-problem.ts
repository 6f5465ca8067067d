import type { Operation } from "../../history/index.ts";
import type { AnyModel } from "../model.ts";
import type { Partition } from "./partition.ts";
import { Transitions } from "./transitions.ts";

/**
 * The operations on one key, preprocessed for the linearization search. Operations are numbered from 0. The completed
 * operations come first, in completion order, and `levels` is their count. The indeterminate operations follow in
 * invocation order.
 */
export interface SearchProblem extends Schedule {
  readonly operations: readonly Operation[];
  readonly transitions: Transitions;
  /** For each operation, the index of its invocation entry in the history. */
  readonly invoked: Int32Array;
  readonly completed: Int32Array;
  /** For each completed operation L, the number of indeterminate operations that were invoked before L completed. */
  readonly openUpTo: Int32Array;
  readonly isObserver: Uint8Array;
  readonly isMutator: Uint8Array;
  readonly overwrites: Uint8Array;
  /**
   * For each operation, the number of the closest lower-numbered operation that is identical to it, or -1. Two writes
   * of the same value are an example. Swapping identical operations changes nothing, so the search uses this array to
   * try them in only one order. A completed operation is never paired with an indeterminate one.
   */
  readonly twin: Int32Array;
  /**
   * The bit that represents each completed operation in the search's bit set of applied operations. An operation needs
   * its bit only while it is in flight, so later operations reuse the bit. Concurrent operations never share a bit.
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

/**
 * Lists the operations that are in flight at each completion in the history. These are the operations that the
 * linearization search can apply at that point. Indeterminate operations are excluded.
 *
 * Each list is in completion order and is built on demand from the previous list.
 */
export class PendingOperations {
  /**
   * The lists of in-flight operations, one list per completion in the history, concatenated. The operations in flight
   * just before operation L completes occupy the index range [starts[L], starts[L + 1]).
   */
  items = new Int32Array(256);
  readonly starts: Int32Array;

  readonly #schedule: Schedule;
  readonly #isListed: Uint8Array;
  #levels = 0;

  /** @param isListed - For each operation, 1 to include it in the lists of in-flight operations, or 0 to ignore it. */
  constructor(schedule: Schedule, isListed: Uint8Array) {
    this.#schedule = schedule;
    this.#isListed = isListed;
    this.starts = new Int32Array(schedule.levels + 1);
  }

  get bytes(): number {
    return this.items.byteLength + this.starts.byteLength;
  }

  /**
   * Ensures that the lists of in-flight operations numbered 0 through `level` have been built. List n holds the
   * operations that are in flight just before operation n completes. `level` must be less than the number of completed
   * operations.
   */
  buildThrough(level: number): void {
    while (this.#levels <= level) this.#buildLevel(this.#levels++);
  }

  #buildLevel(level: number): void {
    const { invokedUpTo, byInvoke } = this.#schedule;
    const from = level === 0 ? 0 : invokedUpTo[level - 1]!;
    const until = invokedUpTo[level]!;
    const previous = level === 0 ? 0 : this.starts[level - 1]!;
    const start = this.starts[level]!;
    this.#reserve(start + (start - previous) + (until - from));
    let end = start;
    for (let at = previous; at < start; at++) {
      if (this.items[at]! >= level) this.items[end++] = this.items[at]!;
    }
    for (let at = from; at < until; at++) {
      const operation = byInvoke[at]!;
      if (this.#isListed[operation] === 1) insert(this.items, start, end++, operation);
    }
    this.starts[level + 1] = end;
  }

  #reserve(length: number): void {
    if (length <= this.items.length) return;
    const items = new Int32Array(Math.max(length, 2 * this.items.length));
    items.set(this.items);
    this.items = items;
  }
}

/**
 * The order in which operations start and finish in the history. It covers only operations that completed. They are
 * numbered from 0 to `levels - 1` in completion order.
 */
interface Schedule {
  readonly levels: number;
  /** All completed operations, in invocation order. */
  readonly byInvoke: Int32Array;
  /** Element L is the number of operations in `byInvoke` that were invoked before operation L completed. */
  readonly invokedUpTo: Int32Array;
}

/** Inserts an operation into the ascending range [start, end). */
function insert(items: Int32Array, start: number, end: number, operation: number): void {
  let at = end;
  while (at > start && items[at - 1]! > operation) {
    items[at] = items[at - 1]!;
    at--;
  }
  items[at] = operation;
}
