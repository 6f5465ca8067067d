import type { Context, NodeId } from "../../runtime/index.ts";
import {
  advanceProgress,
  resendIndexOf,
  matchesPrevEntry,
  rewindProgress,
  replay,
  store,
} from "../replicated-log/replication.ts";
import { truncateFrom, entryAt, lastIndex } from "../replicated-log/log.ts";
import { executeOnce } from "../state-machine.ts";
import { respondToClients } from "./requests.ts";
import { predecessorOf, successorOf } from "./configuration.ts";
import { sendHeartbeat, writeMember } from "./membership.ts";
import type { Update, UpdateReply } from "./messages.ts";
import { replyToPredecessor, ship } from "./shipping.ts";
import type { ServerState } from "./state.ts";

/**
 * Stores updates from the predecessor, in order (§3). A message from another configuration is ignored. The predecessor
 * resends it once both servers have the same configuration.
 */
export function onUpdate(state: ServerState, from: NodeId, message: Update, ctx: Context): void {
  const { configuration, log } = state;
  if (message.configuration > configuration.number) sendHeartbeat(state, ctx);
  if (message.configuration !== configuration.number || from !== predecessorOf(configuration, state.self))
    return;
  if (!matchesPrevEntry(log, message)) {
    ctx.send<UpdateReply>(from, {
      kind: "UpdateReply",
      configuration: configuration.number,
      round: message.round,
      success: false,
      index: resendIndexOf(log, message),
      acknowledged: 0,
    });
    return;
  }
  store(log, message, (index) => rollBack(state, index), ctx);
  state.matched = Math.max(state.matched, message.prevIndex + message.entries.length);
  catchUp(state, message, ctx);
  if (log.durable >= state.matched) replyToPredecessor(state, message.round, ctx);
}

/**
 * Helps a server that has just joined the chain to catch up with its predecessor (§3, extending a chain). It does two
 * things:
 * - It records the predecessor's last log index as the catch-up target. The predecessor was the tail before the join,
 *   so it may have acknowledged all of those updates to clients.
 * - It truncates any entries in this server's log beyond the end of the predecessor's log, because they are stale.
 */
function catchUp(state: ServerState, message: Update, ctx: Context): void {
  if (state.isCurrent) return;
  if (state.catchUpIndex < 0) state.catchUpIndex = message.lastIndex;
  if (state.matched < message.lastIndex || lastIndex(state.log) <= message.lastIndex) return;
  rollBack(state, message.lastIndex + 1);
  truncateFrom(state.log, message.lastIndex + 1, ctx);
}

/** Rolls back the entries from `index` on. Commands cannot be undone, so the remaining ones are replayed. */
function rollBack(state: ServerState, index: number): void {
  state.matched = Math.min(state.matched, index - 1);
  if (state.applied < index) return;
  state.applied = index - 1;
  state.acknowledged = Math.min(state.acknowledged, index - 1);
  state.machine = replay(state.log, index - 1);
}

/**
 * Executes and forwards the updates that have become durable, then responds to clients or acknowledges to the
 * predecessor.
 */
export function onDurable(state: ServerState, sync: number, ctx: Context): void {
  const { log } = state;
  const before = state.applied;
  while (state.applied < log.durable) {
    state.applied++;
    executeOnce(state.machine, entryAt(log, state.applied)!.command!);
  }
  const hasCaughtUp = markCaughtUp(state, sync, ctx);
  if (state.applied > before || hasCaughtUp) ship(state, ctx);
  respondToClients(state, ctx);
  replyToPredecessor(state, 0, ctx);
}

/**
 * Marks the server as caught up once it has reached `catchUpIndex`, and returns whether this just happened. The flag is
 * persisted first so that it survives a crash.
 */
function markCaughtUp(state: ServerState, sync: number, ctx: Context): boolean {
  if (state.isCurrent) return false;
  if (state.caughtUpSync > 0) state.isCurrent = sync >= state.caughtUpSync;
  else if (hasReachedCatchUpIndex(state)) {
    state.caughtUpSync = state.log.issued + 1;
    writeMember(state, ctx);
  }
  return state.isCurrent;
}

/**
 * Returns whether a server that has just joined has copied its predecessor's log. Both of these must hold:
 * - The entries that the predecessor had at the join (up to `catchUpIndex`) are durable here.
 * - Every local entry is known to match the predecessor's log, so no stale entries remain from before a crash.
 */
function hasReachedCatchUpIndex({ catchUpIndex, matched, log }: ServerState): boolean {
  return catchUpIndex >= 0 && Math.min(matched, log.durable) >= catchUpIndex && lastIndex(log) <= matched;
}

/**
 * Handles the successor's reply (§3). Advances `acknowledged` past the updates that the tail has processed, and passes
 * that acknowledgment up the chain.
 */
export function onUpdateReply(state: ServerState, from: NodeId, message: UpdateReply, ctx: Context): void {
  const { configuration, progress } = state;
  if (message.configuration !== configuration.number || from !== successorOf(configuration, state.self))
    return;
  if (message.success) {
    advanceProgress(progress, message.index);
    if (progress.next <= state.log.durable) ship(state, ctx);
  } else if (rewindProgress(progress, message.round, message.index, state.round + 1)) ship(state, ctx);
  if (message.acknowledged <= state.acknowledged) return;
  state.acknowledged = message.acknowledged;
  replyToPredecessor(state, 0, ctx);
}
