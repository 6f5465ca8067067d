import type { ClientRequest, Context, NodeId } from "../../runtime/index.ts";
import { readKey } from "../state-machine.ts";
import { respond } from "./forwarding.ts";
import { NO_NODE, type RaftState, type ReadState } from "./state.ts";

export function createReadState(): ReadState {
  return { waiting: [], round: 0, leaseRound: 0, leaseRoundStartUs: 0, leaseEndUs: 0, isLeaseRevoked: false };
}

/** Serves a read from this node's state machine. */
export function serveRead(state: RaftState, client: NodeId, request: ClientRequest, ctx: Context): void {
  const value = readKey(state.machine.store, request.key);
  respond(
    state,
    client,
    { session: request.session, id: request.id, outcome: "ok", value },
    ctx,
    ctx.afterRead(request.key),
  );
}

/** Redirects a client, naming the leader if it is known (§8). */
export function redirect(leaderId: NodeId, client: NodeId, request: ClientRequest, ctx: Context): void {
  const { session, id } = request;
  if (leaderId === NO_NODE) ctx.respond(client, { session, id, outcome: "redirect" });
  else ctx.respond(client, { session, id, outcome: "redirect", leader: leaderId });
}

/** Redirects all pending reads when the leader steps down. With `forwarding`, they go to the next leader instead. */
export function redirectReads(state: RaftState, leaderId: NodeId, ctx: Context): void {
  const { readState } = state;
  if (state.forwarding === undefined)
    for (const { client, request } of readState.waiting) redirect(leaderId, client, request, ctx);
  readState.waiting = [];
  readState.leaseEndUs = 0;
}
