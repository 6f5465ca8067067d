import { coveringSync, syncNext, type Context, type Distribution, type NodeId } from "../../runtime/index.ts";
import { appendTo, entriesFrom, truncateFrom, lastIndex, type Entry } from "./log.ts";
import type { RaftMessage } from "./messages.ts";
import type { RaftState, Storage } from "./state.ts";
import { resetElectionTimer } from "./timers.ts";
import { putRecords } from "../state-machine.ts";

/**
 * Persistence (Figure 2: "updated on stable storage before responding to RPCs").
 *
 * A handler changes the term, vote or log through the functions in this file, then requests one fsync. A message that
 * depends on a write waits in the outbox until that write is durable. Other messages are sent immediately.
 *
 * The state may change while an fsync is in flight:
 * - If the log is truncated, the fsync makes only the entries before the truncation point durable.
 * - If the term changes, the waiting messages from the old term are dropped. They could acknowledge entries that the
 *   new leader has since overwritten.
 *
 * The log file holds the latest snapshot, if there is one, followed by the entries after it.
 */
export const VOTE_CELL = "vote";
export const LOG_FILE = "log";

export interface StoredVote {
  readonly currentTerm: number;
  readonly votedFor: NodeId;
}

export function createStorage(): Storage {
  return {
    issued: 0,
    completed: 0,
    isDirty: false,
    voteSync: 0,
    durableIndex: 0,
    syncingIndex: 0,
    nextLatency: null,
    outbox: [],
  };
}

/** Writes `currentTerm` and `votedFor`. */
export function writeVote(state: RaftState, ctx: Context): void {
  const { currentTerm, votedFor, storage } = state;
  ctx.disk.write(VOTE_CELL, { currentTerm, votedFor } satisfies StoredVote);
  storage.isDirty = true;
  storage.voteSync = coveringSync(storage);
}

export function writeEntry(state: RaftState, entry: Entry, ctx: Context): void {
  addEntry(state, entry);
  ctx.disk.append(LOG_FILE, entry);
  putRecords(entry.command, ctx);
  state.storage.isDirty = true;
}

/** Appends an entry in memory. A configuration takes effect immediately (thesis §4.1). */
export function addEntry({ log, configurations }: RaftState, entry: Entry): void {
  appendTo(log, entry);
  if (entry.configuration !== undefined)
    configurations.push({ ...entry.configuration, index: lastIndex(log) });
}

/**
 * Rewrites the log file so that it starts with the latest snapshot. The next fsync makes all of these writes durable
 * together, like renaming a new file over the old one.
 */
export function writeSnapshot({ log, snapshot }: RaftState, ctx: Context): void {
  ctx.disk.truncate(LOG_FILE, 0);
  ctx.disk.append(LOG_FILE, snapshot);
  for (const entry of entriesFrom(log, snapshot!.index + 1, Infinity)) ctx.disk.append(LOG_FILE, entry);
}

/** Truncates the log from `index` on, in memory and on disk. */
export function writeTruncation(state: RaftState, index: number, ctx: Context): void {
  const { log, storage, snapshot, configurations } = state;
  truncateFrom(log, index);
  while (configurations.at(-1)!.index >= index) configurations.pop();
  ctx.disk.truncate(LOG_FILE, snapshot === undefined ? index - 1 : index - snapshot.index);
  storage.durableIndex = Math.min(storage.durableIndex, index - 1);
  storage.syncingIndex = Math.min(storage.syncingIndex, index - 1);
  storage.isDirty = true;
}

/** Starts an fsync if there are new writes. If one is already in flight, the next fsync covers them. */
export function syncWrites(state: RaftState, ctx: Context, latency?: Distribution): void {
  const { storage } = state;
  if (latency !== undefined) storage.nextLatency = latency;
  if (!syncNext(storage, ctx, storage.nextLatency ?? undefined)) return;
  storage.syncingIndex = lastIndex(state.log);
  storage.nextLatency = null;
  if (state.options.diskTimeoutUs !== undefined) ctx.setTimer("disk", state.options.diskTimeoutUs);
}

/** Sends a message once the fsync numbered `sync` has completed. */
export function sendAfter(
  state: RaftState,
  sync: number,
  to: NodeId,
  message: RaftMessage,
  ctx: Context,
): void {
  if (sync <= state.storage.completed) send(state, to, message, ctx);
  else state.storage.outbox.push({ sync, to, message });
}

/** Handles a completed fsync, which makes all writes before it durable. */
export function onSyncCompleted(state: RaftState, sync: number, ctx: Context): void {
  const { storage } = state;
  storage.completed = sync;
  if (state.options.diskTimeoutUs !== undefined) ctx.cancelTimer("disk");
  storage.durableIndex = Math.max(storage.durableIndex, storage.syncingIndex);
  if (storage.outbox.length > 0) sendDeferred(state, ctx);
  syncWrites(state, ctx);
}

function sendDeferred(state: RaftState, ctx: Context): void {
  const { outbox, completed } = state.storage;
  let remaining = 0;
  for (const deferred of outbox) {
    if (deferred.sync > completed) outbox[remaining++] = deferred;
    else if (deferred.message.term === state.currentTerm) send(state, deferred.to, deferred.message, ctx);
  }
  while (outbox.length > remaining) outbox.pop();
}

function send(state: RaftState, to: NodeId, message: RaftMessage, ctx: Context): void {
  if (message.kind === "RequestVoteReply" && message.granted) onVoteSent(state, message.term, to, ctx);
  ctx.send(to, message);
}

/**
 * Records a vote as it is sent, and restarts the voter's election timer (§5.2) so that the wait for the fsync does not
 * count toward the timeout.
 *
 * Without this restart, a voter with a slow disk could time out soon after voting and start a competing election. When
 * the range of election timeouts is narrow, as in Figure 16 of the Raft paper, this affects how many elections in a row
 * fail.
 */
function onVoteSent(state: RaftState, term: number, candidate: NodeId, ctx: Context): void {
  state.sentVote = { term, candidate };
  if (state.role === "follower") resetElectionTimer(state, ctx);
}
