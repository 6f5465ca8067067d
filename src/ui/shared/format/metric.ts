import { formatTime } from "../../../base/index.ts";

/** A metric with its unit: `4 ms`, `1.5 s`, `20 per s`, `3`; "none" where the run gives none. */
export function metricText(value: number | null, unit: string): string {
  if (value === null) return "none";
  if (unit === "ms" && value >= 1_000) return formatTime(value * 1_000);
  return `${Number(value.toPrecision(6))} ${unit}`.trim();
}
