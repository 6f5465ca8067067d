import type { Context, NodeId } from "../../runtime/index.ts";
import { triggersBug } from "../bug.ts";
import { isLower, type Ballot } from "./ballot.ts";
import type { Accept, AcceptReply, Nack, Prepare } from "./messages.ts";
import { stepDown } from "./proposer.ts";
import type { PaxosState } from "./state.ts";
import { sendWhenDurable, toPromise, writePromise, writeVote } from "./storage.ts";

/** Handles phase 1b (§2.2, P1a). Promises the ballot unless a higher one has been promised. */
export function onPrepare(
  state: PaxosState,
  from: NodeId,
  { ballot, from: slot }: Prepare,
  ctx: Context,
): void {
  if (isLower(ballot, state.promised)) {
    sendNack(state, from, ballot, ctx);
    return;
  }
  promise(state, from, ballot, ctx);
  sendWhenDurable(state, from, toPromise(state, ballot, slot), ctx);
}

/** Handles phase 2b. Votes for the proposal unless a higher ballot has been promised (P1a). */
export function onAccept(state: PaxosState, from: NodeId, message: Accept, ctx: Context): void {
  const { ballot, slot, command } = message;
  if (isLower(ballot, state.promised) && !triggersBug(state, "accept-anything")) {
    sendNack(state, from, ballot, ctx);
    return;
  }
  promise(state, from, ballot, ctx);
  if (slot > state.log.length) writeVote(state, slot, { ballot, command }, ctx);
  sendWhenDurable(state, from, { kind: "AcceptReply", ballot, slot } satisfies AcceptReply, ctx);
}

/**
 * Records a promise, which a vote also implies. A distinguished proposer steps down as soon as it sees a higher ballot.
 * With `proposers: any`, a node learns that its ballot has lost only from a `Nack`.
 */
function promise(state: PaxosState, from: NodeId, ballot: Ballot, ctx: Context): void {
  state.round = Math.max(state.round, ballot.round);
  if (isLower(state.promised, ballot)) writePromise(state, ballot, ctx);
  const isPreempted = state.phase !== "idle" && isLower(state.ballot, ballot);
  if (isPreempted && state.options.proposers === "distinguished") stepDown(state, from, ctx);
}

function sendNack({ promised }: PaxosState, to: NodeId, ballot: Ballot, ctx: Context): void {
  ctx.send<Nack>(to, { kind: "Nack", ballot, promised });
}
