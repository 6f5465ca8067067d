import type { Context, NodeId } from "../../runtime/index.ts";
import { triggersBug } from "../bug.ts";
import { advanceCommitIndex } from "./commit.ts";
import { firstIndexOfTerm, lastIndex, termAt } from "./log.ts";
import type { AppendEntriesReply } from "./messages.ts";
import { beginReadRound } from "./reads.ts";
import { sendEntriesTo } from "./replication.ts";
import { becomeFollower } from "./roles.ts";
import { confirmRounds } from "./rounds.ts";
import { NO_NODE, type Progress, type RaftState } from "./state.ts";
import { syncWrites } from "./storage.ts";
import { finishTransfer } from "./transfer.ts";

/** Handles a follower's reply to AppendEntries on the leader. */
export function onAppendEntriesReply(
  state: RaftState,
  from: NodeId,
  message: AppendEntriesReply,
  ctx: Context,
): void {
  if (message.term > state.currentTerm) {
    becomeFollower(state, message.term, NO_NODE, ctx);
    syncWrites(state, ctx);
    return;
  }
  if (state.role !== "leader" || message.term < state.currentTerm) return;
  const progress = state.progress[from]!;
  progress.isActive = true;
  if (message.success) onAccepted(state, from, progress, message, ctx);
  else if (isFresh(progress, message)) decreaseNextIndex(state, from, progress, message, ctx);
  if (message.round > progress.ackedRound) {
    progress.ackedRound = message.round;
    confirmRounds(state, ctx);
  }
  beginReadRound(state, ctx);
}

function onAccepted(
  state: RaftState,
  from: NodeId,
  progress: Progress,
  message: AppendEntriesReply,
  ctx: Context,
): void {
  const isTooHigh =
    progress.nextIndex - 1 !== message.matchIndex && triggersBug(state, "match-index-too-high");
  const matchIndex = isTooHigh ? progress.nextIndex - 1 : message.matchIndex;
  progress.isProbing = false;
  progress.isWaiting = false;
  if (matchIndex > progress.matchIndex) {
    progress.matchIndex = matchIndex;
    if (progress.nextIndex <= matchIndex) progress.nextIndex = matchIndex + 1;
    advanceCommitIndex(state, ctx);
    if (state.transferTo === from) finishTransfer(state, ctx);
  }
  if (progress.nextIndex <= lastIndex(state.log)) sendEntriesTo(state, from, ctx);
}

/**
 * Returns whether a rejection is still relevant. It is stale if it answers an earlier probe or concerns an index that
 * is known to match.
 */
function isFresh(
  { isProbing, matchIndex, nextIndex }: Progress,
  { prevLogIndex }: AppendEntriesReply,
): boolean {
  if (prevLogIndex <= matchIndex) return false;
  return isProbing ? prevLogIndex === nextIndex - 1 : prevLogIndex < nextIndex;
}

/**
 * Lowers `nextIndex` after a rejection (§5.3). If the leader's log has the conflicting term, `nextIndex` moves to just
 * past the leader's last entry of that term. Otherwise it moves to the follower's first index of that term. It always
 * stays above `matchIndex`.
 */
function decreaseNextIndex(
  state: RaftState,
  from: NodeId,
  progress: Progress,
  { conflictTerm, conflictIndex }: AppendEntriesReply,
  ctx: Context,
): void {
  let nextIndex = conflictIndex;
  if (conflictTerm > 0) {
    const afterTerm = firstIndexOfTerm(state.log, conflictTerm + 1);
    if (termAt(state.log, afterTerm - 1) === conflictTerm) nextIndex = afterTerm;
  }
  progress.nextIndex = Math.max(progress.matchIndex + 1, Math.min(nextIndex, progress.nextIndex));
  progress.isProbing = true;
  progress.isWaiting = false;
  sendEntriesTo(state, from, ctx);
}
