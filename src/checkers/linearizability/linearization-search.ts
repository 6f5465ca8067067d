import type { Operation } from "../../history/index.ts";
import {
  BITS,
  Configurations,
  CURSOR,
  UNOBSERVED,
  LEVEL,
  OPERATION,
  PARENT,
  STATE,
} from "./configurations.ts";
import { Lookahead } from "./lookahead.ts";
import { PendingOperations, type SearchProblem } from "./search-problem.ts";

/**
 * Searches for a linearization of the operations on one key: an order that the model accepts and that places every
 * operation between its invocation and its completion.
 *
 * This is the algorithm of Wing & Gong (1993) with the memoization and just-in-time linearization of Lowe (2017). The
 * search walks through the history. When it reaches the completion of an operation that it has not applied yet, it
 * tries the ways to apply that operation, possibly after other in-flight operations. It backtracks if none works.
 * Postponing operations like this misses no valid order.
 *
 * Terms:
 *
 * - Level: a position in the history. Completed operations are numbered in completion order. At level L, operations 0
 *   to L - 1 are linearized and operation L is about to complete. The highest level reached shows how much of the
 *   history is linearizable.
 * - Pending operation: an operation that is in flight at that position and completes later.
 * - Open operation: an indeterminate (`info`) operation. It may take effect at any time after its invocation, or never.
 * - Configuration: a node of the search. It consists of a level, a state, and the pending and open operations applied
 *   so far, so it stays small even in a long history.
 *
 * Six rules speed up the search without affecting the verdict:
 *
 * 1. Apply a read-only operation (observer) as soon as its result matches the state.
 * 2. Try identical operations (twins) in only one order: by completion, or by invocation if they are open.
 * 3. Do not revisit a configuration with extra open operations applied. For example, after a visit with only the open
 *    operation A applied, skip the same configuration with A and B. The first visit was still free to use B.
 * 4. Skip a configuration in which some operation can no longer take effect (see `Lookahead`).
 * 5. Overwrite the effect of an open operation only after it has been observed. For example, never try an open write(1)
 *    directly followed by write(2), because write(2) alone gives the same state.
 * 6. Try pending operations first, in completion order, and then open ones.
 */
export class LinearizationSearch {
  /** The number of configurations tried so far. */
  steps = 0;
  /**
   * How far into the history the search has gotten. For example, 5 means that it has found an order that includes the
   * first 5 operations to complete.
   */
  maxLevel = 0;
  /**
   * A hint for locating the violation if the search fails: the latest-completing operation that caused the search to
   * abandon a branch, or -1 if there is none. An example is a read whose value had been overwritten and could not be
   * written again.
   */
  lastBlocked = -1;

  readonly problem: SearchProblem;
  readonly #lookahead: Lookahead | undefined;
  readonly #observers: PendingOperations;
  readonly #mutators: PendingOperations;
  readonly #configurations: Configurations;
  /** The configuration being expanded, or -1 when the search is exhausted. */
  #current = -1;
  /**
   * The number of 32-bit elements at the start of `#bits` that track in-flight operations, which complete later in the
   * history. The remaining elements track indeterminate (`info`) operations, which may never take effect.
   */
  readonly #pendingWords: number;
  /**
   * Scratch bit set for the partial linearization that is being built. It marks the in-flight and indeterminate
   * operations that have been applied.
   */
  readonly #bits: Int32Array;
  #observersApplied = 0;
  readonly #isDone = (operation: number): boolean => this.#isSet(operation);

  constructor(problem: SearchProblem, options: { looksAhead: boolean } = { looksAhead: true }) {
    const openWords = (problem.operations.length - problem.levels + 31) >> 5;
    this.problem = problem;
    this.#observers = new PendingOperations(problem, problem.isObserver);
    this.#mutators = new PendingOperations(problem, problem.isMutator);
    this.#lookahead = options.looksAhead ? new Lookahead(problem, this.#mutators) : undefined;
    this.#pendingWords = (problem.slots + 31) >> 5;
    this.#configurations = new Configurations(this.#pendingWords, openWords);
    this.#bits = new Int32Array(this.#pendingWords + openWords);
    this.lastBlocked = this.#lookahead?.findUnsatisfiable() ?? -1;
    if (this.lastBlocked < 0) this.#enter(-1, -1, problem.transitions.initial, 0);
  }

  /** The estimated memory use. */
  get bytes(): number {
    return (
      this.#configurations.bytes +
      this.#observers.bytes +
      this.#mutators.bytes +
      this.problem.transitions.bytes
    );
  }

  /** Continues the search for at most `steps` steps. The results `found` and `exhausted` are final. */
  run(steps: number): "found" | "exhausted" | "running" {
    const stop = this.steps + steps;
    while (this.#current >= 0) {
      if (this.maxLevel >= this.problem.levels) return "found";
      if (this.steps >= stop) return "running";
      this.steps++;
      this.#advance();
    }
    return "exhausted";
  }

  /** Returns the linearization. Valid only after `run` has returned `found`. */
  order(): Operation[] {
    const { words, stride } = this.#configurations;
    const chain: number[] = [];
    for (let number = this.#configurations.count - 1; number >= 0; number = words[number * stride + PARENT]!)
      chain.push(number);
    const order: number[] = [];
    for (const number of chain.reverse()) this.#replay(number, order);
    return order.map((operation) => this.problem.operations[operation]!);
  }

  /**
   * Returns the states that the object had, across all orders tried, just before operation number `level` completes.
   * Operations are numbered from 0 in completion order. The states are in the order in which the search reached them.
   */
  statesAt(level: number): unknown[] {
    const { words, stride, count } = this.#configurations;
    const states: unknown[] = [];
    for (let at = 0; at < count * stride; at += stride) {
      if (words[at + LEVEL] === level) states.push(this.problem.transitions.stateOf(words[at + STATE]!));
    }
    return states;
  }

  /** Tries the current configuration's next candidate, or backtracks if there is none. */
  #advance(): void {
    const { words, stride } = this.#configurations;
    const at = this.#current * stride;
    const operation = this.#nextCandidate(words, at);
    if (operation < 0) {
      this.#current = words[at + PARENT]!;
      return;
    }
    const state = this.problem.transitions.step(words[at + STATE]!, operation);
    if (state < 0) return;
    for (let word = 0; word < this.#bits.length; word++) this.#bits[word] = words[at + BITS + word]!;
    this.#set(operation);
    this.#enter(this.#current, operation, state, words[at + LEVEL]!);
  }

  /**
   * Adds a search node for the partial linearization in `#bits` and makes it the current node. Adds nothing if
   * exploring the node would be pointless:
   *
   * - It is a dead end, because some remaining operation can no longer take effect.
   * - A node that was visited earlier makes it redundant (see `Configurations.covers`).
   */
  #enter(parent: number, operation: number, state: number, from: number): void {
    this.#observersApplied = 0;
    const level = this.#settle(from, state, undefined);
    if (level > this.maxLevel) this.maxLevel = level;
    if (level < this.problem.levels) {
      if (this.#isDeadEnd(level, state, parent) || this.#configurations.covers(level, state, this.#bits))
        return;
    }
    const isUnobserved = operation >= this.problem.levels && this.#observersApplied === 0;
    this.#current = this.#configurations.add(level, state, parent, operation, isUnobserved, this.#bits);
  }

  /**
   * Returns whether some remaining operation can provably no longer take effect, in which case no linearization
   * continues from this search node.
   */
  #isDeadEnd(level: number, state: number, parent: number): boolean {
    if (this.#lookahead === undefined) return false;
    const { words, stride } = this.#configurations;
    const before = parent < 0 ? state : words[parent * stride + STATE]!;
    const blocked = this.#lookahead.findBlocked(level, before, state, this.#isDone);
    if (blocked > this.lastBlocked) this.lastBlocked = blocked;
    return blocked >= 0;
  }

  /**
   * Returns the next operation to try from the search node at offset `at`, or -1 if none is left. In-flight operations
   * that change the state and are known to complete come first. Operations with an unknown outcome (`info`) come last.
   */
  #nextCandidate(words: Int32Array, at: number): number {
    const { levels, openUpTo, overwrites } = this.problem;
    const level = words[at + LEVEL]!;
    if (level >= levels) return -1;
    const isUnobserved = words[at + UNOBSERVED] === 1;
    const { items, starts } = this.#mutators;
    const pending = starts[level + 1]! - starts[level]!;
    const total = pending + openUpTo[level]!;
    let cursor = words[at + CURSOR]!;
    let candidate = -1;
    while (candidate < 0 && cursor < total) {
      const operation = cursor < pending ? items[starts[level]! + cursor]! : levels + cursor - pending;
      cursor++;
      if (isUnobserved && overwrites[operation] === 1) continue;
      if (!this.#isSetIn(words, at, operation) && !this.#hasWaitingTwin(words, at, operation))
        candidate = operation;
    }
    words[at + CURSOR] = cursor;
    return candidate;
  }

  /**
   * Returns whether `operation` must wait for an identical operation that has not taken effect yet. Identical
   * operations are interchangeable, so the search tries them in only one order: by completion, or by invocation if they
   * are indeterminate.
   */
  #hasWaitingTwin(words: Int32Array, at: number, operation: number): boolean {
    const { twin, levels, invoked, completed } = this.problem;
    const level = words[at + LEVEL]!;
    for (let other = twin[operation]!; other >= 0; other = twin[other]!) {
      if (operation < levels && other < level) return false;
      if ((other >= levels || invoked[other]! < completed[level]!) && !this.#isSetIn(words, at, other))
        return true;
    }
    return false;
  }

  /**
   * Moves forward through the history as far as possible without changing `state`. Applies in-flight reads as soon as
   * their results match `state`. Stops when the next operation to complete has not been applied yet.
   *
   * @param from - The starting position in the history, as the number of operations that have completed.
   * @param log - If defined, receives the reads that were applied.
   * @returns The new position.
   */
  #settle(from: number, state: number, log: number[] | undefined): number {
    const { levels, transitions } = this.problem;
    let level = from;
    while (level < levels) {
      this.#observers.buildThrough(level);
      const { items, starts } = this.#observers;
      for (let index = starts[level]!; index < starts[level + 1]!; index++) {
        const observer = items[index]!;
        if (this.#isSet(observer) || transitions.step(state, observer) < 0) continue;
        this.#set(observer);
        this.#observersApplied++;
        log?.push(observer);
      }
      if (!this.#isSet(level)) break;
      this.#clear(level);
      level++;
    }
    if (level < levels) this.#mutators.buildThrough(level);
    return level;
  }

  /**
   * Reconstructs one step of the linearization that the search found. Appends to `order` the operations that the search
   * applied to get to the search node with ID `number` from its parent node.
   */
  #replay(number: number, order: number[]): void {
    const { words, stride } = this.#configurations;
    const at = number * stride;
    const parent = words[at + PARENT]!;
    this.#bits.fill(0);
    if (parent >= 0) {
      this.#bits.set(words.subarray(parent * stride + BITS, (parent + 1) * stride));
      this.#set(words[at + OPERATION]!);
      order.push(words[at + OPERATION]!);
    }
    this.#settle(parent < 0 ? 0 : words[parent * stride + LEVEL]!, words[at + STATE]!, order);
  }

  #bitOf(operation: number): number {
    const { levels, slot } = this.problem;
    return operation < levels ? slot[operation]! : 32 * this.#pendingWords + operation - levels;
  }

  #isSet(operation: number): boolean {
    const bit = this.#bitOf(operation);
    return ((this.#bits[bit >> 5]! >> (bit & 31)) & 1) === 1;
  }

  #isSetIn(words: Int32Array, at: number, operation: number): boolean {
    const bit = this.#bitOf(operation);
    return ((words[at + BITS + (bit >> 5)]! >> (bit & 31)) & 1) === 1;
  }

  #set(operation: number): void {
    const bit = this.#bitOf(operation);
    this.#bits[bit >> 5]! |= 1 << (bit & 31);
  }

  #clear(operation: number): void {
    const bit = this.#bitOf(operation);
    this.#bits[bit >> 5]! &= ~(1 << (bit & 31));
  }
}
