/**
 * Formats a duration for display, rounded as by `formatNumber`: `40 µs`, `133 ms`, `1.25 s`, `6101 s`, `200 min`.
 * `formatDuration` gives the exact form that scenarios and flags accept.
 */
export function formatTime(us: number): string {
  if (us > 0 && us < 1) return `${formatNumber(us)} µs`;
  if (us > 0 && us < 999.5) return `${Math.round(us)} µs`;
  if (us < 999_500) return `${formatNumber(us / 1e3)} ms`;
  return us < 1e10 ? `${formatNumber(us / 1e6)} s` : `${formatNumber(us / 60e6)} min`;
}

/**
 * Formats a point in virtual time, such as `133 ms` or `10000.5 s`. Unlike a duration, it always has millisecond
 * precision or better.
 */
export function formatInstant(us: number): string {
  return us < 1e6 ? formatTime(us) : `${Math.round(us / 1e3) / 1e3} s`;
}

/** Formats a number with three significant digits, or as an integer if it is at least 100. */
export function formatNumber(value: number): string {
  return String(value >= 100 ? Math.round(value) : Number(value.toPrecision(3)));
}

/**
 * Converts a fraction to a percentage with at most `decimals` decimal places. Pass `Math.floor` as `round` if a
 * fraction below 1 must never be shown as 100%.
 */
export function toPercent(fraction: number, decimals = 2, round = Math.round): number {
  const scale = Number(`1e${decimals}`);
  // Remove floating-point error first: 0.29 * 100 is 28.999999999999996.
  return round(Number((fraction * 100 * scale).toPrecision(15))) / scale;
}

/** Formats a fraction as a percentage, such as "99.5%". The parameters are those of `toPercent`. */
export function formatPercent(fraction: number, decimals = 2, round = Math.round): string {
  return `${toPercent(fraction, decimals, round)}%`;
}

/**
 * Formats an availability as a percentage. It rounds to the nearest value, but never up to 100% or to another nine
 * (90%, 99%, 99.9% and so on), which would claim a level that was missed.
 */
export function formatAvailability(fraction: number, decimals = 1): string {
  const nearest = formatPercent(fraction, decimals);
  return /^(90|99(\.9+)?|100)%$/.test(nearest) ? formatPercent(fraction, decimals, Math.floor) : nearest;
}
