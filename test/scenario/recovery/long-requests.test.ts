import { describe, expect, it } from "vitest";
import { formatRecovery, type Recovery } from "../../../src/metrics/index.ts";
import { createRun } from "../../../src/scenario/index.ts";
import { open } from "../open.ts";

/**
 * Returns the recovery of a service with enough concurrency for every request, so a past fault cannot delay later
 * requests.
 */
function recoveryOf(work: string, load: string, fault: string, seconds: number, seed = 1): Recovery {
  const text = `lightcone: 2
title: T
services: { s: { serviceTime: "${work}", concurrency: 20000 } }
clients: { c: { calls: s, ${load}, policy: {} } }
faults: [{ ${fault} }]
checks: []
run: { until: ${seconds}s }`;
  const run = createRun(open(text), { seed: String(seed), record: "least", analyzesRecovery: true });
  run.advance();
  return run.result().recovery!;
}

const READS = "mix: { read: 1 }";
const CLOSED_LOOP = "count: 50, thinkTime: exponential(1s)";

describe("requests that are long compared with the baseline", () => {
  it.each([
    ["exponential(20s)", "rate: 20/s", "at: 5s, for: 1ms", 6],
    ["exponential(20s)", "rate: 20/s", "at: 5s, for: 100ms", 7],
    ["exponential(20s)", `rate: 2/s, ${READS}`, "at: 5s, for: 1ms", 47],
    ["exponential(40s)", `rate: 20/s, ${READS}`, "at: 3s, for: 100ms", 137],
    ["lognormal(40s, 0.8)", CLOSED_LOOP, "at: 10s, for: 100ms", 169],
  ])("need no time to recover from a short pause: %s, %s, %s", (work, load, when, seed) => {
    expect(recoveryOf(work, load, `pause: s1, ${when}`, 303, seed)).toMatchObject({
      kind: "recovered",
      recoveryTimeUs: 0,
    });
  });

  it("show no slowdown under a fault that adds 1%", () => {
    const load = `count: 10, thinkTime: exponential(1s), ${READS}`;
    const recovery = recoveryOf("uniform(2s, 38s)", load, "at: 3s, slow-node: s1, factor: 1.01", 303, 274);
    expect(recovery).toMatchObject({ kind: "recovered", recoveryTimeUs: 0 });
    expect(recovery).not.toHaveProperty("slowdown");
  });

  it("tolerate a slowdown that is within the limits for latency and goodput", () => {
    const fault = "at: 20s, slow-node: s1, factor: 1.4";
    expect(recoveryOf("exponential(10s)", CLOSED_LOOP, fault, 320, 339).kind).not.toBe("not-recovered");
  });
});

describe("requests that are long compared with the observation", () => {
  it.each([
    ["10s", "rate: 10/s", 100, 108],
    ["30s", "rate: 5/s", 300, 320],
    // The control run is still ramping up, so only the lost completions distinguish the two runs.
    ["10s", "rate: 5/s", 20, 35],
    ["30s", "rate: 5/s", 20, 50],
  ])("do not recover from the crash of their only server: %s, %s", (work, load, at, seconds) => {
    expect(recoveryOf(work, load, `at: ${at}s, crash: s1`, seconds).kind).toBe("not-recovered");
  });

  it("attribute a growing number of requests in flight to the fault that slows them down", () => {
    const recovery = recoveryOf(
      "10s",
      `rate: 20/s, ${READS}`,
      "at: 150s, slow-node: s1, factor: 6",
      158,
      251,
    );
    expect(formatRecovery(recovery).reason).toMatch(/grew by/);
    expect(formatRecovery(recovery).reason).not.toMatch(/without the fault/);
  });
});

it("does not count a slow message that overlaps a 1 ms pause toward the recovery time", () => {
  const text = `lightcone: 2
title: T
seed: s356
services:
  a: { replicas: 2, concurrency: 67, serviceTime: exponential(8670100us) }
  a-front: { program: stream, partitions: 500, consumerGroups: { g: { consumer: a } } }
clients: { users: { calls: a-front, rate: 0.258/s, keys: 50, mix: { write: 1 }, policy: {} } }
faults: [{ at: 30s, pause: a, for: 1ms }]
run: { until: 230s }`;
  const run = createRun(open(text), { record: "least", analyzesRecovery: true });
  run.advance();
  expect(run.result().recovery).toMatchObject({ kind: "recovered", recoveryTimeUs: 0 });
});
