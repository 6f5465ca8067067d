import { describe, expect, it } from "vitest";
import { leastValuesFor, quantileInterval, rankInterval } from "../../../src/experiments/index.ts";

describe("intervals of quantiles by order statistics", () => {
  it("enclose p99 of 1,000 values between the 984th and the 997th, which covers 96.4%", () => {
    const { low, high, coverage } = rankInterval(0.99, 1000, 0.95)!;
    expect([low, high]).toEqual([984, 997]);
    expect(coverage.toFixed(3)).toBe("0.964");
  });

  it("need 299 values for an upper bound of p99 at 95%", () => {
    expect(leastValuesFor(0.99, 0.95)).toBe(299);
    expect(rankInterval(0.99, 298, 0.95)).toBeUndefined();
    expect(rankInterval(0.99, 299, 0.95)!.high).toBe(299);
  });

  it.each([
    [0.5, 5],
    [0.9, 29],
    [0.999, 2995],
  ])("need, for the quantile at %f, %i values", (share, count) => {
    expect(leastValuesFor(share, 0.95)).toBe(count);
  });

  it("are the shortest: a search over all pairs of ranks finds none shorter", () => {
    for (const [share, count] of [
      [0.5, 30],
      [0.1, 60],
      [0.8, 44],
    ] as const) {
      const { low, high } = rankInterval(share, count, 0.95)!;
      expect(high - low).toBe(shortest(share, count));
    }
  });

  it("give values of the sample, in whatever order they came", () => {
    const values = Array.from({ length: 1000 }, (_, index) => ((index * 7) % 1000) + 1);
    expect(quantileInterval(values, 0.99, 0.95)).toEqual({ value: 990, low: 984, high: 997 });
  });
});

/** By the definition: P(low ≤ B < high) for a binomial B, summed term by term. */
function shortest(share: number, count: number): number {
  const terms = [(1 - share) ** count];
  for (let k = 1; k <= count; k++) terms.push((terms[k - 1]! * (count - k + 1) * share) / (k * (1 - share)));
  let least = Infinity;
  for (let low = 1; low < count; low++)
    for (let high = low + 1; high <= count; high++) {
      const covered = terms.slice(low, high).reduce((sum, term) => sum + term, 0);
      if (covered >= 0.95) least = Math.min(least, high - low);
    }
  return least;
}
