import { coveringSync, type Context, type NodeId } from "../../runtime/index.ts";
import { triggersBug } from "../bug.ts";
import { latestConfiguration, majorityOf } from "./configuration.ts";
import { finish, respond } from "./forwarding.ts";
import { entryAt, firstIndexOfTerm, lastIndex, termAt, type Entry } from "./log.ts";
import type { AppendEntries, AppendEntriesReply } from "./messages.ts";
import { becomeFollower } from "./roles.ts";
import { NO_NODE, type Progress, type RaftState } from "./state.ts";
import { sendAfter, syncWrites, writeEntry, writeTruncation } from "./storage.ts";
import { resetElectionTimer } from "./timers.ts";
import { beginReadRound } from "./client-requests.ts";
import { confirmRounds, lastSendable, sendEntriesTo, sendSnapshotIfNeeded } from "./replication.ts";
import { finishTransfer } from "./transfer.ts";
import { afterReadsOf, executeOnce, toResponse } from "../state-machine.ts";

/**
 * Handles the AppendEntries RPC on a follower (Figure 2).
 *
 * @param awaitsSync - Whether the reply waits until the log is durable. A reply to a heartbeat does not, and reports
 *   only the entries that are already durable.
 */
export function onAppendEntries(
  state: RaftState,
  from: NodeId,
  message: AppendEntries,
  ctx: Context,
  awaitsSync = message.entries.length > 0,
): void {
  if (message.term < state.currentTerm) {
    // Reject this request from an old term. Reply with heartbeat round 0, which confirms nothing, instead of echoing
    // the request's round number.
    //
    // A leader takes an echoed round as proof that it still leads and may serve reads. If the sender has since been
    // elected again, it could mistake a round from its old term for one from its new term.
    reject(state, from, { ...message, round: 0 }, 0, 0, ctx);
    return;
  }
  recordLeaderContact(state, from, message.term, ctx);
  const { log } = state;
  const { prevLogIndex, prevLogTerm } = message;
  const term = termAt(log, prevLogIndex);
  if (term !== prevLogTerm && !isInSnapshot(state, prevLogIndex)) {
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
  acknowledge(state, from, message, matchIndex, awaitsSync, ctx);
}

/** Returns whether the snapshot covers an entry. Such an entry is committed, so it matches the leader's. */
function isInSnapshot({ snapshot }: RaftState, index: number): boolean {
  return snapshot !== undefined && index <= snapshot.index;
}

/** Records contact from the leader of the current or a later term (§5.2). */
export function recordLeaderContact(state: RaftState, from: NodeId, term: number, ctx: Context): void {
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
    if (existingTerm === entry.term || isInSnapshot(state, index)) continue;
    if (existingTerm >= 0) writeTruncation(state, index, ctx);
    writeEntry(state, entry, ctx);
  }
  const next = prevLogIndex + entries.length + 1;
  if (next <= lastIndex(state.log) && !isInSnapshot(state, next) && triggersBug(state, "cut-by-late-append"))
    writeTruncation(state, next, ctx);
}

/** Acknowledges durable entries. */
function acknowledge(
  state: RaftState,
  from: NodeId,
  message: AppendEntries,
  matchIndex: number,
  awaitsSync: boolean,
  ctx: Context,
): void {
  const { storage } = state;
  let sync = storage.voteSync;
  let durable = matchIndex;
  if (matchIndex > storage.durableIndex && !triggersBug(state, "ack-before-sync")) {
    if (awaitsSync) sync = coveringSync(storage);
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
  // Only a leader tracks progress, and not for a removed node.
  const progress = state.progress[from];
  if (progress === undefined || message.term < state.currentTerm) return;
  progress.isActive = true;
  if (state.options.strictReconfigCheck) progress.repliedUs = ctx.monotonicTime();
  if (message.success) onAccepted(state, from, progress, message, ctx);
  else if (isFresh(progress, message)) decreaseNextIndex(state, from, progress, message, ctx);
  sendSnapshotIfNeeded(state, from, message.round, ctx);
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
  if (progress.nextIndex <= lastSendable(state)) sendEntriesTo(state, from, ctx);
}

/**
 * Returns whether a rejection is still relevant. It is stale if it responds to an earlier probe or concerns an index that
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

/** Updates the leader's own `matchIndex` from its disk, which may be slower than the followers' (thesis §10.2.1). */
export function updateOwnMatchIndex(state: RaftState, ctx: Context): void {
  state.progress[ctx.self]!.matchIndex = state.storage.durableIndex;
}

/**
 * Commits the entries that are durable on a majority (§5.3, §5.4.2), and returns whether `commitIndex` advanced.
 *
 * Only an entry of the current term can advance it, because an earlier entry can be overwritten even when a majority
 * has it (Figure 8).
 */
export function advanceCommitIndex(state: RaftState, ctx: Context): boolean {
  const { voters, oldVoters } = latestConfiguration(state);
  const majority = Math.min(
    majorityMatch(state, voters),
    oldVoters ? majorityMatch(state, oldVoters) : Infinity,
  );
  const index = state.options.bug === "commit-most-frequent" ? mostFrequentMatch(state, voters) : majority;
  if (index !== majority) state.observed.hasTriggeredBug = true;
  if (index <= state.commitIndex) return false;
  const isCurrent = termAt(state.log, index) === state.currentTerm;
  if (!isCurrent && !triggersBug(state, "commit-old-term")) return false;
  if (ctx.traced) ctx.annotate("commit", `commits ${index}`, index);
  commitUpTo(state, index, ctx);
  return true;
}

/** Returns the highest index that is durable on a majority. */
function majorityMatch(state: RaftState, voters: readonly NodeId[]): number {
  const majority = majorityOf(voters);
  let highest = 0;
  for (const candidate of voters) {
    const { matchIndex } = state.progress[candidate]!;
    if (matchIndex <= highest) continue;
    let count = 0;
    for (const voter of voters) if (state.progress[voter]!.matchIndex >= matchIndex) count++;
    if (count >= majority) highest = matchIndex;
  }
  return highest;
}

/**
 * Implements the injected bug `commit-most-frequent`, which models real implementations that pick the wrong match index
 * to commit. Returns the match index that the most voters share, preferring the highest on a tie. For the match indexes
 * 1, 2 and 3, it returns 3, although a majority has only reached 2.
 */
function mostFrequentMatch(state: RaftState, voters: readonly NodeId[]): number {
  const indexes = voters.map((voter) => state.progress[voter]!.matchIndex);
  const frequencyOf = (index: number): number => indexes.filter((other) => other === index).length;
  return indexes.toSorted((one, other) => frequencyOf(other) - frequencyOf(one) || other - one)[0]!;
}

/** Commits and applies entries in order (Figure 2, rules for all servers). */
function commitUpTo(state: RaftState, index: number, ctx: Context): void {
  state.commitIndex = index;
  while (state.lastApplied < index) {
    state.lastApplied++;
    apply(state, entryAt(state.log, state.lastApplied)!, ctx);
  }
}

/**
 * Applies an entry. The leader responds only for entries of its own term, because it received those requests itself.
 * With `forwarding`, any node responds to a request that it holds.
 */
function apply(state: RaftState, entry: Entry, ctx: Context): void {
  if (entry.command === null) return;
  const result = executeOnce(state.machine, entry.command);
  if (result === undefined) return;
  const isOurs = state.role === "leader" && entry.term === state.currentTerm;
  if (!isOurs && state.forwarding === undefined) return;
  const sender = afterReadsOf(entry.command, ctx);
  if (state.forwarding !== undefined) finish(state, toResponse(entry.command, result), ctx, sender);
  if (isOurs) respond(state, entry.client, toResponse(entry.command, result), ctx, sender);
}
