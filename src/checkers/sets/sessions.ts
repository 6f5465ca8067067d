import type { Budget } from "../budget.ts";
import type { Violation } from "../objects/violation.ts";
import { addOf, duplicatesOf, type SetHistory } from "./set-history.ts";
import { findMissingAdd, Tally } from "./choices.ts";

/**
 * Checks read your writes: a read must contain all earlier adds by its own process.
 *
 * This file implements the session guarantees (Terry et al., PDIS 1994) for sets that merge. A read shows exactly which
 * adds its replica had received, so each guarantee constrains the contents of a single read and says nothing about
 * other replicas.
 */
export function findReadYourWritesViolation(history: SetHistory, budget: Budget): Violation | undefined {
  const { layout, reads } = history;
  for (let read = 0; read < reads.length; read++) {
    if (reads[read] === undefined) continue;
    const own = layout.process[read]!;
    const limit = layout.rankWithin(own, layout.key[read]!, layout.position[read]!) + 1;
    const missing = findMissingAdd(history, read, own, limit);
    if (missing >= 0)
      return {
        pattern: "read-your-writes",
        operations: [missing, read],
        arrows: [],
        explain: (name) =>
          `A process missed its own write: ${name(missing)} was followed by ${name(read)}, which lacks that element.`,
      };
    if (!budget.spend(limit + 1)) return undefined;
  }
  return undefined;
}

/** Checks monotonic reads: a read must contain every element that its process previously read from the key. */
export function findMonotonicReadsViolation(history: SetHistory, budget: Budget): Violation | undefined {
  const { layout, reads } = history;
  for (const operations of layout.byProcess) {
    const last = new Map<number, number>();
    for (const read of operations) {
      if (reads[read] === undefined) continue;
      const before = last.get(layout.key[read]!);
      last.set(layout.key[read]!, read);
      if (before === undefined) continue;
      const element = reads[read].findMissing(reads[before]!);
      if (element >= 0) return toLost(before, read, addOf(history, read, element));
      if (!budget.spend(1 + (reads[read].size >> 5))) return undefined;
    }
  }
  return undefined;
}

function toLost(before: number, read: number, add: number): Violation {
  return {
    pattern: "monotonic-reads",
    operations: add < 0 ? [before, read] : [add, before, read],
    arrows: [],
    explain: (name) =>
      `After ${name(before)}, the same process observed ${name(read)}: ${add < 0 ? "an element" : name(add)} is gone.`,
  };
}

/**
 * Checks monotonic writes: a read that contains an add must contain all earlier adds to the key by that add's process.
 */
export function findMonotonicWritesViolation(history: SetHistory, budget: Budget): Violation | undefined {
  const { layout, reads } = history;
  const tally = new Tally(history);
  for (let read = 0; read < reads.length; read++) {
    const set = reads[read];
    if (set === undefined) continue;
    tally.loadRead(read);
    for (const writer of tally.writers) {
      const later = tally.newestOf(writer);
      const missing = tally.findMissing(writer, layout.rank[later]!);
      if (missing >= 0) return toSkipped(read, missing, later);
    }
    const isMissing = (add: number): boolean =>
      findMissingAdd(history, read, layout.process[add]!, layout.rank[add]!) >= 0;
    const found = findUnexplained(history, read, isMissing);
    if (found !== undefined) {
      const missing = findMissingAdd(history, read, layout.process[found]!, layout.rank[found]!);
      return toSkipped(read, missing, found);
    }
    if (!budget.spend(1 + (set.size >> 4))) return undefined;
  }
  return undefined;
}

function toSkipped(read: number, missing: number, later: number): Violation {
  return {
    pattern: "monotonic-writes",
    operations: [missing, later, read],
    arrows: [],
    explain: (name) =>
      `${name(missing)} and then ${name(later)} were issued by the same process. ${name(read)} contains the later add but not the earlier one.`,
  };
}

/**
 * Checks writes follow reads: a read that contains an add must contain everything that the add's process had previously
 * read from the key.
 */
export function findWritesFollowReadsViolation(history: SetHistory, budget: Budget): Violation | undefined {
  const { layout, reads } = history;
  const past = new PastReads(history);
  const tally = new Tally(history);
  for (let read = 0; read < reads.length; read++) {
    const set = reads[read];
    if (set === undefined) continue;
    tally.loadRead(read);
    for (const writer of tally.writers) {
      const dependentAdd = tally.newestOf(writer);
      const earlierRead = past.findMissed(read, dependentAdd);
      if (earlierRead >= 0) return toWritesFollowReadsViolation(history, read, dependentAdd, earlierRead);
    }
    const ambiguousAdd = findUnexplained(history, read, (add) => past.findMissed(read, add) >= 0);
    if (ambiguousAdd !== undefined)
      return toWritesFollowReadsViolation(history, read, ambiguousAdd, past.findMissed(read, ambiguousAdd));
    if (!budget.spend(1 + (set.size >> 4) + (layout.processes >> 3))) return undefined;
  }
  return undefined;
}

function toWritesFollowReadsViolation(
  history: SetHistory,
  read: number,
  dependentAdd: number,
  earlierRead: number,
): Violation {
  const add = addOf(history, read, history.reads[read]!.findMissing(history.reads[earlierRead]!));
  return {
    pattern: "writes-follow-reads",
    operations: [...(add < 0 ? [] : [add]), earlierRead, dependentAdd, read],
    arrows: [],
    explain: (name) =>
      `After ${name(earlierRead)}, the same process issued ${name(dependentAdd)}. ${name(read)} contains that add${add < 0 ? " but not everything that the process had read" : ` without ${name(add)}`}.`,
  };
}

/**
 * Looks for a violation among the elements in a read's result that were added more than once. The read may have
 * observed any of an element's adds, so an element is a violation only if `isWrong` is true for all of its adds.
 *
 * @param isWrong - Returns whether observing the given add would violate the guarantee being checked.
 * @returns The first add of the violating element, or undefined if there is no violation.
 */
function findUnexplained(
  history: SetHistory,
  read: number,
  isWrong: (add: number) => boolean,
): number | undefined {
  if (!history.hasDuplicates) return undefined;
  const elements = new Int32Array(history.reads[read]!.size);
  history.reads[read]!.copyTo(elements);
  const first = Array.from(elements, (element) => addOf(history, read, element));
  return first.find(
    (add) => add >= 0 && history.nextDuplicate[add]! >= 0 && duplicatesOf(history, add).every(isWrong),
  );
}

/** For each add, records which elements the adding process had previously read from the same set. */
class PastReads {
  readonly #history: SetHistory;
  /**
   * Linked lists of reads, one for each process and set. `#before[operation]` is the index of the preceding read in the
   * list, or -1 at its end. The union of the reads in an add's list is everything that the process had read by then.
   *
   * To keep the lists short, a read is left out if the next read contains all of its elements. If a process reads {a},
   * {b} and {b, c} and then adds, the add's list is {b, c}, {a}.
   */
  readonly #before: Int32Array;

  constructor(history: SetHistory) {
    const { layout, reads } = history;
    this.#history = history;
    this.#before = new Int32Array(reads.length).fill(-1);
    for (const operations of layout.byProcess) {
      const last = new Map<number, number>();
      for (const operation of operations) {
        const before = last.get(layout.key[operation]!) ?? -1;
        const set = reads[operation];
        this.#before[operation] = set === undefined ? before : this.findMissed(operation, operation, before);
        if (set !== undefined) last.set(layout.key[operation]!, operation);
      }
    }
  }

  /**
   * Finds a violation of writes follow reads. Suppose that process P read from a set and then issued `add`. If `read`
   * observed that add, it must also contain every element that P had read.
   *
   * Returns one of P's earlier reads that has an element missing from `read`, or -1 if there is none.
   */
  findMissed(read: number, add: number, from = this.#before[add]!): number {
    const { reads } = this.#history;
    let at = from;
    while (at >= 0 && reads[read]!.findMissing(reads[at]!) < 0) at = this.#before[at]!;
    return at;
  }
}
