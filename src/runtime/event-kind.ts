/** The kinds of events. The values appear in traces and fingerprints and must never change. */
export const EventKind = {
  /** A node starts with its initial state. */
  start: 1,
  /** A message from `peer` arrives and is handled. */
  deliver: 2,
  timer: 3,
  /** A sync of the node's disk completed. */
  disk: 4,
  /** A scheduled fault starts or ends. */
  fault: 5,
  /** A message is dropped by random packet loss. */
  dropLoss: 6,
  /** A message is dropped by a partition or a cut link. */
  dropCut: 7,
  /** A message is dropped because its destination is down. */
  dropDown: 8,
  /** A message is dropped because the link's buffer is full. */
  dropOverflow: 9,
  /** A message is dropped by a fault that targets it. */
  dropFault: 10,
  /** A message is dropped because its connection is closed. */
  dropClosed: 11,
  /** A node is notified that its connection to `peer` has closed. The record's tag names the reason. */
  disconnect: 12,
  /**
   * A time marker that the `session` module adds to the trace of a run that records only event counts, not individual
   * events. It is not a real event and is not part of any fingerprint.
   */
  timeMarker: 13,
  /** A read or a part of a background job, such as a compaction, completed on the node's disk. */
  io: 14,
} as const;

export type EventKind = (typeof EventKind)[keyof typeof EventKind];

/**
 * Flag on a queued event whose CPU time is already accounted for: the event is due when the node's CPU finishes it. The
 * flag keeps the event from being queued for the CPU a second time.
 */
export const PROCESSED = 128;
/**
 * Flag on a queued message that has already reached its node and is waiting there, so network faults no longer affect
 * it. The event queue's `scheduledAtUs` field then holds its arrival time.
 */
export const ARRIVED = 64;

/** Returns the kind of a queued event without the `PROCESSED` and `ARRIVED` flags. */
export function kindOf(queued: number): number {
  return queued & (ARRIVED - 1);
}

export function isDrop(kind: number): boolean {
  return kind >= EventKind.dropLoss && kind <= EventKind.dropClosed;
}

/** Returns whether the kind is a message delivery or drop. Drops are recorded at the receiver. */
export function isMessage(kind: number): boolean {
  return kind === EventKind.deliver || isDrop(kind);
}
