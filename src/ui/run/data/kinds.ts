/**
 * Trace record kinds, duplicated from `src/runtime/event-kind.ts` because importing them would pull the engine into the
 * UI bundle. The values are part of fingerprints and never change. A test checks that both copies match.
 */
export const EventKind = {
  start: 1,
  deliver: 2,
  timer: 3,
  disk: 4,
  fault: 5,
  dropLoss: 6,
  dropCut: 7,
  dropDown: 8,
  dropOverflow: 9,
  dropFault: 10,
  dropClosed: 11,
  disconnect: 12,
  moment: 13,
} as const;

/** Sentinel cause of an event that originates outside the run. */
export const NO_CAUSE = 0xffffffff;
/** Sentinel node ID of an event that is not specific to a node. */
export const NO_NODE = 0xffff;

export function isDrop(kind: number): boolean {
  return kind >= EventKind.dropLoss && kind <= EventKind.dropClosed;
}

/** Returns whether the kind is a message delivery or drop. Drops are recorded at the receiver. */
export function isMessage(kind: number): boolean {
  return kind === EventKind.deliver || isDrop(kind);
}

/** Formats the reason a message was dropped. */
export function formatDropReason(kind: number): string {
  if (kind === EventKind.dropCut) return "no link";
  if (kind === EventKind.dropDown) return "node is down";
  if (kind === EventKind.dropOverflow) return "buffer full";
  if (kind === EventKind.dropFault) return "dropped manually";
  if (kind === EventKind.dropClosed) return "connection closed";
  return "lost";
}
