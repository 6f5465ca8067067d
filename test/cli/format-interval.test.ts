import { expect, it } from "vitest";
import {
  formatEstimateValue,
  formatIntervalBounds,
  formatProportionCells,
} from "../../src/cli/output/format-interval.ts";

it.each([
  [0, "0"],
  [100, "100"],
  [12.34567, "12.346"],
  [0.00024, "0.00024"],
  [0.9996, "0.9996"],
  [20.000000000001, "20"],
])("formats %d without an interval as %s", (value, text) => {
  expect(formatEstimateValue(value, 0)).toBe(text);
});

it.each([
  [0, "0%"],
  [1, "<0.1%"],
  [9_999, ">99.9%"],
  [10_000, "100%"],
])("formats %d of 10,000 runs as %s", (passed, text) => {
  expect(
    formatProportionCells({ passed, runs: 10_000, value: passed / 10_000, low: 0, high: 1 }, 10_000)[0],
  ).toBe(text);
});

it("rounds the ends of an interval outward", () => {
  expect(formatIntervalBounds(11.69, 15.01)).toBe("11.6 to 15.1");
  expect(formatIntervalBounds(-15.01, -0.01)).toBe("-15.1 to 0.0");
  expect(formatIntervalBounds(0.3, 2.9)).toBe("0.3 to 2.9");
});
