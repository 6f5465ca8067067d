import type { Context, NodeId } from "../../runtime/index.ts";
import { majorityOf, otherVotersOf } from "./configuration.ts";
import { startElection } from "./election.ts";
import { hasLeaderContact } from "./leader-contact.ts";
import { isUpToDate, lastIndex, lastTerm } from "./log.ts";
import type { RequestPreVote, RequestPreVoteReply } from "./messages.ts";
import { becomeFollower, setRole } from "./roles.ts";
import { NO_NODE, type RaftState } from "./state.ts";
import { sendAfter, syncWrites } from "./storage.ts";
import { resetElectionTimer } from "./timers.ts";

/**
 * Starts a PreVote round (thesis §9.6). A node increments its term only if a majority would vote for it, so a
 * partitioned node rejoins with its term unchanged. Pre-votes are not binding, so they are not persisted.
 */
export function startPreVote(state: RaftState, ctx: Context): void {
  state.votes = [];
  setRole(state, "pre-candidate", NO_NODE, ctx);
  resetElectionTimer(state, ctx);
  const message: RequestPreVote = {
    kind: "RequestPreVote",
    term: state.currentTerm + 1,
    lastLogIndex: lastIndex(state.log),
    lastLogTerm: lastTerm(state.log),
  };
  for (const peer of otherVotersOf(ctx)) ctx.send(peer, message);
  countPreVote(state, ctx.self, ctx);
}

export function onRequestPreVote(
  state: RaftState,
  from: NodeId,
  message: RequestPreVote,
  ctx: Context,
): void {
  const granted =
    message.term > state.currentTerm &&
    isUpToDate(state.log, message.lastLogTerm, message.lastLogIndex) &&
    !hasLeaderContact(state, ctx);
  const reply: RequestPreVoteReply = {
    kind: "RequestPreVoteReply",
    term: state.currentTerm,
    forTerm: message.term,
    granted,
  };
  sendAfter(state, state.storage.voteSync, from, reply, ctx);
}

export function onRequestPreVoteReply(
  state: RaftState,
  from: NodeId,
  message: RequestPreVoteReply,
  ctx: Context,
): void {
  if (message.term > state.currentTerm) {
    becomeFollower(state, message.term, NO_NODE, ctx);
    syncWrites(state, ctx);
    return;
  }
  const isCurrent = state.role === "pre-candidate" && message.forTerm === state.currentTerm + 1;
  if (isCurrent && message.granted) countPreVote(state, from, ctx);
}

function countPreVote(state: RaftState, voter: NodeId, ctx: Context): void {
  if (!state.votes.includes(voter)) state.votes.push(voter);
  if (state.votes.length >= majorityOf(ctx)) startElection(state, false, ctx);
}
