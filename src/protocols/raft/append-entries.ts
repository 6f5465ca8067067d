import { coveringSync, type Context, type NodeId } from "../../runtime/index.ts";
import { triggersBug } from "../bug.ts";
import { commitUpTo } from "./commit.ts";
import { firstIndexOfTerm, lastIndex, termAt } from "./log.ts";
import type { AppendEntries, AppendEntriesReply } from "./messages.ts";
import { becomeFollower } from "./roles.ts";
import type { RaftState } from "./state.ts";
import { sendAfter, syncWrites, writeTruncation, writeEntry } from "./storage.ts";
import { resetElectionTimer } from "./timers.ts";

/** Handles the AppendEntries RPC on a follower (Figure 2). */
export function onAppendEntries(state: RaftState, from: NodeId, message: AppendEntries, ctx: Context): void {
  if (message.term < state.currentTerm) {
    // Reply with heartbeat round 0, which confirms no reads. The sender may since have become leader of the current
    // term, and would otherwise mistake the old round number for a current one.
    reject(state, from, { ...message, round: 0 }, 0, 0, ctx);
    return;
  }
  recordLeaderContact(state, from, message.term, ctx);
  const { log } = state;
  const { prevLogIndex, prevLogTerm } = message;
  const term = termAt(log, prevLogIndex);
  if (term !== prevLogTerm) {
    // Report the conflicting term, so that the leader can back up a whole term at a time (§5.3).
    const isShort = term < 0;
    const conflictIndex = isShort ? lastIndex(log) + 1 : firstIndexOfTerm(log, term);
    syncWrites(state, ctx);
    reject(state, from, message, isShort ? 0 : term, conflictIndex, ctx);
    return;
  }
  storeEntries(state, message, ctx);
  const matchIndex = prevLogIndex + message.entries.length;
  if (message.leaderCommit > state.commitIndex) {
    const index = Math.min(message.leaderCommit, matchIndex);
    if (index > state.commitIndex) commitUpTo(state, index, ctx);
  }
  syncWrites(state, ctx);
  acknowledge(state, from, message, matchIndex, ctx);
}

/** Records contact from the leader of the current or a later term (§5.2). */
function recordLeaderContact(state: RaftState, from: NodeId, term: number, ctx: Context): void {
  if (term > state.currentTerm || state.role !== "follower") becomeFollower(state, term, from, ctx);
  if (state.leaderId !== from || state.heardTerm !== term) {
    state.leaderId = from;
    state.heardTerm = term;
    ctx.annotate("leader-heard", `learns that ${ctx.nameOf(from)} leads term ${term}`, term);
  }
  state.heardLeaderUs = ctx.intervalStart();
  resetElectionTimer(state, ctx);
}

/** Deletes any conflicting entry and all that follow it, and appends the new entries (Figure 2, steps 3 and 4). */
function storeEntries(state: RaftState, { prevLogIndex, entries }: AppendEntries, ctx: Context): void {
  for (let offset = 0; offset < entries.length; offset++) {
    const entry = entries[offset]!;
    const index = prevLogIndex + 1 + offset;
    const existingTerm = termAt(state.log, index);
    if (existingTerm === entry.term) continue;
    if (existingTerm >= 0) writeTruncation(state, index, ctx);
    writeEntry(state, entry, ctx);
  }
  const next = prevLogIndex + entries.length + 1;
  if (next <= lastIndex(state.log) && triggersBug(state, "cut-by-late-append"))
    writeTruncation(state, next, ctx);
}

/**
 * Acknowledges durable entries. A reply to new entries waits for their fsync. A reply to a heartbeat does not, and
 * reports only the entries that are already durable.
 */
function acknowledge(
  state: RaftState,
  from: NodeId,
  message: AppendEntries,
  matchIndex: number,
  ctx: Context,
): void {
  const { storage } = state;
  let sync = storage.voteSync;
  let durable = matchIndex;
  if (matchIndex > storage.durableIndex && !triggersBug(state, "ack-before-sync")) {
    if (message.entries.length > 0) sync = coveringSync(storage);
    else durable = storage.durableIndex;
  }
  sendAfter(state, sync, from, createReply(state, message, true, durable, 0, 0), ctx);
}

function reject(
  state: RaftState,
  from: NodeId,
  message: AppendEntries,
  conflictTerm: number,
  conflictIndex: number,
  ctx: Context,
): void {
  const reply = createReply(state, message, false, 0, conflictTerm, conflictIndex);
  sendAfter(state, state.storage.voteSync, from, reply, ctx);
}

function createReply(
  state: RaftState,
  { prevLogIndex, round }: AppendEntries,
  success: boolean,
  matchIndex: number,
  conflictTerm: number,
  conflictIndex: number,
): AppendEntriesReply {
  const term = state.currentTerm;
  return {
    kind: "AppendEntriesReply",
    term,
    success,
    prevLogIndex,
    round,
    matchIndex,
    conflictTerm,
    conflictIndex,
  };
}
