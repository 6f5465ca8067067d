import { expect, it } from "vitest";
import type { ThresholdPlan } from "../../../src/experiments/threshold/threshold-plan.ts";
import { parseSearchCondition } from "../../../src/experiments/threshold/condition.ts";
import type { ThresholdEstimate } from "../../../src/experiments/threshold/locate-threshold.ts";
import { SafeValueSearch } from "../../../src/experiments/threshold/safe-value.ts";

const plan: ThresholdPlan = {
  parameter: "rate",
  range: { low: 0, high: 1000, unit: "/s" },
  isInteger: false,
  condition: parseSearchCondition("recovered"),
  probability: 0.5,
  confidence: 0.95,
  precision: 0.05,
  maxRuns: 10_000,
};

it("requires more evidence for each successive candidate, so the total error rate stays below 5%", () => {
  const search = new SafeValueSearch(plan, {
    isFalling: true,
    point: 800,
    width: 1,
    low: 790,
    high: 810,
  } as ThresholdEstimate);
  for (const error of [0.025, 0.0125, 0.00625]) {
    // Wald's bound for a sequential test of 95% against 99.5% in which every run passes.
    expect(search.remainingRuns).toBe(Math.ceil(Math.log(1 / error) / Math.log(0.995 / 0.95)));
    search.take(8, 16);
  }
});
