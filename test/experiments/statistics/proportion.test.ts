import { expect, it } from "vitest";
import { proportionInterval } from "../../../src/experiments/index.ts";

it.each([
  // Expected values come from 1 − 0.025^(1/10) and from tables of exact binomial limits.
  [0, 10, 0, 0.3085],
  [10, 10, 0.6915, 1],
  [3, 10, 0.0667, 0.6525],
  [81, 263, 0.2527, 0.3676],
])("%i of %i runs gives the interval [%f, %f] at 95%% confidence", (held, runs, low, high) => {
  const interval = proportionInterval(held, runs, 0.95)!;
  expect(interval.low).toBeCloseTo(low, 4);
  expect(interval.high).toBeCloseTo(high, 4);
  expect(interval.value).toBe(held / runs);
});

it("returns no interval for zero runs", () => {
  expect(proportionInterval(0, 0, 0.95)).toBeUndefined();
});
