import { expect, it } from "vitest";
import { ratioInterval, type RatioSample } from "../../../src/experiments/statistics/confidence-intervals.ts";

const ones = (count: number): RatioSample[] => Array.from({ length: count }, () => [1, 1]);

it("computes each limit as if the most extreme sample on its side had occurred once more", () => {
  // Each limit is mean × exp(±t × cv / √31), with t(30) = 2.0423.
  // Upper: 29 ones and two threes, mean 35/31, cv 0.44238. Lower: 30 ones and a three, mean 33/31, cv 0.33744.
  const { value, low, high } = ratioInterval([...ones(29), [3, 1]], 0.95)!;
  expect(value).toBeCloseTo(32 / 30, 10);
  expect(low).toBeCloseTo(0.9406, 4);
  expect(high).toBeCloseTo(1.3279, 4);
});

it("gives no interval if one sample dominates a sum", () => {
  // The effective sample size is 39² / 129 = 11.8.
  expect(ratioInterval([...ones(29), [10, 1]], 0.95)).toBeUndefined();
  expect(ratioInterval([...ones(29), [1, 10]], 0.95)).toBeUndefined();
});
