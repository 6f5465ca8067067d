import { describe, expect, it } from "vitest";
import { createRun } from "../../../src/scenario/index.ts";
import { open } from "../open.ts";
import { verdictOf } from "./verdict.ts";

const WORK_MS = 20;
/** The time that a request and its response spend in the default network. */
const NETWORK_MS = 2;
const FIRST_SPEED = 0.02;

const service = (warmUpS: number): string =>
  `s: { concurrency: 4, serviceTime: ${WORK_MS}ms, warmUp: { duration: ${warmUpS}s, initialSpeed: ${100 * FIRST_SPEED}% } }`;
const crash = (atS: number): string => `{ at: ${atS}s, crash: s1, for: 1s }`;

/**
 * Returns the expected recovery time. The speed rises linearly, and latency is normal once it is at most 3 times the
 * latency at full speed.
 */
function expectedRecoveryS(warmUpS: number): number {
  const speed = WORK_MS / (3 * (WORK_MS + NETWORK_MS) - NETWORK_MS);
  return (warmUpS * (speed - FIRST_SPEED)) / (1 - FIRST_SPEED);
}

/** Asserts that the last slow request starts at most `gapS` seconds before the latency returns to normal. */
function expectRecovery(verdict: string, warmUpS: number, gapS: number): void {
  const recoveryS = Number(/^Recovered after ([\d.]+) s[:,]/.exec(verdict)?.[1]);
  expect(recoveryS, verdict).toBeGreaterThan(expectedRecoveryS(warmUpS) - gapS - 0.2);
  expect(recoveryS, verdict).toBeLessThan(expectedRecoveryS(warmUpS) + 0.2);
}

describe.each([
  ["count: 1, thinkTime: 5s", 5],
  ["count: 1, thinkTime: 3s, mix: { read: 1 }", 3],
  ["count: 3, thinkTime: 10s", 10],
  ["rate: 0.2/s, arrivals: constant", 5],
  ["rate: 1/s, arrivals: constant", 1],
])("a warm-up with %s", (load, gapS) => {
  const client = `c: { calls: s, ${load}, policy: { timeout: 2s } }`;

  it.each([
    [120, 3],
    [120, 22],
    [300, 12],
    [300, 300],
  ])("of %i s counts toward the recovery from a crash at %i s", (warmUpS, atS) => {
    expectRecovery(verdictOf(service(warmUpS), client, crash(atS), atS + 400), warmUpS, gapS);
  });

  it("counts even with a simultaneous persistent change", () => {
    const faults = `${crash(302)}, { at: 302s, reconfigure: s, to: { concurrency: 5 } }`;
    expectRecovery(verdictOf(service(300), client, faults, 700), 300, gapS);
  });

  it("counts even if a later fault follows", () => {
    const faults = `${crash(3)}, { at: 155s, pause: s, for: 6s }`;
    expectRecovery(verdictOf(service(300), client, faults, 400), 300, gapS);
  });

  it("is inconclusive while its requests are slow", () => {
    expect(verdictOf(service(300), client, crash(22), 80)).toMatch(/^Recovery inconclusive/);
  });
});

it("counts a warm-up that affects only a rare operation of a busy client group", () => {
  const front = "f: { concurrency: 50, serviceTime: 1us, calls: [{ to: s, only: writes }] }";
  const client = "c: { calls: f, rate: 20/s, mix: { read: 99, write: 1 }, policy: { timeout: 2s } }";
  const verdict = verdictOf(`${service(300)}, ${front}`, client, crash(22), 300);
  expect(verdict).toContain('the latency of the write requests of "c" returned to normal last');
  // Writes are 5 s apart on average, and cross the network twice as often.
  expectRecovery(verdict, 300, 25);
});

it.each([
  [2, 0.2],
  [3, 0.5],
  [5, 0.5],
  [8, 1],
])("counts the warm-up of one of %i load-balanced replicas at %f/s", (replicas, rate) => {
  const services = `b: { program: load-balancer, calls: s }, ${service(300).replace("concurrency", `replicas: ${replicas}, concurrency`)}`;
  const client = `c: { calls: b, rate: ${rate}/s, arrivals: constant, policy: { timeout: 2s } }`;
  // The load balancer uses round robin. Its extra hop raises the latency limit, so the replica meets the limit 5 s
  // sooner.
  expectRecovery(verdictOf(services, client, crash(302), 700), 300, replicas / rate + 6);
});

it.each([300, 303, 306, 309, 312, 315])(
  "does not mistake a gap between slow requests for a recovery: crash at %i s",
  (atS) => {
    const services = "s: { concurrency: 64, serviceTime: 1s, warmUp: { duration: 120s, initialSpeed: 1% } }";
    const client = "c: { calls: s, rate: 0.3/s, policy: { timeout: 60s } }";
    const verdict = verdictOf(services, client, crash(atS), 550);
    // The speed reaches one third after 39 s.
    expect(verdict).toMatch(/^Recovered after [23]\d(\.\d+)? s/);
  },
);

it.each([
  [394, "{ at: 10s, slow-node: s, factor: 1.3 }"],
  [832, "{ at: 100s, crash: s, for: 1s }"],
])("does not mistake a busy period for a series of slow requests, with seed %i", (seed, fault) => {
  const text = `lightcone: 2
title: T
seed: ${seed}
services: { s: { serviceTime: 'lognormal(50ms, 1)', concurrency: 1 } }
clients: { p: { calls: s, rate: 3/s, policy: { timeout: 10s } } }
faults: [${fault}]
run: { until: 210s }`;
  const run = createRun(open(text), { record: "least", analyzesRecovery: true });
  run.advance();
  expect(run.result().recovery).toMatchObject({ kind: "recovered", recoveryTimeUs: 0 });
});

it.each(["exponential(20ms)", "'lognormal(50ms, 1.2)'"])(
  "finds no series of slow requests in ordinary service times of %s",
  (work) => {
    const client = "c: { calls: s, rate: 0.3/s, policy: { timeout: 60s } }";
    for (let atS = 10; atS < 200; atS += 10) {
      const verdict = verdictOf(
        `s: { concurrency: 20, serviceTime: ${work} }`,
        client,
        `{ at: ${atS}s, pause: s, for: 1ms }`,
        400,
      );
      expect(verdict).toMatch(/^(Recovered immediately|No fault had an effect)/);
    }
  },
);
