import type { Context, NodeId } from "../../runtime/index.ts";
import { advanceProgress, rewindProgress } from "../replicated-log/replication.ts";
import { lastIndex } from "../replicated-log/log.ts";
import { acknowledge } from "./acknowledge.ts";
import type { AppendReply } from "./messages.ts";
import { serveConfirmedReads } from "./reads.ts";
import { shipTo } from "./replication.ts";
import { adoptEpoch, becomeBackup } from "./roles.ts";
import { NO_NODE, type PrimaryBackupState } from "./state.ts";

/** Handles a backup's reply on the primary. */
export function onAppendReply(
  state: PrimaryBackupState,
  from: NodeId,
  message: AppendReply,
  ctx: Context,
): void {
  if (message.epoch > state.epoch) {
    adoptEpoch(state, message.epoch, ctx);
    becomeBackup(state, NO_NODE, ctx);
    return;
  }
  if (state.role !== "primary" || message.epoch < state.epoch) return;
  const progress = state.progress[from]!;
  progress.heardUs = ctx.intervalStart();
  progress.obeyedRound = Math.max(progress.obeyedRound, message.round);
  if (message.success) advanceProgress(progress, message.index);
  else if (message.index > 0 && rewindProgress(progress, message.round, message.index, state.round + 1))
    shipTo(state, from, ctx);
  acknowledge(state, ctx);
  serveConfirmedReads(state, ctx);
  if (message.success && progress.next <= lastIndex(state.log)) shipTo(state, from, ctx);
}
