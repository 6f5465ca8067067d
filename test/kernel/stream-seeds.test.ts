import { describe, expect, it } from "vitest";
import { RandomStreams } from "../../src/kernel/index.ts";
import { isThorough } from "../thorough.ts";

/** Returns, for each seed, the first value after `skip` values from the `purpose` stream of each of four nodes. */
function firstDraws(seeds: number, purpose: string, skip: number): number[][] {
  return Array.from({ length: seeds }, (_, seed) => {
    const streams = new RandomStreams(String(seed + 1));
    return [1, 2, 3, 4].map((node) => {
      const stream = streams.get(`${purpose}:n${node}`);
      for (let index = 0; index < skip; index++) stream();
      return stream();
    });
  });
}

describe("stream seeding", () => {
  for (const skip of isThorough ? [0, 1, 3] : [0]) {
    it(`streams whose names differ in one character are independent (value ${skip + 1})`, () => {
      const draws = firstDraws(isThorough ? 40_000 : 10_000, "timer", skip).map((row) =>
        row.toSorted((a, b) => a - b),
      );
      // For four sorted uniform values, the second is within 0.01 of the first with probability 1 − 0.99^4. For the
      // third, the probability is the binomial tail P(B(4, 0.01) ≥ 2) = 0.00059.
      const pairs = draws.filter((row) => row[1]! - row[0]! <= 0.01).length / draws.length;
      const triples = draws.filter((row) => row[2]! - row[0]! <= 0.01).length / draws.length;
      expect(pairs).toBeCloseTo(1 - 0.99 ** 4, 2);
      expect(Math.abs(triples - 0.00059)).toBeLessThan(0.0006);
    });
  }

  it("the first values of many streams are uniform on the unit interval", () => {
    const counts = new Array<number>(64).fill(0);
    const mean = isThorough ? 1000 : 250;
    for (const row of firstDraws(16 * mean, "link", 0))
      for (const draw of row) counts[Math.floor(draw * 64)]!++;
    const chiSquare = counts.reduce((sum, count) => sum + (count - mean) ** 2 / mean, 0);
    expect(chiSquare).toBeLessThan(63 + 4 * Math.sqrt(126));
  });

  it("produces the same values in every version", () => {
    const streams = new RandomStreams("42");
    expect(["timer:n1", "link:n1>n2", "client:c1"].map((name) => streams.get(name)())).toMatchInlineSnapshot(`
      [
        0.17078825226053596,
        0.6263354341499507,
        0.6846308193635195,
      ]
    `);
  });
});
