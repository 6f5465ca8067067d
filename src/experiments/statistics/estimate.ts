/** A point estimate with its confidence interval. `low` ≤ `value` ≤ `high`. */
export interface Estimate {
  readonly value: number;
  readonly low: number;
  readonly high: number;
}

/** Returns half the width of an interval. */
export function halfWidth({ low, high }: Pick<Estimate, "low" | "high">): number {
  return (high - low) / 2;
}
