import type { ClientRequest, Context, NodeId, Value } from "../../runtime/index.ts";
import { requestErrorOf } from "../state-machine.ts";
import { noteVersion, tickLamport, type VectorClock } from "../timestamps.ts";
import type { Write } from "./messages.ts";
import type { CausalState } from "./state.ts";
import { appendWrite, syncWrites } from "./storage.ts";
import { firstMissing } from "./visibility.ts";

/**
 * Handles a client request. It is served from local state as soon as all writes that its session has seen are visible.
 */
export function onRequest(state: CausalState, from: NodeId, request: ClientRequest, ctx: Context): void {
  const { session, id } = request;
  const requestError = request.f === "cas" ? "unsupported" : requestErrorOf(request);
  if (requestError !== undefined) {
    ctx.respond(from, { session, id, outcome: "fail", error: requestError });
  } else if (request.token === null && request.f === "write") {
    // The client uses session tokens but has none yet, and a write needs one for its timestamp (see `Token`). Respond
    // with a new token in a redirect that points back to this replica. The client then resends the write with that
    // token.
    ctx.respond(from, { session, id, outcome: "redirect", leader: ctx.self, token: tokenForVisible(state) });
  } else if (firstMissing(state, seenBy(request)) === undefined) {
    execute(state, from, request, ctx);
  } else {
    wait(state, from, request, ctx);
  }
}

function execute(state: CausalState, client: NodeId, request: ClientRequest, ctx: Context): void {
  if (request.f === "read") respondToRead(state, client, request, ctx);
  else acceptWrite(state, client, request, ctx);
}

function respondToRead(state: CausalState, client: NodeId, request: ClientRequest, ctx: Context): void {
  const { session, id, key } = request;
  const { logs, visible, index } = state;
  if (logs.some(({ length }, origin) => origin !== index && length > visible[origin]!))
    state.observed.hasEarlyWrite = true;
  const value = state.store.get(key)?.value ?? null;
  const token = usesSessionToken(request) ? { token: tokenForVisible(state) } : {};
  ctx.afterRead(key).respond(client, { session, id, outcome: "ok", value, ...token });
}

/**
 * Turns a request into a write, unless it is a duplicate. This is the duplicate check by call ID (`cid`) in Ladin et
 * al. 1992, limited to one replica.
 */
function acceptWrite(state: CausalState, client: NodeId, request: ClientRequest, ctx: Context): void {
  const { index, lastAccepted } = state;
  const { session, id } = request;
  const known = lastAccepted.get(session);
  if (known !== undefined && id <= known.id) {
    const pending = { client, request, number: known.number };
    if (id === known.id && known.number <= state.durable[index]!) acknowledgeWrite(state, pending, ctx);
    return;
  }
  const number = state.logs[index]!.length + 1;
  const write = toWrite(state, request, number, ctx);
  noteVersion(request, ctx);
  state.clock = Math.max(state.clock, write.stamp.counter);
  lastAccepted.set(session, { id, number });
  state.pendingWrites.push({ client, request, number });
  appendWrite(state, write, ctx);
  syncWrites(state, ctx);
}

/**
 * Creates a write that depends on all writes that the client's session has seen. The client lists those writes in a
 * session token that it sends with the request.
 *
 * A client that sends no token is assumed to have seen all writes visible here. This is accurate as long as the client
 * never switches replicas.
 */
function toWrite(state: CausalState, request: ClientRequest, number: number, ctx: Context): Write {
  const { index } = state;
  const { key, value, operationId, session, id } = request;
  const token = tokenOf(request);
  const common = { origin: index, number, key, value, operationId, session, id };
  if (token === undefined) {
    const stamp = { counter: tickLamport(state.clock), node: index };
    return { ...common, dependencies: state.visible.slice(), stamp };
  }
  // If the client retries this write on another replica, both replicas must give it the same timestamp. The tie-breaker
  // `node` is therefore derived from the session rather than the replica. With 3 replicas (0 to 2), session 0 gets 3,
  // session 1 gets 4 and so on, so that sessions and replicas never share a number.
  const stamp = { counter: tickLamport(token.clock), node: ctx.replicas.length + session };
  return { ...common, dependencies: token.seen, stamp };
}

/** Responds to the clients whose writes are now durable. */
export function acknowledgeWrites(state: CausalState, ctx: Context): void {
  const { pendingWrites, index } = state;
  let ackCount = 0;
  while (ackCount < pendingWrites.length && pendingWrites[ackCount]!.number <= state.durable[index]!) {
    acknowledgeWrite(state, pendingWrites[ackCount]!, ctx);
    ackCount++;
  }
  pendingWrites.splice(0, ackCount);
}

function acknowledgeWrite(
  state: CausalState,
  { client, request, number }: CausalState["pendingWrites"][number],
  ctx: Context,
): void {
  const { session, id, value } = request;
  const token = usesSessionToken(request) ? { token: tokenAfterWrite(state, request, number) } : {};
  ctx.respond(client, { session, id, outcome: "ok", value, ...token });
}

function wait(state: CausalState, client: NodeId, request: ClientRequest, ctx: Context): void {
  const timer = ++state.waitCount;
  state.waiting.push({ client, request, timer });
  ctx.setTimer("wait-timeout", state.options.dependencyTimeout, timer);
  const { origin, number } = firstMissing(state, seenBy(request))!;
  ctx.annotate(
    "session-waits",
    `blocks ${ctx.nameOf(client)}, which has already seen write ${number} of ${ctx.nameOf(ctx.replicas[origin]!)}`,
  );
}

/** Executes the waiting requests whose dependencies are now visible. */
export function serveWaiting(state: CausalState, ctx: Context): void {
  if (state.waiting.length === 0) return;
  const { waiting } = state;
  state.waiting = waiting.filter(({ request }) => firstMissing(state, seenBy(request)) !== undefined);
  for (const waiter of waiting) {
    if (state.waiting.includes(waiter)) continue;
    ctx.cancelTimer("wait-timeout", waiter.timer);
    execute(state, waiter.client, waiter.request, ctx);
  }
}

/**
 * Handles a request that has waited `dependencyTimeout` for a write that its session has seen but that is not yet
 * visible here. Redirects the client to the replica that first accepted that write, because that replica has the write
 * and all of its dependencies.
 */
export function onDependencyTimeout(state: CausalState, timer: number, ctx: Context): void {
  const position = state.waiting.findIndex((waiter) => waiter.timer === timer);
  if (position < 0) return;
  const [{ client, request }] = state.waiting.splice(position, 1) as [CausalState["waiting"][number]];
  const { session, id } = request;
  const leader = ctx.replicas[firstMissing(state, seenBy(request))!.origin]!;
  ctx.respond(client, { session, id, outcome: "redirect", leader });
}

/**
 * A record of what a client's session has seen, which the client sends with each request. Ladin et al. 1992 call it the
 * label, or `prev` when it is sent with a request.
 *
 * Replicas compute a write's timestamp and dependencies from the token rather than from their own state. A retry
 * carries the same token, so it produces an identical write on any replica. Otherwise the original attempt could get a
 * higher timestamp than the client's next write, and overwrite that newer value.
 */
export type Token = {
  /** The number of writes that the session has seen from each replica. */
  readonly seen: VectorClock;
  /** A Lamport clock value that is at least the timestamp of every write that the session has seen. */
  readonly clock: number;
};

const NOTHING_SEEN: VectorClock = [];

/** Returns the request's session token, or undefined if the client does not use tokens or its session is new. */
function tokenOf({ token }: ClientRequest): Token | undefined {
  return (token ?? undefined) as Token | undefined;
}

export function seenBy(request: ClientRequest): VectorClock {
  return tokenOf(request)?.seen ?? NOTHING_SEEN;
}

function usesSessionToken({ token }: ClientRequest): boolean {
  return token !== undefined;
}

/** Returns the token for a session that has seen every write visible here. */
function tokenForVisible({ visible, clock }: CausalState): Value {
  return { seen: visible.slice(), clock } satisfies Token;
}

/**
 * Returns the session's token after its write `number` on this replica. Only this replica's entry in the vector clock
 * advances, because writing does not show the session any other writes.
 */
function tokenAfterWrite({ index, clock }: CausalState, request: ClientRequest, number: number): Value {
  const seen = seenBy(request).slice();
  while (seen.length <= index) seen.push(0);
  seen[index] = number;
  return { seen, clock } satisfies Token;
}
