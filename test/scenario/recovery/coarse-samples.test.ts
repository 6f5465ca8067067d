import { expect, it } from "vitest";
import type { RunResult } from "../../../src/scenario/index.ts";
import { open, resultOf } from "../open.ts";

const WORKER = "w: { concurrency: 1, serviceTime: constant(250ms) }";

/** Runs a deterministic model whose load starts 170 s before `atS`. Each pause is an offset from `atS` and a duration, in seconds. */
function run(front: string, phaseMs: number, atS: number, pauses: readonly (readonly number[])[]): RunResult {
  const faults = pauses.map(([offsetS, forS]) => `{ at: ${atS + offsetS!}s, pause: w1, for: ${forS!}s }`);
  return resultOf(
    open(`lightcone: 2
title: T
services: { ${front === "" ? "" : `q: { ${front} }, `}${WORKER} }
clients:
  c: { calls: ${front === "" ? "w" : "q"}, rate: 2/s, arrivals: constant, from: ${(atS - 170) * 1000 + phaseMs}ms, mix: { write: 1 }, policy: {} }
network: { latency: 1ms }
faults: [${faults.join()}]
checks: []
metrics: [recovery-time]
run: { until: ${atS + 240}s }`),
  );
}

const QUEUE = "program: queue, consumer: w";
const STREAM = "program: stream, partitions: 1, consumerGroups: { g: { consumer: w } }";

// prettier-ignore
it.each([
  ["a queue", QUEUE, 0, [[0, 4]], [594, 6400, 6404, 6405, 6406]],
  ["a queue with off-grid samples", QUEUE, 800, [[0, 4]], [6404, 6405, 6406]],
  ["a queue with a pause and a shorter one", QUEUE, 0, [[0, 4], [48, 1]], [6400]],
  ["a stream", STREAM, 0, [[0, 10]], [6409]],
  ["a service", "", 800, [[0, 4]], [6400, 6405]],
  ["a service with two close pauses", "", 800, [[0, 2], [7, 3]], [6403, 6409]],
])("bounds the late recovery time of %s by a range that contains the early one", (_, front, phaseMs, pauses, timesS) => {
  const early = run(front, phaseMs, 200, pauses);
  expect(early.metricBounds).toBeUndefined();
  const exactMs = early.metrics["recovery-time"]!;
  for (const atS of timesS) {
    const { metrics, metricBounds } = run(front, phaseMs, atS, pauses);
    const [lowMs, highMs] = metricBounds!["recovery-time"]!;
    expect(lowMs, `at ${atS} s`).toBeLessThanOrEqual(exactMs);
    expect(metrics["recovery-time"], `at ${atS} s`).toBeGreaterThanOrEqual(exactMs);
    expect(highMs, `at ${atS} s`).toBeLessThanOrEqual(exactMs + 20_000);
  }
});

it.each([0, 200, 1000])(
  "bounds a backlog that builds up after a fault that ends %i ms before a sample",
  (gapMs) => {
    const resultAt = (endS: number) =>
      resultOf(
        open(`lightcone: 2
title: T
services: { q: { ${QUEUE} }, w: { concurrency: 1, serviceTime: 200ms } }
clients: { c: { calls: q, rate: 0.5/s, arrivals: constant, from: ${endS - 200}s, policy: { preset: failover, deadline: 200s }, mix: { write: 1 } } }
network: { latency: 1ms }
faults: [{ at: ${(endS - 40) * 1000 - gapMs}ms, crash: q, for: 40s }]
checks: []
metrics: [recovery-time]
run: { until: ${endS + 300}s }`),
      );
    // The 20 writes sent during the outage are retried after it and drain at 4.5 per second.
    const exactMs = resultAt(200).metrics["recovery-time"]!;
    expect(exactMs).toBeGreaterThan(3000);
    const { metrics, recovery } = resultAt(7000);
    expect(metrics["recovery-time"]).toBeGreaterThanOrEqual(exactMs);
    expect(recovery).toHaveProperty("origin", 'the end of "crash q1"');
  },
);
