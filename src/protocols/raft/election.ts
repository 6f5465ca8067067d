import type { Context, NodeId } from "../../runtime/index.ts";
import { triggersBug } from "../bug.ts";
import { majorityOf, otherVotersOf } from "./configuration.ts";
import { hasLeaderContact, isSticky } from "./leader-contact.ts";
import { becomeLeader } from "./leadership.ts";
import { isUpToDate, lastIndex, lastTerm } from "./log.ts";
import type { RequestVote, RequestVoteReply } from "./messages.ts";
import { becomeFollower, setRole } from "./roles.ts";
import { NO_NODE, type RaftState } from "./state.ts";
import { sendAfter, syncWrites, writeVote } from "./storage.ts";
import { resetElectionTimer } from "./timers.ts";

/**
 * Starts a new term and votes for this node (§5.2). Other nodes are asked for their votes once the new term and this
 * vote are durable.
 */
export function startElection(state: RaftState, isTransfer: boolean, ctx: Context): void {
  state.currentTerm++;
  state.votedFor = ctx.self;
  state.votes = [];
  state.isTransferElection = isTransfer;
  setRole(state, "candidate", NO_NODE, ctx);
  resetElectionTimer(state, ctx);
  writeVote(state, ctx);
  syncWrites(state, ctx, state.options.candidateSync);
}

/**
 * Counts the candidate's own vote and sends RequestVote to the other voters. Does nothing until that vote is durable.
 */
export function requestVotes(state: RaftState, ctx: Context): void {
  const { role, votes, storage } = state;
  if (role !== "candidate" || votes.length > 0 || storage.voteSync > storage.completed) return;
  state.sentVote = { term: state.currentTerm, candidate: ctx.self };
  const message: RequestVote = {
    kind: "RequestVote",
    term: state.currentTerm,
    lastLogIndex: lastIndex(state.log),
    lastLogTerm: lastTerm(state.log),
    isTransfer: state.isTransferElection,
  };
  for (const peer of otherVotersOf(ctx)) ctx.send(peer, message);
  countVote(state, ctx.self, ctx);
}

/** Handles the RequestVote RPC (Figure 2). */
export function onRequestVote(state: RaftState, from: NodeId, message: RequestVote, ctx: Context): void {
  // A node in contact with a leader neither votes nor adopts the term, except for a leadership transfer (thesis
  // §4.2.3).
  const isDisruptive = isSticky(state) && !message.isTransfer && hasLeaderContact(state, ctx);
  if (message.term > state.currentTerm && !isDisruptive) becomeFollower(state, message.term, NO_NODE, ctx);
  const granted = message.term === state.currentTerm && canVoteFor(state, from, message);
  if (granted) {
    resetElectionTimer(state, ctx);
    if (state.votedFor !== from) {
      state.votedFor = from;
      writeVote(state, ctx);
      if (ctx.traced) ctx.annotate("vote", `votes for ${ctx.nameOf(from)}`, state.currentTerm);
    }
  }
  syncWrites(state, ctx, granted ? state.options.voteSync : undefined);
  const reply: RequestVoteReply = { kind: "RequestVoteReply", term: state.currentTerm, granted };
  sendAfter(state, state.storage.voteSync, from, reply, ctx);
}

/**
 * Returns whether the candidate can have this node's vote: one per term, first come, first served (§5.2), and only if
 * its log is up-to-date (§5.4.1).
 */
function canVoteFor(state: RaftState, candidate: NodeId, message: RequestVote): boolean {
  if (state.votedFor !== NO_NODE && state.votedFor !== candidate) return false;
  return (
    isUpToDate(state.log, message.lastLogTerm, message.lastLogIndex) || triggersBug(state, "skip-log-check")
  );
}

export function onRequestVoteReply(
  state: RaftState,
  from: NodeId,
  message: RequestVoteReply,
  ctx: Context,
): void {
  if (message.term > state.currentTerm) {
    becomeFollower(state, message.term, NO_NODE, ctx);
    syncWrites(state, ctx);
  } else if (message.granted && message.term === state.currentTerm && state.role === "candidate") {
    countVote(state, from, ctx);
  }
}

/** Counts a vote and becomes leader on reaching a majority (§5.2). */
function countVote(state: RaftState, voter: NodeId, ctx: Context): void {
  if (!state.votes.includes(voter)) state.votes.push(voter);
  if (state.votes.length < majorityOf(ctx)) return;
  ctx.annotate("elected", `elected in term ${state.currentTerm}`, state.currentTerm);
  becomeLeader(state, ctx);
}
