import type { NodeId } from "../runtime/index.ts";

/**
 * The maximum number of downstream systems per node.
 *
 * Services call other systems through sessions, as clients do. A service's session ids count down from -1, so that they
 * never collide with those of clients. There is one session for each combination of node, downstream system and
 * concurrent call.
 */
export const MAX_DOWNSTREAM_SYSTEMS = 16;

/** The difference between the session ids of consecutive call slots. */
export const SESSION_STEP = -65_536;

/**
 * Returns the first call id to use after a node starts or restarts. A downstream store remembers call ids across the
 * caller's restarts and drops any id that is not higher than the last. The current time in microseconds exceeds all
 * earlier ids, because each call takes more than a microsecond.
 */
export function initialCallId(nowUs: number): number {
  return Math.max(0, nowUs);
}

/** Returns the session id of slot 0 for a node's calls to its `index`-th system. */
export function firstSession(node: NodeId, index: number): number {
  return -1 - (node * MAX_DOWNSTREAM_SYSTEMS + index);
}

export function sessionAt(node: NodeId, index: number, slot: number): number {
  return firstSession(node, index) + slot * SESSION_STEP;
}

/** Returns the slot of a session that belongs to a node's `index`-th system. */
export function sessionSlot(session: number, node: NodeId, index: number): number {
  return (session - firstSession(node, index)) / SESSION_STEP;
}

/** Whether a session belongs to the calls that a node makes to other systems. */
export function isSessionOf(node: NodeId, session: number): boolean {
  return session < 0 && Math.floor(((-1 - session) % SESSION_STEP) / MAX_DOWNSTREAM_SYSTEMS) === node;
}
