import type { FaultSpan } from "../../api.ts";

/** The faults of a run so far. */
export interface FaultSpans {
  /** One span per fault. Their descriptions omit the planned duration, because a repair can end a fault early. */
  spans: readonly FaultSpan[];
  /** Fault descriptions, keyed by event. */
  readonly texts: Map<number, string>;
}

/** Returns whether a fault has no duration, such as a repair or a permanent load change. */
export function isInstant({ startUs, endUs }: FaultSpan): boolean {
  return endUs === startUs;
}

/** Returns the sides of every partition in effect just after record `event`, in order of creation. */
export function partitionsAt(faults: FaultSpans, event: number): (readonly (readonly number[])[])[] {
  return faultsAt(faults, event).flatMap((span) => (span.groups === undefined ? [] : [span.groups]));
}

/** Returns the faults in effect just after record `event`. */
export function faultsAt(faults: FaultSpans, event: number): FaultSpan[] {
  return faults.spans.filter((span) => span.event <= event && (span.endEvent ?? Infinity) > event);
}
