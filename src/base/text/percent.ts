type Decimals = 0 | 1 | 2;

/**
 * Converts a fraction to a percentage with at most `decimals` decimal places. Pass `Math.floor` as `round` if a
 * fraction below 1 must never be shown as 100%.
 */
export function toPercent(fraction: number, decimals: Decimals = 2, round = Math.round): number {
  const scale = [1, 10, 100][decimals]!;
  // Remove floating-point error first: 0.29 * 100 is 28.999999999999996.
  return round(Number((fraction * 100 * scale).toPrecision(15))) / scale;
}

/** Formats a fraction as a percentage, such as "99.5%". The parameters are those of `toPercent`. */
export function formatPercent(fraction: number, decimals: Decimals = 2, round = Math.round): string {
  return `${toPercent(fraction, decimals, round)}%`;
}
