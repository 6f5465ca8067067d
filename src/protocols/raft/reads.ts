import type { ClientRequest, Context, NodeId } from "../../runtime/index.ts";
import { majorityOf } from "./configuration.ts";
import { serveRead } from "./pending-reads.ts";
import { sendRound } from "./replication.ts";
import { confirmRounds, hasCommittedInTerm } from "./rounds.ts";
import type { RaftState } from "./state.ts";

/**
 * Handles a read on the leader (thesis §6.4). With a valid lease, it is served immediately. Otherwise it waits for a
 * heartbeat round to confirm leadership.
 */
export function onLinearizableRead(
  state: RaftState,
  from: NodeId,
  request: ClientRequest,
  ctx: Context,
): void {
  if (holdsLease(state, ctx)) {
    serveRead(state, from, request, ctx);
    return;
  }
  state.readState.waiting.push({ client: from, request, round: 0 });
  beginReadRound(state, ctx);
}

/** Starts a heartbeat round for the pending reads. Reads that arrive during a round are batched into the next one. */
export function beginReadRound(state: RaftState, ctx: Context): void {
  const { waiting } = state.readState;
  if (waiting.length === 0 || waiting[0]!.round > 0 || !hasCommittedInTerm(state)) return;
  sendRound(state, ctx);
  if (majorityOf(ctx) === 1) confirmRounds(state, ctx);
}

/**
 * Returns whether the leader holds a valid lease (thesis §6.4.1).
 *
 * A leadership transfer voids the lease, because the successor does not wait for the lease to expire (thesis §3.10).
 * The lease stays void even after an aborted transfer, because the TimeoutNow may still be in flight.
 */
function holdsLease(state: RaftState, ctx: Context): boolean {
  return (
    state.options.reads === "lease" &&
    !state.readState.isLeaseRevoked &&
    ctx.localTime() < state.readState.leaseEndUs &&
    hasCommittedInTerm(state)
  );
}
