import type { Distribution } from "../../kernel/index.ts";
import type { Context } from "../program/program.ts";

/**
 * Serializes the syncs of a node's disk. Writes issued while a sync is in flight are batched into the next one (group
 * commit). This is plain data that belongs to a program's state.
 *
 * Invariant: 0 ≤ completed ≤ issued ≤ completed + 1.
 */
export interface SyncQueue {
  /** The sequence numbers of the last sync issued and the last one completed. */
  issued: number;
  completed: number;
  /** Whether writes were issued after the last sync. */
  isDirty: boolean;
}

/** Returns the sequence number of the sync that covers all writes so far. */
export function coveringSync({ issued, isDirty }: SyncQueue): number {
  return isDirty ? issued + 1 : issued;
}

/**
 * Issues a sync if there are unsynced writes and no sync is in flight, and returns true if it did. The program must
 * also call this from its `onDisk` handler, to sync the writes that it made while the previous sync was in flight.
 */
export function syncNext(queue: SyncQueue, ctx: Context, latency?: Distribution): boolean {
  if (!queue.isDirty || queue.issued !== queue.completed) return false;
  queue.isDirty = false;
  queue.issued++;
  ctx.disk.sync(queue.issued, latency);
  return true;
}

/**
 * Group commit for a program that defers work until its writes are durable. Each deferred item, such as an action or a
 * transaction ID, is called a step.
 */
export interface SyncedSteps<T> {
  /**
   * The deferred items (steps) that wait for their writes to become durable. Those in `syncing` wait for the sync in
   * flight, and those in `unsynced` wait for the next sync.
   */
  unsynced: T[];
  syncing: T[];
}

/**
 * Queues a piece of work (`step`) until all writes so far are durable, and issues a sync if none is in flight.
 * `takeSynced` later returns the work.
 *
 * @param tokenOf - Chooses the token for a sync, given the batch of work that is waiting for it. The token is passed to
 *   the program's `onDisk` handler when the sync completes.
 */
export function queueUntilSynced<T>(
  queue: SyncedSteps<T>,
  step: T,
  ctx: Context,
  tokenOf: (steps: readonly T[]) => number,
): void {
  queue.unsynced.push(step);
  if (queue.syncing.length === 0) syncSteps(queue, ctx, tokenOf);
}

/**
 * Call this when a sync completes. Returns the work that was waiting for that sync, in the order in which it was
 * queued. Issues the next sync if more work is waiting.
 */
export function takeSynced<T>(
  queue: SyncedSteps<T>,
  ctx: Context,
  tokenOf: (steps: readonly T[]) => number,
): readonly T[] {
  const done = queue.syncing;
  queue.syncing = [];
  syncSteps(queue, ctx, tokenOf);
  return done;
}

function syncSteps<T>(queue: SyncedSteps<T>, ctx: Context, tokenOf: (steps: readonly T[]) => number): void {
  if (queue.unsynced.length === 0) return;
  queue.syncing = queue.unsynced;
  queue.unsynced = [];
  ctx.disk.sync(tokenOf(queue.syncing));
}
