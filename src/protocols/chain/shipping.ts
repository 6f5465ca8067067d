import type { Context } from "../../runtime/index.ts";
import { batchFrom } from "../replicated-log/replication.ts";
import { NO_NODE, predecessorOf, successorOf } from "./configuration.ts";
import type { Update, UpdateReply } from "./messages.ts";
import type { ServerState } from "./state.ts";

/**
 * Sends the successor the durable entries that it has not yet been sent.
 *
 * Only durable entries are forwarded, so a server that restarts in the same position still has everything that its
 * successors have.
 *
 * A server that has just joined forwards nothing until it has caught up. Its log may still hold stale entries that will
 * be truncated, and its successor must not treat those as matching.
 */
export function ship(state: ServerState, ctx: Context): void {
  const successor = successorOf(state.configuration, state.self);
  if (successor === NO_NODE || !state.isCurrent) return;
  const { log, progress } = state;
  state.round++;
  const batch = batchFrom(log, Math.min(progress.next, log.durable + 1), log.durable);
  progress.next = batch.prevIndex + batch.entries.length + 1;
  ctx.send<Update>(successor, {
    kind: "Update",
    configuration: state.configuration.number,
    round: state.round,
    lastIndex: log.durable,
    ...batch,
  });
}

/**
 * Sends the predecessor two log indexes: the last entry from the predecessor that is durable on this server, and the
 * last entry that the tail has processed.
 */
export function replyToPredecessor(state: ServerState, round: number, ctx: Context): void {
  const predecessor = predecessorOf(state.configuration, state.self);
  if (predecessor === NO_NODE) return;
  ctx.send<UpdateReply>(predecessor, {
    kind: "UpdateReply",
    configuration: state.configuration.number,
    round,
    success: true,
    index: Math.min(state.matched, state.log.durable),
    acknowledged: Math.min(state.acknowledged, state.matched),
  });
}
