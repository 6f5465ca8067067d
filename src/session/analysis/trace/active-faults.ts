import type { FaultSpan } from "../../api.ts";

/** The faults of a run so far. */
export interface FaultSpans {
  /**
   * The time span of each fault. The descriptions omit the planned duration, because a later action, such as healing a
   * partition, can end a fault early.
   */
  spans: readonly FaultSpan[];
  /** Fault descriptions, keyed by event. */
  readonly texts: Map<number, string>;
}

/** Returns whether a fault has no duration, such as a repair or a permanent load change. */
export function isInstant({ startUs, endUs }: FaultSpan): boolean {
  return endUs === startUs;
}

/**
 * Returns the network partitions that are in effect just after the event at trace index `event`, oldest first. Each
 * partition is a list of sides, and each side is a list of node IDs.
 */
export function partitionsAt(faults: FaultSpans, event: number): (readonly (readonly number[])[])[] {
  return faultsAt(faults, event).flatMap((span) => (span.groups === undefined ? [] : [span.groups]));
}

/** Returns the faults that are in effect just after the event at trace index `event`. */
export function faultsAt(faults: FaultSpans, event: number): FaultSpan[] {
  return faults.spans.filter((span) => span.event <= event && (span.endEvent ?? Infinity) > event);
}
