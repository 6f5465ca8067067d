import { expect, it } from "vitest";
import { createRun } from "../../../src/scenario/index.ts";
import { evaluate, open } from "../open.ts";

/**
 * Runs a scenario whose first fault, a pause, leaves a backlog of 150 requests. The backlog drains in 3 s at 50 per
 * second.
 */
function resultWith(secondFault: string, seconds: number, metric: string) {
  const scenario = open(`lightcone: 2
title: T
services: { s: { serviceTime: 10ms } }
clients: { p: { calls: s, rate: 50/s, arrivals: constant, policy: {} } }
faults: [{ at: 5s, pause: s, for: 3s }, { at: 20s, ${secondFault} }]
checks: []
metrics: [${metric}]
run: { until: 30s }`);
  const run = createRun(scenario, { untilUs: seconds * 1e6 });
  run.advance();
  return evaluate(run);
}

it.each([
  "pause: s, for: 4s",
  "crash: s, for: 1s",
  "load: p, to: 300/s, for: 1s",
  "reconfigure: s, to: { serviceTime: 50ms }",
])("excludes a fault that starts at the end of a time span: %s", (fault) => {
  const metric = "recovery-time from 8s to 20s";
  const recoveryMs = resultWith(fault, 30, metric).metrics[metric];
  expect(recoveryMs).toBeGreaterThanOrEqual(2900);
  expect(recoveryMs).toBeLessThanOrEqual(3100);
});

it.each(["pause: s, for: 4s", "slow-node: s, factor: 10, for: 4s"])(
  "reports a fault at the end of the run as too late to have an effect: %s",
  (fault) => {
    const { metrics, skippedFaults } = resultWith(fault, 20, "recovery-time from 8s");
    expect(skippedFaults).toMatchObject([{ why: "it starts when the run ends" }]);
    expect(metrics["recovery-time from 8s"]).toBeGreaterThanOrEqual(2900);
    expect(metrics["recovery-time from 8s"]).toBeLessThanOrEqual(3100);
  },
);
