import { groupDigits } from "../../../base/index.ts";
/** Number and time formatting. Virtual time is always in microseconds. */

/** Formats a count with digit grouping: `12431` becomes `12,431`. */
export function formatInteger(count: number): string {
  return groupDigits(Math.round(count));
}

/** Formats a mean or a rate, with two significant digits below 10: `0.33`, `2.5`, `12,431`. */
export function formatMean(value: number): string {
  return value < 10 ? String(Number(value.toPrecision(2))) : formatInteger(value);
}

/** Formats the clock display as seconds with six decimals in two groups, such as `2.173 000`. */
export function formatClock(us: number): string {
  const whole = Math.max(0, Math.floor(us));
  const micros = String(whole % 1_000_000).padStart(6, "0");
  return `${formatInteger(Math.floor(whole / 1_000_000))}.${micros.slice(0, 3)} ${micros.slice(3)}`;
}

/**
 * Formats seconds with `digits` decimals. Truncates instead of rounding so that the time shown is never later than the
 * actual time.
 */
export function formatSeconds(us: number, digits = 3): string {
  const unit = 10 ** (6 - digits);
  return (Math.floor(us / unit) / 10 ** digits).toFixed(digits);
}

/** Formats a time in seconds with microsecond precision and no trailing zeros, such as `3.1025 s`. */
export function formatTimestamp(us: number): string {
  return `${Number(formatSeconds(us, 6))} s`;
}

/** Returns the number of decimals needed to distinguish axis ticks that are `stepUs` apart. */
export function axisDigits(stepUs: number): number {
  for (let digits = 0; digits < 6; digits++) if (stepUs >= 10 ** (6 - digits)) return digits;
  return 6;
}

/** Formats a rate per second, such as `2.5/s`. */
export function formatRate(perSecond: number): string {
  return `${formatMean(perSecond)}/s`;
}

/** Prevents a line break between a number and its unit. */
export function keepUnits(text: string): string {
  return text.replaceAll(/(?<=\d) (?=(?:[µmn]?s|min|h|ppm|req\/s|[kMG]B)\b)/g, "\u00A0");
}

/** Formats a wall-clock estimate in round numbers: `about 12 s`, `about 3 min`, `about 2 hours`. */
export function formatTimeEstimate(ms: number): string {
  const seconds = ms / 1_000;
  if (seconds < 1) return "less than 1 s";
  if (seconds < 99) return `about ${Math.round(seconds)} s`;
  if (seconds < 5_400) return `about ${Math.round(seconds / 60)} min`;
  return `about ${Math.round(seconds / 3_600)} hours`;
}
