/** Queues requests, and relays each over a server connection. */
import { dequeue, enqueue } from "../../base/index.ts";
import {
  addCallLatency,
  addCancelable,
  callDownstream,
  cancelCall,
  contextOf,
  createLatencyBreakdown,
  deadlineOf,
  LATENCY_COMPONENT,
  originOf,
  relayed,
  removeCancelable,
  respond,
  takeResult,
  type CallResult,
} from "../../rpc/index.ts";
import {
  isLoad,
  isProbe,
  isRetry,
  type ClientRequest,
  type ErrorCode,
  type NodeId,
} from "../../runtime/index.ts";
import { closeIdle, isReusable, keepMinimum, leaveNode, onConnectResult, tryConnect } from "./connections.ts";
import {
  countOpen,
  EDGES,
  type Pending,
  type Pooler,
  type PoolerState,
  type ServerConnection,
} from "./state.ts";

export function onRequest(pooler: Pooler, client: NodeId, request: ClientRequest): void {
  const { state, ctx } = pooler;
  if (isProbe(request)) {
    respond(client, request, { outcome: "ok", isStateless: true }, ctx);
    return;
  }
  if (isLoad(request)) state.arrived++;
  if (isRetry(request)) state.repeated++;
  const handle = state.nextHandle++;
  const arrivedUs = ctx.monotonicTime();
  state.pending.set(handle, { client, request, arrivedUs, active: undefined, isAbandoned: false });
  state.handlesByClient.set(client, (state.handlesByClient.get(client) ?? new Set<number>()).add(handle));
  addCancelable(state.cancelable, request, handle);
  if (!isFailingFast(state)) {
    enqueue(state.queue, handle);
    return;
  }
  reject(pooler, handle, "rejected");
  tryConnect(pooler, arrivedUs);
}

/** Returns whether new requests fail at once, because no connection is left and the last attempt to open one failed. */
export function isFailingFast(state: PoolerState): boolean {
  return state.hasConnectFailed && state.hasConnected && !state.isPaused && countOpen(state) === 0;
}

/** Handles the calls that have ended, serves the waiters and sets the timer. Must be called after every event. */
export function settle(pooler: Pooler): void {
  const { state, rpc, ctx } = pooler;
  const nowUs = ctx.monotonicTime();
  for (let result = takeResult(rpc); result !== undefined; result = takeResult(rpc))
    if (result.call.edge === EDGES.connects) onConnectResult(pooler, result);
    else onResult(pooler, result);
  const dueUs = Math.min(serveWaiters(pooler), closeIdle(state, nowUs), keepMinimum(pooler));
  if (dueUs >= state.armedUs) return;
  state.armedUs = dueUs;
  ctx.setTimer("pool", dueUs - nowUs);
}

/** Serves the waiters in order, and returns the next time at which a remaining one times out or can connect. */
function serveWaiters(pooler: Pooler): number {
  const { state, ctx } = pooler;
  const { queue, options } = state;
  const { queueTimeout = Infinity, queryTimeout = Infinity } = options;
  const nowUs = ctx.monotonicTime();
  for (; queue.head < queue.items.length; dequeue(queue)) {
    const handle = queue.items[queue.head]!;
    const pending = state.pending.get(handle);
    if (pending === undefined) continue;
    const { request, arrivedUs } = pending;
    const timeoutUs = arrivedUs + Math.min(queueTimeout, queryTimeout);
    if (nowUs >= timeoutUs) {
      state.triggered.add(queueTimeout <= queryTimeout ? "queueTimeout" : "queryTimeout");
      state.queueTimeouts++;
      reject(pooler, handle, "pool-timeout");
      continue;
    }
    if (nowUs >= deadlineOf(request, arrivedUs)) {
      reject(pooler, handle, "deadline-exceeded");
      continue;
    }
    if (state.isPaused) return timeoutUs;
    const connection = takeIdle(pooler);
    if (connection === undefined) return Math.min(timeoutUs, tryConnect(pooler, arrivedUs));
    const context = contextOf(pending, true, originOf(request), isRetry(request));
    const { slot } = callDownstream(pooler, EDGES.requests, handle, request, context, connection.node);
    pending.active = { connection, slot };
    state.busy++;
  }
  return Infinity;
}

function takeIdle(pooler: Pooler): ServerConnection | undefined {
  const { idle } = pooler.state;
  while (idle.length > 0 && !isReusable(pooler, idle.at(-1)!)) idle.pop();
  return idle.pop();
}

function onResult(pooler: Pooler, result: CallResult): void {
  const { state, ctx } = pooler;
  const { call, error, response } = result;
  const { client, request, arrivedUs, active, isAbandoned } = remove(state, call.handle);
  const { connection } = active!;
  const nowUs = ctx.monotonicTime();
  state.busy--;
  // After a redirect, the connection follows the leader.
  connection.node = call.node;
  connection.releasedUs = nowUs;
  const isSurplus = countOpen(state) >= state.options.poolSize + state.options.reservePoolSize;
  if (isSurplus) state.triggered.add(state.options.reusesSurplus ? "reusesSurplus" : "poolSize");
  const mustClose = state.isPaused || (isSurplus && !state.options.reusesSurplus);
  // Without a response, the server may still be using the connection, so it is closed.
  if (error === "no-leader" && state.hosts === undefined) leaveNode(pooler, connection.node);
  else if (response !== undefined && !mustClose && isReusable(pooler, connection))
    state.idle.push(connection);
  if (state.isPaused && state.busy === 0) ctx.annotate("drained", "has no request in flight");
  if (error === "timeout") state.triggered.add("queryTimeout");
  if (isAbandoned) return;
  if (isLoad(request)) state[response === undefined ? "failed" : "responded"]++;
  if (isLoad(request) && response === undefined && error === "timeout") state.queryTimeouts++;
  if (isLoad(request) && error === "no-leader" && state.hosts !== undefined) state.misdirected++;
  const latency = createLatencyBreakdown();
  latency[LATENCY_COMPONENT["pool-wait"]] = call.sinceUs - arrivedUs;
  addCallLatency(latency, result, nowUs);
  const answer = { ...relayed(result) };
  if (error === "unreachable") answer.error = "rejected";
  if (error === "canceled" && response === undefined) answer.error = "disconnected";
  respond(client, request, answer, ctx, latency);
}

/** Fails a request that holds no connection. */
function reject({ state, ctx }: Pooler, handle: number, error: ErrorCode): void {
  const { client, request, arrivedUs } = remove(state, handle);
  if (isLoad(request)) state.failed++;
  const latency = createLatencyBreakdown();
  latency[LATENCY_COMPONENT["pool-wait"]] = ctx.monotonicTime() - arrivedUs;
  respond(client, request, { outcome: "fail", error }, ctx, latency);
}

/** Drops a request whose client has canceled it or disconnected, and closes its connection. */
export function abandon(pooler: Pooler, handle: number): void {
  const { state, ctx } = pooler;
  const pending = state.pending.get(handle)!;
  ctx.recordCanceled(pending.request);
  pending.isAbandoned = true;
  if (pending.active === undefined) remove(state, handle);
  else cancelCall(pooler, pending.active.slot, handle);
}

/** Fails every request. The outcome of a write that has reached a server is indeterminate. */
export function failAll(pooler: Pooler): void {
  for (const [handle, { active }] of pooler.state.pending)
    if (active === undefined) reject(pooler, handle, "rejected");
    else cancelCall(pooler, active.slot, handle);
}

function remove(state: PoolerState, handle: number): Pending {
  const pending = state.pending.get(handle)!;
  state.pending.delete(handle);
  state.handlesByClient.get(pending.client)!.delete(handle);
  removeCancelable(state.cancelable, pending.request);
  return pending;
}
