import { expect, test } from "vitest";
import { exp, ok } from "../../../src/base/index.ts";
import {
  ThresholdSearch,
  RECOVERED_CONDITION,
  type ThresholdPlan,
  type ThresholdResult,
  type LoadSearchPlan,
  type SweepJob,
  type SweepRow,
} from "../../../src/experiments/index.ts";
import { locateThreshold, reconcile } from "../../../src/experiments/threshold/locate-threshold.ts";
import type { Trials } from "../../../src/experiments/threshold/trials.ts";
import { RandomStreams } from "../../../src/kernel/index.ts";
import {
  searchThreshold,
  type ThresholdSearchState,
} from "../../../src/ui/pages/threshold/search-threshold.ts";
import { createInlineWorkerPool } from "../../ui/pages/sweep/inline-worker-pool.ts";

const plan: ThresholdPlan = {
  parameter: "load",
  range: { low: 20, high: 190, unit: "/s" },
  isInteger: false,
  condition: RECOVERED_CONDITION,
  probability: 0.5,
  confidence: 0.95,
  precision: 0.05,
  maxRuns: 600,
};

type Recovers = (load: number) => boolean;

function rowOf({ set, seed }: SweepJob, recovers: Recovers): SweepRow {
  const value = recovers(Number.parseFloat(set[0]![1])) ? 1 : 0;
  return { set, seed, metrics: { [RECOVERED_CONDITION.text]: value } } as unknown as SweepRow;
}

/** Returns the result of a search that is interrupted after `runs` runs, as by Ctrl+C. */
function interrupted(recovers: Recovers, runs: number): ThresholdResult {
  const search = new ThresholdSearch(plan);
  for (let jobs = search.next(); jobs.length > 0 && search.progress.runs < runs; jobs = search.next())
    search.take(jobs.slice(0, runs - search.progress.runs).map((job) => rowOf(job, recovers)));
  return search.result();
}

test.each([30, 66.7, 80, 150])(
  "the web app's median separates passing from failing runs for a step at %d",
  async (step) => {
    const pool = createInlineWorkerPool([
      { runBatch: ({ jobs }) => ok([rowOf(jobs[0] as SweepJob, (load) => load < step)]) },
    ]);
    const updates: ThresholdSearchState[] = [];
    const question = { vary: ["load", plan.range], untilUs: 60e6, load: 120 } as unknown as LoadSearchPlan;
    const source = { text: "", file: "step.yaml", set: [] };
    await searchThreshold(pool, source, question, (one) => updates.push(one));
    const found = updates.filter(({ result }) => result?.kind === "found");
    expect(found.length).toBeGreaterThan(50);
    for (const { runs, result } of found)
      expect(runs.filter(({ at, didHold }) => didHold !== at < result!.point!)).toEqual([]);
  },
);

test.each([30, 66.7, 80, 150])(
  "the median of an interrupted search separates passing from failing runs for a step at %d",
  (step) => {
    const results = Array.from({ length: 80 }, (_, runs) => interrupted((load) => load < step, runs + 1));
    const contradicted = results.filter(
      ({ point, trials }) => point !== undefined && trials.some(({ at }) => at < step !== at < point),
    );
    expect(contradicted).toEqual([]);
  },
);

test("corrects the estimate and interval with runs that finish after the threshold is located", () => {
  const trials = (at: number, passed: number, runs: number): Trials => ({ at, passed, runs, undecided: 0 });
  const first = [trials(20, 4, 4), trials(60, 4, 4), trials(100, 4, 4), trials(140, 0, 4)];
  const known = locateThreshold(first, plan);
  expect([known.low, known.high]).toEqual([100, 140]);
  // The condition holds in 4 of 36 runs at 100/s, so the median is between 60/s and 100/s.
  expect(reconcile(known, first.with(2, trials(100, 4, 36)), plan)).toMatchObject({
    low: 60,
    point: 80,
    high: 100,
  });
});

test("the median of a gradual response is never past a value where 8 or more runs all contradict it", () => {
  for (let runs = 10; runs <= 200; runs += 3) {
    const random = new RandomStreams(String(runs)).get("runs");
    const { kind, holds, point, trials } = interrupted(
      (load) => random() < 1 / (1 + exp((load - 67) / 6)),
      runs,
    );
    if (kind !== "found" || holds !== "up-to") continue;
    expect(trials.filter((one) => one.runs >= 8 && one.passed === (one.at <= point! ? 0 : one.runs))).toEqual(
      [],
    );
  }
});
