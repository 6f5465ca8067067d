import { expect, it } from "vitest";
import { effectiveSamples, seriesMean } from "../../../src/experiments/index.ts";
import { drawExponential, RandomStreams } from "../../../src/kernel/index.ts";

it("returns an interval of zero width if all values are equal", () => {
  expect(seriesMean(new Array<number>(500).fill(4), 0.95)).toEqual({ value: 4, low: 4, high: 4 });
});

it("estimates an effective sample size of n (1 − a) / (1 + a) for lag-1 autocorrelation a", () => {
  const random = new RandomStreams("worth").get("values");
  const series: number[] = [];
  for (let index = 0; index < 2_000; index++)
    series.push((series.at(-1) ?? 0) * 0.8 + drawExponential(random) - 1);
  expect(effectiveSamples(series) / 222).toBeGreaterThan(0.7);
  expect(effectiveSamples(series) / 222).toBeLessThan(1.4);
  expect(effectiveSamples([3, 3, 3])).toBe(Infinity);
});
