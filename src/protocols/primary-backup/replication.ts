import type { Context, NodeId } from "../../runtime/index.ts";
import { batchFrom } from "../replicated-log/replication.ts";
import { lastIndex } from "../replicated-log/log.ts";
import { acknowledge } from "./acknowledge.ts";
import type { Append } from "./messages.ts";
import type { PrimaryBackupState } from "./state.ts";

/**
 * Sends each backup a periodic heartbeat with any entries that it is missing, and may skip backups that have been
 * silent too long.
 */
export function sendHeartbeats(state: PrimaryBackupState, ctx: Context): void {
  ctx.setTimer("heartbeat", state.options.heartbeatIntervalUs);
  ship(state, ctx);
  acknowledge(state, ctx);
}

/** Sends every backup the entries that it has not yet been sent. Backups at the same index share one message. */
export function ship(state: PrimaryBackupState, ctx: Context): void {
  state.round++;
  let message: Append | undefined;
  for (const peer of ctx.peers) {
    const progress = state.progress[peer]!;
    if (message?.prevIndex !== progress.next - 1) message = createAppend(state, progress.next);
    progress.next += message.entries.length;
    ctx.send(peer, message);
  }
}

/** Sends entries to a single lagging backup. */
export function shipTo(state: PrimaryBackupState, peer: NodeId, ctx: Context): void {
  state.round++;
  const progress = state.progress[peer]!;
  const message = createAppend(state, progress.next);
  progress.next += message.entries.length;
  ctx.send(peer, message);
}

function createAppend({ log, epoch, round, acknowledged }: PrimaryBackupState, next: number): Append {
  return { kind: "Append", epoch, round, acknowledged, ...batchFrom(log, next, lastIndex(log)) };
}
