import { expect, it } from "vitest";
import { createRun } from "../../../src/scenario/index.ts";
import { open } from "../open.ts";
import { verdictOf } from "./verdict.ts";

/**
 * Runs a system in which one timeout ejects a replica for 30 s. The other replica is then at 80% load, so it soon times
 * out too. This also happens without a fault.
 */
function resultOf(seed: number, seconds: number, claim: string) {
  const text = `lightcone: 2
title: Ejections
seed: ${seed}
network: { latency: 1ms }
services:
  b: { program: load-balancer, calls: s, passiveHealthCheck: { maxFailures: 1, ejectionDuration: 30s }, policy: { timeout: 200ms } }
  s: { replicas: 2, serviceTime: exponential(20ms) }
clients: { c: { calls: b, rate: 40/s, policy: { timeout: 1s } } }
faults: [{ at: 10s, pause: s1, for: 1s }]
checks: []
claims: [{ description: C, expect: "${claim}" }]
run: { until: ${seconds}s }`;
  const run = createRun(open(text), { record: "full" });
  run.advance();
  return run.result();
}

it.each([
  [13, 42, 150],
  [3, 80, 89],
])("is inconclusive if seed %i is healthy from %i s to %i s", (seed, fromS, toS) => {
  const longer = resultOf(seed, 160, `metric(availability from ${fromS}s to ${toS}s) == 1`);
  expect(longer.claims[0]!.verdict).toBe("valid");
  expect(resultOf(seed, 40, "true").recovery).toMatchObject({
    kind: "inconclusive",
    reason: expect.stringContaining("if the run continues, all signals are within their limits") as string,
  });
});

it("is inconclusive for a run that ends in an unrelated outage", () => {
  expect(resultOf(13, 400, "true").recovery).toMatchObject({
    kind: "inconclusive",
    reason: expect.stringContaining("the system also degrades without the fault") as string,
  });
});

it("does not mistake an outage for a random peak", () => {
  const { claims, recovery } = resultOf(2, 300, "metric(availability from 12s to 72s) < 0.1");
  expect(claims[0]!.verdict).toBe("valid");
  expect(recovery).toMatchObject({ kind: "recovered", recoveryTimeUs: 61_100_000 });
  expect(recovery).not.toHaveProperty("busyPeriod");
});

it("does not attribute a collapse to a fault if it follows a long healthy period and also occurs without the fault", () => {
  const work = 'serviceTime: "lognormal(15ms, 1)"';
  const services = `a: { program: cache, calls: b, ttl: 5s },
    b: { concurrency: 1, replicas: 2, ${work}, contention: { halfSpeedAt: 4, exponent: 2 }, calls: z, policy: { timeout: 300ms } },
    z: { concurrency: 2, replicas: 2, ${work} }`;
  const clients =
    "c: { calls: a, keys: 3, mix: { read: 50, write: 50 }, rate: 12/s, policy: { timeout: 200ms, retry: { maxAttempts: 4 } } }";
  expect(verdictOf(services, clients, "{ at: 10s, crash: b1, for: 3s }", 300)).toMatch(
    /^Recovery inconclusive: .* within their limits .*, and the system also degrades without the fault/,
  );
});
