import type { ClientRequest, Context, NodeId } from "../../runtime/index.ts";
import { requestErrorOf } from "../state-machines/key-value.ts";
import { toResponse } from "../state-machines/sessions.ts";
import { prepare, propose } from "./proposer.ts";
import type { PaxosState } from "./state.ts";
import { RETRY } from "./timers.ts";

/** Handles a client request. Every operation, including a read, goes through the log. */
export function onRequest(state: PaxosState, from: NodeId, request: ClientRequest, ctx: Context): void {
  const { session, id } = request;
  const refusal = requestErrorOf(request);
  const done = state.machine.sessions.get(session);
  if (refusal !== undefined) ctx.respond(from, { session, id, outcome: "fail", error: refusal });
  else if (done !== undefined && done.id >= id) {
    if (done.id === id) ctx.respond(from, toResponse(request, done));
  } else if (mayPropose(state)) acceptRequest(state, from, request, ctx);
  else {
    const { leader } = state;
    ctx.respond(from, { session, id, outcome: "redirect", ...(leader === undefined ? {} : { leader }) });
  }
}

function mayPropose({ options, phase }: PaxosState): boolean {
  return options.proposers === "any" || phase === "leading";
}

function acceptRequest(state: PaxosState, from: NodeId, request: ClientRequest, ctx: Context): void {
  const isInFlight = state.clients.get(request.session)?.id === request.id;
  state.clients.set(request.session, { id: request.id, client: from });
  if (isInFlight) return;
  if (state.phase === "leading") {
    propose(state, request, ctx);
    return;
  }
  state.pending.push(request);
  const isFirst = state.pending.length === 1;
  if (state.phase === "idle" && isFirst) onRetry(state, ctx);
}

/** Starts phase 1 again if there are still requests to propose. */
export function onRetry(state: PaxosState, ctx: Context): void {
  ctx.cancelTimer(RETRY);
  if (state.phase === "idle" && state.pending.length > 0) prepare(state, ctx);
}
