import type { Distribution } from "../../kernel/index.ts";
import type { Context } from "../program/program.ts";

/**
 * Syncs of a node's disk, one at a time: writes issued while one is under way go together into the next (group commit).
 * 0 ≤ completed ≤ issued ≤ completed + 1. Part of a program's state: plain data.
 */
export interface SyncQueue {
  /** Numbers of the last sync issued and of the last one completed. */
  issued: number;
  completed: number;
  /** Writes were issued since the last sync was. */
  isDirty: boolean;
}

/** The number of the sync that covers everything written so far. */
export function coveringSync({ issued, isDirty }: SyncQueue): number {
  return isDirty ? issued + 1 : issued;
}

/**
 * Makes what was written durable, unless nothing was written or a sync is under way: then `onDisk` calls this again.
 * True when it has issued a sync.
 */
export function syncNext(queue: SyncQueue, ctx: Context, latency?: Distribution): boolean {
  if (!queue.isDirty || queue.issued !== queue.completed) return false;
  queue.isDirty = false;
  queue.issued++;
  ctx.disk.sync(queue.issued, latency);
  return true;
}

/** The same for a program that keeps a list of what follows from its writes: steps, or numbers of transactions. */
export interface SyncedSteps<T> {
  /** To follow from the next sync, and from the one under way. */
  unsynced: T[];
  syncing: T[];
}

/** `step` follows from what was written last. `tokenOf` names the sync after the steps that it covers. */
export function followSync<T>(
  queue: SyncedSteps<T>,
  step: T,
  ctx: Context,
  tokenOf: (steps: readonly T[]) => number,
): void {
  queue.unsynced.push(step);
  if (queue.syncing.length === 0) syncSteps(queue, ctx, tokenOf);
}

/** The sync under way has completed: the steps that follow from it, in order. */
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
