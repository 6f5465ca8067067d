import { expect, it } from "vitest";
import { createRun, evaluateRun } from "../../../src/scenario/index.ts";
import { open } from "../open.ts";
import { verdictOf } from "./verdict.ts";
import { isThorough } from "../../thorough.ts";

const reads = "arrivals: constant, mix: { read: 1 }, policy: {}";
const SLOWER = "{ at: 5s, reconfigure: s, to: { serviceTime: 10ms } }";

it.runIf(isThorough)(
  "detects a later overload even if an unrelated service generates over a million events",
  () => {
    // From 20 s on, the load is 120 requests per second and the capacity is 100.
    const services = "s: { concurrency: 1, serviceTime: 5ms }, z: { concurrency: 1000, serviceTime: 1ms }";
    const clients = `p: { calls: s, rate: 20/s, ${reads} }, o: { calls: s, rate: 100/s, from: 20s, ${reads} }, busy: { calls: z, rate: 18000/s, ${reads} }`;
    expect(verdictOf(services, clients, SLOWER, 15)).toMatch(
      /^Recovery inconclusive.*if the run continues to 30s/,
    );
  },
);

it("is inconclusive if the lookahead exceeds the event limit", () => {
  const verdict = (events: number): string =>
    verdictOf("s: { serviceTime: 5ms }", `p: { calls: s, rate: 20/s, ${reads} }`, SLOWER, 15, events);
  expect(verdict(5_000)).toMatch(
    /^Recovery inconclusive.*lookahead exceeded the limit of 5000 events\. Raise run\.limits/,
  );
  expect(verdict(50_000)).toMatch(/^Keeping up/);
});

it.each([
  ["lookahead", SLOWER],
  ["control run", "{ at: 5s, reconfigure: s, to: { serviceTime: 100ms } }"],
])("is inconclusive if the %s is interrupted", (name, fault) => {
  const run = createRun(
    open(
      `lightcone: 2\ntitle: T\nservices: { s: { concurrency: 1, serviceTime: 5ms } }\nclients: { p: { calls: s, rate: 20/s, ${reads} } }\nfaults: [${fault}]\nrun: { until: 15s }`,
    ),
  );
  run.advance();
  expect(run.result({ shouldStop: () => true }).recovery).toMatchObject({
    kind: "inconclusive",
    reason: expect.stringContaining(`the ${name} was interrupted`) as string,
  });
  const limited = evaluateRun(run.scenario, run.cluster, {
    shouldStop: () => true,
    limitName: "a fixed limit",
  });
  expect(limited.recovery).toHaveProperty(
    "reason",
    expect.stringContaining(`the ${name} reached a fixed limit`),
  );
});

it.each([47, 48, 49, 50, 51, 52])(
  "does not attribute a slowdown at %i/s to the load of other clients",
  (rate) => {
    const services = "a: { concurrency: 100, serviceTime: 10ms }, b: { concurrency: 10, serviceTime: 1ms }";
    const clients = `p: { calls: a, rate: ${rate}/s, mix: { read: 1 }, policy: {} }, o: { calls: b, rate: 10/s }`;
    const faults = "{ at: 10s, slow-node: a1, factor: 10 }, { at: 20s, load: o, to: 11/s }";
    expect(verdictOf(services, clients, faults, 40)).toMatch(/^No recovery/);
  },
);

it("continues a run whose overload is caused only by the retries of an earlier burst", () => {
  // The burst's calls end after 8 × 3 s. New requests then generate at most 8 attempts per second, and the capacity is
  // 20.
  const verdict = verdictOf(
    "u: { serviceTime: 10ms, calls: s, blocking: false, policy: { timeout: 3s, retry: { maxAttempts: 8, initialBackoff: 1ms } } }, s: { serviceTime: 50ms }",
    "p: { calls: u, rate: 1/s, mix: { read: 1 }, policy: { timeout: 500ms } }",
    "{ at: 10s, load: p, to: 50/s, for: 4s }",
    30,
  );
  expect(verdict).toMatch(/^Recovery inconclusive.*the signals are within their limits from/);
});

it("looks ahead if the backlog of a retry storm grows only by chance", () => {
  // At most 3 × 31 attempts arrive per second, and the capacity is 100.
  const run = createRun(
    open(`lightcone: 2
title: T
services: { u: { serviceTime: exponential(10ms) } }
clients: { p: { calls: u, rate: 31/s, mix: { read: 1 }, policy: { timeout: 200ms, retry: { maxAttempts: 3, initialBackoff: 1ms } } } }
faults: [{ at: 5s, pause: u, for: 5s }]
checks: []
run: { until: 18s }`),
    { seed: "32", record: "least", analyzesRecovery: true },
  );
  run.advance();
  expect(run.result().recovery).toMatchObject({
    kind: "inconclusive",
    reason: expect.stringContaining("if the run continues") as string,
  });
});
