import type { FaultSpan, FaultSpans } from "./fault-spans.ts";

/** Returns the sides of every partition in effect just after record `event`, in order of creation. */
export function partitionsAt(faults: FaultSpans, event: number): (readonly (readonly number[])[])[] {
  return faultsAt(faults, event).flatMap((span) => (span.groups === undefined ? [] : [span.groups]));
}

/** Returns the faults in effect just after record `event`. */
export function faultsAt(faults: FaultSpans, event: number): FaultSpan[] {
  return faults.spans.filter((span) => span.event <= event && (span.endEvent ?? Infinity) > event);
}
