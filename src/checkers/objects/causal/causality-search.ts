import type { Operation } from "../../../history/index.ts";
import type { Budget } from "../../budget.ts";
import type { AnyModel } from "../../model.ts";
import { Transitions } from "../../linearizability/transitions.ts";

export type CausalLevel = "causal" | "causal-memory" | "causal-convergence";

export function isCausal(level: string): level is CausalLevel {
  return level === "causal" || level === "causal-memory" || level === "causal-convergence";
}

/** A causally closed set of operations, represented as the number of operations included from each process. */
type Past = readonly number[];

/**
 * Checks the causal consistency levels for any object by search (Perrin, Mostéfaoui and Jard, PPoPP 2016).
 *
 * For each operation, the search chooses a causal past: the set of operations that it observed. Replaying the past in
 * causal order must produce the operation's recorded result. The levels differ in what else they require of the replay:
 *
 * - Causal: nothing else. The results of the replayed operations are ignored.
 * - Causal memory: the replay must also produce the earlier results of the same process.
 * - Causal convergence: all replays must follow one global order of the operations.
 *
 * For registers, these levels are CC, CM and CCv of Bouajjani et al., POPL 2017.
 *
 * If the past {A} explains a result, the search does not also try {A, B}. The larger past cannot help, because it only
 * forces the operations that follow to observe B too.
 */
export class CausalitySearch {
  readonly #level: CausalLevel;
  readonly #budget: Budget;
  readonly #operations: readonly Operation[];
  readonly #byProcess: readonly (readonly number[])[];
  readonly #processOf: Int32Array;
  readonly #keyOf: Int32Array;
  readonly #isObserver: readonly boolean[];
  /**
   * The model's state transition function. It identifies operations by index and knows two variants of each of the n
   * operations:
   * - Index i applies operation i and checks its recorded result.
   * - Index n + i applies operation i without checking the result.
   */
  readonly #transitions: Transitions;
  readonly #initialStates: readonly number[];
  /** The causal past of each scheduled operation, including the operation itself. */
  readonly #pasts: Past[] = [];
  readonly #order: number[] = [];
  readonly #exhausted = new Set<string>();

  constructor(operations: readonly Operation[], model: AnyModel, level: CausalLevel, budget: Budget) {
    this.#level = level;
    this.#budget = budget;
    const isObserver = (one: Operation): boolean => model.isObserver(one);
    const counted = operations.filter(
      (one) => one.type === "ok" || (one.type === "info" && !isObserver(one)),
    );
    this.#operations = counted;
    this.#isObserver = counted.map(isObserver);
    const processes = Array.from(new Set(counted.map(({ process }) => process)));
    const keys = Array.from(new Set(counted.map(({ key }) => key)));
    this.#processOf = Int32Array.from(counted, ({ process }) => processes.indexOf(process));
    this.#keyOf = Int32Array.from(counted, ({ key }) => keys.indexOf(key));
    this.#byProcess = processes.map((process) =>
      counted.flatMap((one, index) => (one.process === process ? [index] : [])),
    );
    const hidden = counted.map((one): Operation => ({ ...one, type: "info", output: null }));
    this.#transitions = new Transitions(model, [...counted, ...hidden]);
    this.#initialStates = keys.map(() => this.#transitions.initial);
  }

  run(): "found" | "exhausted" | "running" {
    const isFound = this.#search();
    if (this.#budget.exceeded !== undefined) return "running";
    return isFound ? "found" : "exhausted";
  }

  /**
   * Handles the remaining operations one at a time, with backtracking. Returns whether each can be given a causal past
   * that produces its recorded result.
   */
  #search(): boolean {
    const next = this.#next();
    if (next.every((operation) => this.#operations[operation]!.type === "info")) return true;
    const memoKey = this.#memoKey();
    if (this.#exhausted.has(memoKey)) return false;
    for (const operation of next) {
      const minPast = this.#minPast(operation);
      // Shortcut: an operation always observes the earlier operations of its own process and everything that they
      // observed. If it needs to observe nothing more to get its recorded result, schedule it now and try no
      // alternatives. This does not apply to a write under causal convergence, because its position in the global order
      // matters.
      const isOrderIndependent = this.#level !== "causal-convergence" || this.#isObserver[operation] === true;
      if (isOrderIndependent && this.#explains(operation, minPast)) return this.#schedule(operation, minPast);
    }
    for (const operation of next)
      for (const past of this.#pastsOf(operation)) if (this.#schedule(operation, past)) return true;
    this.#exhausted.add(memoKey);
    return false;
  }

  /** Returns the next operation of each process, in completion order. */
  #next(): number[] {
    const taken = new Int32Array(this.#byProcess.length);
    for (const operation of this.#order) taken[this.#processOf[operation]!]!++;
    const rankOf = (operation: number): number => {
      const { completeEntry } = this.#operations[operation]!;
      return completeEntry < 0 ? Number.MAX_SAFE_INTEGER : completeEntry;
    };
    return this.#byProcess
      .flatMap((processOperations, process) => processOperations[taken[process]!] ?? [])
      .sort((a, b) => rankOf(a) - rankOf(b));
  }

  #schedule(operation: number, past: Past): boolean {
    // Charge for building the memoization key.
    if (!this.#budget.spend(this.#order.length + 1)) return false;
    const process = this.#processOf[operation]!;
    this.#pasts[operation] = past.with(process, past[process]! + 1);
    this.#order.push(operation);
    if (this.#search()) return true;
    this.#order.pop();
    return false;
  }

  #memoKey(): string {
    const isOrdered = this.#level === "causal-convergence";
    const order = isOrdered ? this.#order : this.#order.toSorted((a, b) => a - b);
    return order.map((operation) => `${operation}:${this.#pasts[operation]!.join()}`).join(" ");
  }

  /**
   * Returns the smallest causal past that an operation can have: the earlier operations of its process and everything
   * that they observed.
   */
  #minPast(operation: number): Past {
    const processOperations = this.#byProcess[this.#processOf[operation]!]!;
    const position = processOperations.indexOf(operation);
    return position === 0 ? this.#byProcess.map(() => 0) : this.#pasts[processOperations[position - 1]!]!;
  }

  /** Returns the minimal causal pasts (sets of observed operations) that produce the operation's recorded result. */
  #pastsOf(operation: number): Past[] {
    const found: Past[] = [];
    const queue = new Map([[this.#minPast(operation).join(), this.#minPast(operation)]]);
    for (const past of queue.values()) {
      if (this.#budget.exceeded !== undefined) return [];
      if (found.some((smaller) => isWithin(smaller, past))) continue;
      if (this.#explains(operation, past)) found.push(past);
      else for (const larger of this.#largerThan(past)) queue.set(larger.join(), larger);
    }
    return found;
  }

  /**
   * Returns the causal pasts (sets of observed operations) that are one step larger than `past`, at most one per
   * process. Each adds that process's first write that is missing from `past`, together with everything that the write
   * observed. Only writes that the search has already placed in `#order` can be added.
   */
  #largerThan(past: Past): Past[] {
    const first = new Map<number, number>();
    for (const operation of this.#order) {
      const process = this.#processOf[operation]!;
      const isNew = this.#pasts[operation]![process]! > past[process]!;
      if (isNew && this.#isObserver[operation] === false && !first.has(process))
        first.set(process, operation);
    }
    return Array.from(first.values(), (operation) =>
      past.map((count, process) => Math.max(count, this.#pasts[operation]![process]!)),
    );
  }

  #explains(operation: number, past: Past): boolean {
    if (this.#level !== "causal-convergence")
      return this.#hasOrder(
        operation,
        past,
        this.#byProcess.map(() => 0),
        this.#initialStates,
        new Set(),
      );
    if (!this.#budget.spend(this.#order.length)) return false;
    const states = [...this.#initialStates];
    for (const other of this.#order) {
      const process = this.#processOf[other]!;
      const key = this.#keyOf[other]!;
      if (this.#pasts[other]![process]! <= past[process]!)
        states[key] = this.#stepHidden(states[key]!, other);
    }
    return this.#matchesResult(states, operation);
  }

  /**
   * Returns whether the operations in the causal past `past` can be ordered so that `operation` then produces its
   * recorded result. The function is recursive: `done` is the part of `past` that is already ordered, and `states`
   * holds each key's state after that part.
   */
  #hasOrder(
    operation: number,
    past: Past,
    done: Past,
    states: readonly number[],
    visited: Set<string>,
  ): boolean {
    if (!this.#budget.spend(1)) return false;
    const memoKey = `${done.join()};${states.join()}`;
    if (visited.has(memoKey)) return false;
    visited.add(memoKey);
    if (isWithin(past, done)) return this.#matchesResult(states, operation);
    for (const [process, processOperations] of this.#byProcess.entries()) {
      const next = processOperations[done[process]!];
      if (next === undefined || done[process]! >= past[process]!) continue;
      const after = done.with(process, done[process]! + 1);
      if (!isWithin(this.#pasts[next]!, after)) continue;
      const key = this.#keyOf[next]!;
      const checksResult = this.#level === "causal-memory" && process === this.#processOf[operation];
      const state = checksResult
        ? this.#transitions.step(states[key]!, next)
        : this.#stepHidden(states[key]!, next);
      if (state < 0) continue;
      const isValid = this.#hasOrder(operation, past, after, states.with(key, state), visited);
      // If `next` is a read, do not backtrack to try another operation at this position in the replay. A read does not
      // change the state, so postponing it cannot help.
      if (isValid || this.#isObserver[next] === true) return isValid;
    }
    return false;
  }

  #matchesResult(states: readonly number[], operation: number): boolean {
    const { type } = this.#operations[operation]!;
    return type === "info" || this.#transitions.step(states[this.#keyOf[operation]!]!, operation) >= 0;
  }

  /**
   * Applies an operation with its recorded result hidden, that is, treated as unknown and not checked. The state is
   * unchanged by a read or by an operation that cannot take effect, such as a dequeue from an empty queue.
   */
  #stepHidden(state: number, operation: number): number {
    if (this.#isObserver[operation] === true) return state;
    const next = this.#transitions.step(state, this.#operations.length + operation);
    return next < 0 ? state : next;
  }
}

function isWithin(smaller: Past, larger: Past): boolean {
  return smaller.every((count, process) => count <= larger[process]!);
}
