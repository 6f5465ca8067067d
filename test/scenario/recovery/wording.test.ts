import { expect, it } from "vitest";
import { formatRecovery } from "../../../src/metrics/index.ts";
import { createRun } from "../../../src/scenario/index.ts";
import { open } from "../open.ts";
import { verdictOf } from "./verdict.ts";

it.each([
  [10_000e6, "10000 s"],
  [100.5e6, "100.5 s"],
  [10.25e6, "10.25 s"],
])("does not round the start of a recovery time at %d µs", (faultEndUs, text) => {
  const { reason } = formatRecovery({ kind: "recovered", faultEndUs, recoveryTimeUs: 2e6, faults: 1 });
  expect(reason).toBe(`counted from ${text}`);
});

// A request starts at every full second and takes about 150 ms.
it.each([
  ["at: 20300ms, crash: s1, for: 100ms", "20.3 s to 20.4 s"],
  ["at: 10500ms, load: p, to: 0/s, for: 20s }, { at: 15s, crash: s1, for: 5s", "15 s to 20 s"],
  ["at: 10500ms, pause: p, for: 9500ms }, { at: 15s, crash: s1, for: 4s", "15 s to 19 s"],
  ["at: 20100ms, pause: s1, for: 100ms", undefined],
  ["at: 20900ms, pause: s1, for: 150ms", undefined],
  ["at: 20300ms, slow-link: [p1, s1], add: 1ms", undefined],
])("reports that a fault affected no request only if none was in flight: %s", (fault, span) => {
  const run = createRun(
    open(`lightcone: 2
title: T
services: { s: { serviceTime: 150ms } }
clients: { p: { calls: s, rate: 1/s, arrivals: constant, policy: { timeout: 1s } } }
faults: [{ ${fault} }]
run: { until: 60s }`),
  );
  run.advance();
  const { summary, recovery } = run.result();
  expect(recovery?.kind).toBe("recovered");
  expect(/no client request was in flight during the faults? \((.*)\)/.exec(summary.detail)?.[1]).toBe(span);
});

it("explains that there is no recovery time because the system did not recover", () => {
  const run = createRun(
    open(`lightcone: 2
title: T
services: { s: { serviceTime: 1ms } }
clients: { p: { calls: s, rate: 20/s, policy: { timeout: 100ms } } }
faults: [{ at: 10s, crash: s1 }]
metrics: [recovery-time]
run: { until: 30s }`),
  );
  run.advance();
  expect(run.result().whyUnknown).toEqual({ "recovery-time": "no recovery within 20 s" });
});

it("explains that successes are counted by start time while earlier requests still complete", () => {
  expect(
    verdictOf(
      "s: { serviceTime: 40s, concurrency: 1000 }",
      "c: { calls: s, rate: 10/s, policy: { timeout: 45s } }",
      "{ at: 100s, reconfigure: s, to: { serviceTime: 50s } }",
      130,
    ),
  ).toContain("of the requests that started after the last fault, none succeeded before the end of the run");
});
