import { countLeading } from "../../base/index.ts";
import type { SearchProblem } from "./search-problem.ts";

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
export class NeededValues {
  readonly #problem: SearchProblem;
  readonly #numbers = new Map<string, number>();
  /**
   * For each value, the completed operations that need it, in completion order. `#writers` lists the operations that
   * write the value, also in completion order, with indeterminate operations last.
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
   * Called when a write overwrites the value held in `state`. Returns an operation that still needs that value although
   * no remaining write can restore it in time, or -1. `isDone` reports whether an already invoked operation has taken
   * effect.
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
   * Returns an operation that completed before any write of the value it needs was invoked, or -1. No order can explain
   * such an operation.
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
