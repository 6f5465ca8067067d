import { expect, it } from "vitest";
import { resultOf, open } from "../open.ts";

function recoveryOf(services: string, clients: string, fault: string) {
  return resultOf(
    open(`lightcone: 2
title: T
services: { ${services} }
clients: { ${clients} }
network: { latency: 0ms }
faults: [{ ${fault} }]
checks: []
run: { until: 14s }`),
  ).recovery;
}

const HARMLESS_CHANGE = "at: 4s, reconfigure: s, to: { maxInFlight: 100000 }";

/** Returns client groups that together send a batch to "s" once per period. */
function batches(size: number, perSecond: number): string {
  return Array.from(
    { length: size },
    (_, index) =>
      `c${index}: { calls: s, rate: ${perSecond}/s, arrivals: constant, mix: { read: 1 }, policy: {} }`,
  ).join();
}

it("does not mistake batches in phase with the samples for a standing backlog", () => {
  // The consumer is 30% busy. The pause moves each batch of 30 messages to 3 ms before a sample.
  const recovery = recoveryOf(
    "q: { program: queue, consumer: s, prefetch: 1 }, s: { serviceTime: constant(1ms) }",
    "c: { calls: q, count: 30, thinkTime: constant(100ms), from: 37ms, mix: { write: 1 }, policy: { timeout: 2s } }",
    "at: 4037ms, pause: q, for: 1060ms",
  );
  expect(recovery).toMatchObject({ kind: "recovered" });
});

it("does not mistake the flushes of a write-behind cache for a standing backlog", () => {
  const recovery = recoveryOf(
    "k: { program: cache, calls: s, writePolicy: write-behind, flushInterval: 100ms }, s: { concurrency: 1, serviceTime: constant(1ms) }",
    "c: { calls: k, rate: 200/s, keys: 10000, arrivals: constant, mix: { write: 1 }, policy: { timeout: 2s } }",
    "at: 4s, pause: k, for: 1s",
  );
  expect(recovery).toMatchObject({ kind: "recovered" });
});

it.each([
  ["15% busy", "", false],
  ["45% busy with random arrivals", ", b: { calls: s, rate: 60/s, mix: { read: 1 }, policy: {} }", false],
  [
    "always busy",
    ", b: { calls: s, count: 5, thinkTime: constant(1ms), mix: { read: 1 }, policy: {} }",
    true,
  ],
])("reports saturation correctly for a service with batches that is %s", (_, others, isSaturated) => {
  const recovery = recoveryOf(
    "s: { concurrency: 1, serviceTime: constant(5ms) }",
    `${batches(3, 10)}, k: { calls: s, thinkTime: constant(500ms), mix: { read: 1 }, policy: {} }${others}`,
    HARMLESS_CHANGE,
  );
  expect(recovery).toMatchObject({ kind: "recovered" });
  expect("saturation" in recovery!).toBe(isSaturated);
});

it("does not count a routine batch at the time of a change toward the recovery time", () => {
  const recovery = recoveryOf(
    "s: { concurrency: 1, serviceTime: constant(20ms) }",
    batches(10, 1),
    HARMLESS_CHANGE,
  );
  expect(recovery).toMatchObject({ kind: "recovered", recoveryTimeUs: 0 });
});
