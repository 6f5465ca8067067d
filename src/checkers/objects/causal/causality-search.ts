import type { Operation } from "../../../history/index.ts";
import type { Budget } from "../../budget.ts";
import type { AnyModel } from "../../model.ts";
import { Transitions } from "../../linearizability/transitions.ts";

export type CausalLevel = "causal" | "causal-memory" | "causal-convergence";

export function isCausal(level: string): level is CausalLevel {
  return level === "causal" || level === "causal-memory" || level === "causal-convergence";
}

/** By process how many of its operations are in it. With an operation all are in it that this one has seen. */
type Past = readonly number[];

/**
 * Causal levels of any object, by search: each operation gets a past that explains its answer, where what others were answered is hidden
 * (Perrin, Mostéfaoui and Jard, PPoPP 2016; for registers these are CC, CM and CCv of Bouajjani et al., POPL 2017).
 *
 * - causal: some order of the past that keeps causality leads to the answer;
 * - causal memory: it leads to all answers of the same process, too;
 * - causal convergence: it is part of one order of everything, the one in which this search takes the operations.
 *
 * Only the smallest pasts are tried. Whoever sees the operation may still see more, and has to see less.
 */
export class CausalitySearch {
  readonly #level: CausalLevel;
  readonly #budget: Budget;
  readonly #operations: readonly Operation[];
  readonly #byProcess: readonly (readonly number[])[];
  readonly #processOf: Int32Array;
  readonly #keyOf: Int32Array;
  readonly #isObserver: readonly boolean[];
  /** Steps of the operations with their answers, then of the same with hidden ones. */
  readonly #transitions: Transitions;
  readonly #atFirst: readonly number[];
  /** By operation that was taken: its past with itself. */
  readonly #seen: Past[] = [];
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
    this.#atFirst = keys.map(() => this.#transitions.initial);
  }

  run(): "found" | "exhausted" | "running" {
    const isFound = this.#goOn();
    if (this.#budget.exceeded !== undefined) return "running";
    return isFound ? "found" : "exhausted";
  }

  /** Can all that is left be taken? */
  #goOn(): boolean {
    const next = this.#next();
    if (next.every((operation) => this.#operations[operation]!.type === "info")) return true;
    const name = this.#nameHere();
    if (this.#exhausted.has(name)) return false;
    for (const operation of next) {
      const least = this.#leastPast(operation);
      // Nothing is gained by taking it later, save where its place in the one order counts.
      const isFree = this.#level !== "causal-convergence" || this.#isObserver[operation] === true;
      if (isFree && this.#explains(operation, least)) return this.#take(operation, least);
    }
    for (const operation of next)
      for (const past of this.#pastsOf(operation)) if (this.#take(operation, past)) return true;
    this.#exhausted.add(name);
    return false;
  }

  /** The next operation of each process, those that returned first at the beginning. */
  #next(): number[] {
    const taken = new Int32Array(this.#byProcess.length);
    for (const operation of this.#order) taken[this.#processOf[operation]!]!++;
    const rankOf = (operation: number): number => {
      const { completeEntry } = this.#operations[operation]!;
      return completeEntry < 0 ? Number.MAX_SAFE_INTEGER : completeEntry;
    };
    return this.#byProcess
      .flatMap((own, process) => own[taken[process]!] ?? [])
      .sort((a, b) => rankOf(a) - rankOf(b));
  }

  #take(operation: number, past: Past): boolean {
    // That is what the name of a place costs.
    if (!this.#budget.spend(this.#order.length + 1)) return false;
    const process = this.#processOf[operation]!;
    this.#seen[operation] = past.with(process, past[process]! + 1);
    this.#order.push(operation);
    if (this.#goOn()) return true;
    this.#order.pop();
    return false;
  }

  #nameHere(): string {
    const isOrdered = this.#level === "causal-convergence";
    const order = isOrdered ? this.#order : this.#order.toSorted((a, b) => a - b);
    return order.map((operation) => `${operation}:${this.#seen[operation]!.join()}`).join(" ");
  }

  /** What its process has seen before it. */
  #leastPast(operation: number): Past {
    const own = this.#byProcess[this.#processOf[operation]!]!;
    const place = own.indexOf(operation);
    return place === 0 ? this.#byProcess.map(() => 0) : this.#seen[own[place - 1]!]!;
  }

  /** The smallest pasts that explain the operation's answer. */
  #pastsOf(operation: number): Past[] {
    const found: Past[] = [];
    const queue = new Map([[this.#leastPast(operation).join(), this.#leastPast(operation)]]);
    for (const past of queue.values()) {
      if (this.#budget.exceeded !== undefined) return [];
      if (found.some((smaller) => isWithin(smaller, past))) continue;
      if (this.#explains(operation, past)) found.push(past);
      else for (const larger of this.#largerThan(past)) queue.set(larger.join(), larger);
    }
    return found;
  }

  /** The past with the next change that each process made, as far as they were taken. */
  #largerThan(past: Past): Past[] {
    const first = new Map<number, number>();
    for (const operation of this.#order) {
      const process = this.#processOf[operation]!;
      const isNew = this.#seen[operation]![process]! > past[process]!;
      if (isNew && this.#isObserver[operation] === false && !first.has(process))
        first.set(process, operation);
    }
    return Array.from(first.values(), (operation) =>
      past.map((count, process) => Math.max(count, this.#seen[operation]![process]!)),
    );
  }

  #explains(operation: number, past: Past): boolean {
    if (this.#level !== "causal-convergence")
      return this.#hasOrder(
        operation,
        past,
        this.#byProcess.map(() => 0),
        this.#atFirst,
        new Set(),
      );
    if (!this.#budget.spend(this.#order.length)) return false;
    const states = [...this.#atFirst];
    for (const other of this.#order) {
      const process = this.#processOf[other]!;
      const key = this.#keyOf[other]!;
      if (this.#seen[other]![process]! <= past[process]!) states[key] = this.#stepHidden(states[key]!, other);
    }
    return this.#answers(states, operation);
  }

  /** Can the rest of the past be put in an order that leads to the answer? `done` and `states` tell what was ordered before. */
  #hasOrder(operation: number, past: Past, done: Past, states: readonly number[], met: Set<string>): boolean {
    if (!this.#budget.spend(1)) return false;
    const name = `${done.join()};${states.join()}`;
    if (met.has(name)) return false;
    met.add(name);
    if (isWithin(past, done)) return this.#answers(states, operation);
    for (const [process, own] of this.#byProcess.entries()) {
      const next = own[done[process]!];
      if (next === undefined || done[process]! >= past[process]!) continue;
      const after = done.with(process, done[process]! + 1);
      if (!isWithin(this.#seen[next]!, after)) continue;
      const key = this.#keyOf[next]!;
      const isAsked = this.#level === "causal-memory" && process === this.#processOf[operation];
      const state = isAsked
        ? this.#transitions.step(states[key]!, next)
        : this.#stepHidden(states[key]!, next);
      if (state < 0) continue;
      const isRight = this.#hasOrder(operation, past, after, states.with(key, state), met);
      // What only observes is best put where it first can be.
      if (isRight || this.#isObserver[next] === true) return isRight;
    }
    return false;
  }

  #answers(states: readonly number[], operation: number): boolean {
    const { type } = this.#operations[operation]!;
    return type === "info" || this.#transitions.step(states[this.#keyOf[operation]!]!, operation) >= 0;
  }

  /** An operation that had no effect, or can have none here, does nothing. */
  #stepHidden(state: number, operation: number): number {
    if (this.#isObserver[operation] === true) return state;
    const next = this.#transitions.step(state, this.#operations.length + operation);
    return next < 0 ? state : next;
  }
}

function isWithin(smaller: Past, larger: Past): boolean {
  return smaller.every((count, process) => count <= larger[process]!);
}
