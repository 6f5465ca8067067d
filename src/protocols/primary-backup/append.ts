import type { Context, NodeId } from "../../runtime/index.ts";
import { resendIndexOf, matchesPrevEntry, replay, store } from "../replicated-log/replication.ts";
import { lastIndex, sendDurably } from "../replicated-log/log.ts";
import { triggersBug } from "../bug.ts";
import { applyUpTo } from "./acknowledge.ts";
import type { Append, AppendReply } from "./messages.ts";
import { adoptEpoch, becomeBackup } from "./roles.ts";
import type { PrimaryBackupState } from "./state.ts";
import { armFailover } from "./timers.ts";

/** Handles the primary's log entries on a backup. */
export function onAppend(state: PrimaryBackupState, from: NodeId, message: Append, ctx: Context): void {
  if (message.epoch < state.epoch && !acceptsEarlierEpoch(state)) {
    ctx.annotate("fenced", `rejects ${ctx.nameOf(from)} of epoch ${message.epoch}`, message.epoch);
    // Reply with round 0, so that this reply cannot confirm any read. The sender may have become primary of the current
    // epoch in the meantime, and would then mistake its old round number for a current one.
    reply(state, from, { ...message, round: 0 }, { epoch: state.epoch, success: false, index: 0 }, ctx);
    return;
  }
  followPrimary(state, from, message, ctx);
  const { log } = state;
  const { epoch, prevIndex, entries, acknowledged } = message;
  if (!matchesPrevEntry(log, message)) {
    reply(state, from, message, { epoch, success: false, index: resendIndexOf(log, message) }, ctx);
    return;
  }
  store(log, message, (index) => rollBack(state, index, ctx), ctx);
  const match = prevIndex + entries.length;
  applyUpTo(state, Math.min(acknowledged, match), ctx);
  reply(state, from, message, { epoch, success: true, index: match }, ctx);
}

/**
 * Returns whether this node accepts entries from an earlier epoch. With fencing, no node does. Without it, a backup
 * follows any primary that it hears from.
 */
function acceptsEarlierEpoch(state: PrimaryBackupState): boolean {
  return state.role === "backup" && (!state.options.fencing || triggersBug(state, "ignore-epoch"));
}

function followPrimary(state: PrimaryBackupState, from: NodeId, { epoch }: Append, ctx: Context): void {
  // A candidate that an operator promoted keeps copying the old primary's log, but does not abandon its takeover. Other
  // nodes may already have promised to follow the candidate instead.
  if (state.promotion !== undefined && epoch === state.epoch) return;
  if (epoch > state.epoch) adoptEpoch(state, epoch, ctx);
  if (state.role === "backup" && state.primary === from) armFailover(state, ctx);
  else becomeBackup(state, from, ctx);
}

/** Rolls back the entries from `index` on. Commands cannot be undone, so the remaining ones are replayed. */
function rollBack(state: PrimaryBackupState, index: number, ctx: Context): void {
  const count = lastIndex(state.log) - index + 1;
  const lost = Math.max(0, state.acknowledged - index + 1);
  const text = `drops ${count === 1 ? "1 entry" : `${count} entries`} from ${index} on`;
  ctx.annotate("truncate", lost > 0 ? `${text}, ${lost} of them acknowledged` : text, lost);
  if (lost === 0) return;
  state.acknowledged = index - 1;
  state.machine = replay(state.log, index - 1);
}

/** Sends an `AppendReply` once everything that it reports is durable. */
function reply(
  state: PrimaryBackupState,
  to: NodeId,
  { round }: Append,
  rest: Pick<AppendReply, "epoch" | "success" | "index">,
  ctx: Context,
): void {
  sendDurably<AppendReply>(state.log, to, { kind: "AppendReply", round, ...rest }, ctx);
}
