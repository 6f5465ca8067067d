import type { Budget } from "../../budget.ts";
import { findOlder } from "../older.ts";
import type { ObservedHistory } from "../observed-history.ts";
import type { Violation } from "../violation.ts";

/**
 * Checks monotonic reads (Terry et al., PDIS 1994): the order in which a process reads the versions of a key must agree
 * with the order in which each process wrote them. A process never returns to a version after reading another (a, b,
 * a), and never reads a version that is older (see `findOlder`) than a write that it has observed.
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
  /** The latest read, or -1 if there is none. */
  last: number;
  /** The first read of each version. */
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
