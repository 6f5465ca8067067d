import { expect, it } from "vitest";
import { open, resultOf } from "../open.ts";

const OUTBOX = "{ program: single-node, nodes: 1, options: { cdc: s } }";
const WRITE_BEHIND = "{ program: cache, calls: s, writePolicy: write-behind, flushInterval: 1s }";

it.each([
  ["an outbox", OUTBOX, 1],
  ["an outbox", OUTBOX, 2],
  ["a write-behind cache", WRITE_BEHIND, 1],
  ["a write-behind cache", WRITE_BEHIND, 2],
])("%s counts every request after the first for each write as a retry (%#)", (_, system, writes) => {
  // The pause outlasts the 2 s deadline of several calls. The second write is sent at 10 s, to the same key.
  const { metrics } = resultOf(
    open(`lightcone: 2
title: T
services: { d: ${system}, s: { serviceTime: 10ms, concurrency: 100 } }
clients: { c: { calls: d, rate: 0.1/s, arrivals: constant, maxOperations: ${writes}, keys: 1, mix: { write: 1 } } }
faults: [{ at: 0s, pause: s1, for: 30s }]
run: { until: 40s }
metrics: [requests of s, requests-retried of s]`),
  );
  expect(metrics["requests of s"]).toBeGreaterThan(20);
  expect(metrics["requests-retried of s"]).toBe(metrics["requests of s"]! - writes);
});
