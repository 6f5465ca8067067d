import { clone } from "../../base/index.ts";
import type { Context } from "../../runtime/index.ts";
import { createSessionStore, executeOnce, type SessionStore } from "../state-machine.ts";
import {
  append,
  truncateFrom,
  entriesFrom,
  entryAt,
  epochAt,
  lastIndex,
  type DurableLog,
  type Entry,
} from "./log.ts";

/**
 * A batch of entries for log replication, identified by the entry that precedes it.
 *
 * Batches are pipelined without waiting for replies. If one is lost, the next fails the consistency check, and the
 * receiver reports the index to resend from.
 */
export interface Batch {
  readonly prevIndex: number;
  readonly prevEpoch: number;
  readonly entries: readonly Entry[];
}

/** The sender's view of one receiver's log. Invariant: 0 ≤ match < next ≤ lastIndex + 1. */
export interface ReplicationProgress {
  /** The last index that matches the sender's log and is durable. */
  match: number;
  /** The next index to send. */
  next: number;
  /**
   * The sequence number of the first batch in the latest resend. When the receiver rejects a batch, the sender goes
   * back and resends from the missing entry. Rejections of batches sent before that resend are out of date and are
   * ignored.
   */
  rewindRound: number;
}

const MAX_BATCH_ENTRIES = 64;

/** Returns the entries from `next` through `last`, limited to one message. */
export function batchFrom(log: DurableLog, next: number, last: number): Batch {
  const count = Math.min(MAX_BATCH_ENTRIES, last - next + 1);
  return {
    prevIndex: next - 1,
    prevEpoch: epochAt(log, next - 1),
    entries: count <= 0 ? [] : entriesFrom(log, next, count),
  };
}

export function advanceProgress(progress: ReplicationProgress, index: number): void {
  progress.match = Math.max(progress.match, index);
  progress.next = Math.max(progress.next, progress.match + 1);
}

/**
 * Handles a rejected batch by moving the send position back to `index`, the entry that the receiver asked for. If
 * needed, it also lowers the last index known to match (`progress.match`), because the receiver may have dropped
 * entries to follow another leader.
 *
 * @param round - The sequence number of the rejected batch.
 * @param nextRound - The sequence number that the caller will give to the resent batch.
 * @returns True if the caller should resend from `index`. False if the rejection is out of date, because the sender has
 *   started a resend since it sent that batch. In that case nothing changes.
 */
export function rewindProgress(
  progress: ReplicationProgress,
  round: number,
  index: number,
  nextRound: number,
): boolean {
  if (round < progress.rewindRound) return false;
  progress.match = Math.min(progress.match, index - 1);
  progress.next = index;
  progress.rewindRound = nextRound;
  return true;
}

export function matchesPrevEntry(log: DurableLog, { prevIndex, prevEpoch }: Batch): boolean {
  return epochAt(log, prevIndex) === prevEpoch;
}

/**
 * Called by a receiver that rejects a batch. Returns the index from which the sender should resend:
 * - If the receiver's log ends before `prevIndex`, the index just past its end.
 * - Otherwise, the receiver's entry at `prevIndex` is from a different epoch than the sender's. The result is the first
 *   index of that epoch in the receiver's log.
 */
export function resendIndexOf(log: DurableLog, { prevIndex }: Batch): number {
  if (prevIndex > lastIndex(log)) return lastIndex(log) + 1;
  const epoch = epochAt(log, prevIndex);
  let index = prevIndex;
  while (index > 1 && epochAt(log, index - 1) === epoch) index--;
  return index;
}

/**
 * Stores a batch. An existing entry with a different epoch is removed together with all entries after it. `onTruncate`
 * is called just before that truncation.
 */
export function store(
  log: DurableLog,
  { prevIndex, entries }: Batch,
  onTruncate: (index: number) => void,
  ctx: Context,
): void {
  for (let offset = 0; offset < entries.length; offset++) {
    const entry = entries[offset]!;
    const index = prevIndex + 1 + offset;
    const existingEpoch = epochAt(log, index);
    if (existingEpoch === entry.epoch) continue;
    if (existingEpoch >= 0) {
      onTruncate(index);
      truncateFrom(log, index, ctx);
    }
    append(log, entry, ctx);
  }
}

/** Returns the state machine that results from executing the first `count` entries. */
export function replay(log: DurableLog, count: number): SessionStore {
  const { fold } = log.entries;
  const machine = fold === undefined ? createSessionStore() : clone(fold.result as SessionStore);
  for (let index = (fold?.count ?? 0) + 1; index <= count; index++) {
    const { command } = entryAt(log, index)!;
    if (command !== null) executeOnce(machine, command);
  }
  return machine;
}
