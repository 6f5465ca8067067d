import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import {
  ThresholdSearch,
  conditionSettings,
  isSatisfied,
  runJobs,
  parseSearchCondition,
  type ThresholdPlan,
  type SweepJob,
  type SweepRow,
} from "../../src/experiments/index.ts";
import { isThorough } from "../thorough.ts";

const file = "scenarios/validation/metastability.yaml";
const condition = parseSearchCondition("recovered");
const source = { file, text: readFileSync(file, "utf8"), set: conditionSettings(condition) };

/**
 * Bronson, Aghayev, Charapko & Zhu, "Metastable Failures in Distributed Systems" (HotOS 2021): with r retries after a
 * timeout, a server of rate μ never recovers from an outage if (1 + r)λ > μ. Here μ = 300/s and r = 1.
 */
it.runIf(isThorough)(
  "finds the retry storm threshold at half the service rate, confirmed with fresh seeds",
  () => {
    const plan: ThresholdPlan = {
      parameter: "rate",
      range: { low: 50, high: 290, unit: "/s" },
      isInteger: false,
      condition,
      probability: 0.5,
      confidence: 0.95,
      precision: 0.02,
      maxRuns: 600,
    };
    const search = new ThresholdSearch(plan);
    for (let jobs = search.next(); jobs.length > 0; jobs = search.next()) search.take(rowsOf(jobs));
    const { kind, holds, low, high } = search.result();
    expect([kind, holds]).toEqual(["found", "up-to"]);
    expect(low).toBeGreaterThan(150 * 0.96);
    expect(high).toBeLessThan(150 * 1.04);
    expect(shareHeld(low!)).toBeGreaterThan(0.5);
    expect(shareHeld(high!)).toBeLessThan(0.5);
  },
);

function shareHeld(rate: number): number {
  const jobs = Array.from({ length: 40 }, (_, index): SweepJob => ({
    index,
    seed: `fresh ${index}`,
    set: [["rate", `${rate}/s`]],
    isSearch: true,
  }));
  return rowsOf(jobs).filter((row) => isSatisfied(condition, row) === true).length / jobs.length;
}

function rowsOf(jobs: readonly SweepJob[]): readonly SweepRow[] {
  const rows = runJobs(source, jobs);
  if (!rows.ok) throw new Error(rows.error[0]!.problem);
  return rows.value;
}
