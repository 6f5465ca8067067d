import type { NodeId } from "../runtime/index.ts";

/**
 * Sessions of services, which call other systems as clients do. They count downwards from −1, so that no client has them: one for each
 * node, for each of the systems that it calls, and for each of its calls that are under way at once.
 */
export const MOST_SYSTEMS = 16;

/** The difference between the session ids of consecutive call slots. */
export const SESSION_STEP = -65_536;

/**
 * The number of the last call before a node's start. A store remembers the calls from before a restart, and drops what does not come after
 * them; each took longer than a microsecond.
 */
export function callsBefore(nowUs: number): number {
  return Math.max(0, nowUs);
}

/** The session of the first place, for a node's calls to its `index`-th system. */
export function firstSession(node: NodeId, index: number): number {
  return -1 - (node * MOST_SYSTEMS + index);
}

export function sessionAt(node: NodeId, index: number, place: number): number {
  return firstSession(node, index) + place * SESSION_STEP;
}

/** The place of a session that belongs to a node's `index`-th system. */
export function placeOf(session: number, node: NodeId, index: number): number {
  return (session - firstSession(node, index)) / SESSION_STEP;
}

/** Whether a session belongs to the calls that a node makes to other systems. */
export function isSessionOf(node: NodeId, session: number): boolean {
  return session < 0 && Math.floor(((-1 - session) % SESSION_STEP) / MOST_SYSTEMS) === node;
}
