import type { ClientRequest, ClientResponse, Context, NodeId } from "../../runtime/index.ts";
import { triggersBug } from "../bug.ts";
import { requestErrorOf } from "../state-machine.ts";
import type { Query, QueryReply, Update, UpdateReply } from "./messages.ts";
import { adopt, awaitSync, copyOf, SESSION_CELL } from "./replica.ts";
import { isNewer, type AbdState, type Call } from "./state.ts";

export const RESEND = "resend";

/**
 * Handles a client request. If this node has seen the request before, it does not execute it again, and resends the
 * stored response if there is one.
 *
 * This node also refuses a retried write that is new to it. An earlier attempt may have been started by another node,
 * or by this node before a crash, and executing the write twice could overwrite an intervening write. The response is
 * `redirect`, which tells the client to try another node. If every node refuses, the outcome is indeterminate.
 */
export function onRequest(state: AbdState, from: NodeId, request: ClientRequest, ctx: Context): void {
  const { session, id } = request;
  const requestError = request.f === "cas" ? "unsupported" : requestErrorOf(request);
  const known = state.sessions.get(session);
  if (requestError !== undefined) ctx.respond(from, { session, id, outcome: "fail", error: requestError });
  else if (known !== undefined && known.id >= id)
    resendResponse(from, request, known.id, known.response, ctx);
  else if (request.f === "write" && (request.attempt ?? 1) > 1)
    ctx.respond(from, { session, id, outcome: "redirect" });
  else begin(state, from, request, ctx);
}

function resendResponse(
  client: NodeId,
  { session, id }: ClientRequest,
  knownId: number,
  response: ClientResponse | undefined,
  ctx: Context,
): void {
  if (knownId !== id) return;
  ctx.respond(client, response ?? { session, id, outcome: "redirect" });
}

function begin(state: AbdState, client: NodeId, request: ClientRequest, ctx: Context): void {
  const number = ++state.lastCall;
  state.sessions.set(request.session, { id: request.id });
  if (request.f === "write") ctx.disk.write(`${SESSION_CELL}${request.session}`, request.id);
  const version = copyOf(state, request.key);
  const call: Call = {
    request,
    client,
    startUs: ctx.intervalStart(),
    phase: "query",
    responded: [ctx.self],
    version,
  };
  state.calls.set(number, call);
  sendPhase(number, call, ctx);
  scheduleResend(state, number, 0, ctx);
  if (hasQuorum(state, call, ctx)) onQueried(state, number, call, ctx);
}

export function onQueryReply(state: AbdState, from: NodeId, reply: QueryReply, ctx: Context): void {
  const call = state.calls.get(reply.call);
  if (call?.phase !== "query" || call.responded.includes(from)) return;
  call.responded.push(from);
  if (isNewer(reply.version, call.version)) call.version = reply.version;
  if (hasQuorum(state, call, ctx)) onQueried(state, reply.call, call, ctx);
}

/**
 * Ends the query phase. The majority includes at least one node that has the result of every earlier read and write.
 */
function onQueried(state: AbdState, number: number, call: Call, ctx: Context): void {
  const { f, value } = call.request;
  if (f === "read" && triggersBug(state, "no-write-back")) {
    finish(state, number, call, ctx);
    return;
  }
  if (f === "write") {
    call.version = { number: call.version.number + 1, writer: ctx.self, call: number, value };
  }
  call.phase = "update";
  call.responded = [];
  adopt(state, call.request.key, call.version, ctx);
  awaitSync(state, number, ctx.self, ctx);
  if (f === "read") sendPhase(number, call, ctx);
}

/**
 * Continues a call once the coordinator's own copy is durable. A write is sent to the other nodes only now, which
 * guarantees that the coordinator still has it after a crash.
 */
export function onLocalCopyDurable(state: AbdState, number: number, ctx: Context): void {
  const call = state.calls.get(number);
  if (call?.phase !== "update") return;
  if (call.request.f === "write") sendPhase(number, call, ctx);
  recordAck(state, ctx.self, number, call, ctx);
}

export function onUpdateReply(state: AbdState, from: NodeId, reply: UpdateReply, ctx: Context): void {
  const call = state.calls.get(reply.call);
  if (call?.phase === "update") recordAck(state, from, reply.call, call, ctx);
}

function recordAck(state: AbdState, from: NodeId, number: number, call: Call, ctx: Context): void {
  if (!call.responded.includes(from)) call.responded.push(from);
  if (hasQuorum(state, call, ctx)) finish(state, number, call, ctx);
}

function finish(state: AbdState, number: number, call: Call, ctx: Context): void {
  const { session, id } = call.request;
  const response: ClientResponse = { session, id, outcome: "ok", value: call.version.value };
  state.calls.delete(number);
  state.sessions.set(session, { id, response });
  ctx.cancelTimer(RESEND, number);
  ctx.respond(call.client, response);
}

function hasQuorum(state: AbdState, call: Call, ctx: Context): boolean {
  const majority = Math.floor(ctx.replicas.length / 2) + 1;
  const { length } = call.responded;
  return length >= majority || (length === majority - 1 && triggersBug(state, "minority-quorum"));
}

/** Sends the current phase's message to the nodes that have not replied. */
function sendPhase(number: number, call: Call, ctx: Context): void {
  const { key } = call.request;
  for (const peer of ctx.peers) {
    if (call.responded.includes(peer)) continue;
    if (call.phase === "query") ctx.send<Query>(peer, { kind: "Query", call: number, key });
    else ctx.send<Update>(peer, { kind: "Update", call: number, key, version: call.version });
  }
}

/** Sets the retransmit timer, which also enforces `operationTimeout`. */
function scheduleResend({ options }: AbdState, number: number, elapsedUs: number, ctx: Context): void {
  ctx.setTimer(
    RESEND,
    Math.min(options.retransmitIntervalUs, options.operationTimeoutUs - elapsedUs),
    number,
  );
}

/** Retransmits the current phase in case messages were lost, or abandons the call after `operationTimeout`. */
export function onResend(state: AbdState, number: number, ctx: Context): void {
  const call = state.calls.get(number);
  if (call === undefined) return;
  const elapsedUs = ctx.localTime() - call.startUs;
  if (elapsedUs >= state.options.operationTimeoutUs) {
    state.calls.delete(number);
    return;
  }
  const canRetransmit =
    call.phase === "query" || call.request.f === "read" || call.responded.includes(ctx.self);
  if (canRetransmit) sendPhase(number, call, ctx);
  scheduleResend(state, number, elapsedUs, ctx);
}
