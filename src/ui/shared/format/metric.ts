import { formatTime } from "../../../base/index.ts";

/** Formats a metric with its unit, such as `4 ms`, `1.5 s`, `20 per s`, or `3`. Returns "none" for a missing value. */
export function formatMetricWithUnit(value: number | null, unit: string): string {
  if (value === null) return "none";
  if (unit === "ms" && value >= 1_000) return formatTime(value * 1_000);
  return `${Number(value.toPrecision(6))} ${unit}`.trim();
}
