import type { Budget } from "../budget.ts";
import type { Violation } from "../objects/violation.ts";
import { addOf, duplicatesOf, type SetHistory } from "./set-history.ts";

/**
 * Checks a set history against one consistency level. The result is one of:
 *
 * - The violation that was found.
 * - `undefined`, if there is no violation or the budget is exhausted.
 * - `"unknown"`, if elements were added more than once and there are too many ways to choose which add each read
 *   observed.
 */
export type FindSetViolation = (history: SetHistory, budget: Budget) => Violation | undefined | "unknown";

/**
 * If an element was added more than once, a read of it may have observed any of those adds. This is the maximum number
 * of combinations of such choices that the checker tries.
 */
const MAX_ASSIGNMENTS = 2_000;

/**
 * Wraps a checker so that it handles elements that were added more than once. A read of such an element could have
 * observed any of its adds.
 *
 * 1. Run the checker with those elements ignored. Any violation that it finds is definite.
 * 2. If it finds none, try the possible ways to match each read to an add. The history is valid if at least one of them
 *    passes.
 */
export function withAssignmentSearch(
  find: (history: SetHistory, budget: Budget, choose: ChooseAdd) => Violation | undefined,
): FindSetViolation {
  return (history, budget) => {
    const certain = find(history, budget, () => -1);
    if (certain !== undefined || !history.hasDuplicates || budget.exceeded !== undefined) return certain;
    const holds = (choose: ChooseAdd): boolean => find(history, budget, choose) === undefined;
    if (holds((read, first) => findOwn(history, read, first))) return undefined;
    const ambiguous = findAmbiguousReads(history);
    if (ambiguous === undefined) return "unknown";
    const assignmentCount = ambiguous.reduce((product, { adds }) => product * adds.length, 1);
    for (let assignment = 0; assignment < assignmentCount; assignment++) {
      const chosen = new Map<string, number>();
      let rest = assignment;
      for (const { read, adds } of ambiguous) {
        chosen.set(`${read} ${adds[0]!}`, adds[rest % adds.length]!);
        rest = Math.floor(rest / adds.length);
      }
      if (holds((read, first) => chosen.get(`${read} ${first}`)!)) return undefined;
    }
    return toExhausted(history, assignmentCount);
  };
}

/**
 * Guesses which add a read observed, for an element that was added more than once. Prefers an add that the reading
 * process itself issued before the read. Otherwise, returns `first`, the element's first add by any process.
 */
function findOwn({ layout, nextDuplicate }: SetHistory, read: number, first: number): number {
  const { process, position } = layout;
  for (let add = first; add >= 0; add = nextDuplicate[add]!)
    if (process[add] === process[read] && position[add]! < position[read]!) return add;
  return first;
}

interface AmbiguousRead {
  readonly read: number;
  readonly adds: readonly number[];
}

/**
 * Finds the reads that returned an element that was added more than once. Returns one entry per read and element,
 * listing the adds of that element. Returns undefined if there are more than `MAX_ASSIGNMENTS` ways to pick one add
 * from every entry.
 */
function findAmbiguousReads(history: SetHistory): AmbiguousRead[] | undefined {
  const { reads, nextDuplicate, buffer } = history;
  const ambiguous: AmbiguousRead[] = [];
  let assignmentCount = 1;
  for (let read = 0; read < reads.length; read++) {
    const count = reads[read]?.copyTo(buffer) ?? 0;
    for (let index = 0; index < count; index++) {
      const first = addOf(history, read, buffer[index]!);
      if (first < 0 || nextDuplicate[first]! < 0) continue;
      const adds = duplicatesOf(history, first);
      ambiguous.push({ read, adds });
      if ((assignmentCount *= adds.length) > MAX_ASSIGNMENTS) return undefined;
    }
  }
  return ambiguous;
}

function toExhausted({ layout }: SetHistory, assignmentCount: number): Violation {
  return {
    pattern: "NoAssignment",
    operations: Array.from(layout.operations.keys()),
    arrows: [],
    explain: () =>
      `Some elements were added more than once, and none of the ${assignmentCount} assignments of reads to adds explains every read.`,
  };
}

/**
 * A callback that matches a read to one add of an element that was added more than once. `read` returned the element,
 * and `first` is the element's first add. Returns the chosen add, or -1 to leave the element unmatched.
 */
export type ChooseAdd = (read: number, first: number) => number;

/**
 * The adds that a read observed, grouped by process. One instance is reused for successive reads. Loading a read takes
 * time linear in the size of its result.
 */
export class Tally {
  readonly #history: SetHistory;
  readonly #choose: ChooseAdd;
  /** The processes that added at least one element in the result of the read last passed to `loadRead`. */
  readonly writers: number[] = [];
  /**
   * For each process, the number of its adds that the current read observed, and the latest of these adds in process
   * order. `loadRead` sets the current read.
   */
  readonly #counts: Int32Array;
  readonly #newest: Int32Array;
  #read = -1;

  constructor(history: SetHistory, choose: ChooseAdd = () => -1) {
    this.#history = history;
    this.#choose = choose;
    this.#counts = new Int32Array(history.layout.processes);
    this.#newest = new Int32Array(history.layout.processes);
  }

  /**
   * Returns the latest add by `process` whose element is in the current read's result. `loadRead` sets the current
   * read, which must have observed at least one add by that process.
   */
  newestOf(process: number): number {
    return this.#newest[process]!;
  }

  loadRead(read: number): void {
    const { layout, reads, startOf, adds, nextDuplicate, hasDuplicates, buffer } = this.#history;
    const { process, position } = layout;
    const start = startOf[layout.key[read]!]!;
    for (const writer of this.writers) this.#counts[writer] = 0;
    this.writers.length = 0;
    this.#read = read;
    const count = reads[read]!.copyTo(buffer);
    for (let index = 0; index < count; index++) {
      let add = adds[start + buffer[index]!]!;
      if (add >= 0 && hasDuplicates && nextDuplicate[add]! >= 0) add = this.#choose(read, add);
      if (add < 0) continue;
      const writer = process[add]!;
      if (this.#counts[writer]!++ === 0) this.writers.push(writer);
      else if (position[this.#newest[writer]!]! > position[add]!) continue;
      this.#newest[writer] = add;
    }
  }

  /**
   * Checks that the current read (set by `loadRead`) contains the first `limit` elements that `process` added to the
   * set. Returns the earliest add whose element is missing, or -1 if all are present.
   */
  findMissing(process: number, limit: number): number {
    const { layout, hasDuplicates } = this.#history;
    const count = this.#counts[process]!;
    const hasAll =
      !hasDuplicates && count === limit && (count === 0 || layout.rank[this.#newest[process]!]! < limit);
    return hasAll ? -1 : findMissingAdd(this.#history, this.#read, process, limit);
  }
}

/**
 * Checks that the result of the operation `read` includes at least the first `limit` elements that `process` added to
 * the set. Returns the earliest add whose element is missing, or -1 if all are present.
 */
export function findMissingAdd(
  { layout, reads, elementOf }: SetHistory,
  read: number,
  process: number,
  limit: number,
): number {
  const adds = layout.writesOf(process, layout.key[read]!);
  for (let rank = 0; rank < limit; rank++) if (!reads[read]!.has(elementOf[adds[rank]!]!)) return adds[rank]!;
  return -1;
}
