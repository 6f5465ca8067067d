/** Formats numbers and metric values for people. JSON and CSV have the exact values, in the metric's own unit. */
import { formatAvailability, formatNumber, formatTime, groupDigits, toPercent } from "../../base/index.ts";
import { isCostMetric, isPercentMetric, metricNameOf, unitOfMetric } from "../../scenario/index.ts";

/** The unit in which a value is printed: the value is multiplied by `factor` and followed by `suffix`. */
export interface DisplayUnit {
  readonly factor: number;
  readonly suffix: string;
}

/** Chooses the unit for values of a metric that are about as large as `value`. */
export function displayUnitOf(metric: string, value: number): DisplayUnit {
  if (isPercentMetric(metric)) return { factor: 100, suffix: "%" };
  const unit = unitOfMetric(metric);
  if (unit === "ms" && Math.abs(value) >= 1_000) return { factor: 1 / 1_000, suffix: " s" };
  return { factor: 1, suffix: unit === "" ? "" : ` ${unit}` };
}

/** A fraction that is closer than this to 0 or 1 needs more than one decimal place as a percentage. */
const NEAR_END = 0.001;

/** Formats the value of a metric with about three significant digits, such as `11.2 s`, `87.3%` or `4,258`. */
export function formatMetric(metric: string, value: number): string {
  if (metricNameOf(metric) === "availability" && value >= NEAR_END)
    return formatAvailability(value, 1 - value < NEAR_END ? decimalPlacesFor(100 * Math.abs(1 - value)) : 1);
  if (isPercentMetric(metric)) return formatFraction(value);
  if (isCostMetric(metric))
    return withSeparators(value.toFixed(value === 0 ? 2 : Math.max(2, decimalPlacesFor(Math.abs(value)))));
  const { factor, suffix } = displayUnitOf(metric, value);
  return withSeparators(formatNumber(value * factor)) + suffix;
}

/** Formats a fraction as a percentage. Only exactly 0 and 1 are printed as 0% and 100%. */
function formatFraction(fraction: number): string {
  const isNearEnd = Math.min(fraction, 1 - fraction) < NEAR_END;
  return `${isNearEnd ? formatEstimateValue(100 * fraction, 0) : toPercent(fraction, 1)}%`;
}

/** Formats an elapsed wall-clock time, such as `14 ms` or `2.4 s`. */
export function formatWallTime(ms: number): string {
  return ms < 1_000
    ? formatTime(Math.round(ms) * 1_000)
    : `${withSeparators(String(Math.round(ms / 100) / 10))} s`;
}

/**
 * Formats an estimate with enough decimals to show two significant digits of `halfWidth`, the half-width of its
 * confidence interval. If `halfWidth` is 0, uses enough decimals that the fractional part is not rounded away.
 */
export function formatEstimateValue(value: number, halfWidth: number): string {
  if (halfWidth > 0) return withSeparators(value.toFixed(decimalPlacesFor(halfWidth)));
  const fraction = Math.abs(value - Math.round(value));
  const decimals = Math.max(3, fraction <= 1e-9 * Math.abs(value) ? 0 : decimalPlacesFor(fraction));
  return withSeparators(value.toFixed(decimals).replace(/\.?0+$/, ""));
}

/**
 * Returns how many decimal places are needed to print the number `size` with two significant digits, such as 3 for
 * 0.012.
 */
function decimalPlacesFor(size: number): number {
  return Math.min(12, Math.max(0, 1 - Math.floor(Math.log10(size))));
}

/** Formats the bounds of an interval, rounded outward, with the same number of decimals as its estimate. */
export function formatIntervalBounds(
  low: number,
  high: number,
  format: (text: string, end: number) => string = (text) => text,
): string {
  const half = halfWidthOf(low, high);
  const ends = half > 0 ? roundOutward(low, high, 10 ** -decimalPlacesFor(half)) : [low, high];
  return ends.map((end) => format(formatEstimateValue(end, half), end)).join(" to ");
}

/** Returns the nearest multiples of `step` that enclose an interval, ignoring floating-point error. */
export function roundOutward(low: number, high: number, step: number): [low: number, high: number] {
  return [Math.floor(low / step + 1e-9) * step, Math.ceil(high / step - 1e-9) * step];
}

/** Returns the table cells for an estimate of a metric and its interval, such as `234.1 ms` and `229.6 to 238.5`. */
export function formatEstimateCells(
  metric: string,
  { value, low, high }: Readonly<Record<"value" | "low" | "high", number>>,
): [string, string] {
  const { factor, suffix } = displayUnitOf(metric, value);
  const bounds = formatIntervalBounds(factor * low, factor * high);
  return [
    formatEstimateValue(factor * value, halfWidthOf(factor * low, factor * high)) + suffix,
    suffix === "%" ? `${bounds}%` : bounds,
  ];
}

/** Returns the half-width of an interval, or 0 if its width is only floating-point error. */
export function halfWidthOf(low: number, high: number): number {
  return high - low > 1e-9 * Math.abs(high) ? (high - low) / 2 : 0;
}

/** Adds thousands separators to the integer part of a formatted number. */
function withSeparators(text: string): string {
  return text.replace(/\d+/, (digits) => groupDigits(Number(digits)));
}
