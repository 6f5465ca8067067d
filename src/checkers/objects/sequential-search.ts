import type { Budget } from "../budget.ts";
import { isObservedMismatch, type Operation } from "../../history/index.ts";
import type { AnyModel } from "../model.ts";
import { createTransitions, partitionByKey } from "../linearizability/partition.ts";

/** The state machine over which `SequentialSearch` orders operations. Operations are identified by number. */
export interface Machine {
  /** The operations of each process, in order. */
  readonly byProcess: readonly (readonly number[])[];
  /** The key of each operation. Keys are numbered from 0. */
  readonly key: ArrayLike<number>;
  readonly keys: number;
  /** Returns the initial state of a key. */
  initialOf(key: number): number;
  /** Returns the state after the operation, or -1 if it cannot take effect in `state`. */
  step(state: number, operation: number): number;
  /** Returns whether the operation never changes the state. */
  isObserver(operation: number): boolean;
  /**
   * Returns whether the total order may omit the operation. The search assumes that such an operation is the last of
   * its process.
   */
  isOptional(operation: number): boolean;
  /** Returns the operation's search priority. Operations with lower values are tried first. */
  rankOf(operation: number): number;
  /** Returns whether the operation has a known predecessor that has not taken effect according to `isDone`. */
  mustWait?(operation: number, isDone: (operation: number) => boolean): boolean;
  /**
   * Returns the state that the operation requires its key to be in, such as the value that a read observed. The search
   * does not overwrite that state until the operation has run.
   *
   * The result must be undefined if the operation can run in any state, or if the required state could be restored
   * after being overwritten.
   */
  needs?(operation: number): number | undefined;
}

/** A search stack frame: the candidate operations and the length of the order at that point. */
interface SearchFrame {
  readonly candidates: readonly number[];
  tried: number;
  readonly length: number;
}

/**
 * Searches for a valid total order of all operations that respects process order. A search node consists of a position
 * in each process and the state of each key (Wing & Gong 1993 without real time, as in dbcop). Dead ends are memoized.
 * Read-only operations take effect as early as possible, since they change no state and unblock later operations.
 *
 * Candidates are tried in completion order, which finds the order quickly if the store is nearly linearizable.
 */
export class SequentialSearch {
  readonly #machine: Machine;
  readonly #positions: Int32Array;
  readonly #states: Int32Array;
  readonly #needed = new Map<number, number>();
  readonly #done: Uint8Array;
  readonly #processOf: Int32Array;
  /** The operations ordered so far, and the previous state of each one's key. */
  readonly #order: number[] = [];
  readonly #before: number[] = [];
  /**
   * The dead ends found so far, so that the search does not explore them again. Each entry encodes the position in
   * every process and the state of every key.
   */
  readonly #exhausted = new Set<string>();
  readonly #requiredCount: number;
  /**
   * The number of operations ordered so far, not counting optional ones (indeterminate operations that the order may
   * omit).
   */
  #requiredDone = 0;

  constructor(machine: Machine) {
    const all = machine.byProcess.flat();
    this.#machine = machine;
    this.#positions = new Int32Array(machine.byProcess.length);
    this.#states = Int32Array.from({ length: machine.keys }, (_, key) => machine.initialOf(key));
    this.#done = new Uint8Array(machine.key.length);
    this.#processOf = new Int32Array(machine.key.length);
    machine.byProcess.forEach((processOperations, process) => {
      for (const operation of processOperations) this.#processOf[operation] = process;
    });
    this.#requiredCount = all.filter((operation) => !machine.isOptional(operation)).length;
    for (const operation of all) this.#countNeed(operation, 1);
  }

  /**
   * Runs the search and returns one of:
   *
   * - `found`: a valid order exists.
   * - `exhausted`: every order was tried, and none is valid.
   * - `running`: the budget ran out before the search finished.
   */
  run(budget: Budget): "found" | "exhausted" | "running" {
    this.#applyObservers();
    const stack: SearchFrame[] = [this.#createFrame()];
    for (let frame = stack.at(-1); frame !== undefined; frame = stack.at(-1)) {
      if (this.#requiredDone === this.#requiredCount) return "found";
      if (!budget.spend(this.#positions.length)) return "running";
      this.#backtrack(frame.length);
      const operation = frame.candidates[frame.tried++];
      if (operation === undefined) {
        const memoKey = this.#memoKey();
        this.#exhausted.add(memoKey);
        if (!budget.reserveMemory(2 * memoKey.length + 64)) return "running";
        stack.pop();
        continue;
      }
      this.#take(operation);
      this.#applyObservers();
      if (this.#exhausted.size === 0 || !this.#exhausted.has(this.#memoKey()))
        stack.push(this.#createFrame());
    }
    return "exhausted";
  }

  #createFrame(): SearchFrame {
    const { byProcess } = this.#machine;
    const candidates: number[] = [];
    for (let process = 0; process < byProcess.length; process++) {
      const operation = byProcess[process]![this.#positions[process]!];
      if (operation !== undefined && this.#canTake(operation)) candidates.push(operation);
    }
    candidates.sort((a, b) => this.#machine.rankOf(a) - this.#machine.rankOf(b));
    return { candidates, tried: 0, length: this.#order.length };
  }

  #memoKey(): string {
    return `${this.#positions.join()};${this.#states.join()}`;
  }

  /**
   * Repeatedly appends to the order any read-only operation that is next in its process and valid in the current state.
   */
  #applyObservers(): void {
    const { byProcess } = this.#machine;
    for (let isMoving = true; isMoving;) {
      isMoving = false;
      for (let process = 0; process < byProcess.length; process++) {
        const operation = byProcess[process]![this.#positions[process]!];
        if (operation === undefined || !this.#machine.isObserver(operation) || !this.#canTake(operation))
          continue;
        this.#take(operation);
        isMoving = true;
      }
    }
  }

  #canTake(operation: number): boolean {
    const state = this.#states[this.#machine.key[operation]!]!;
    if (this.#machine.step(state, operation) < 0) return false;
    if (this.#machine.mustWait?.(operation, (other) => this.#done[other] === 1) === true) return false;
    const waiting = this.#needed.get(state) ?? 0;
    return (
      waiting === 0 || this.#machine.isObserver(operation) || this.#isOnlyNeededBy(operation, state, waiting)
    );
  }

  #isOnlyNeededBy(operation: number, state: number, waiting: number): boolean {
    return waiting === 1 && this.#machine.needs?.(operation) === state;
  }

  #take(operation: number): void {
    const key = this.#machine.key[operation]!;
    this.#order.push(operation);
    this.#before.push(this.#states[key]!);
    this.#states[key] = this.#machine.step(this.#states[key]!, operation);
    this.#mark(operation, 1);
  }

  #backtrack(length: number): void {
    while (this.#order.length > length) {
      const operation = this.#order.pop()!;
      this.#states[this.#machine.key[operation]!] = this.#before.pop()!;
      this.#mark(operation, -1);
    }
  }

  #mark(operation: number, by: 1 | -1): void {
    this.#positions[this.#processOf[operation]!]! += by;
    this.#done[operation] = by === 1 ? 1 : 0;
    this.#countNeed(operation, by === 1 ? -1 : 1);
    if (!this.#machine.isOptional(operation)) this.#requiredDone += by;
  }

  #countNeed(operation: number, by: 1 | -1): void {
    const state = this.#machine.needs?.(operation);
    if (state !== undefined) this.#needed.set(state, (this.#needed.get(state) ?? 0) + by);
  }
}

/**
 * Converts a history to the input of the sequential consistency search. This is for objects whose results do not reveal
 * which writes each read observed, such as counters. The search instead tests an order by executing the operations on
 * the model. An order may omit indeterminate operations, because they may never have taken effect.
 */
export function toModelMachine(operations: readonly Operation[], model: AnyModel): Machine {
  const partitions = partitionByKey(operations, model);
  const listed: Operation[] = [];
  const key: number[] = [];
  const partitionIndex: number[] = [];
  const transitions = partitions.map((partition, number) => {
    const all = [...partition.completed, ...partition.open];
    all.forEach((operation, index) => {
      listed.push(operation);
      key.push(number);
      partitionIndex.push(index);
    });
    return createTransitions(all, model);
  });
  return {
    byProcess: groupByProcess(listed),
    key,
    keys: partitions.length,
    initialOf: (number) => transitions[number]!.initial,
    step: (state, operation) => transitions[key[operation]!]!.step(state, partitionIndex[operation]!),
    isObserver: (operation) => model.isObserver(listed[operation]!) || isObservedMismatch(listed[operation]!),
    isOptional: (operation) => listed[operation]!.type === "info",
    rankOf(operation) {
      const { completeEntry } = listed[operation]!;
      return completeEntry < 0 ? Infinity : completeEntry;
    },
  };
}

function groupByProcess(operations: readonly Operation[]): number[][] {
  const groups = new Map<number, number[]>();
  const inOrder = Array.from(operations.keys()).sort((a, b) => operations[a]!.index - operations[b]!.index);
  for (const number of inOrder) {
    const { process } = operations[number]!;
    const group = groups.get(process);
    if (group === undefined) groups.set(process, [number]);
    else group.push(number);
  }
  return Array.from(groups.values());
}
