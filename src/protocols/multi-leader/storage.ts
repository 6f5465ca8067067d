import type { Context, NodeId } from "../../runtime/index.ts";
import type { AnyMessage } from "./messages.ts";
import type { MultiLeaderState, Storage } from "./state.ts";

/**
 * Creates the storage state.
 *
 * Outgoing messages wait for an fsync that covers all earlier writes. Otherwise a crash could lose an acknowledged
 * update, or cause a sequence number that peers have seen to be reused. At most one fsync is in flight.
 */
export function createStorage(): Storage {
  return { issued: 0, completed: 0, isDirty: false, outbox: [] };
}

export function sendDurably(state: MultiLeaderState, to: NodeId, message: AnyMessage, ctx: Context): void {
  const { storage } = state;
  const sync = storage.isDirty ? storage.issued + 1 : storage.issued;
  if (sync <= storage.completed) ctx.send(to, message);
  else storage.outbox.push({ sync, to, message });
}

/** Starts an fsync if there are new writes. If one is already in flight, the next fsync covers them. */
export function syncWrites({ storage }: MultiLeaderState, ctx: Context): void {
  if (!storage.isDirty || storage.issued !== storage.completed) return;
  storage.isDirty = false;
  storage.issued++;
  ctx.disk.sync(storage.issued);
}

export function onSyncCompleted(state: MultiLeaderState, sync: number, ctx: Context): void {
  const { storage } = state;
  storage.completed = sync;
  const due = storage.outbox.filter((one) => one.sync <= sync);
  storage.outbox = storage.outbox.filter((one) => one.sync > sync);
  for (const { to, message } of due) ctx.send(to, message);
  syncWrites(state, ctx);
}
