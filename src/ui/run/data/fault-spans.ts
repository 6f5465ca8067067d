import type { FaultSpan } from "../../../session/index.ts";

export type { FaultSpan };

/** The faults of a run so far. */
export interface FaultSpans {
  /** Their texts lack the planned duration, which a repair can cut short. */
  spans: readonly FaultSpan[];
  /** Description of a fault's event, by event. */
  readonly texts: Map<number, string>;
}

/** Whether a fault has no duration, like a repair or a load that stays. */
export function isInstant({ startUs, endUs }: FaultSpan): boolean {
  return endUs === startUs;
}
