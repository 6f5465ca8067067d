import { pushAll, reachable } from "../../base/index.ts";
import type { Budget } from "../budget.ts";
import { joinTruncated } from "../describe.ts";
import type { Violation } from "../objects/violation.ts";
import { addOf, duplicatesOf, type SetHistory } from "./set-history.ts";

/**
 * Checks sequential consistency (Lamport 1979) for grow-only sets in linear time.
 *
 * A set only grows, so sorting the distinct read results by size gives the states that it passed through, called
 * versions. For example, take the results {a} and {a, b}:
 *
 * - A read of {a} must come after an add of a.
 * - An add of b must come after all reads of {a}.
 *
 * The checker builds a total order by repeatedly appending any operation that is next in its process and satisfies
 * these rules. Appending one operation never blocks another, so no backtracking is needed. If the checker gets stuck,
 * no valid order exists.
 */
export function findSequentialViolation(history: SetHistory, budget: Budget): Violation | undefined {
  const found = findVersions(history);
  if ("pattern" in found) return found;
  return budget.spend(history.reads.length) ? new GreedyScheduler(history, found).run() : undefined;
}

class GreedyScheduler {
  readonly #history: SetHistory;
  readonly #keys: readonly KeyVersions[];
  /**
   * A key's versions are the distinct sets that its reads returned, numbered from smallest to largest. For a read, this
   * array holds the version that it returned. For an add, it holds the first version that contains the added element.
   */
  readonly #versions: Int32Array;
  /**
   * Each set's progress as the total order is built, indexed by key. A set grows through the results that its reads
   * returned, such as {a} and then {a, b}.
   *
   * - `#current`: the index of the result that the order is working on.
   * - `#missing`: the number of elements that must still be added to reach that result.
   * - `#unread`: the number of reads of that result that must still be placed in the order.
   */
  readonly #current: Int32Array;
  readonly #missing: Int32Array;
  readonly #unread: Int32Array;
  readonly #isPresent: Uint8Array;
  /** For each process, the number of its operations that have been placed in the total order. */
  readonly #done: Int32Array;
  /**
   * Wait queues of blocked processes, one per condition. The map key identifies the condition that a process's next
   * operation needs:
   * - A read needs the set to equal the read's result.
   * - An add needs all reads that lack its element to be placed in the total order first.
   */
  readonly #waiting = new Map<string, number[]>();
  readonly #ready: number[];

  constructor(history: SetHistory, keys: readonly KeyVersions[]) {
    const { layout } = history;
    this.#history = history;
    this.#keys = keys;
    this.#versions = findVersionsOf(history, keys);
    this.#current = new Int32Array(layout.keys).fill(-1);
    this.#missing = new Int32Array(layout.keys);
    this.#unread = new Int32Array(layout.keys);
    this.#isPresent = new Uint8Array(history.adds.length);
    this.#done = new Int32Array(layout.processes);
    this.#ready = Array.from(layout.byProcess.keys());
    for (let key = 0; key < layout.keys; key++) this.#advanceVersion(key);
  }

  run(): Violation | undefined {
    const { byProcess, operations } = this.#history.layout;
    for (let process = this.#ready.pop(); process !== undefined; process = this.#ready.pop())
      this.#advance(process);
    // An indeterminate add that could not be placed in the order is not a violation, because it may never have taken
    // effect.
    const blocked = byProcess.flatMap((all, own) => all[this.#done[own]!] ?? []);
    const certain = blocked.find((operation) => operations[operation]!.type !== "info");
    return certain === undefined ? undefined : this.#explain(certain);
  }

  #advance(process: number): void {
    const { layout } = this.#history;
    const operations = layout.byProcess[process]!;
    while (this.#done[process]! < operations.length) {
      const operation = operations[this.#done[process]!]!;
      const key = layout.key[operation]!;
      if (!this.#isPossible(operation)) {
        const gate = this.#gateOf(key, this.#versions[operation]!, layout.isWrite(operation));
        const waiting = this.#waiting.get(gate);
        if (waiting === undefined) this.#waiting.set(gate, [process]);
        else waiting.push(process);
        return;
      }
      this.#done[process]!++;
      if (layout.isWrite(operation)) this.#add(operation, key);
      else this.#unread[key]!--;
      this.#advanceVersion(key);
    }
  }

  #isPossible(operation: number): boolean {
    const { layout } = this.#history;
    const key = layout.key[operation]!;
    const version = this.#versions[operation]!;
    if (layout.isWrite(operation)) return version <= this.#current[key]!;
    return version === this.#current[key] && this.#missing[key] === 0;
  }

  #gateOf(key: number, version: number, isAdd: boolean): string {
    return `${key} ${version} ${isAdd}`;
  }

  #add(operation: number, key: number): void {
    const elementIndex = this.#history.startOf[key]! + this.#history.elementOf[operation]!;
    if (this.#isPresent[elementIndex] === 1) return;
    this.#isPresent[elementIndex] = 1;
    if (this.#versions[operation] === this.#current[key]) this.#missing[key]!--;
  }

  /**
   * Updates the progress of the set `key` while the total order is being built.
   *
   * The order works through the set's read results from smallest to largest, such as {a} and then {a, b}. Once the add
   * of a and all reads of {a} have been placed in the order, this method moves on to {a, b}. It also requeues the
   * processes whose next operation can now be placed.
   */
  #advanceVersion(key: number): void {
    const { count, readsFrom, elementsFrom } = this.#keys[key]!;
    while (this.#current[key]! < count && this.#missing[key] === 0) {
      if (this.#unread[key]! > 0) {
        this.#wake(this.#gateOf(key, this.#current[key]!, false));
        return;
      }
      const next = ++this.#current[key]!;
      this.#missing[key] = next < count ? elementsFrom[next + 1]! - elementsFrom[next]! : 0;
      this.#unread[key] = next < count ? readsFrom[next + 1]! - readsFrom[next]! : 0;
      this.#wake(this.#gateOf(key, next, true));
    }
  }

  #wake(gate: string): void {
    const waiting = this.#waiting.get(gate);
    if (waiting === undefined) return;
    this.#waiting.delete(gate);
    pushAll(this.#ready, waiting);
  }

  /**
   * Explains why no total order exists. Begins at `start`, an operation that could not be placed in the order, and
   * transitively collects the operations that it is waiting for. The collected operations contain a dependency cycle.
   */
  #explain(start: number): Violation {
    const all = Array.from(reachable([start], (operation) => this.#findReasons(operation)));
    return {
      pattern: "CyclicSC",
      operations: all,
      arrows: [],
      explain: (name) =>
        `No total order is consistent with all of these operations: ${joinTruncated(all.map(name), "; ")}. Each must come after another of them, because of process order or the values read.`,
    };
  }

  /** Returns the operations that an unscheduled operation is waiting for. */
  #findReasons(operation: number): readonly number[] {
    const { layout, startOf, adds } = this.#history;
    const process = layout.process[operation]!;
    if (layout.position[operation]! > this.#done[process]!)
      return [layout.byProcess[process]![this.#done[process]!]!];
    const key = layout.key[operation]!;
    const { reads, readsFrom, elements, elementsFrom } = this.#keys[key]!;
    if (layout.isWrite(operation)) {
      const current = this.#current[key]!;
      const isUnscheduled = (read: number): boolean =>
        layout.position[read]! >= this.#done[layout.process[read]!]!;
      return [reads.slice(readsFrom[current], readsFrom[current + 1]).find(isUnscheduled)!];
    }
    const version = this.#versions[operation]!;
    const missing = elements
      .slice(elementsFrom[version], elementsFrom[version + 1])
      .find((element) => this.#isPresent[startOf[key]! + element] === 0)!;
    return duplicatesOf(this.#history, adds[startOf[key]! + missing]!);
  }
}

function findVersionsOf(
  { layout, adds, nextDuplicate, startOf }: SetHistory,
  keys: readonly KeyVersions[],
): Int32Array {
  const versions = new Int32Array(layout.operations.length);
  for (const [key, { count, reads, readsFrom, elements, elementsFrom }] of keys.entries()) {
    for (let version = 0; version <= count; version++) {
      for (let at = readsFrom[version]!; at < (readsFrom[version + 1] ?? 0); at++)
        versions[reads[at]!] = version;
      for (let at = elementsFrom[version]!; at < elementsFrom[version + 1]!; at++)
        for (let add = adds[startOf[key]! + elements[at]!]!; add >= 0; add = nextDuplicate[add]!)
          versions[add] = version;
    }
  }
  return versions;
}

/**
 * The states (versions) that one set must have passed through, such as {a}, {a, b}, {a, b, c}. These are the distinct
 * results of its reads, sorted by size. Each is a subset of the next.
 */
interface KeyVersions {
  readonly count: number;
  /**
   * The set's reads, sorted by result size, so that reads with the same result are adjacent. `readsFrom` holds the
   * index at which each group of equal results starts. For example, reads of {a}, {a} and {a, b} form groups that start
   * at 0 and 2.
   */
  readonly reads: readonly number[];
  readonly readsFrom: readonly number[];
  /**
   * The set's elements, grouped by the smallest read result that contains them. `elementsFrom` holds the index at which
   * each group starts. For example, reads of {a} and {a, b, c} give the groups [a] and [b, c], which start at 0 and 1.
   * Elements that no read returned form a final group.
   */
  readonly elements: readonly number[];
  readonly elementsFrom: readonly number[];
}

/**
 * Sorts each set's read results by size to find the states that the set passed through. Returns a violation if two
 * reads each contain an element that the other lacks, such as {a} and {b}.
 */
function findVersions(history: SetHistory): KeyVersions[] | Violation {
  const { layout, reads } = history;
  const ofKey: number[][] = Array.from({ length: layout.keys }, () => []);
  for (let read = 0; read < reads.length; read++)
    if (reads[read] !== undefined) ofKey[layout.key[read]!]!.push(read);
  const keys: KeyVersions[] = [];
  for (const [key, keyReads] of ofKey.entries()) {
    const sorted = keyReads.sort((a, b) => reads[a]!.size - reads[b]!.size);
    for (let index = 1; index < sorted.length; index++) {
      const [smaller, larger] = [sorted[index - 1]!, sorted[index]!];
      if (reads[larger]!.findMissing(reads[smaller]!) >= 0) return toIncomparable(history, smaller, larger);
    }
    keys.push(toVersions(history, key, sorted));
  }
  return keys;
}

function toVersions(
  { reads, startOf, buffer }: SetHistory,
  key: number,
  sorted: readonly number[],
): KeyVersions {
  const readsFrom: number[] = [];
  const elementsFrom: number[] = [];
  const elements: number[] = [];
  for (const [index, read] of sorted.entries()) {
    if (index > 0 && reads[read]!.size === elements.length) continue;
    readsFrom.push(index);
    elementsFrom.push(elements.length);
    const count = reads[read]!.copyTo(buffer, reads[sorted[index - 1]!]);
    for (let at = 0; at < count; at++) elements.push(buffer[at]!);
  }
  const count = readsFrom.length;
  readsFrom.push(sorted.length);
  elementsFrom.push(elements.length);
  const largest = reads[sorted.at(-1)!];
  for (let element = 0; element < startOf[key + 1]! - startOf[key]!; element++)
    if (largest?.has(element) !== true) elements.push(element);
  elementsFrom.push(elements.length);
  return { count, reads: sorted, readsFrom, elements, elementsFrom };
}

/** Builds the violation for two reads that each contain an element that the other lacks. */
function toIncomparable(history: SetHistory, smaller: number, larger: number): Violation {
  const { reads } = history;
  const add = (read: number, other: number): number =>
    addOf(history, read, reads[read]!.findMissing(reads[other]!));
  const adds = [add(smaller, larger), add(larger, smaller)] as const;
  return {
    pattern: "CyclicSC",
    operations: [...adds, smaller, larger],
    arrows: [],
    explain: (name) =>
      `${name(smaller)} lacks ${name(adds[0])}, and ${name(larger)} lacks ${name(adds[1])}: whichever is added first, one of the two reads is impossible.`,
  };
}
