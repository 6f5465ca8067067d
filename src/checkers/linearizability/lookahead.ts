import type { PendingOperations, SearchProblem } from "./search-problem.ts";
import { countLeading } from "../../base/index.ts";

/**
 * Returns whether an operation has taken effect in the search's current configuration. Called only for operations that
 * have already been invoked at that point in the history.
 */
type IsDone = (operation: number) => boolean;

/**
 * Detects dead-end configurations, in which some remaining operation can never take effect. The search prunes them
 * immediately instead of trying every order up to that operation's completion.
 */
export class Lookahead {
  readonly #problem: SearchProblem;
  readonly #mutators: PendingOperations;
  readonly #neededValues: NeededValues | undefined;
  /**
   * Element i is the number of the first read-only operation at or after operation i. Operations are numbered from 0 in
   * completion order. If there is no such operation, the element holds the operation count. One extra element at the
   * end allows a lookup just past the last operation.
   *
   * The array is empty if the model cannot predict whether a read can still succeed (`Model.canLeadTo`).
   */
  readonly #nextObserver: Int32Array;
  /**
   * A running count of the operations that replace the whole state, such as puts. At index i, the array holds how many
   * of them have been invoked by the time operation i completes. Operations are numbered in completion order, and
   * indeterminate operations are not counted.
   */
  readonly #overwritesUpTo: Int32Array;
  readonly #hasOpenOverwrites: boolean;

  constructor(problem: SearchProblem, mutators: PendingOperations) {
    const { model } = problem.transitions;
    this.#problem = problem;
    this.#mutators = mutators;
    this.#neededValues = model.singleValue === undefined ? undefined : new NeededValues(problem);
    this.#nextObserver = model.canLeadTo === undefined ? new Int32Array(0) : findNextObservers(problem);
    this.#overwritesUpTo = countOverwrites(problem);
    this.#hasOpenOverwrites = problem.overwrites.subarray(problem.levels).includes(1);
  }

  /** Returns an operation that no order can explain, or -1 if none is known. */
  findUnsatisfiable(): number {
    return this.#neededValues?.findUnsatisfiableReader() ?? -1;
  }

  /** Returns an operation that can no longer take effect after the transition from `before` to `state`, or -1. */
  findBlocked(level: number, before: number, state: number, isDone: IsDone): number {
    if (this.#neededValues !== undefined && before !== state) {
      const blocked = this.#neededValues.findBlockedReader(before, level, isDone);
      if (blocked >= 0) return blocked;
    }
    return this.#nextObserver.length === 0 ? -1 : this.#findBlockedObserver(level, state, isDone);
  }

  /**
   * Checks whether the next read to complete can still get its recorded result. Reads that are already linearized are
   * skipped. Returns the read if the result has become impossible, or else -1.
   *
   * For example, if the state is "ab" and the read returned "ac", appends cannot produce that result. Only an operation
   * that replaces the whole state, such as a put, can. The result is impossible unless such an operation can still take
   * effect before the read completes.
   */
  #findBlockedObserver(level: number, state: number, isDone: IsDone): number {
    const { levels, invoked, completed, transitions, operations } = this.#problem;
    let observer = this.#nextObserver[level]!;
    while (observer < levels && invoked[observer]! < completed[level]! && isDone(observer)) {
      observer = this.#nextObserver[observer + 1]!;
    }
    if (observer >= levels) return -1;
    if (transitions.model.canLeadTo!(transitions.stateOf(state), operations[observer]!)) return -1;
    return this.#canOverwriteBefore(observer, level, isDone) ? -1 : observer;
  }

  #canOverwriteBefore(observer: number, level: number, isDone: IsDone): boolean {
    const { overwrites, openUpTo, levels } = this.#problem;
    if (this.#overwritesUpTo[observer]! > this.#overwritesUpTo[level]!) return true;
    const { items, starts } = this.#mutators;
    for (let index = starts[level]!; index < starts[level + 1]!; index++) {
      if (overwrites[items[index]!] === 1 && !isDone(items[index]!)) return true;
    }
    if (!this.#hasOpenOverwrites) return false;
    for (let operation = levels; operation < levels + openUpTo[observer]!; operation++) {
      if (overwrites[operation] === 1 && !isDone(operation)) return true;
    }
    return false;
  }
}

function findNextObservers(problem: SearchProblem): Int32Array {
  const next = new Int32Array(problem.levels + 1).fill(problem.levels);
  for (let level = problem.levels - 1; level >= 0; level--) {
    next[level] = problem.isObserver[level] === 1 ? level : next[level + 1]!;
  }
  return next;
}

function countOverwrites(problem: SearchProblem): Int32Array {
  const { levels, byInvoke, invokedUpTo, overwrites } = problem;
  const counts = new Int32Array(levels);
  let count = 0;
  let seen = 0;
  for (let level = 0; level < levels; level++) {
    while (seen < invokedUpTo[level]!) count += overwrites[byInvoke[seen++]!]!;
    counts[level] = count;
  }
  return counts;
}

/**
 * The maximum number of writers of a value to examine. If there are more, the lookahead assumes that one of them can
 * write the value again, and does not prune.
 */
const MAX_WRITERS_EXAMINED = 64;

/**
 * Indexes which operations need each value and which can write it, for objects that hold one value at a time. This lets
 * the search detect a premature overwrite immediately, instead of trying every order up to the completion of the read
 * that needed the value.
 */
class NeededValues {
  readonly #problem: SearchProblem;
  readonly #numbers = new Map<string, number>();
  /**
   * For each value, the completed operations that must find the value in the object (such as reads that returned it),
   * in completion order. `#writers` lists the operations that write the value, also in completion order, with
   * indeterminate operations last.
   */
  readonly #readers: number[][] = [];
  readonly #writers: number[][] = [];

  constructor(problem: SearchProblem) {
    const { operations, levels } = problem;
    const { needs, leaves } = problem.transitions.model.singleValue!;
    this.#problem = problem;
    for (let index = 0; index < operations.length; index++) {
      const needed = index < levels ? needs(operations[index]!) : undefined;
      if (needed !== undefined) this.#readers[this.#number(needed)]!.push(index);
      const written = leaves(operations[index]!);
      if (written !== undefined) this.#writers[this.#number(written)]!.push(index);
    }
  }

  /**
   * Checks whether the write that the search just applied destroyed a value that a read still needs.
   *
   * For example, the write replaced 1 with 2, and the search has yet to apply a read that returned 1. That read is now
   * impossible, unless another write of 1 can take effect before the read completes.
   *
   * @param state - The object's state before the write.
   * @param level - The search's position in the history, as the number of operations that have completed.
   * @param isDone - Reports whether an already invoked operation has taken effect.
   * @returns The impossible read (or cas), or -1 if none is found.
   */
  findBlockedReader(state: number, level: number, isDone: (operation: number) => boolean): number {
    const { transitions, invoked, completed } = this.#problem;
    const value = this.#numbers.get(transitions.model.singleValue!.held(transitions.stateOf(state)));
    if (value === undefined) return -1;
    const { levels } = this.#problem;
    const hasTakenEffect = (operation: number): boolean =>
      (operation >= levels || invoked[operation]! < completed[level]!) && isDone(operation);
    const reader = firstNotDone(this.#readers[value]!, level, hasTakenEffect);
    if (reader < 0) return -1;
    const writers = this.#writers[value]!;
    let examined = 0;
    for (let at = lowerBound(writers, level); at < writers.length; at++) {
      if (++examined > MAX_WRITERS_EXAMINED) return -1;
      if (invoked[writers[at]!]! < completed[reader]! && !hasTakenEffect(writers[at]!)) return -1;
    }
    return reader;
  }

  /**
   * Finds a read (or cas) that saw a value too early to be valid in any order. For example, a read returned 3, but 3 is
   * not the initial value and no write of 3 had started by then. Returns the operation's number, or -1 if there is
   * none.
   */
  findUnsatisfiableReader(): number {
    const { transitions, invoked, completed } = this.#problem;
    const initial = this.#numbers.get(transitions.model.singleValue!.held(transitions.model.init));
    let first = -1;
    this.#readers.forEach((readers, value) => {
      if (value === initial) return;
      const firstInvoked = this.#writers[value]!.reduce(
        (min, source) => Math.min(min, invoked[source]!),
        Infinity,
      );
      const reader = readers.find((operation) => completed[operation]! < firstInvoked);
      if (reader !== undefined && (first < 0 || reader < first)) first = reader;
    });
    return first;
  }

  #number(value: string): number {
    const known = this.#numbers.get(value);
    if (known !== undefined) return known;
    this.#numbers.set(value, this.#readers.length);
    this.#writers.push([]);
    return this.#readers.push([]) - 1;
  }
}

function firstNotDone(
  operations: readonly number[],
  level: number,
  isDone: (operation: number) => boolean,
): number {
  for (let at = lowerBound(operations, level); at < operations.length; at++) {
    if (!isDone(operations[at]!)) return operations[at]!;
  }
  return -1;
}

/** Returns the index of the first element that is at least `level` in an ascending list. */
function lowerBound(operations: readonly number[], level: number): number {
  return countLeading(operations.length, (at) => operations[at]! < level);
}
