import { dequeue, enqueue, fifoLength } from "../../base/index.ts";
import {
  isLoad,
  isProbe,
  isRetry,
  type Cancel,
  type ClientReply,
  type ClientRequest,
  type Context,
  type DisconnectReason,
  type NodeId,
} from "../../runtime/index.ts";
import {
  addRoundTrip,
  createRequest,
  isSuccess,
  sessionSlot,
  recordArrival,
  sessionAt,
  LATENCY_COMPONENT,
} from "../../rpc/index.ts";
import { attemptKey, deadlineOf, respond } from "../requests.ts";
import { checkRate } from "../rate-limit.ts";
import { candidatesFor, chooseBackend, isFull } from "./choose.ts";
import { onHealthCheckResult, onFailure } from "./servers.ts";
import type { Failure } from "./options.ts";
import { addPending, changeWaiting, recordLatency, removePending, type BalancerState } from "./state.ts";

/**
 * Probes (health checks and heartbeats) use different session numbers than client requests, so that even a late
 * response can be recognized as one or the other.
 */
const SESSIONS = { request: 0, probe: 1 };

export function onRequest(state: BalancerState, client: NodeId, request: ClientRequest, ctx: Context): void {
  if (isLoad(request)) state.arrived++;
  if (isRetry(request)) state.repeated++;
  const { rateLimit, serviceTime } = state.options;
  const retryAfterUs = rateLimit && checkRate(state.limiter, rateLimit, client, request, ctx.monotonicTime());
  if (retryAfterUs !== undefined) {
    if (isLoad(request)) state.throttled++;
    respond(client, request, { outcome: "fail", error: "throttled", retryAfterUs }, ctx);
    return;
  }
  const handle = addPending(state, client, request, ctx);
  if (serviceTime === undefined) forward(state, handle, ctx);
  else ctx.setTimer("work", ctx.sampleUs(serviceTime), handle);
}

/** Drops a request that its caller has canceled, and propagates the cancellation to the backend. */
export function onCancel(state: BalancerState, message: Cancel, ctx: Context): void {
  const handle = state.handleByAttempt?.get(attemptKey(message));
  if (handle === undefined || state.pending[handle]!.request.id !== message.id) return;
  const { server, id, request, waitingFor } = removePending(state, handle, ctx);
  ctx.cancelTimer("work", handle);
  if (server < 0 || waitingFor !== undefined) return;
  const { node } = state.servers.all[server]!;
  ctx.send<Cancel>(node, {
    ...message,
    session: sessionOf(request, handle, ctx),
    id,
    attempt: request.attempt ?? 1,
  });
}

/** Forwards a request after the load balancer's own service time. */
export function onWorkDone(state: BalancerState, handle: number, ctx: Context): void {
  recordLatency(state.pending[handle]!, LATENCY_COMPONENT.service, ctx);
  forward(state, handle, ctx);
}

/** Sends a request to the selected backend, or queues it for a connection. */
function forward(state: BalancerState, handle: number, ctx: Context): void {
  const pending = state.pending[handle]!;
  if (avoidsFullBackend(state)) state.triggered.connections = true;
  recordArrival(state.saturation, state.waiting);
  const server = chooseBackend(state, pending, ctx);
  if (server === "none") {
    failRequest(state, handle, "rejected", ctx);
  } else if (server === "full" || isFull(state, server)) {
    // Wait for a free connection. The request joins the queue of its chosen backend, or the shared queue if all
    // eligible backends are full.
    //
    // A retry that must avoid backend A is kept out of the shared queue. At the head of that queue, it could not take a
    // free connection to A, and would block the requests behind it that could. It waits in A's queue instead. This does
    // not send it to A, because `admit` chooses the backend again.
    const excluded = state.options.retries.to === "another" ? pending.failedBackends.at(-1) : undefined;
    queueForConnection(
      state,
      handle,
      server === "full" ? (excluded ?? state.servers.all.length) : server,
      ctx,
    );
  } else {
    sendTo(state, handle, server, ctx);
  }
}

/**
 * Returns whether the algorithm must skip at least one backend because that backend is at its connection limit. Hash
 * algorithms never skip a backend: the request waits until the backend for its key has a free connection. Returns false
 * without checking once `triggered.connections` is set.
 */
function avoidsFullBackend(state: BalancerState): boolean {
  const {
    options: { connections, algorithm },
    servers,
    triggered,
  } = state;
  if (
    connections === undefined ||
    triggered.connections ||
    algorithm === "hash" ||
    algorithm === "consistent-hash"
  )
    return false;
  return servers.alive.some((server) => isFull(state, server));
}

function queueForConnection(state: BalancerState, handle: number, queue: number, ctx: Context): void {
  const pending = state.pending[handle]!;
  pending.id = ++state.lastRequestId;
  pending.server = -1;
  pending.waitingFor = "connection";
  changeWaiting(state, pending, 1);
  state.triggered.connections = true;
  enqueue(state.queues[queue]!, { handle, id: pending.id });
  ctx.setTimer("timeout", state.options.connections!.queueTimeout, handle);
}

/** Dispatches queued requests while connections are free. Must be called after any event that may free a connection. */
export function admit(state: BalancerState, ctx: Context): void {
  for (const queue of state.queues) {
    if (state.waiting === 0) return;
    while (fifoLength(queue) > 0) {
      const { handle, id } = queue.items[queue.head]!;
      const pending = state.pending[handle];
      if (pending?.id === id && pending.waitingFor === "connection") {
        const server = chooseBackend(state, pending, ctx);
        if (typeof server !== "number" || isFull(state, server)) break;
        changeWaiting(state, pending, -1);
        pending.waitingFor = undefined;
        recordLatency(pending, LATENCY_COMPONENT["pool-wait"], ctx);
        sendTo(state, handle, server, ctx);
      }
      dequeue(queue);
    }
  }
}

/** Sends a health check to one backend. */
export function sendHealthCheck(state: BalancerState, server: number, ctx: Context): void {
  const request: ClientRequest = { kind: "Request", session: 0, id: 0, f: "check", key: "", value: null };
  sendTo(state, addPending(state, undefined, request, ctx), server, ctx);
}

function sendTo(
  state: BalancerState,
  handle: number,
  server: number,
  ctx: Context,
  id = ++state.lastRequestId,
): void {
  const pending = state.pending[handle]!;
  const { attempt, tenant, priority, token, deadlineUs, isResent } = pending.request;
  const { node } = state.servers.all[server]!;
  pending.server = server;
  pending.id = id;
  if (pending.client !== undefined) state.servers.all[server]!.inFlight++;
  const session = sessionOf(pending.request, handle, ctx);
  const request = createRequest(session, pending.id, attempt, pending.request);
  if (pending.retries > 0 || isResent === true) request.isResent = true;
  if (tenant !== undefined) request.tenant = tenant;
  if (priority !== undefined) request.priority = priority;
  if (token !== undefined) request.token = token;
  if (deadlineUs !== undefined)
    request.deadlineUs = Math.max(0, deadlineOf(pending.request, pending.arrivedUs) - ctx.monotonicTime());
  ctx.send<ClientRequest>(node, request);
  const { timeout, healthCheck } = state.options;
  ctx.setTimer("timeout", pending.client === undefined ? healthCheck!.timeout : timeout, handle);
}

function sessionOf(request: ClientRequest, handle: number, ctx: Context): number {
  return sessionAt(ctx.self, isProbe(request) ? SESSIONS.probe : SESSIONS.request, handle);
}

export function onResponse(state: BalancerState, reply: ClientReply, ctx: Context): void {
  const isRequest = Number.isInteger(sessionSlot(reply.session, ctx.self, SESSIONS.request));
  const handle = sessionSlot(reply.session, ctx.self, isRequest ? SESSIONS.request : SESSIONS.probe);
  const pending = state.pending[handle];
  if (pending === undefined || pending.id !== reply.id) {
    if (isRequest && isSuccess(reply)) state.late++;
    return;
  }
  if (isRequest && isSuccess(reply)) state.timely++;
  const { client, server } = pending;
  if (client === undefined) {
    removePending(state, handle, ctx);
    onHealthCheckResult(state, server, reply.error !== "rejected", ctx);
    return;
  }
  if (reply.outcome === "redirect" && followRedirect(state, handle, reply, ctx)) return;
  const failure = failureOf(reply);
  if (failure !== undefined) {
    if (reply.outcome === "info") pending.isUncertain = true;
    onFailure(state, server, failure, ctx);
    if (retry(state, handle, failure, ctx)) return;
  }
  removePending(state, handle, ctx);
  if (isLoad(pending.request)) state.responded++;
  // If an earlier attempt may have executed the request, report the outcome as unknown (`info`), even though this
  // attempt definitely failed.
  const isUnknown = pending.isUncertain && reply.outcome === "fail";
  addRoundTrip(pending.latency, ctx.monotonicTime() - pending.recordedUntilUs, reply);
  respond(client, pending.request, isUnknown ? { ...reply, outcome: "info" } : reply, ctx, pending.latency);
}

/**
 * Sends a redirected request to the leader named in the response, because the caller can reach that node only through
 * the load balancer. The request keeps its id, so the store executes it at most once.
 *
 * @returns False if the redirect is not followed, which happens if:
 *
 * - the leader is not a backend, or is the backend that sent the redirect,
 * - the leader has no free connection, or
 * - the request has already been redirected as many times as there are backends.
 */
function followRedirect(
  state: BalancerState,
  handle: number,
  { leader }: ClientReply,
  ctx: Context,
): boolean {
  const pending = state.pending[handle]!;
  const { all } = state.servers;
  const server = all.findIndex(({ node }) => node === leader);
  if (server < 0 || server === pending.server || pending.redirects === all.length) return false;
  if (isFull(state, server)) {
    state.triggered.connections = true;
    return false;
  }
  pending.redirects++;
  all[pending.server]!.inFlight--;
  sendTo(state, handle, server, ctx, pending.id);
  return true;
}

/**
 * Classifies a response as a backend failure. Returns undefined for a success, or for a failure that is not the
 * backend's fault, such as an exceeded deadline.
 */
function failureOf({ outcome, error }: ClientReply): Failure | undefined {
  if (outcome === "ok" || error === undefined || error === "deadline-exceeded") return undefined;
  return error === "rejected" || error === "throttled" ? error : "error";
}

/** Fails the attempts in flight to a backend whose connection was lost. */
export function onDisconnect(
  state: BalancerState,
  peer: NodeId,
  reason: DisconnectReason,
  ctx: Context,
): void {
  const failure = reason === "refused" ? "unreachable" : "disconnected";
  state.pending.forEach((pending, handle) => {
    if (pending === undefined || pending.waitingFor !== undefined) return;
    if (state.servers.all[pending.server]?.node === peer) onNoResponse(state, handle, failure, ctx);
  });
}

/** Handles a request's timer: a response timeout, a connection queue timeout or the end of a retry delay. */
export function onTimeout(state: BalancerState, handle: number, ctx: Context): void {
  const pending = state.pending[handle]!;
  // Record that a timeout expired, so that its option is not reported as unused. The end of a retry delay is not a
  // timeout.
  //
  // A timeout in the connection queue also marks the `timeout` option as used, because `connections.queueTimeout`
  // defaults to that option's value.
  if (pending.waitingFor !== "retry")
    state.triggered[pending.client === undefined ? "healthCheck.timeout" : "timeout"] = true;
  if (pending.waitingFor === undefined) {
    onNoResponse(state, handle, "timeout", ctx);
  } else if (pending.waitingFor === "connection") {
    state.triggered["connections.queueTimeout"] = true;
    state.saturation.heldBack++;
    failRequest(state, handle, "rejected", ctx);
  } else {
    pending.waitingFor = undefined;
    recordLatency(pending, LATENCY_COMPONENT.backoff, ctx);
    state.servers.all[pending.server]!.inFlight--;
    sendTo(state, handle, pending.server, ctx);
  }
}

/** Handles an attempt that got no response by retrying it or returning an error to the caller. */
function onNoResponse(state: BalancerState, handle: number, failure: Failure, ctx: Context): void {
  const pending = state.pending[handle]!;
  const { client, server } = pending;
  if (client === undefined) {
    removePending(state, handle, ctx);
    onHealthCheckResult(state, server, false, ctx);
    return;
  }
  if (failure !== "unreachable") pending.isUncertain = true;
  onFailure(state, server, failure, ctx);
  if (!retry(state, handle, failure, ctx))
    failRequest(state, handle, failure === "unreachable" ? "rejected" : failure, ctx);
}

/** Retries a request that failed at its backend. Returns false if no retry is allowed. */
function retry(state: BalancerState, handle: number, failure: Failure, ctx: Context): boolean {
  state.hadFailure = true;
  const pending = state.pending[handle]!;
  const { most, to, wait, on, onlyIdempotent } = state.options.retries;
  const { f } = pending.request;
  if (!on.includes(failure)) return false;
  // Mark the retry limit (`retries.most`) as used if a lower limit could have changed what happens to this request:
  //
  // - The request needs a second retry, which a limit of 1 would deny.
  // - The limit is 1, and a limit of 0 would deny the first retry.
  // - `retries.to` is `same-then-algorithm`. Only the last retry may go to another backend, and the limit determines
  //   which retry is the last.
  if (pending.retries > 0 || most === 1 || to === "same-then-algorithm")
    state.triggered["retries.most"] = true;
  if (pending.retries >= most) return false;
  if (onlyIdempotent && pending.isUncertain && f !== "read" && f !== "write") {
    state.triggered["retries.onlyIdempotent"] = true;
    return false;
  }
  pending.failedBackends = [...pending.failedBackends, pending.server];
  if (to === "another" && candidatesFor(state, pending, ctx).length === 0) return false;
  pending.retries++;
  state.triggered.retries = true;
  if (isLoad(pending.request)) state.retried++;
  recordLatency(pending, LATENCY_COMPONENT.retry, ctx);
  ctx.cancelTimer("timeout", handle);
  if (to === "same" || (to === "same-then-algorithm" && pending.retries < most)) {
    // While the request waits for its retry, it stays in the backend's count of requests in flight, as in HAProxy.
    // Otherwise, a dead backend would always be the least loaded.
    pending.id = ++state.lastRequestId;
    pending.waitingFor = "retry";
    state.triggered["retries.wait"] = true;
    ctx.setTimer("timeout", wait, handle);
  } else {
    state.servers.all[pending.server]!.inFlight--;
    pending.server = -1;
    forward(state, handle, ctx);
  }
  return true;
}

function failRequest(state: BalancerState, handle: number, error: string, ctx: Context): void {
  const { client, request, isUncertain } = removePending(state, handle, ctx);
  if (isLoad(request)) state.failed++;
  respond(client!, request, { outcome: isUncertain ? "info" : "fail", error }, ctx);
}
