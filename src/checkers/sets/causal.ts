import type { Budget } from "../budget.ts";
import type { Violation } from "../objects/violation.ts";
import type { SetHistory } from "./set-history.ts";
import { Tally, type ChooseAdd } from "./choices.ts";

/**
 * Checks causal consistency for sets: a read must return exactly the elements whose adds causally precede it.
 *
 * For example, a process reads x and then adds y. Any read that returns y must also return x. The checker assumes only
 * the dependencies that process order and the read results force, since more dependencies could only add requirements.
 *
 * The order of adds does not affect a set, so this check also decides causal memory and causal convergence (CC, CM and
 * CCv in Bouajjani et al., POPL 2017).
 */
export function findCausalViolation(
  history: SetHistory,
  budget: Budget,
  choose: ChooseAdd,
): Violation | undefined {
  const { processes } = history.layout;
  const adds = history.elementOf.reduce((count, element) => count + (element < 0 ? 0 : 1), 0);
  if (!budget.reserveMemory(4 * (adds + processes) * processes)) return undefined;
  return new CausalSweep(history, budget, choose, adds).run();
}

/**
 * Visits the operations in causal order. Each process has a vector clock that counts, per process, the operations in
 * its causal past. Each add stores a copy of its process's clock.
 */
class CausalSweep {
  readonly #history: SetHistory;
  readonly #budget: Budget;
  readonly #choose: ChooseAdd;
  readonly #tally: Tally;
  readonly #clocks: Int32Array;
  readonly #addClocks: Int32Array;
  /** The index of each add's clock in `#addClocks`, assigned in visit order. */
  readonly #clockIndexOf: Int32Array;
  #clockCount = 0;
  /**
   * For each process, `#done` counts the operations that have been checked, and `#limits` counts the operations that
   * `run` has released for checking. `#done` falls behind when a read is postponed because an add that it observed has
   * not been checked yet.
   */
  readonly #done: Int32Array;
  readonly #limits: Int32Array;
  /**
   * A read cannot be processed until every add that it observed has been processed. Maps each unprocessed add to the
   * processes whose next read is blocked on that add.
   */
  readonly #waiting = new Map<number, number[]>();
  #violation: Violation | undefined;

  constructor(history: SetHistory, budget: Budget, choose: ChooseAdd, adds: number) {
    const { processes } = history.layout;
    this.#history = history;
    this.#budget = budget;
    this.#choose = choose;
    this.#tally = new Tally(history, choose);
    this.#clocks = new Int32Array(processes * processes);
    this.#addClocks = new Int32Array(adds * processes);
    this.#clockIndexOf = new Int32Array(history.reads.length);
    this.#done = new Int32Array(processes);
    this.#limits = new Int32Array(processes);
  }

  run(): Violation | undefined {
    const { process, position } = this.#history.layout;
    // A read cannot be checked until the adds that it observed have been checked. Ordering adds by invocation time and
    // reads by completion time usually puts those adds first, so few reads need to be postponed.
    for (const operation of this.#inOrder()) {
      const ownProcess = process[operation]!;
      this.#limits[ownProcess] = position[operation]! + 1;
      const woken = [ownProcess];
      for (let next = woken.pop(); next !== undefined; next = woken.pop()) this.#advance(next, woken);
      if (this.#violation !== undefined || this.#budget.exceeded !== undefined) return this.#violation;
    }
    return this.#findCycle();
  }

  #inOrder(): Float64Array {
    const { layout, reads } = this.#history;
    const count = reads.length;
    const keys = Float64Array.from(layout.operations, ({ invokeEntry, completeEntry }, index) => {
      return (reads[index] === undefined ? invokeEntry : completeEntry) * count + index;
    });
    return keys.sort().map((key) => key % count);
  }

  #advance(ownProcess: number, woken: number[]): void {
    const { layout, reads } = this.#history;
    const operations = layout.byProcess[ownProcess]!;
    while (this.#done[ownProcess]! < this.#limits[ownProcess]! && this.#violation === undefined) {
      const operation = operations[this.#done[ownProcess]!]!;
      if (reads[operation] === undefined) this.#add(operation, ownProcess);
      else if (!this.#read(operation, ownProcess)) return;
      this.#done[ownProcess]!++;
      const waiting = this.#waiting.get(operation);
      if (waiting === undefined) continue;
      for (const process of waiting) woken.push(process);
      this.#waiting.delete(operation);
    }
  }

  #add(operation: number, ownProcess: number): void {
    const { position, processes } = this.#history.layout;
    const start = ownProcess * processes;
    this.#clocks[start + ownProcess] = position[operation]! + 1;
    this.#addClocks.set(this.#clocks.subarray(start, start + processes), this.#clockCount * processes);
    this.#clockIndexOf[operation] = this.#clockCount++;
  }

  /** Processes a read. Returns false if it must wait for an add that it observed. */
  #read(read: number, ownProcess: number): boolean {
    const { layout, reads, writersOf } = this.#history;
    const tally = this.#tally;
    tally.loadRead(read);
    const source = this.#findUnvisitedAdd();
    if (source >= 0) {
      const waiting = this.#waiting.get(source);
      if (waiting === undefined) this.#waiting.set(source, [ownProcess]);
      else waiting.push(ownProcess);
      return false;
    }
    const start = ownProcess * layout.processes;
    for (const writer of tally.writers) this.#join(start, writer, tally.newestOf(writer));
    this.#clocks[start + ownProcess] = layout.position[read]! + 1;
    const key = layout.key[read]!;
    for (const writer of writersOf[key]!) {
      const count = this.#clocks[start + writer]!;
      const missing = count === 0 ? -1 : tally.findMissing(writer, layout.rankWithin(writer, key, count) + 1);
      if (missing >= 0) this.#violation ??= this.#toMissing(read, missing);
    }
    this.#budget.spend(1 + (reads[read]!.size >> 4) + writersOf[key]!.length);
    return true;
  }

  #findUnvisitedAdd(): number {
    const { position } = this.#history.layout;
    for (const writer of this.#tally.writers) {
      const newest = this.#tally.newestOf(writer);
      if (this.#done[writer]! <= position[newest]!) return newest;
    }
    return -1;
  }

  /** Merges an add's vector clock into the clock at offset `start`, unless that clock already includes the add. */
  #join(start: number, writer: number, add: number): void {
    const { position, processes } = this.#history.layout;
    if (this.#clocks[start + writer]! > position[add]!) return;
    const clocks = this.#clocks;
    const from = this.#clockIndexOf[add]! * processes;
    for (let process = 0; process < processes; process++) {
      const count = this.#addClocks[from + process]!;
      if (count > clocks[start + process]!) clocks[start + process] = count;
    }
  }

  #toMissing(read: number, missing: number): Violation {
    const path = findCausalPath(this.#history, this.#choose, missing, read);
    const between = path.slice(1, -1);
    return {
      pattern: "WriteCORead",
      operations: path,
      arrows: [{ from: missing, to: read, kind: "causal" }],
      explain: (name) =>
        `${name(read)} lacks ${name(missing)}, which is in its causal past${between.length === 0 ? ": its own process issued it" : `, via ${between.map(name).join(" and ")}`}.`,
    };
  }

  /** Finds a cycle among the processes that are still blocked. Each of them waits for an add by a blocked process. */
  #findCycle(): Violation | undefined {
    const { byProcess, process } = this.#history.layout;
    const sources = new Map<number, number>();
    for (const [source, waiting] of this.#waiting) for (const one of waiting) sources.set(one, source);
    let at = sources.keys().next().value;
    if (at === undefined) return undefined;
    const visited = new Set<number>();
    for (; !visited.has(at); at = process[sources.get(at)!]!) visited.add(at);
    const cycle: number[] = [];
    for (const first = at; cycle.length === 0 || at !== first;) {
      const source: number = sources.get(at)!;
      cycle.push(byProcess[at]![this.#done[at]!]!, source);
      at = process[source]!;
    }
    return {
      pattern: "CyclicCO",
      operations: cycle,
      arrows: [],
      explain: (name) =>
        `Each of these operations observed, directly or transitively, an add that comes after it: ${cycle.map(name).join("; ")}. The causal order has a cycle.`,
    };
  }
}

/**
 * Returns a causal path from an add to a read, inclusive, with the fewest reads-from edges. Process-order segments have
 * no cost, and only their endpoints are included.
 */
function findCausalPath(history: SetHistory, choose: ChooseAdd, add: number, read: number): number[] {
  const { process, position, byProcess, processes } = history.layout;
  const tally = new Tally(history, choose);
  /** The number of operations of each process that have been visited or queued. */
  const reached = new Int32Array(processes);
  const scanned = new Int32Array(processes);
  const next = new Map<number, readonly number[]>();
  const entries = [read];
  for (const entry of entries) {
    const ownProcess = process[entry]!;
    if (ownProcess === process[add] && position[entry]! >= position[add]!) return collect(add, entry, next);
    for (; scanned[ownProcess]! <= position[entry]!; scanned[ownProcess]!++) {
      const operation = byProcess[ownProcess]![scanned[ownProcess]!]!;
      if (history.reads[operation] === undefined) continue;
      tally.loadRead(operation);
      for (const writer of tally.writers) {
        const newest = tally.newestOf(writer);
        if (reached[writer]! > position[newest]!) continue;
        reached[writer] = position[newest]! + 1;
        next.set(newest, operation === entry ? [entry] : [operation, entry]);
        entries.push(newest);
      }
    }
  }
  return [add, read];
}

function collect(add: number, from: number, next: ReadonlyMap<number, readonly number[]>): number[] {
  const path = from === add ? [] : [add];
  let entry = from;
  for (let steps = next.get(entry); steps !== undefined; steps = next.get(entry)) {
    path.push(entry, ...steps.slice(0, -1));
    entry = steps.at(-1)!;
  }
  path.push(entry);
  return path;
}
