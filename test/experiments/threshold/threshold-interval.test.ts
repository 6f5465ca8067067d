import { expect, it } from "vitest";
import { thresholdInterval, findReversal } from "../../../src/experiments/index.ts";

const trials = (
  ...counts: readonly (readonly [at: number, passed: number, runs: number, undecided?: number])[]
) => counts.map(([at, passed, runs, undecided = 0]) => ({ at, passed, runs, undecided }));

it("is bounded by values that reject p = 1/2: 2 · 4 · ln 2 = 5.5 exceeds 5.02, but 2 · 2 · ln 2 does not", () => {
  expect(thresholdInterval(trials([1, 4, 4], [2, 0, 4]), 0.95)).toEqual({ low: 1, high: 2 });
  expect(thresholdInterval(trials([1, 2, 2], [2, 0, 2]), 0.95)).toEqual({ low: undefined, high: undefined });
  expect(thresholdInterval(trials([1, 4, 4], [2, 0, 4]), 0.99)).toEqual({ low: undefined, high: undefined });
});

it("is one-sided if all values may be on the same side of the threshold", () => {
  expect(thresholdInterval(trials([1, 4, 4], [2, 4, 4]), 0.95)).toEqual({ low: 2, high: undefined });
  expect(thresholdInterval(trials([1, 0, 4], [2, 0, 4]), 0.95)).toEqual({ low: undefined, high: 1 });
});

it("pools evidence from adjacent values that are individually inconclusive", () => {
  const near = trials([1, 9, 12], [2, 9, 12], [3, 9, 12], [4, 0, 9]);
  expect(thresholdInterval(near, 0.95).low).toBe(2);
  expect(thresholdInterval(near.toSpliced(0, 2), 0.95).low).toBeUndefined();
});

it("widens to allow for either outcome of undecided runs", () => {
  expect(thresholdInterval(trials([1, 8, 8], [2, 0, 0, 8], [3, 0, 8]), 0.95)).toEqual({ low: 1, high: 3 });
  expect(thresholdInterval(trials([1, 8, 8], [2, 8, 8, 8], [3, 0, 8]), 0.95)).toEqual({ low: 1, high: 3 });
  expect(thresholdInterval(trials([1, 8, 8], [2, 8, 8], [3, 0, 8]), 0.95)).toEqual({ low: 2, high: 3 });
});

it("reports a reversal only if it is significant", () => {
  expect(findReversal(trials([1, 16, 16], [2, 0, 16], [3, 16, 16]))).toMatchObject({
    lower: [{ at: 2 }],
    higher: [{ at: 3 }],
  });
  expect(findReversal(trials([1, 16, 16], [2, 7, 16], [3, 9, 16]))).toBeUndefined();
});
