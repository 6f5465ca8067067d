import {
  countLeading,
  createAppendList,
  pushTo,
  truncate,
  valueAt,
  valuesOf,
  type AppendList,
} from "../../base/index.ts";
import type { ClientRequest, NodeId } from "../../runtime/index.ts";

/** An immutable log entry, shared by all nodes that hold it. */
export interface Entry {
  readonly term: number;
  /** The state machine command, or null for a new leader's no-op (§8). */
  readonly command: ClientRequest | null;
  /** The client that sent the command. The leader of `term` responds to it. */
  readonly client: NodeId;
}

/**
 * The replicated log. Indexes start at 1, as in the paper. Every log is preceded by index 0 with term 0.
 *
 * Terms never decrease along the log, because a leader appends only entries of its own term. The entries of a term can
 * therefore be found by binary search.
 */
export interface Log {
  readonly entries: AppendList<Entry>;
  /** Index and term of the last entry replaced by a log snapshot (thesis §5.1), or 0 without a snapshot. */
  readonly baseIndex: number;
  readonly baseTerm: number;
  /** The number of truncations since the node started, and the first index removed by the latest one. */
  truncations: number;
  truncatedFrom: number;
}

export function createLog(entries: AppendList<Entry> = createAppendList()): Log {
  return { entries, baseIndex: 0, baseTerm: 0, truncations: 0, truncatedFrom: 0 };
}

export function firstIndex(log: Log): number {
  return log.baseIndex + 1;
}

export function lastIndex(log: Log): number {
  return log.baseIndex + log.entries.length;
}

export function lastTerm(log: Log): number {
  return termAt(log, lastIndex(log));
}

export function entryAt(log: Log, index: number): Entry | undefined {
  return valueAt(log.entries, index - log.baseIndex - 1);
}

/** Returns the term of the entry at `index`, or −1 if `index` is past the end of the log. */
export function termAt(log: Log, index: number): number {
  if (index === log.baseIndex) return log.baseTerm;
  return entryAt(log, index)?.term ?? -1;
}

/** Returns up to `count` entries, starting at `index`. */
export function entriesFrom(log: Log, index: number, count: number): readonly Entry[] {
  const start = index - log.baseIndex - 1;
  return valuesOf(log.entries, start, start + count);
}

export function appendTo(log: Log, entry: Entry): void {
  pushTo(log.entries, entry);
}

/** Removes the entry at `index` and all that follow it. */
export function truncateFrom(log: Log, index: number): void {
  truncate(log.entries, index - log.baseIndex - 1);
  log.truncations++;
  log.truncatedFrom = index;
}

/** Returns the index of the first entry whose term is at least `term`, or the last index plus 1 if there is none. */
export function firstIndexOfTerm(log: Log, term: number): number {
  const first = firstIndex(log);
  return first + countLeading(lastIndex(log) + 1 - first, (at) => termAt(log, first + at) < term);
}

/**
 * Returns whether another log is at least as up-to-date as this one: its last term is later, or is the same and the log
 * is no shorter (§5.4.1).
 */
export function isUpToDate(log: Log, otherLastTerm: number, otherLastIndex: number): boolean {
  const term = lastTerm(log);
  return otherLastTerm > term || (otherLastTerm === term && otherLastIndex >= lastIndex(log));
}
