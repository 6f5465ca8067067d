import { expect, it } from "vitest";
import { findWarmUp } from "../../../src/experiments/index.ts";

it("truncates a warm-up of 100 values, leaving a mean of 5.000", () => {
  const values = Array.from({ length: 1000 }, (_, i) => Math.max(0, 100 - i) + (i ** 3 % 11));
  const found = findWarmUp(values);
  expect(found).toMatchObject({ kind: "found", truncationPoint: 100 });
  expect((found as { mean: number }).mean.toFixed(3)).toBe("5.000");
});

it("reports a nonstationary series and a three-value series as too short", () => {
  const rising = Array.from({ length: 1000 }, (_, index) => index);
  expect(findWarmUp(rising)).toEqual({ kind: "too-short", values: 1000, atLeast: 2000 });
  expect(findWarmUp([1, 2, 3])).toEqual({ kind: "too-short", values: 3, atLeast: 50 });
});

it("truncates nothing from a stationary series", () => {
  const settled = Array.from({ length: 200 }, (_, index) => index % 5);
  expect(findWarmUp(settled)).toMatchObject({ kind: "found", truncationPoint: 0, mean: 2 });
});
