import type { ClientRequest, Context, NodeId } from "../../runtime/index.ts";
import { append, entryAt } from "../replicated-log/log.ts";
import { afterReadsOf, readKey, requestErrorOf, toResponse } from "../state-machine.ts";
import { headOf, NO_NODE, tailOf, type Configuration } from "./configuration.ts";
import type { Forward } from "./messages.ts";
import type { ChainState, ServerState } from "./state.ts";
import { triggersBug } from "../bug.ts";

/**
 * Maximum number of times that a request is forwarded. The chain can change in the meantime, so two nodes may forward
 * to each other.
 */
const MAX_HOPS = 3;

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
  const requestError = requestErrorOf(request);
  const { session, id } = request;
  if (requestError !== undefined) ctx.respond(client, { session, id, outcome: "fail", error: requestError });
  else if (request.f === "read") onRead(state, client, request, hops, ctx);
  else onWrite(state, client, request, hops, ctx);
}

function onRead(state: ChainState, client: NodeId, request: ClientRequest, hops: number, ctx: Context): void {
  if (state.kind === "server" && !canServeAsTail(state)) state.observed.hasNonTailRead = true;
  const canServe = state.kind === "server" && (canServeAsTail(state) || state.options.reads === "any");
  if (canServe) respondToRead(state, client, request, ctx);
  else forward(state, tailOf(chainOf(state)), client, request, hops, ctx);
}

function respondToRead(
  { machine }: ServerState,
  client: NodeId,
  { session, id, key }: ClientRequest,
  ctx: Context,
): void {
  ctx.afterRead(key).respond(client, { session, id, outcome: "ok", value: readKey(machine.store, key) });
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
    forward(state, head, client, command, hops, ctx);
  }
}

function forward(
  state: ChainState,
  to: NodeId,
  client: NodeId,
  request: ClientRequest,
  hops: number,
  ctx: Context,
): void {
  const { session, id } = request;
  if (to === NO_NODE || to === state.self || hops >= MAX_HOPS)
    ctx.respond(client, { session, id, outcome: "redirect" });
  else ctx.send<Forward>(to, { kind: "Forward", request, client, hops: hops + 1 });
}

function chainOf(state: ChainState): Configuration {
  return state.kind === "master" ? state.published : state.configuration;
}

/**
 * Responds to clients for the updates that the tail has processed (§2). A server that has just become the tail responds
 * for every update not yet known to be acknowledged (the paper's `Sent` list). Clients ignore any duplicate responses.
 */
export function respondToClients(state: ServerState, ctx: Context): void {
  if (!canServeAsTail(state) && !respondsEarly(state)) return;
  if (ctx.traced && state.acknowledged < state.applied)
    ctx.annotate("commit", `acknowledges ${state.applied}`, state.applied);
  while (state.acknowledged < state.applied) {
    state.acknowledged++;
    const { command, client } = entryAt(state.log, state.acknowledged)!;
    const result = state.machine.sessions.get(command!.session);
    if (result?.id === command!.id) afterReadsOf(command!, ctx).respond(client, toResponse(command!, result));
  }
}

/** Returns whether the `respond-before-tail` bug applies: the head responds before any other server has the update. */
function respondsEarly(state: ServerState): boolean {
  return (
    state.acknowledged < state.applied &&
    headOf(state.configuration) === state.self &&
    state.leaseHeartbeat > 0 &&
    triggersBug(state, "respond-before-tail")
  );
}

/** Returns whether the server holds a lease, which guarantees that it has not been removed from the chain. */
function holdsLease(state: ServerState): boolean {
  return state.leaseHeartbeat > 0 || triggersBug(state, "ignore-lease");
}

/** Returns whether the server is the tail, has caught up and holds a lease. */
function canServeAsTail(state: ServerState): boolean {
  return tailOf(state.configuration) === state.self && state.isCurrent && holdsLease(state);
}
