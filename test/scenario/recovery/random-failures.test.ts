import { expect, it } from "vitest";
import { formatRecovery } from "../../../src/metrics/index.ts";
import { createRun } from "../../../src/scenario/index.ts";
import { open } from "../open.ts";
import { verdictOf } from "./verdict.ts";

const REJECTING = "services: { s: { serviceTime: exponential(10ms), concurrency: 2, maxInFlight: 3 } }";
const LOSSY = "services: { s: { serviceTime: 5ms, concurrency: 20 } }\nnetwork: { loss: 2% }";

function titleOf(system: string, faults: string, seed: number, seconds: number): string {
  const text = `lightcone: 2
title: T
seed: ${seed}
${system}
clients: { c: { calls: s, rate: 50/s, policy: { timeout: ${system === LOSSY ? "200ms" : "2s"} } } }
faults: [${faults}]
checks: []
run: { until: ${seconds}s }`;
  const run = createRun(open(text), { record: "least", analyzesRecovery: true });
  run.advance();
  return formatRecovery(run.result().recovery!).title;
}

// Without retries, these services are idle a few milliseconds after the fault.
it.each([
  ["rejections", REJECTING, "{ at: 5s, pause: s1, for: 1s }", 26, 15],
  ["rejections", REJECTING, "{ at: 5s, pause: s1, for: 1s }", 30, 15],
  ["two faults", REJECTING, "{ at: 5s, pause: s1, for: 500ms }, { at: 14s, crash: s1, for: 300ms }", 19, 30],
  ["packet loss", LOSSY, "{ at: 3s, pause: s1, for: 100ms }", 27, 15],
])("does not attribute random failures to the fault: %s", (_, system, faults, seed, seconds) => {
  expect(titleOf(system, faults, seed, seconds)).toMatch(/^Recovered after (0|100) ms to [\d.]+ s$/);
});

it("reports the exact recovery time in a system with random failures", () => {
  const system = "services: { s: { serviceTime: 10ms, concurrency: 1 } }\nnetwork: { loss: 0.2% }";
  // The backlog of 500 requests drains at 50 per second.
  expect(titleOf(system, "{ at: 20s, pause: s1, for: 10s }", 1, 70)).toMatch(
    /^Recovered after (9|10|11)(\.\d)? s$/,
  );
});

it("reports the exact recovery time if the outage is visible only as failures", () => {
  const system =
    "services: { s: { serviceTime: 5ms, concurrency: 20, calls: [{ to: t, policy: { timeout: 50ms, circuitBreaker: { consecutiveFailures: 10, openDuration: 5s } } }] }, t: { serviceTime: 1ms } }\nnetwork: { loss: 0.2% }";
  // The circuit breaker opens after about 250 ms and stays open for 5 s.
  expect(titleOf(system, "{ at: 20s, pause: t1, for: 3s }", 1, 70)).toMatch(
    /^Recovered after [23](\.\d)? s$/,
  );
});

it("does not attribute a single rejection to an earlier persistent change", () => {
  const verdict = verdictOf(
    "s: { concurrency: 4, serviceTime: 10ms }",
    "c: { calls: s, rate: 100/s, policy: { timeout: 1s } }",
    "{ at: 10s, reconfigure: s, to: { maxInFlight: 1 } }, { at: 11s, load: c, to: 2/s }",
    60,
  );
  expect(verdict).toMatch(/^Recovered after 1 s to 8 s:/);
});
