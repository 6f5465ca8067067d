import { formatInstant, shellQuote } from "../../../base/index.ts";
import type { Diagnosis } from "../../../scenario/index.ts";

/** Formats a diagnosis. If `file` is set and the congestion lasts, also suggests `lightcone mitigate`. */
export function formatDiagnosis(diagnosis: Diagnosis | undefined, file?: string): string[] {
  if (diagnosis === undefined) return [];
  const { headline, detail, fromUs, toUs, path, isOngoing } = diagnosis;
  const span = path.length === 0 ? "" : ` (measured from ${formatInstant(fromUs)} to ${formatInstant(toUs)})`;
  return [
    headline + span,
    detail,
    ...(path.length > 1 ? [`Path from the queue to the bottleneck: ${path.join(" → ")}`] : []),
    ...(isOngoing && file !== undefined
      ? [`To rank mitigations, run with the same settings: lightcone mitigate ${shellQuote(file)}`]
      : []),
  ];
}
