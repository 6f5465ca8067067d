import { expect, it } from "vitest";
import { open, resultOf } from "../open.ts";

it("does not suggest a latency claim for an undecided outbox backlog", () => {
  const { recovery } = resultOf(
    open(`lightcone: 2
title: T
services:
  db: { program: single-node, nodes: 1, options: { cdc: { to: w, pollInterval: 10s } } }
  w: { concurrency: 1, serviceTime: 5ms }
clients: { c: { calls: db, rate: 20/s, keys: 100, mix: { write: 100 } } }
faults: [{ at: 35s, reconfigure: w, to: { serviceTime: 50ms } }]
checks: []
run: { until: 70s }`),
  );
  expect(recovery).toMatchObject({
    kind: "inconclusive",
    reason: expect.stringMatching(/^the backlog of "db".*Try a much longer run/) as string,
  });
});
