import type { Cancel, ClientRequest, ClientResponse, NodeId } from "../../runtime/index.ts";
import type { Call } from "../call.ts";
import type { CallPolicy } from "./call-policy.ts";
import type { Permit } from "./layers.ts";
import { createRequest, sessionOf } from "../attempt.ts";
import type { Route, RpcClient } from "../rpc-client.ts";

/**
 * A call in flight whose caller has a resilience policy (`CallPolicy`), with mechanisms such as retries, hedging or a
 * circuit breaker.
 */
export interface GuardedCall extends Call {
  /** The deadline on the monotonic clock, or Infinity. */
  readonly untilUs: number;
  /** A linked list of unfinished attempts, newest first. */
  open: Attempt | undefined;
  /**
   * The call's circuit breaker permit and its slot in the bulkhead, which it keeps across all of its retries.
   * Undefined if the policy does all of its admission checks per attempt rather than once per call.
   */
  permit: Permit | undefined;
  /**
   * The time at which the call times out in the bulkhead's queue, or Infinity if the call is not queued.
   *
   * This field applies only to a bulkhead that admits a whole call, including its retries. For a bulkhead that admits
   * each attempt separately, the queue deadline is part of `Attempt.dueUs`.
   */
  queueDeadlineUs: number;
  /** The number of rounds so far. A round is the first attempt or a retry, together with any hedges that follow it. */
  rounds: number;
  /**
   * Hedging state, which resets with each retry. `copies` is the number of copies of the request started, counting the
   * original and its hedges. `hedgeUs` is the time at which the next hedge is due.
   */
  copies: number;
  hedgeUs: number;
  /**
   * The nodes that the next hedge avoids, because they have already received the request since the call began or was
   * last retried. Undefined before the first hedge.
   */
  hedgedNodes: NodeId[] | undefined;
  /** The backoff before the last retry, in microseconds, and that retry's cost in budget tokens. */
  lastBackoffUs: number;
  lastRetryCost: number;
  /** Whether some attempt may have executed without a definite response. */
  isUncertain: boolean;
  /** The time at which the `timeout` timer fires, or Infinity if it is not set. */
  armedUs: number;
  /** Whether the call is waiting for its `backoff` timer. */
  isBackingOff: boolean;
  /**
   * The error of a call that has failed but whose result has not been delivered yet. A zero-delay timer delivers it.
   * This is needed when a call fails inside `beginCall`, which cannot return a result, or while an event of another
   * call is being handled.
   */
  deferredError: string | undefined;
}

/** One request, in flight or queued for the bulkhead. */
export interface Attempt extends Permit {
  /** The attempt number within the call, or 0 until it is sent. */
  number: number;
  node: NodeId;
  /** The deadline on the monotonic clock, in microseconds, or Infinity. */
  dueUs: number;
  /** The times at which the attempt entered the policy's layers and was sent, in microseconds. */
  readonly startedUs: number;
  sentUs: number;
  next: Attempt | undefined;
}

/**
 * Returns true if the call's deadline comes from its own policy, and false if it was inherited from the upstream
 * request.
 */
export function hasOwnDeadline({ untilUs, origin }: GuardedCall, { propagateDeadline }: CallPolicy): boolean {
  return !propagateDeadline || untilUs !== origin?.untilUs;
}

/** Returns the unfinished attempts, oldest first. */
export function openAttempts({ open }: GuardedCall): Attempt[] {
  const attempts: Attempt[] = [];
  for (let attempt = open; attempt !== undefined; attempt = attempt.next) attempts.unshift(attempt);
  return attempts;
}

/** Removes a finished attempt from its call. */
export function unlink(call: GuardedCall, attempt: Attempt): void {
  if (call.open === attempt) {
    call.open = attempt.next;
    return;
  }
  for (let previous = call.open; previous !== undefined; previous = previous.next)
    if (previous.next === attempt) previous.next = attempt.next;
}

/**
 * Returns the unfinished attempt that a response belongs to, or undefined if the response should be ignored. The rules, in
 * order, are:
 * 1. If the response has an attempt number, as a service's does, match by that number only.
 * 2. A data store's response has no number. Match it to the newest unfinished attempt that was sent to the responding
 *    node.
 * 3. If there is no such attempt and the response is `ok`, match it to the newest attempt in flight to any node. A
 *    store executes a call at most once, so any `ok` from it completes the call.
 */
export function findAttemptForResponse(
  { open }: GuardedCall,
  from: NodeId,
  { attempt: number, outcome }: ClientResponse,
): Attempt | undefined {
  let newest: Attempt | undefined;
  for (let attempt = open; attempt !== undefined; attempt = attempt.next) {
    if (attempt.number === 0) continue;
    if (number === undefined ? attempt.node === from : attempt.number === number) return attempt;
    newest ??= attempt;
  }
  return number === undefined && outcome === "ok" ? newest : undefined;
}

/**
 * Sends an attempt that the policy's circuit breaker, rate limit and other layers have admitted.
 *
 * @param nowUs - The send time, at which the attempt's timeout starts. Pass undefined to keep the existing timeout, as
 *   when following a redirect.
 */
export function sendAttempt(
  caller: RpcClient,
  slot: number,
  call: GuardedCall,
  attempt: Attempt,
  route: Route,
  nowUs: number | undefined,
): void {
  const policy = caller.options.policy!;
  const session = sessionOf(caller, slot, route);
  caller.layers!.counts.attempts++;
  attempt.number = ++call.attempts;
  if (attempt.number > 1) caller.resent++;
  if (call.isReadOnly) caller.readsSent++;
  call.node = attempt.node;
  if (nowUs !== undefined) {
    attempt.sentUs = nowUs;
    attempt.dueUs =
      (policy.timeoutIncludesQueue ? attempt.startedUs : nowUs) + attemptTimeoutUs(policy, call);
  }
  const request = createRequest(session, call.id, attempt.number, call);
  if (caller.options.hasToken === true) request.token = caller.tokens.get(slot) ?? null;
  const { tenant, priority } = call.origin ?? caller.options;
  if (tenant !== undefined) request.tenant = tenant;
  if (priority !== undefined) request.priority = priority;
  if (call.origin?.isResent) request.isResent = true;
  if (policy.propagateDeadline) {
    const remainingUs = Math.min(attempt.dueUs, call.untilUs) - route.ctx.monotonicTime();
    if (remainingUs < Infinity) {
      request.deadlineUs = Math.max(0, remainingUs);
      if (attempt.dueUs < call.untilUs) caller.layers!.triggered["timeout.sent"] = true;
      else if (hasOwnDeadline(call, policy)) caller.layers!.triggered["deadline.sent"] = true;
    }
  }
  route.ctx.send<ClientRequest>(attempt.node, request);
}

/**
 * Returns the timeout for a call's current attempt and its hedges, in microseconds. Each retry uses the next entry of
 * `timeoutMultipliers`.
 */
export function attemptTimeoutUs(
  { timeoutUs, timeoutMultipliers }: CallPolicy,
  { rounds }: GuardedCall,
): number {
  return timeoutUs * timeoutMultipliers[Math.min(rounds, timeoutMultipliers.length) - 1]!;
}

/** Sends `Cancel` for an abandoned attempt if the policy propagates cancellation and the server supports it. */
export function cancel(
  caller: RpcClient,
  slot: number,
  call: GuardedCall,
  attempt: Attempt,
  route: Route,
): void {
  const { policy, canCancel } = caller.options;
  if (!policy!.propagateCancellation || canCancel !== true || attempt.number === 0) return;
  caller.layers!.triggered.propagateCancellation = true;
  const session = sessionOf(caller, slot, route);
  route.ctx.send<Cancel>(attempt.node, { kind: "Cancel", session, id: call.id, attempt: attempt.number });
}
