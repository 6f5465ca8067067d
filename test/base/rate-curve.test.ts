import { expect, it } from "vitest";
import { rateAt, timeUntilCount, type RateCurve } from "../../src/base/index.ts";

const curve: RateCurve = [
  [10, 2],
  [20, 4],
  [20, 0],
  [30, 0],
  [30, 1],
];

it("interpolates linearly between points and is constant outside them", () => {
  expect([0, 10, 15, 20, 25, 30, 99].map((us) => rateAt(curve, us))).toEqual([2, 2, 3, 0, 0, 1, 1]);
});

it("finds the time at which the integral of the rate reaches a count", () => {
  expect(timeUntilCount(curve, 0, 10)).toBe(5);
  // 10 µs at rate 2, then 10 µs rising from 2 to 4, give 50 in total. The rate is then 0 until 30 µs, and 1 per µs
  // afterward.
  expect(timeUntilCount(curve, 0, 50)).toBeCloseTo(20, 9);
  expect(timeUntilCount(curve, 0, 51)).toBeCloseTo(31, 9);
  expect(timeUntilCount(curve, 22, 1)).toBeCloseTo(9, 9);
  const area = (us: number): number => 2 * us + (us * us) / 10;
  for (const count of [0.5, 7, 20]) expect(area(timeUntilCount(curve, 10, count)!)).toBeCloseTo(count, 9);
  expect(timeUntilCount([[0, 0]], 5, 1)).toBeUndefined();
});
