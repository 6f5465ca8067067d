import { dropFirst } from "../../base/index.ts";
import type { Context } from "../../runtime/index.ts";
import { otherVotersOf, majorityOf } from "./configuration.ts";
import { termAt } from "./log.ts";
import { serveRead } from "./pending-reads.ts";
import type { RaftState } from "./state.ts";

/**
 * Starts a heartbeat round.
 *
 * A round is confirmed when a majority has replied to AppendEntries sent after it began. No later leader can have been
 * elected before that start, so reads that arrived earlier can be served (thesis §6.4).
 */
export function beginRound(state: RaftState, ctx: Context): void {
  const { readState } = state;
  readState.round++;
  if (readState.leaseRound === 0 && state.options.reads === "lease") {
    readState.leaseRound = readState.round;
    readState.leaseRoundStartUs = ctx.intervalStart();
  }
  if (readState.waiting.length === 0 || !hasCommittedInTerm(state)) return;
  for (const read of readState.waiting) if (read.round === 0) read.round = readState.round;
}

/**
 * Returns whether the leader has committed an entry of its own term. Until then, it may not know the latest committed
 * entry (thesis §6.4, step 1).
 *
 * Step 2, which saves `commitIndex` as the read index, is unnecessary here because entries are applied as soon as they
 * are committed.
 */
export function hasCommittedInTerm(state: RaftState): boolean {
  return termAt(state.log, state.commitIndex) === state.currentTerm;
}

/** Serves the reads of every confirmed round and extends the lease. Called after a follower replies. */
export function confirmRounds(state: RaftState, ctx: Context): void {
  const { readState } = state;
  if (readState.leaseRound > 0 && isConfirmed(state, readState.leaseRound, ctx)) extendLease(state);
  let done = 0;
  for (const { round, client, request } of readState.waiting) {
    if (round === 0 || !isConfirmed(state, round, ctx)) break;
    serveRead(state, client, request, ctx);
    done++;
  }
  if (done > 0) dropFirst(readState.waiting, done);
}

function isConfirmed(state: RaftState, round: number, ctx: Context): boolean {
  let count = 1;
  for (const peer of otherVotersOf(ctx)) if (state.progress[peer]!.ackedRound >= round) count++;
  return count >= majorityOf(ctx);
}

/**
 * Extends the lease to one minimum election timeout after the confirmed round began, scaled down by `clockDriftBound`.
 * A follower that has replied withholds its vote for that timeout (thesis §6.4.1). With tick-based timers, the
 * follower's first tick may come immediately, so the lease is one tick shorter.
 */
function extendLease({ readState, options }: RaftState): void {
  const { electionTimeoutUs, tickUs = 0, clockDriftBound } = options;
  readState.leaseEndUs = readState.leaseRoundStartUs + (electionTimeoutUs[0] - tickUs) / clockDriftBound;
  readState.leaseRound = 0;
}
