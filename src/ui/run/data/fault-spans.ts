import type { FaultSpan } from "../../../session/index.ts";

export type { FaultSpan };

/** The faults of a run so far. */
export interface FaultSpans {
  /** The descriptions omit the planned duration because a repair can end a fault early. */
  spans: readonly FaultSpan[];
  /** Fault descriptions, keyed by event. */
  readonly texts: Map<number, string>;
}

/** Returns whether a fault has no duration, such as a repair or a permanent load change. */
export function isInstant({ startUs, endUs }: FaultSpan): boolean {
  return endUs === startUs;
}
