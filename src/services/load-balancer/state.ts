import { createFifo, type Fifo } from "../../base/index.ts";
import { createLatencyBreakdown, initialCallId, type LatencyBreakdown } from "../../rpc/index.ts";
import {
  isLoad,
  type ClientRequest,
  type Context,
  type NodeId,
  type Saturation,
} from "../../runtime/index.ts";
import type { RateLimiter } from "../rate-limit.ts";
import type { BalancerOptions } from "./options.ts";
import { resolveBalancerOptions, type BalancerConfig } from "./schema.ts";
import type { Shards } from "./choose.ts";
import { createServers, type Servers } from "./servers.ts";
import { attemptKey } from "../requests.ts";

/**
 * The text that the report of unused settings shows for each load balancer setting, as evidence that the setting never
 * came into play. For example, an unused `timeout` is reported as "never expired". `BalancerState.triggered` records
 * which settings did come into play.
 */
export const EVIDENCE = {
  retries: "no retry",
  timeout: "never expired",
  connections: "delayed or diverted no request",
  "connections.queueTimeout": "never expired",
  "retries.most": "no request needed a second retry",
  "retries.wait": "no retry on the same backend",
  "retries.onlyIdempotent": "prevented no retry",
  healthCheck: "no backend marked down",
  "healthCheck.timeout": "never expired",
  "healthCheck.healthyThreshold": "no backend passed a check while it was down",
  passiveHealthCheck: "no backend ejected",
  "passiveHealthCheck.window": "no failure left the window",
  slowStart: "no backend returned",
} as const;

export interface BalancerState {
  options: BalancerOptions;
  readonly servers: Servers;
  /** Requests by handle. Undefined for a free handle. */
  readonly pending: (Pending | undefined)[];
  readonly freeHandles: number[];
  /**
   * Maps a caller's attempt, identified by `attemptKey`, to the index of its request in `pending`, so that a
   * cancellation can find the request. Undefined if the backends do not support cancellation.
   */
  readonly handleByAttempt: Map<number, number> | undefined;
  /**
   * The queues of requests waiting for a connection: one per backend, then a shared one.
   *
   * - A backend's queue holds the requests that must go to that backend, because of their key or a retry.
   * - The shared queue holds the requests that can go to any backend.
   *
   * A retry that must avoid backend A is kept out of the shared queue. At the head of that queue, it could not take a
   * free connection to A, and would block the requests behind it that could. It waits in A's queue instead, and is
   * later sent to another backend.
   *
   * Entries are removed lazily, so some may be stale.
   */
  readonly queues: readonly Fifo<Waiter>[];
  waiting: number;
  /** The number of requests waiting for a connection, excluding the health checks and heartbeats of callers. */
  waitingLoad: number;
  /**
   * Shows whether the `connections` limit was a bottleneck. `requests` counts all requests to be forwarded. `heldBack`
   * counts those that found a long queue for a connection or timed out in the queue.
   */
  readonly saturation: Saturation;
  readonly limiter: RateLimiter;
  readonly shards: Shards;
  /** The last request id assigned. */
  lastRequestId: number;
  arrived: number;
  repeated: number;
  throttled: number;
  retried: number;
  /**
   * The settings that came into play during the run, such as a timeout that expired. The others are reported to the
   * user as having had no effect. `rateLimit` is not tracked here, because the `throttled` counter already shows
   * whether it came into play.
   */
  readonly triggered: Partial<Record<keyof typeof EVIDENCE, true>>;
  /** Whether any attempt has failed at a backend. */
  hadFailure: boolean;
  failed: number;
  responded: number;
  /**
   * The number of successful responses that arrived before the load balancer abandoned the attempt, for example at its
   * timeout.
   */
  timely: number;
  /** Successful responses to attempts that had been abandoned. */
  late: number;
  /** The number of times that an active or passive health check took a backend out of rotation. */
  ejections: number;
}

export interface Waiter {
  readonly handle: number;
  readonly id: number;
}

export function createBalancer(config: BalancerConfig, ctx: Context): BalancerState {
  const options = resolveBalancerOptions(config);
  const nodes = ctx.resolve(options.calls);
  if (options.healthCheck !== undefined) ctx.setTimer("check", options.healthCheck.interval);
  // With active health checks, exclude a backend that is not running yet (`initiallyDown`) from the initial rotation.
  // Without them, include it, because nothing would add it later.
  const startsDown = (node: NodeId): boolean => options.healthCheck !== undefined && ctx.isStoppedSpare(node);
  return {
    options,
    servers: createServers(
      nodes,
      nodes.map((node) => ctx.nameOf(node)),
      options,
      startsDown,
    ),
    pending: [],
    freeHandles: [],
    handleByAttempt: ctx.cancels(options.calls) ? new Map() : undefined,
    queues: Array.from({ length: nodes.length + 1 }, () => createFifo()),
    waiting: 0,
    waitingLoad: 0,
    saturation: { requests: 0, heldBack: 0 },
    limiter: new Map(),
    shards: new Map(),
    lastRequestId: initialCallId(ctx.monotonicTime()),
    arrived: 0,
    repeated: 0,
    throttled: 0,
    retried: 0,
    triggered: nodes.some(startsDown) ? { healthCheck: true } : {},
    hadFailure: false,
    failed: 0,
    responded: 0,
    timely: 0,
    late: 0,
    ejections: 0,
  };
}

/**
 * An accepted request or a health check in flight. It is identified by a handle, which is its index in
 * `BalancerState.pending`.
 */
export interface Pending {
  /** The node that sent the request, or undefined for the load balancer's own health check. */
  readonly client: NodeId | undefined;
  readonly request: ClientRequest;
  readonly arrivedUs: number;
  /** The id of the current attempt or wait. It changes whenever the request is sent again or starts to wait. */
  id: number;
  /** The index of the backend that the request was sent to or will be retried at, or -1 if there is none. */
  server: number;
  retries: number;
  redirects: number;
  /** The indices of the backends at which the request has failed. */
  failedBackends: readonly number[];
  /** Whether a failed attempt may nevertheless have executed the request, for example because the attempt timed out. */
  isUncertain: boolean;
  /** The reason for which the request is waiting, if any. */
  waitingFor: "connection" | "retry" | undefined;
  /** The latency breakdown up to `recordedUntilUs`. */
  readonly latency: LatencyBreakdown;
  recordedUntilUs: number;
}

const NO_BACKENDS: readonly number[] = [];

export function addPending(
  { pending, freeHandles, handleByAttempt }: BalancerState,
  client: NodeId | undefined,
  request: ClientRequest,
  ctx: Context,
): number {
  const handle = freeHandles.pop() ?? pending.length;
  const nowUs = ctx.monotonicTime();
  pending[handle] = {
    client,
    request,
    arrivedUs: nowUs,
    id: 0,
    server: -1,
    retries: 0,
    redirects: 0,
    failedBackends: NO_BACKENDS,
    isUncertain: false,
    waitingFor: undefined,
    latency: createLatencyBreakdown(),
    recordedUntilUs: nowUs,
  };
  if (client !== undefined) handleByAttempt?.set(attemptKey(request), handle);
  return handle;
}

/** Attributes the time since `recordedUntilUs` to one `LATENCY_COMPONENT` of the request's latency breakdown. */
export function recordLatency(pending: Pending, component: number, ctx: Context): void {
  const nowUs = ctx.monotonicTime();
  pending.latency[component]! += nowUs - pending.recordedUntilUs;
  pending.recordedUntilUs = nowUs;
}

export function removePending(state: BalancerState, handle: number, ctx: Context): Pending {
  const pending = state.pending[handle]!;
  state.pending[handle] = undefined;
  state.freeHandles.push(handle);
  if (pending.client !== undefined) state.handleByAttempt?.delete(attemptKey(pending.request));
  if (pending.waitingFor === "connection") changeWaiting(state, pending, -1);
  else if (pending.client !== undefined && pending.server >= 0) state.servers.all[pending.server]!.inFlight--;
  ctx.cancelTimer("timeout", handle);
  return pending;
}

/** Counts a request that starts or stops waiting for a connection. */
export function changeWaiting(state: BalancerState, { request }: Pending, by: 1 | -1): void {
  state.waiting += by;
  if (isLoad(request)) state.waitingLoad += by;
}
