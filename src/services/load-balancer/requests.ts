/** Relays requests to the backends through the RPC client, and checks the backends' health. */
import { slabInsert, slabRemove } from "../../base/index.ts";
import {
  addCallLatency,
  addCancelable,
  beginCall,
  cancelCall,
  contextOf,
  createLatencyBreakdown,
  dropCanceled,
  findCanceled,
  LATENCY_COMPONENT,
  originOf,
  relayed,
  removeCancelable,
  respond,
  takeResult,
  type CallResult,
} from "../../rpc/index.ts";
import {
  HEALTH_CHECK,
  isLoad,
  isProbe,
  isReadOnly,
  isRetry,
  type Cancel,
  type ClientRequest,
  type NodeId,
} from "../../runtime/index.ts";
import { checkRate } from "../rate-limit.ts";
import type { Backends } from "./backends.ts";
import { onHealthCheckResult } from "./servers.ts";
import { EDGES, type Pending } from "./state.ts";

export function onRequest(backends: Backends, client: NodeId, request: ClientRequest): void {
  const { state, ctx } = backends;
  const arrivedUs = ctx.monotonicTime();
  if (isLoad(request)) state.arrived++;
  if (isRetry(request)) state.repeated++;
  const { rateLimit, serviceTime } = state.options;
  const retryAfterUs = rateLimit && checkRate(state.limiter, rateLimit, client, request, arrivedUs);
  if (retryAfterUs !== undefined) {
    if (isLoad(request)) state.throttled++;
    respond(client, request, { outcome: "fail", error: "throttled", retryAfterUs }, ctx);
    return;
  }
  const handle = slabInsert<Pending>(state.pending, { client, request, arrivedUs, slot: undefined });
  addCancelable(state.cancelable, request, handle);
  if (serviceTime === undefined) forward(backends, handle);
  else ctx.setTimer("work", ctx.sampleUs(serviceTime), handle);
}

/** Starts the call for a request, after the load balancer's own service time. */
export function forward(backends: Backends, handle: number): void {
  const pending = backends.state.pending.items[handle]!;
  const { request } = pending;
  const context = contextOf(pending, true, originOf(request), isRetry(request));
  // A constant `jitter` is enough, because it is hashed with the call ID. Drawing a random number here would change the
  // numbers that the balancing algorithm draws.
  const options = {
    handle,
    isReadOnly: isReadOnly(request),
    nodeDraw: 0,
    jitter: 0.5,
    context,
    pinned: undefined,
  };
  pending.slot = beginCall(
    backends,
    isProbe(request) ? EDGES.relayedProbes : EDGES.requests,
    request,
    options,
  ).slot;
}

/** Drops a request that its caller has canceled, and propagates the cancellation to the backend. */
export function onCancel(backends: Backends, cancel: Cancel): void {
  const { state, ctx } = backends;
  const handle = findCanceled(state.cancelable, cancel);
  if (handle === undefined) return;
  const { request, slot } = state.pending.items[handle]!;
  dropCanceled(state.cancelable, request, ctx);
  if (slot !== undefined) {
    cancelCall(backends, slot, handle);
    return;
  }
  ctx.cancelTimer("work", handle);
  slabRemove(state.pending, handle);
}

/** Sends a health check to every backend and schedules the next round. */
export function runHealthChecks(backends: Backends): void {
  const { state, ctx } = backends;
  state.servers.all.forEach(({ node: pinned, isListed }, handle) => {
    if (!isListed) return;
    const options = { handle, isReadOnly: true, nodeDraw: 0, jitter: 0, context: undefined, pinned };
    beginCall(backends, EDGES.healthChecks, HEALTH_CHECK, options);
  });
  ctx.setTimer("check", state.options.healthCheck!.interval);
}

/** Handles the calls that have ended, and dispatches queued requests. Must be called after every event. */
export function settle(backends: Backends): void {
  const { state, rpc, ctx } = backends;
  for (let result = takeResult(rpc); result !== undefined; result = takeResult(rpc)) {
    const { call, response } = result;
    if (call.edge !== EDGES.healthChecks) relay(backends, result);
    else
      onHealthCheckResult(state, call.handle, response !== undefined && response.error !== "rejected", ctx);
  }
  if (state.waiting > 0) backends.admit();
}

function relay({ state, ctx }: Backends, result: CallResult): void {
  const { call, error, response } = result;
  const { client, request, arrivedUs } = slabRemove(state.pending, call.handle);
  removeCancelable(state.cancelable, request);
  if (error === "canceled" && response === undefined) return;
  if (isLoad(request)) state[response === undefined ? "failed" : "responded"]++;
  const latency = createLatencyBreakdown();
  latency[LATENCY_COMPONENT.service] = call.sinceUs - arrivedUs;
  addCallLatency(latency, result, ctx.monotonicTime());
  // A refused connection becomes HTTP 503, which tells the caller that a retry is safe.
  const answer =
    error === "unreachable" ? { outcome: result.type, error: "rejected" as const } : relayed(result);
  respond(client, request, answer, ctx, latency);
}
