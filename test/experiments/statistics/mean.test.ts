import { expect, it } from "vitest";
import { createMoments } from "../../../src/base/index.ts";
import { differenceInterval, meanInterval } from "../../../src/experiments/index.ts";
import { createTally, sampleMean } from "../../../src/experiments/statistics/sample-mean.ts";

it("does not extend the interval of mostly zero values below zero", () => {
  const tally = createTally([...Array<number>(29).fill(0), 1]);
  expect(meanInterval(tally, 0.95)!.low).toBeLessThan(0);
  expect(sampleMean(tally, 0.95)!.low).toBe(0);
});

it("matches the textbook result 1.343 ± 0.237 at 90% (Law, Simulation Modeling and Analysis, example 4.27)", () => {
  const values = [1.2, 1.5, 1.68, 1.89, 0.95, 1.49, 1.58, 1.55, 0.5, 1.09];
  const { value, low, high } = meanInterval(createMoments(values), 0.9)!;
  expect(value.toFixed(3)).toBe("1.343");
  expect((value - low).toFixed(3)).toBe("0.237");
  expect((high - value).toFixed(3)).toBe("0.237");
});

it("returns no interval for a single value", () => {
  expect(meanInterval(createMoments([3]), 0.95)).toBeUndefined();
});

it("reports a difference of exactly 0 between identical variants, regardless of their variance", () => {
  const values = Array.from({ length: 50 }, (_, index) => Math.sqrt(index) / 7);
  const pairs = values.map((value) => [value, value] as const);
  expect(differenceInterval(pairs, 0.95)).toEqual({
    value: 0,
    maxDifferingFraction: expect.closeTo(1 - 0.025 ** (1 / pairs.length), 9) as number,
  });
});

it("detects a paired difference that the variance of each variant would hide", () => {
  const noise = [5, 90, 12, 44, 71, 3, 60, 25];
  const pairs = noise.map((value, index) => [value, value + 1 + (index % 2) / 10] as const);
  const { low, high } = differenceInterval(pairs, 0.95)!;
  expect(low).toBeGreaterThan(1);
  expect(high).toBeLessThan(1.1);
});
