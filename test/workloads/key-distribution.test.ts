import { describe, expect, it } from "vitest";
import { RandomStreams } from "../../src/kernel/index.ts";
import { createKeyChooser } from "../../src/workloads/index.ts";

const DRAWS = 200_000;

function countChoices(count: number, alpha: number): number[] {
  const choose = createKeyChooser(count, alpha === 0 ? { kind: "uniform" } : { kind: "zipf", alpha });
  const random = new RandomStreams("popularity").get("client:c1");
  const counts = new Array<number>(count).fill(0);
  for (let index = 0; index < DRAWS; index++) counts[choose(random())]!++;
  return counts;
}

describe("key distribution", () => {
  it.each([
    [10, 0],
    [1, 1],
    [10, 0.5],
    [50, 1],
    [200, 1.3],
    [3, 10],
  ])("matches the Zipf formula in a chi-squared test with %d keys and exponent %d", (count, alpha) => {
    const weights = Array.from({ length: count }, (_, rank) => 1 / (rank + 1) ** alpha);
    const total = weights.reduce((sum, weight) => sum + weight, 0);
    const counts = countChoices(count, alpha);
    let chiSquare = 0;
    let kinds = 0;
    counts.forEach((found, key) => {
      const expected = (DRAWS * weights[key]!) / total;
      if (expected < 5) return;
      chiSquare += (found - expected) ** 2 / expected;
      kinds++;
    });
    expect(chiSquare).toBeLessThan(kinds + 4 * Math.sqrt(2 * kinds) + 4);
  });

  it("maps the smallest and largest random values to the first and last keys", () => {
    for (const popularity of [{ kind: "uniform" } as const, { kind: "zipf", alpha: 1 } as const]) {
      const choose = createKeyChooser(7, popularity);
      expect(choose(0)).toBe(0);
      expect(choose(1 - 2 ** -32)).toBe(6);
    }
  });

  it("selects the first key whose cumulative probability exceeds the random value", () => {
    for (const count of [2, 3, 64, 65, 1_000]) {
      const choose = createKeyChooser(count, { kind: "zipf", alpha: 0 });
      const draws = Array.from({ length: 4_096 }, (_, index) => index / 4_096);
      const expected = draws.map((draw) => Math.floor(draw * count));
      expect(draws.map(choose)).toEqual(expected);
    }
  });
});
