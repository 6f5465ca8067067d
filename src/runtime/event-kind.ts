/** Kinds of events. The numbers stand in traces and fingerprints and never change. */
export const EventKind = {
  /** A node starts with its first state. */
  start: 1,
  /** A message arrives and is handled. `peer` sent it. */
  deliver: 2,
  timer: 3,
  /** A sync of the node's disk completed. */
  disk: 4,
  /** A fault of the plan takes effect. */
  fault: 5,
  /** A message is lost: by chance, */
  dropLoss: 6,
  /** across a partition or cut, */
  dropCut: 7,
  /** at a node that is down, */
  dropDown: 8,
  /** for want of buffer space, */
  dropOverflow: 9,
  /** by a fault that was meant for it. */
  dropFault: 10,
  /** A message is lost with its connection. */
  dropClosed: 11,
  /** A node hears that its connection to `peer` has ended; the record's tag names the reason. */
  disconnect: 12,
  /** No event: a moment of a run that only counts (`session`). It stands in no fingerprint. */
  moment: 13,
} as const;

export type EventKind = (typeof EventKind)[keyof typeof EventKind];

/** Set on a queued event that has already waited for its node's processor, */
export const PROCESSED = 128;
/** and on a queued message that has reached its node and waits there, out of reach of network faults. Its `since` is its arrival time. */
export const ARRIVED = 64;

/** The kind of a queued event, without such marks. */
export function kindOf(queued: number): number {
  return queued & (ARRIVED - 1);
}

export function isDrop(kind: number): boolean {
  return kind >= EventKind.dropLoss && kind <= EventKind.dropClosed;
}
