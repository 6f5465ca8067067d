import { addToGroup, pushAll } from "../../../base/index.ts";
import type { Budget } from "../../budget.ts";
import type { ObservedHistory } from "../observed-history.ts";

/**
 * The causal order of a history: the transitive closure of process order and reads-from (co in Bouajjani et al., POPL
 * 2017, §3). Each operation has a vector clock that counts, per process, the operations in its causal past, including
 * itself. Testing whether one operation precedes another takes a single comparison.
 */
export class CausalOrder {
  readonly processes: number;
  readonly #history: ObservedHistory;
  readonly #clocks: Int32Array;
  /**
   * Caches a vector clock for each value that was built by appends: the element-wise maximum of the clocks of all the
   * writes in that value. The array index is the value's ID in `ObservedHistory.versions`.
   */
  readonly #joined: (Int32Array | undefined)[] = [];
  /**
   * For each process, the first operation that has no vector clock because it is on a causal cycle or depends on one.
   * Empty if the order is acyclic.
   */
  readonly blocked: readonly number[];

  private constructor(history: ObservedHistory, budget: Budget) {
    const { layout } = history;
    this.#history = history;
    this.processes = layout.processes;
    this.#clocks = new Int32Array(layout.operations.length * layout.processes);
    this.blocked = this.#assignClocks(budget);
  }

  /** Computes the causal order, or returns undefined if the budget is exhausted. */
  static of(history: ObservedHistory, budget: Budget): CausalOrder | undefined {
    const { operations, processes } = history.layout;
    if (!budget.reserveMemory(4 * operations.length * processes)) return undefined;
    const order = new CausalOrder(history, budget);
    return budget.exceeded === undefined ? order : undefined;
  }

  /** Returns an operation's vector clock, indexed by process. */
  clockOf(operation: number): Int32Array {
    return this.#clocks.subarray(operation * this.processes, (operation + 1) * this.processes);
  }

  /** Returns the element-wise maximum of the vector clocks of a version's writes, or undefined for an initial value. */
  clockOfVersion(version: number): Int32Array | undefined {
    const { versions } = this.#history;
    const last = versions.lastOf(version);
    if (last < 0) return undefined;
    return versions.parentOf(version) < 0 ? this.clockOf(last) : this.#joined[version];
  }

  /** Returns whether `a` is `b` or is in its causal past. */
  reaches(a: number, b: number): boolean {
    const { process, position } = this.#history.layout;
    return this.#clocks[b * this.processes + process[a]!]! > position[a]!;
  }

  /**
   * Computes the vector clock of each operation, in causal order.
   *
   * If the causal order has a cycle, some processes get stuck at an operation whose clock cannot be computed. Returns
   * those operations, one per stuck process. The result is empty if there is no cycle.
   */
  #assignClocks(budget: Budget): number[] {
    const { byProcess, process, position } = this.#history.layout;
    const done = new Int32Array(this.processes);
    const waitingFor = new Map<number, number[]>();
    const ready = Array.from(byProcess.keys()).reverse();
    const isDone = (operation: number): boolean => done[process[operation]!]! > position[operation]!;
    for (let own = ready.pop(); own !== undefined; own = ready.pop()) {
      const operations = byProcess[own]!;
      while (done[own]! < operations.length) {
        const operation = operations[done[own]!]!;
        const source = this.#findMissing(operation, isDone);
        if (source !== undefined) {
          addToGroup(waitingFor, source, own);
          break;
        }
        this.#setClock(operation);
        done[own]!++;
        pushAll(ready, waitingFor.get(operation) ?? []);
        waitingFor.delete(operation);
        if (!budget.spend(this.processes)) return [];
      }
    }
    return byProcess.flatMap((operations, own) =>
      done[own]! < operations.length ? [operations[done[own]!]!] : [],
    );
  }

  /**
   * Returns a write that `operation` observed and whose vector clock has not been computed yet, or undefined if there
   * is none. The caller must wait for that write's clock before it can compute the clock of `operation`.
   *
   * The result can be `operation` itself, if it is a cas that observed its own write. That is a causal cycle.
   */
  #findMissing(operation: number, isDone: (operation: number) => boolean): number | undefined {
    const { reads, versions } = this.#history;
    let version = reads[operation]!;
    while (version >= 0 && this.#joined[version] === undefined) {
      const write = versions.lastOf(version);
      if (write >= 0 && !isDone(write)) return write;
      version = versions.parentOf(version);
    }
    return undefined;
  }

  #setClock(operation: number): void {
    const { layout, reads } = this.#history;
    const clock = this.clockOf(operation);
    const position = layout.position[operation]!;
    const own = layout.process[operation]!;
    if (position > 0) clock.set(this.clockOf(layout.byProcess[own]![position - 1]!));
    const version = reads[operation]!;
    if (version >= 0) join(clock, this.#joinVersion(version));
    clock[own] = position + 1;
  }

  #joinVersion(version: number): Int32Array | undefined {
    const { versions } = this.#history;
    const missing: number[] = [];
    let at = version;
    while (versions.parentOf(at) >= 0 && this.#joined[at] === undefined) {
      missing.push(at);
      at = versions.parentOf(at);
    }
    for (const next of missing.reverse()) {
      const joined = Int32Array.from(this.clockOf(versions.lastOf(next)));
      join(joined, this.clockOfVersion(versions.parentOf(next)));
      this.#joined[next] = joined;
    }
    return this.clockOfVersion(version);
  }
}

/** Sets `clock` to the element-wise maximum of itself and `other`. Returns whether it changed. */
function join(clock: Int32Array, other: Int32Array | undefined): boolean {
  if (other === undefined) return false;
  let isChanged = false;
  for (let process = 0; process < clock.length; process++) {
    if (other[process]! <= clock[process]!) continue;
    clock[process] = other[process]!;
    isChanged = true;
  }
  return isChanged;
}

/**
 * Returns a causal path from `from` to `to`, inclusive, with the fewest reads-from edges. Process-order segments have
 * no cost, and only their endpoints are included.
 */
export function causalPath(history: ObservedHistory, order: CausalOrder, from: number, to: number): number[] {
  const { layout } = history;
  const next = new Map<number, number>();
  const isNew = (operation: number): boolean => !next.has(operation) && order.reaches(from, operation);
  const entered = [to];
  next.set(to, -1);
  for (let at = 0; at < entered.length; at++) {
    const entry = entered[at]!;
    const processOperations = layout.byProcess[layout.process[entry]!]!;
    for (let position = layout.position[entry]!; position >= 0; position--) {
      const operation = processOperations[position]!;
      if (operation === from) return pathTo(from, entry, next);
      if (operation !== entry) {
        if (!isNew(operation)) break;
        next.set(operation, entry);
      }
      for (const write of writesSeen(history, operation)) {
        if (!isNew(write)) continue;
        next.set(write, operation);
        if (write === from) return pathTo(from, operation, next);
        entered.push(write);
      }
    }
  }
  return [from, to];
}

function pathTo(from: number, before: number, next: ReadonlyMap<number, number>): number[] {
  const path = [from];
  for (let at = before; at >= 0; at = next.get(at)!) if (at !== path.at(-1)) path.push(at);
  return path;
}

/** Returns the writes that an operation observed. */
export function writesSeen({ reads, versions }: ObservedHistory, operation: number): readonly number[] {
  const version = reads[operation]!;
  return version < 0 ? [] : versions.writesOf(version);
}
