import type { ClientResponse, NodeId } from "../../runtime/index.ts";
import type { Call } from "../call.ts";
import type { CallPolicy } from "./call-policy.ts";
import type { Pass } from "./layers.ts";

/** A call under way whose caller has a policy. */
export interface GuardedCall extends Call {
  /** Its deadline, on the monotonic clock; Infinity without. */
  readonly untilUs: number;
  /** Its attempts that are not over, the newest first. */
  open: Attempt | undefined;
  /** Of the layers outside of its retries; undefined where there are none. */
  pass: Pass | undefined;
  /** When it stops waiting for a bulkhead outside of its retries; Infinity if it does not wait. */
  queueDeadlineUs: number;
  /** Attempts so far, hedges not counted. */
  rounds: number;
  /** Copies sent in this round, the first one included, and when the next one is due. */
  copies: number;
  hedgeUs: number;
  /** The nodes that got a copy in this round; undefined before the second copy. */
  hedgedAt: NodeId[] | undefined;
  /** The wait before the last retry, µs, and what it cost. */
  waitedUs: number;
  price: number;
  /** Some attempt may have been carried out though it was not answered. */
  isUncertain: boolean;
  /** When its time-out fires; Infinity while none is armed. */
  armedUs: number;
  /** It waits for its next attempt, or for its end. */
  isBackingOff: boolean;
  /** It ends with this error as soon as its timer fires: a handler gives one ended call at most, and none when it begins. */
  ending: string | undefined;
}

/** One request on its way, or waiting for room. */
export interface Attempt extends Pass {
  /** Its number among the requests of its call; 0 before it is sent. */
  number: number;
  node: NodeId;
  /** The deadline on the monotonic clock, µs; Infinity if there is none. */
  dueUs: number;
  /** When it came to the caller's layers, and when it was sent, µs. */
  readonly begunUs: number;
  sentUs: number;
  next: Attempt | undefined;
}

/** False if the call's deadline is that of the request it was made for. */
export function hasOwnDeadline({ untilUs, origin }: GuardedCall, { propagateDeadline }: CallPolicy): boolean {
  return !propagateDeadline || untilUs !== origin?.untilUs;
}

/** Returns the attempts that are not over, oldest first. */
export function openAttempts({ open }: GuardedCall): Attempt[] {
  const attempts: Attempt[] = [];
  for (let attempt = open; attempt !== undefined; attempt = attempt.next) attempts.unshift(attempt);
  return attempts;
}

/** Takes an attempt that is over from its call. */
export function unlink(call: GuardedCall, attempt: Attempt): void {
  if (call.open === attempt) {
    call.open = attempt.next;
    return;
  }
  for (let before = call.open; before !== undefined; before = before.next)
    if (before.next === attempt) before.next = attempt.next;
}

/**
 * The attempt that an answer belongs to; undefined for one that was given up. A server that does not give back its number is a store,
 * which carries out a call once: whichever attempt its `ok` was for, the call is done.
 */
export function findAnswered(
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
