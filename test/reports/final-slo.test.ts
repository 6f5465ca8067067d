import { expect, it } from "vitest";
import { judgeFinalSlo } from "../../src/experiments/index.ts";
import { whyShortForBudget } from "../../src/experiments/study/short-run.ts";
import { runToEnd } from "../../src/experiments/mitigations/jobs.ts";
import { parseVariant } from "../../src/experiments/sweep/sweep.ts";
import { loadPrograms } from "../../src/scenario/index.ts";

it.each([
  // The Clopper-Pearson interval of 20 in 100 is [12.7%, 29.2%], and that of 12 in 100 is [6.4%, 20.0%].
  [80, 20, 0, "missed"],
  [88, 12, 0, "suspect"],
  [80, 20, 20, "normal"],
  [0, 100, 60, "missed"],
  [0, 4, 0, "suspect"],
  [0, 5, 0, "missed"],
  // 0.9^29 is the first power below 5%.
  [28, 0, 0, "untested"],
  [29, 0, 0, "normal"],
])("judges %i good and %i bad requests, with %i of 100 usually bad, as %s", (good, bad, usual, verdict) => {
  expect(judgeFinalSlo({ good, bad }, 0.9, { good: 100 - usual, bad: usual })).toBe(verdict);
});

it("counts requests that hang beyond the latency threshold against the budget in a study", async () => {
  await loadPrograms();
  const text = `lightcone: 2
title: Test
services: { api: { serviceTime: 1ms } }
clients:
  users: { calls: api, rate: 10/s, until: 8s, policy: { timeout: 10min }, slo: { target: 99%, latency: 200ms } }
faults: [{ at: 5s, pause: api }]
metrics: [error-budget]
run: { until: 10s }`;
  const parsed = parseVariant({ file: "test.yaml", text, set: [] }, []);
  if (!parsed.ok) throw new Error(parsed.error[0]!.problem);
  expect(whyShortForBudget(parsed.value, runToEnd(parsed.value, "1"))).toContain("still bad or unanswered");
});
