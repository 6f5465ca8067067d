import { expect, test } from "vitest";
import {
  ThresholdSearch,
  conditionSettings,
  parseSearchCondition,
  type SweepRow,
} from "../../../../src/experiments/index.ts";
import {
  summarizeThreshold,
  formatCapacity,
  type ThresholdSummary,
} from "../../../../src/ui/pages/threshold/threshold-labels.ts";

const condition = parseSearchCondition("recovered");
const range = { low: 50, high: 250, unit: "/s" };
const question = { vary: ["load", range], untilUs: 20_000_000 } as const;

/** Returns the threshold summary for a system whose recovery depends only on its load. */
function answerFor(comesBack: (load: number) => boolean | null, maxRuns = 400): ThresholdSummary {
  const plan = { parameter: "load", range, isInteger: false, condition, probability: 0.5, confidence: 0.95 };
  const search = new ThresholdSearch({ ...plan, precision: 0.05, maxRuns });
  for (let jobs = search.next(); jobs.length > 0; jobs = search.next())
    search.take(
      jobs.map((job) => {
        const passed = comesBack(Number.parseFloat(job.set[0]![1]));
        return {
          ...job,
          evidence: "this also happens without the fault. Remove that cause to get a healthy baseline",
          metrics: { recovered: passed === null ? null : Number(passed) },
        } as unknown as SweepRow;
      }),
    );
  return summarizeThreshold(question, search.result(), true);
}

test("reports the safe load first, then the median", () => {
  const { sentence, more } = answerFor((load) => load < 120);
  expect(sentence).toMatch(/^Safe load: up to 1[01]\d requests per second, for runs of \d+\s?s\.$/);
  expect(more).toMatch(
    /The estimated threshold, at which half of the runs recover, is about 1[12]\d .* lies between 1[01]\d and 12\d with 95% confidence\.$/,
  );
  expect(answerFor((load) => load > 120).sentence).toMatch(/at least 1[23]\d requests per second/);
});

test("gives a one-sided bound while inconclusive runs leave the interval open", () => {
  // After the first 36 runs: 0 of 4 at each of three loads, and 4 inconclusive runs at the highest.
  const { more } = answerFor((load) => (load === 250 ? null : load < 170), 36);
  expect(more).toMatch(
    /is at least 1[25]\d with 95% confidence\. The runs give no upper bound if the inconclusive runs can have either outcome\.$/,
  );
});

test("reports if recovery improves with the load", () => {
  expect(answerFor((load) => load > 120).more).toContain("more recover at higher loads");
});

test("rounds the ends of an interval outward", () => {
  expect(formatCapacity({ low: 8.88, high: 10.4 })).toContain("between 8.8 and 11 ");
  expect(formatCapacity({ low: 0.3, high: 24 })).toContain("between 0.3 and 24 ");
});

test("suggests another range if the current one has no single threshold", () => {
  expect(answerFor(() => true)).toMatchObject({
    sentence: expect.stringContaining("Safe load: up to 250 requests per second"),
    next: { change: { range: "250/s..750/s" } },
  });
  expect(answerFor(() => false)).toMatchObject({
    sentence: "Most runs do not recover, even at 50 requests per second.",
    next: { change: { range: "5/s..50/s" } },
  });
  expect(answerFor((load) => load < 90 || load > 180)).toMatchObject({
    sentence: expect.stringContaining("not monotonic"),
    next: { change: { range: "50/s..175/s" } },
  });
});

test("suggests doubling the length of runs that are too short", () => {
  expect(answerFor(() => null)).toMatchObject({
    sentence: "The recovery threshold is inconclusive.",
    next: { text: "Let it run for 40 s", change: { set: [["run.until", "40s"]] } },
  });
  expect(conditionSettings(condition)).toContainEqual(["metrics", '["recovered"]']);
});

test("names the loads of inconclusive runs in a caveat, and suggests a healthy baseline only if no load has one", () => {
  const { more, caveat } = answerFor((load) => (load > 240 ? null : load < 120));
  expect(more).not.toContain("neither");
  expect(caveat).toMatch(
    /^At 250 requests per second, .* at load = 250\/s, this also happens without the fault\.$/,
  );
  expect(answerFor(() => null).caveat).toContain("healthy baseline");
});
