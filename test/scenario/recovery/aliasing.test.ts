import { expect, it } from "vitest";
import { resultOf, open } from "../open.ts";

it("does not take batches in phase with the samples for a standing backlog", () => {
  // The consumer is 30% busy. The pause moves each batch of 30 messages to 3 ms before a sample.
  const { recovery } = resultOf(
    open(`lightcone: 1
title: T
services: { q: { program: queue, calls: s, prefetch: 1 }, s: { work: constant(1ms) } }
clients: { c: { calls: q, nodes: 30, think: constant(100ms), from: 37ms, mix: { write: 1 }, policy: { timeout: 2s } } }
network: { latency: 0ms }
faults: [{ at: 4037ms, pause: q, for: 1060ms }]
checks: []
run: { until: 14037ms }`),
  );
  expect(recovery).toMatchObject({
    kind: "inconclusive",
    reason: expect.stringContaining("may drain between the samples") as string,
  });
});
