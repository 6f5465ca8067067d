import { expect, it } from "vitest";
import { mean, standardDeviation } from "../../src/base/index.ts";

it("computes the mean and the sample standard deviation", () => {
  const values = [2, 4, 4, 4, 5, 5, 7, 9];
  expect(mean(values)).toBe(5);
  expect(standardDeviation(values)).toBeCloseTo(Math.sqrt(32 / 7), 12);
});

it("returns 0 if there are too few values", () => {
  expect([mean([]), standardDeviation([3])]).toEqual([0, 0]);
});
