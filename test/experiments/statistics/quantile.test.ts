import { expect, it } from "vitest";
import { minSampleSize } from "../../../src/experiments/index.ts";

it.each([
  [0.5, 5],
  [0.9, 29],
  [0.99, 299],
  [0.999, 2995],
])("an upper bound of the %f quantile at 95%% confidence needs %i values", (quantile, count) => {
  expect(minSampleSize(quantile, 0.95)).toBe(count);
});
