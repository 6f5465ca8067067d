import { expect, it } from "vitest";
import { formatMetricCells, formatProportionCells } from "../../src/cli/output/format-interval.ts";
import { formatIntervalBounds } from "../../src/session/index.ts";
import { formatEstimateValue } from "../../src/session/index.ts";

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

it.each([
  ["latency p99", 234.1, 229.62, 238.58, ["234.1 ms", "229.6 to 238.6", "±1.9%"]],
  ["latency p99", 11_186, 10_686, 11_686, ["11.19 s", "10.68 to 11.69", "±4.5%"]],
  ["goodput", 45.2, 12.3, 81.8, ["45 per s", "12 to 82", "-73% +81%"]],
  ["availability", 0.9, 0.88, 0.92, ["90.0%", "88.0 to 92.0%", "±2.2%"]],
  ["requests", 4_258, 4_000, 4_516, ["4,258", "4,000 to 4,516", "±6.1%"]],
])("formats a mean of %s of %d with its interval", (metric, value, low, high, cells) => {
  expect(formatMetricCells(metric, { value, low, high, runs: 5, missing: 0 }, 5)).toEqual([...cells, ""]);
});
