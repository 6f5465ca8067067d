import { expect, it } from "vitest";
import { createRun } from "../../../src/scenario/index.ts";
import { open } from "../open.ts";
import { verdictOf } from "./verdict.ts";

const ROUND_TRIP_MS = 2;

it.each([
  [10, 200, 2.5],
  [1, 100, 2],
  [5, 70, 1.55],
  [10, 1000, 2.5],
])(
  "reports no recovery for %i clients in lockstep if a service time of %i ms is multiplied by %f",
  (clients, ms, factor) => {
    const verdict = verdictOf(
      `s: { concurrency: 50, serviceTime: ${ms}ms }`,
      `c: { calls: s, count: ${clients}, thinkTime: 0ms, policy: {} }`,
      `{ at: 30s, slow-node: s1, factor: ${factor} }`,
      60,
    );
    const goodput = Number(
      /^No recovery.* the goodput of "c" is (\S+) per second from 45 s/.exec(verdict)?.[1],
    );
    // The expected goodput follows from Little's law, to within one request per client over the 15 s.
    const expected = (clients * 1000) / (ms * factor + ROUND_TRIP_MS);
    expect(Math.abs(goodput - expected), verdict).toBeLessThanOrEqual(clients / 15);
  },
);

it("does not mistake a streak of successes under independent losses for a normal period", () => {
  const clients = "c: { calls: s, rate: 1/s, mix: { read: 1 }, policy: { timeout: 200ms } }";
  expect(
    verdictOf("s: { serviceTime: 10ms }", clients, "{ at: 30s, packet-loss: [c, s], probability: 12% }", 400),
  ).toMatch(/^No recovery/);
});

it("names the fault that preceded the degradation, not a harmless one before or after it", () => {
  const faults =
    "{ at: 5s, reconfigure: s, to: { serviceTime: 11ms } }, { at: 10s, reconfigure: s, to: { serviceTime: 60ms } }, { at: 20s, pause: s1, for: 10ms }";
  expect(
    verdictOf("s: { concurrency: 50, serviceTime: 10ms }", "c: { calls: s, rate: 20/s }", faults, 30),
  ).toMatch(
    /^No recovery.*; the system was already degraded before 20 s, after "reconfigure s1" at 10 s; observed from 20/,
  );
});

it("names no earlier fault if the last one starts the degradation", () => {
  const faults = "{ at: 5s, pause: s1, for: 1s }, { at: 15s, reconfigure: s, to: { serviceTime: 60ms } }";
  const verdict = verdictOf(
    "s: { concurrency: 50, serviceTime: 10ms }",
    "c: { calls: s, rate: 20/s }",
    faults,
    25,
  );
  expect(verdict).toMatch(/^No recovery/);
  expect(verdict).not.toContain("already");
});

it("reports duplicates first if the system keeps up under a persistent change", () => {
  const run = createRun(
    open(`lightcone: 2
title: T
services:
  q: { program: queue, consumer: w, visibilityTimeout: 1s, prefetch: 10 }
  w: { concurrency: 100, serviceTime: 100ms, calls: db }
  db: { program: single-node, nodes: 1 }
clients: { c: { calls: q, rate: 2/s, keys: 100, mix: { write: 100 } } }
faults: [{ at: 30s, reconfigure: w, to: { serviceTime: 1500ms } }]
run: { until: 120s }`),
  );
  run.advance();
  const { summary } = run.result();
  expect(summary.title).toMatch(/^\d+ updates applied more than once$/);
  expect(summary.others[0]!.title).toBe("Keeping up");
});
