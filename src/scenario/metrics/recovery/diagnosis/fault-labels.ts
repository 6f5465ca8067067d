import { formatFaultLabel, formatList } from "../../../../base/index.ts";
import { describeFault } from "../../../../runtime/index.ts";
import type { Disturbance } from "../disturbances.ts";

/** Returns a sentence with a leading space, or nothing if there are no faults. */
export function describeFaults(faults: readonly Disturbance[]): string {
  const labels = labelsOf(faults);
  return labels.length === 0 ? "" : ` Faults in effect: ${formatList(labels, "; ")}.`;
}

export function labelsOf(faults: readonly Disturbance[]): string[] {
  return Array.from(
    new Set(faults.flatMap(({ fault }) => (fault ? formatFaultLabel(describeFault(fault)) : []))),
  );
}
