import type { Budget } from "../../budget.ts";
import { findOlder } from "../versions.ts";
import type { ObservedHistory } from "../observed-history.ts";
import type { Violation } from "../violation.ts";

/**
 * Checks monotonic reads (Terry et al., PDIS 1994): a process's successive reads of a key must never go back in time.
 * Two patterns are violations:
 *
 * - A process reads the value of write a, then that of write b, and then that of write a again.
 * - A process observes a write w and later reads a provably older value, such as the initial value or a value that w's
 *   writer wrote before w (see `findOlder`).
 */
export function findMonotonicReadsViolation(history: ObservedHistory, budget: Budget): Violation | undefined {
  for (const operations of history.layout.byProcess) {
    const keys = new Map<number, SeenOfKey>();
    for (const read of operations) {
      if (history.reads[read]! < 0) continue;
      const key = history.layout.key[read]!;
      const seen = keys.get(key) ?? { last: -1, readers: new Map<number, number>(), newest: new Map() };
      keys.set(key, seen);
      const violation = findRevisitedVersion(history, read, seen) ?? findOlderRead(history, read, seen);
      if (violation !== undefined) return violation;
      remember(history, read, seen);
      if (!budget.spend(1 + seen.newest.size)) return undefined;
    }
  }
  return undefined;
}

/** One process's reads of one key. */
interface SeenOfKey {
  /** The process's latest read of the key, or -1 if there is none. */
  last: number;
  /**
   * For each value that the process has read from the key, its first read of that value. Values are identified by
   * version ID, which distinguishes equal values from different writes.
   */
  readonly readers: Map<number, number>;
  /**
   * For each writing process, the latest of its writes that was observed and the first read that observed it. `rank` is
   * the write's position among that process's writes to the key.
   */
  readonly newest: Map<number, { readonly rank: number; readonly read: number }>;
}

function remember({ versions, reads }: ObservedHistory, read: number, seen: SeenOfKey): void {
  const version = reads[read]!;
  seen.last = read;
  if (!seen.readers.has(version)) seen.readers.set(version, read);
  for (const { process, newest } of versions.spansOf(version)) {
    if (newest > (seen.newest.get(process)?.rank ?? -1)) seen.newest.set(process, { rank: newest, read });
  }
}

function findRevisitedVersion(
  { reads }: ObservedHistory,
  read: number,
  { last, readers }: SeenOfKey,
): Violation | undefined {
  const first = readers.get(reads[read]!);
  if (first === undefined || reads[last] === reads[read]) return undefined;
  return {
    pattern: "monotonic-reads",
    operations: [first, last, read],
    arrows: [],
    explain: (name) =>
      `One process observed ${name(first)}, then ${name(last)}, then ${name(read)} again. Whichever value was written first, one of these reads went back to an older value.`,
  };
}

function findOlderRead(history: ObservedHistory, read: number, { newest }: SeenOfKey): Violation | undefined {
  for (const [process, { rank, read: before }] of newest) {
    const write = findOlder(history, read, process, rank);
    if (write === undefined) continue;
    return {
      pattern: "monotonic-reads",
      operations: [write, before, read],
      arrows: [],
      explain: (name) =>
        `After ${name(before)}, the same process observed ${name(read)}, which is older than ${name(write)}.`,
    };
  }
  return undefined;
}

/**
 * Checks read your writes (Terry et al., PDIS 1994). After writing w, a process must not read a value of that key that
 * is older than w (see `findOlder`). It must also not read a value that it had read before writing w, because w follows
 * that value in its own view.
 */
export function findReadYourWritesViolation(history: ObservedHistory, budget: Budget): Violation | undefined {
  const { layout, versions, reads } = history;
  for (const operations of layout.byProcess) {
    const firstReads = new Map<number, number>();
    for (const read of operations) {
      if (reads[read]! < 0) continue;
      const violation = findOlderThanOwn(history, read) ?? findReadBefore(history, read, firstReads);
      if (violation !== undefined) return violation;
      const base = versions.baseOf(reads[read]!);
      if (base >= 0 && !firstReads.has(base)) firstReads.set(base, read);
      if (!budget.spend(1)) return undefined;
    }
  }
  return undefined;
}

function findOlderThanOwn(history: ObservedHistory, read: number): Violation | undefined {
  const write = findOlder(history, read, history.layout.process[read]!, newestOwn(history, read));
  if (write === undefined) return undefined;
  return {
    pattern: "read-your-writes",
    operations: [write, read],
    arrows: [],
    explain: (name) =>
      `A process missed its own write: ${name(write)} was followed by ${name(read)}, which returned an older value.`,
  };
}

/**
 * Detects a process that reads a value, writes to the key, and then reads the old value again. For example: read "a",
 * put "b", read "a".
 *
 * The old value may have gained appends in the meantime. For example, this is also a violation: read "a", put "b", read
 * "ac", where another process appended "c".
 *
 * @param firstReads - For each put, the process's first read of a value that came from that put.
 */
function findReadBefore(
  history: ObservedHistory,
  read: number,
  firstReads: ReadonlyMap<number, number>,
): Violation | undefined {
  const { layout, versions, reads } = history;
  const version = reads[read]!;
  const first = firstReads.get(versions.baseOf(version));
  if (first === undefined) return undefined;
  const process = layout.process[read]!;
  const rank = versions.newestMissing(version, process, newestOwn(history, read));
  const write = layout.writesOf(process, layout.key[read]!)[rank];
  // A violation requires this sequence in one process: the read `first`, then the write `write`, then the current read,
  // which misses that write. `first` and `write` can be the same operation, because a cas reads and then writes.
  if (write === undefined || layout.position[write]! < layout.position[first]!) return undefined;
  return {
    pattern: "read-your-writes",
    operations: first === write ? [write, read] : [first, write, read],
    arrows: [],
    explain: (name) =>
      first === write
        ? `${name(write)} overwrote a value, and then the same process observed ${name(read)}, the overwritten value.`
        : `After ${name(first)}, the same process issued ${name(write)} and then observed ${name(read)}, which predates that write.`,
  };
}

/**
 * Finds the last write to the same key that the process issued before the given read. Returns the write's index among
 * that process's writes to the key, or -1 if there is none.
 */
function newestOwn({ layout }: ObservedHistory, read: number): number {
  return layout.rankWithin(layout.process[read]!, layout.key[read]!, layout.position[read]!);
}
