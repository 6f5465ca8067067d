import type { ClientResponse, NodeId } from "../../runtime/index.ts";
import type { Call } from "../call.ts";
import type { CallPolicy } from "./call-policy.ts";
import type { Permit } from "./layers.ts";

/** A call in flight whose caller has a policy. */
export interface GuardedCall extends Call {
  /** The deadline on the monotonic clock, or Infinity. */
  readonly untilUs: number;
  /** A linked list of unfinished attempts, newest first. */
  open: Attempt | undefined;
  /** The permit for the layers outside the retry loop, or undefined if there are none. */
  permit: Permit | undefined;
  /**
   * The time at which the call stops waiting for a bulkhead outside the retry loop, or Infinity if it is not queued.
   */
  queueDeadlineUs: number;
  /** The number of rounds so far. A round is the first attempt or a retry, together with any hedges that follow it. */
  rounds: number;
  /** The number of copies in this round, including the original, and the time at which the next hedge is due. */
  copies: number;
  hedgeUs: number;
  /** The nodes that received a copy in this round. Undefined before the first hedge. */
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
   * The error with which the call will end when its timer fires. Ending is deferred to the timer when the result cannot
   * be returned immediately: a handler returns at most one result, and `beginCall` returns none.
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

/** Returns false if the call inherited its deadline from the upstream request. */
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
 * Returns the attempt that a response belongs to, or undefined if that attempt was abandoned.
 *
 * Data stores do not echo the attempt number, so their responses are matched by node. A store executes a call at most
 * once, so an `ok` from a store completes the call even if it matches no unfinished attempt.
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
