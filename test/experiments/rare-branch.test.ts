import { expect, it } from "vitest";
import { findRareFeedback, findRareReaction } from "../../src/experiments/rare-event/rare-branch.ts";
import { createRun, type Run } from "../../src/scenario/index.ts";
import { open } from "../scenario/open.ts";

function runOf(service: string, policy: string, faults: string, seconds: number): Run {
  const run = createRun(
    open(
      `lightcone: 2\ntitle: T\nservices: { s: { serviceTime: 1ms, ${service} } }\nclients: { p: { calls: s, rate: 10/s, arrivals: constant, policy: { ${policy} } } }\nfaults: [${faults}]\nchecks: []\nrun: { until: ${seconds}s }`,
    ),
  );
  run.advance();
  return run;
}

it("counts how often a rate limit starts blocking", () => {
  // The third request of a window starts a block, just after 0 s, 10 s and 20 s.
  const run = runOf("rateLimit: { rate: 2/s, algorithm: fixed-window, blockDuration: 10s }", "", "", 25);
  expect(findRareReaction(run)).toContain("a rate limit block at s1 occurred 3 times");
});

it("counts only the retries that occur after the end of the run", () => {
  const policy = "timeout: 100ms, retry: { maxAttempts: 2 }";
  const early = "{ at: 1s, pause: s, for: 300ms }";
  const run = runOf("", policy, early, 5);
  expect(findRareFeedback(run, runOf("", policy, early, 10))).toBeUndefined();
  const longer = runOf("", policy, `${early}, { at: 7s, pause: s, for: 300ms }`, 10);
  expect(findRareFeedback(run, longer)).toContain("if the run continues from 5s to 10s");
});
