import type { Context, NodeId } from "../../runtime/index.ts";
import { otherVotersOf } from "./configuration.ts";
import { entriesFrom, lastIndex, termAt, type Entry } from "./log.ts";
import type { AppendEntries } from "./messages.ts";
import { beginRound } from "./rounds.ts";
import type { RaftState } from "./state.ts";
import { setTimer } from "./timers.ts";

const NO_ENTRIES: readonly Entry[] = [];

/** Sends each follower a periodic heartbeat with any entries that it is missing (§5.2). */
export function sendHeartbeats(state: RaftState, ctx: Context): void {
  setTimer(state, "heartbeat", state.options.heartbeatIntervalUs, ctx);
  for (const peer of otherVotersOf(ctx)) state.progress[peer]!.isWaiting = false;
  sendRound(state, ctx);
}

/** Sends a round of heartbeats immediately, to confirm leadership (thesis §6.4). */
export function sendRound(state: RaftState, ctx: Context): void {
  beginRound(state, ctx);
  sendToAll(state, true, ctx);
}

/** Sends new entries to every follower that has no probe in flight. */
export function sendEntries(state: RaftState, ctx: Context): void {
  sendToAll(state, false, ctx);
}

/**
 * Sends AppendEntries to the followers. Followers at the same index share one message. A follower with a probe in
 * flight is skipped, except in a heartbeat round (`isRound`), when it gets an empty message.
 */
function sendToAll(state: RaftState, isRound: boolean, ctx: Context): void {
  let message: AppendEntries | undefined;
  for (const peer of otherVotersOf(ctx)) {
    const { isWaiting, nextIndex } = state.progress[peer]!;
    if (isWaiting) {
      if (isRound) ctx.send(peer, createAppendEntries(state, nextIndex, 0));
      continue;
    }
    if (message === undefined || message.prevLogIndex !== nextIndex - 1)
      message = createAppendEntries(state, nextIndex, state.options.maxBatch);
    sendTo(state, peer, message, ctx);
  }
}

/** Sends the next entries to one follower. */
export function sendEntriesTo(state: RaftState, peer: NodeId, ctx: Context): void {
  const { isWaiting, nextIndex } = state.progress[peer]!;
  if (!isWaiting) sendTo(state, peer, createAppendEntries(state, nextIndex, state.options.maxBatch), ctx);
}

/**
 * Sends AppendEntries to a follower. Once the logs match, entries are pipelined without waiting for replies (thesis
 * §10.2.1). If a message is lost, the next one fails its consistency check and the leader backs up.
 */
function sendTo(state: RaftState, peer: NodeId, message: AppendEntries, ctx: Context): void {
  const progress = state.progress[peer]!;
  if (progress.isProbing) progress.isWaiting = true;
  else progress.nextIndex += message.entries.length;
  ctx.send(peer, message);
}

function createAppendEntries(state: RaftState, nextIndex: number, count: number): AppendEntries {
  const { log } = state;
  const isEmpty = count === 0 || nextIndex > lastIndex(log);
  if (!isEmpty && nextIndex + count <= lastIndex(log)) state.observed.hasLimitedBatch = true;
  return {
    kind: "AppendEntries",
    term: state.currentTerm,
    prevLogIndex: nextIndex - 1,
    prevLogTerm: termAt(log, nextIndex - 1),
    entries: isEmpty ? NO_ENTRIES : entriesFrom(log, nextIndex, count),
    leaderCommit: state.commitIndex,
    round: state.readState.round,
  };
}
