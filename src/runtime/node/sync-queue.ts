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
 * Issues a sync if there are unsynced writes and no sync is in flight. If one is in flight, `onDisk` must call this
 * again. Returns true if it issued a sync.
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
 * Defers the item `step` until all writes so far are durable, and issues a sync if none is in flight.
 *
 * @param tokenOf - Given the items that a sync covers, returns the number that identifies the sync in `onDisk`.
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
 * Returns, in order, the deferred items whose writes the sync that has just completed made durable. Issues the next
 * sync if more items are waiting.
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
