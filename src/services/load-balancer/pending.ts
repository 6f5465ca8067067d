import { createLatencyBreakdown, type LatencyBreakdown } from "../../rpc/index.ts";
import { isLoad, type ClientRequest, type Context, type NodeId } from "../../runtime/index.ts";
import { attemptKey } from "../attempt-key.ts";
import type { BalancerState } from "./state.ts";

/**
 * An accepted request or a health check in flight. It is identified by a handle, which is its index in
 * `BalancerState.pending`.
 */
export interface Pending {
  /** Undefined for a health check. */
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
  /** Whether a backend in `failedAt` may have executed the request. */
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
