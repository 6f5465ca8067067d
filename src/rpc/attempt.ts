import type { ClientRequest, ClientResponse, Operation, Value } from "../runtime/index.ts";
import type { Call, CallResult } from "./call.ts";
import type { Route, RpcClient } from "./rpc-client.ts";

/** Sends the next attempt of a call to its current node and starts the timeout. Returns the call's session. */
export function sendPlainAttempt(
  caller: RpcClient,
  slot: number,
  call: Call,
  route: Route,
  nowUs: number,
): number {
  const { ctx } = route;
  const { timeoutUs, deadlineUs, hasToken } = caller.options;
  const { tenant, priority } = call.origin ?? caller.options;
  const remainingUs = call.sinceUs + deadlineUs - nowUs;
  if (call.attempts > 0) {
    (call.earlierAttempts ??= []).push({ sentUs: call.sentUs, pausedUs: call.pausedUs });
    caller.resent++;
  }
  call.sentUs = nowUs;
  call.attempts++;
  if (call.isReadOnly) caller.readsSent++;
  const session = sessionOf(caller, slot, route);
  const request = createRequest(session, call.id, call.attempts > 1 ? call.attempts : undefined, call);
  if (tenant !== undefined) request.tenant = tenant;
  if (priority !== undefined) request.priority = priority;
  if (call.origin?.isResent) request.isResent = true;
  if (hasToken === true) request.token = caller.tokens.get(slot) ?? null;
  ctx.send<ClientRequest>(call.node, request);
  ctx.setTimer("timeout", Math.max(1, Math.min(timeoutUs, remainingUs)), slot);
  return session;
}

/** Returns true for a response without an error, including a `cas` whose comparison failed. */
export function isSuccess({ outcome, error }: ClientResponse): boolean {
  return outcome === "ok" || (outcome === "fail" && error === undefined);
}

/**
 * Records a response and determines which attempt it belongs to. A service echoes the attempt number. A data store does
 * not, so its response is attributed to the latest attempt sent before the response arrived.
 */
export function recordCallResponse(call: Call, response: ClientResponse, nowUs: number): void {
  const { attempt: number = 1, spent, isStateless } = response;
  call.timing = response;
  call.isStateless = isStateless === true;
  const arrivedUs = arrivalUs(response, nowUs);
  if (spent !== undefined) {
    if (number < call.attempts) Object.assign(call, call.earlierAttempts![number - 1]);
  } else if (call.sentUs > arrivedUs) {
    const matched = call.earlierAttempts!.findLast(({ sentUs }) => sentUs <= arrivedUs);
    Object.assign(call, matched);
  }
}

/**
 * Returns the time at which a response reached the caller's node, in microseconds. This is before `nowUs` if the node
 * was paused or its CPU was busy.
 */
export function arrivalUs({ queuedUs = 0, cpuUs = 0 }: ClientResponse, nowUs: number): number {
  return nowUs - queuedUs - cpuUs;
}

/**
 * Schedules a retry with backoff when no known node can accept the call. If retries are disabled, ends the call and
 * returns its result.
 */
export function backOff(caller: RpcClient, slot: number, call: Call, route: Route): CallResult | undefined {
  const { retry, backoffUs } = caller.options;
  caller.hasNeededRetry = true;
  if (!retry) return abandonCall(caller, slot, call, "no-leader", route);
  const factor = Math.min(16, 1 << Math.min(call.backoffs, 4));
  caller.hasBackedOff = true;
  call.backoffs++;
  call.hops = 0;
  call.pausedSinceUs = route.ctx.monotonicTime();
  route.ctx.cancelTimer("timeout", slot);
  route.ctx.setTimer("backoff", Math.max(1, Math.round(backoffUs * factor * (0.5 + call.jitter))), slot);
  return undefined;
}

/**
 * Ends a call that has received no definite response. A read ends as `fail`, because it has no side effects. Any other
 * call ends as `info` (indeterminate). This holds even after a redirect, because another copy of the request may
 * already be in a replica's log.
 */
export function abandonCall(
  caller: RpcClient,
  slot: number,
  call: Call,
  error: string,
  route: Route,
): CallResult {
  return endCall(caller, slot, call, call.isReadOnly ? "fail" : "info", call.value, error, route);
}

/** Removes a call and returns its result. Frees its session for reuse unless the outcome is indeterminate. */
export function endCall(
  caller: RpcClient,
  slot: number,
  call: Call,
  type: CallResult["type"],
  value: Value,
  error: string | undefined,
  route: Route,
): CallResult {
  route.ctx.cancelTimer("timeout", slot);
  if (call.backoffs > 0) route.ctx.cancelTimer("backoff", slot);
  caller.calls.delete(slot);
  if (type === "info") caller.tokens.delete(slot);
  else caller.idle.push(slot);
  return { session: sessionOf(caller, slot, route), call, type, value, error };
}

export function sessionOf({ options }: RpcClient, slot: number, { callers }: Route): number {
  return options.index + slot * callers;
}

/** A request under construction. */
export type NewRequest = { -readonly [field in keyof ClientRequest]: ClientRequest[field] };

/**
 * Creates a request with the common fields. Callers set rarer fields afterward.
 *
 * All requests are created here with explicit fields. An object spread is slow and produces a different hidden class,
 * which slows down every request handler.
 */
export function createRequest(
  session: number,
  id: number,
  attempt: number | undefined,
  { f, key, value, operationId }: Operation,
): NewRequest {
  return attempt === undefined
    ? { kind: "Request", session, id, f, key, value, operationId }
    : { kind: "Request", session, id, attempt, f, key, value, operationId };
}
