/** Opens and closes the server connections. */
import { countLeading } from "../../base/index.ts";
import { beginCall, cancelCall, type CallResult } from "../../rpc/index.ts";
import { HEARTBEAT, type NodeId } from "../../runtime/index.ts";
import {
  countOpen,
  EDGES,
  nextConnectUs,
  type Pooler,
  type PoolerState,
  type ServerConnection,
} from "./state.ts";

/**
 * Starts to open a connection, unless an attempt is in progress or a rule forbids it.
 *
 * @param waitingSinceUs - The arrival time of the first waiter.
 * @returns The time at which to try again, or Infinity if only another event can allow an attempt.
 */
export function tryConnect(pooler: Pooler, waitingSinceUs: number): number {
  const { state, ctx } = pooler;
  const { poolSize, reservePoolSize, reserveDelay } = state.options;
  const nowUs = ctx.monotonicTime();
  if (state.connecting !== undefined) return Infinity;
  if (nowUs < nextConnectUs(state)) return nextConnectUs(state);
  // PgBouncer needs a server's greeting to admit clients, so the first connection after a reload ignores the limit.
  if (state.hasConnected && countOpen(state) >= poolSize) {
    state.triggered.add("poolSize");
    if (countOpen(state) >= poolSize + reservePoolSize) return Infinity;
    if (nowUs < waitingSinceUs + reserveDelay) return waitingSinceUs + reserveDelay;
  }
  const node = chooseHost(pooler);
  state.connectStartUs = nowUs;
  if (node === undefined) {
    recordFailure(pooler, `${state.options.calls}, which has no ready replica`);
    return nextConnectUs(state);
  }
  // The network models all connections to a host as one, which closes when the last of them does.
  if (countOpen(state) === 0) ctx.closeConnection?.(node);
  state.connecting = { node, slot: undefined };

  const options = { handle: 0, isReadOnly: true, nodeDraw: 0, jitter: 0, context: undefined, pinned: node };
  state.connecting.slot = beginCall(pooler, EDGES.connects, HEARTBEAT, options).slot;
  return Infinity;
}

/**
 * Keeps `minPoolSize` connections open, and replaces idle ones that reach `maxAge`.
 *
 * @returns The time at which to call it again, or Infinity.
 */
export function keepMinimum(pooler: Pooler): number {
  const { state, rpc, ctx } = pooler;
  const { calls, minPoolSize, poolSize, maxAge } = state.options;
  if (minPoolSize === 0 || state.isPaused) return Infinity;
  let dueUs = Infinity;
  if (maxAge !== undefined) {
    state.idle = state.idle.filter((connection) => isReusable(pooler, connection));
    for (const { openedUs } of state.idle) dueUs = Math.min(dueUs, openedUs + maxAge);
  }
  // A `reconfigure` can reduce `poolSize` below the minimum.
  if (poolSize < minPoolSize) state.triggered.add("poolSize");
  // The pool connects to the leader, but learns which node that is only from a response.
  const seeksLeader =
    state.hosts === undefined && ctx.hasRoles(calls) && rpc.edges[EDGES.requests]!.hint === undefined;
  if (seeksLeader || countOpen(state) >= Math.min(minPoolSize, poolSize)) return dueUs;
  return Math.min(dueUs, tryConnect(pooler, Infinity));
}

function chooseHost({ state, rpc, ctx }: Pooler): NodeId | undefined {
  const { calls } = state.options;
  const turn = state.connects++;
  if (state.hosts !== undefined) return state.hosts[turn % state.hosts.length];
  const { hint } = rpc.edges[EDGES.requests]!;
  if (hint !== undefined && ctx.hasRoles(calls)) return hint;
  const { nodes = ctx.resolve(calls), split } = ctx.membersOf(calls) ?? {};
  const isCanary = split?.isMirror === false && (nodes.length === 0 || ctx.random() < split.share);
  const candidates = isCanary ? split.nodes : nodes;
  return candidates[(ctx.index + turn) % candidates.length];
}

export function onConnectResult(pooler: Pooler, { error }: CallResult): void {
  const { state } = pooler;
  const { connectTime } = state.options;
  if (error === "canceled" || state.connecting === undefined) return;
  state.connecting.slot = undefined;
  if (error === "timeout") onConnectTimeout(pooler);
  else if (error !== undefined) abortConnect(pooler);
  else if (connectTime === undefined) onConnected(pooler);
  else startLogin(pooler, pooler.ctx.sampleUs(connectTime));
}

/** Like PgBouncer's `server_connect_timeout`, `connectTimeout` limits the round trip and the login together. */
function startLogin({ state, ctx }: Pooler, durationUs: number): void {
  const remainingUs = state.connectStartUs + state.options.connectTimeout - ctx.monotonicTime();
  if (durationUs <= remainingUs) ctx.setTimer("connect", durationUs);
  else ctx.setTimer("login-timeout", Math.max(0, remainingUs));
}

export function onConnectTimeout(pooler: Pooler): void {
  pooler.state.triggered.add("connectTimeout");
  abortConnect(pooler);
}

export function onConnected(pooler: Pooler): void {
  const { state, ctx } = pooler;
  const { node } = state.connecting!;
  const nowUs = ctx.monotonicTime();
  if (state.hasConnectFailed) ctx.annotate("reconnected", `connects to ${ctx.nameOf(node)}`);
  state.connecting = undefined;
  state.hasConnectFailed = false;
  state.hasConnected = true;
  state.idle.push({ node, generation: state.generation, openedUs: nowUs, releasedUs: nowUs });
}

/** Ends the connection attempt, if there is one. As in PgBouncer, it counts as a failure whatever the reason. */
export function abortConnect(pooler: Pooler): void {
  const { state, rpc, ctx } = pooler;
  if (state.connecting === undefined) return;
  const { node, slot } = state.connecting;
  const edge = rpc.edges[EDGES.requests]!;
  if (slot === undefined) {
    ctx.cancelTimer("connect");
    ctx.cancelTimer("login-timeout");
  } else cancelCall(pooler, slot, 0);
  if (edge.hint === node) edge.hint = undefined;
  state.connecting = undefined;
  recordFailure(pooler, ctx.nameOf(node));
}

function recordFailure({ state, ctx }: Pooler, host: string): void {
  if (!state.hasConnectFailed) ctx.annotate("connect-failure", `cannot connect to ${host}`);
  state.hasConnectFailed = true;
  state.connectFailures++;
  state.triggered.add("connectBackoff");
}

/** Closes the idle connections to a node that knows no leader, so that the pool looks for it elsewhere. */
export function leaveNode({ state, rpc }: Pooler, node: NodeId): void {
  const edge = rpc.edges[EDGES.requests]!;
  if (edge.hint === node) edge.hint = undefined;
  state.idle = state.idle.filter((connection) => connection.node !== node);
}

/** Replaces all connections: the idle ones now, and the busy ones when they are released. */
export function retireConnections(pooler: Pooler): void {
  const { state } = pooler;
  abortConnect(pooler);
  state.idle = [];
  state.generation++;
  state.hasConnected = false;
}

/** Returns whether a connection can serve another request. */
export function isReusable(
  { state, ctx }: Pooler,
  { node, generation, openedUs }: ServerConnection,
): boolean {
  const { calls, maxAge = Infinity } = state.options;
  if (ctx.monotonicTime() >= openedUs + maxAge) {
    state.triggered.add("maxAge");
    return false;
  }
  const members = state.hosts === undefined ? ctx.membersOf(calls) : undefined;
  const isMember =
    members === undefined ||
    includes(members.nodes, node) ||
    (members.split?.isMirror === false && includes(members.split.nodes, node));
  return generation === state.generation && isMember;
}

function includes(sorted: readonly NodeId[], node: NodeId): boolean {
  return sorted[countLeading(sorted.length, (at) => sorted[at]! < node)] === node;
}

/** Closes the idle connections that have timed out or exceed the limit, and returns the time of the next timeout. */
export function closeIdle(state: PoolerState, nowUs: number): number {
  const { idle, options } = state;
  const { poolSize, minPoolSize, reservePoolSize, idleTimeout = Infinity } = options;
  const closable = (): number => Math.min(idle.length, Math.max(0, countOpen(state) - minPoolSize));
  const expired = countLeading(closable(), (at) => idle[at]!.releasedUs + idleTimeout <= nowUs);
  const surplus = countOpen(state) - poolSize - reservePoolSize;
  if (expired > 0) state.triggered.add("idleTimeout");
  if (surplus > 0) state.triggered.add("poolSize");
  if (expired > 0 || surplus > 0) idle.splice(0, Math.max(expired, surplus));
  return closable() === 0 ? Infinity : idle[0]!.releasedUs + idleTimeout;
}
