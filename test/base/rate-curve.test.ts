import { expect, it } from "vitest";
import { rateAt, timeUntilCount, type RateCurve } from "../../src/base/index.ts";

const curve: RateCurve = [
  [10, 2],
  [20, 4],
  [20, 0],
  [30, 0],
  [30, 1],
];

it("goes in straight lines between its points, and stays as it is before and after them", () => {
  expect([0, 10, 15, 20, 25, 30, 99].map((us) => rateAt(curve, us))).toEqual([2, 2, 3, 0, 0, 1, 1]);
});

it("finds when so many are due: where the area under the rate has grown by that", () => {
  expect(timeUntilCount(curve, 0, 10)).toBe(5);
  // 10 µs at 2, then 10 µs from 2 to 4: 50 in all; nothing until 30, then one a µs.
  expect(timeUntilCount(curve, 0, 50)).toBeCloseTo(20, 9);
  expect(timeUntilCount(curve, 0, 51)).toBeCloseTo(31, 9);
  expect(timeUntilCount(curve, 22, 1)).toBeCloseTo(9, 9);
  const area = (us: number): number => 2 * us + (us * us) / 10;
  for (const count of [0.5, 7, 20]) expect(area(timeUntilCount(curve, 10, count)!)).toBeCloseTo(count, 9);
  expect(timeUntilCount([[0, 0]], 5, 1)).toBeUndefined();
});
