import type { ClientRequest, Context, NodeId } from "../../runtime/index.ts";
import { append } from "../replicated-log/log.ts";
import { readKey, refusalOf } from "../state-machines/key-value.ts";
import { headOf, NOBODY, tailOf, type Configuration } from "./configuration.ts";
import { answersAsTail, holdsLease } from "./lease.ts";
import type { Forward } from "./messages.ts";
import type { ChainState, ServerState } from "./state.ts";

/**
 * Maximum number of times that a request is forwarded. The chain can change in the meantime, so two nodes may forward
 * to each other.
 */
const MOST_HOPS = 3;

/**
 * Routes updates to the head and reads to the tail, whichever server receives them (§2). Only invalid requests fail.
 */
export function onRequest(
  state: ChainState,
  client: NodeId,
  request: ClientRequest,
  hops: number,
  ctx: Context,
): void {
  const refusal = refusalOf(request);
  const { session, id } = request;
  if (refusal !== undefined) ctx.respond(client, { session, id, outcome: "fail", error: refusal });
  else if (request.f === "read") onRead(state, client, request, hops, ctx);
  else onWrite(state, client, request, hops, ctx);
}

function onRead(state: ChainState, client: NodeId, request: ClientRequest, hops: number, ctx: Context): void {
  if (state.kind === "server" && !answersAsTail(state)) state.observed.hasNonTailRead = true;
  const isHere = state.kind === "server" && (answersAsTail(state) || state.options.reads === "any");
  if (isHere) answerRead(state, client, request, ctx);
  else passOn(state, tailOf(chainOf(state)), client, request, hops, ctx);
}

function answerRead(
  { machine }: ServerState,
  client: NodeId,
  { session, id, key }: ClientRequest,
  ctx: Context,
): void {
  ctx.respond(client, { session, id, outcome: "ok", value: readKey(machine.store, key) });
}

/**
 * Appends an update at the head, which determines the order. A duplicate is appended again but executed only once, and
 * the tail responds again.
 */
function onWrite(
  state: ChainState,
  client: NodeId,
  command: ClientRequest,
  hops: number,
  ctx: Context,
): void {
  const head = headOf(chainOf(state));
  if (state.kind === "server" && head === state.self && state.isCurrent && holdsLease(state)) {
    append(state.log, { epoch: state.configuration.number, command, client }, ctx);
  } else {
    passOn(state, head, client, command, hops, ctx);
  }
}

function passOn(
  state: ChainState,
  to: NodeId,
  client: NodeId,
  request: ClientRequest,
  hops: number,
  ctx: Context,
): void {
  const { session, id } = request;
  if (to === NOBODY || to === state.self || hops >= MOST_HOPS)
    ctx.respond(client, { session, id, outcome: "redirect" });
  else ctx.send<Forward>(to, { kind: "Forward", request, client, hops: hops + 1 });
}

function chainOf(state: ChainState): Configuration {
  return state.kind === "master" ? state.published : state.configuration;
}
