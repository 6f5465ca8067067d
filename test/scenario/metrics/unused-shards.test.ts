import { expect, it } from "vitest";
import { createRun } from "../../../src/scenario/index.ts";
import { open } from "../open.ts";

it("does not wait for the leader of a shard that is not in use", () => {
  // The reserved shard has no majority, so its elections fail.
  const run = createRun(
    open(`lightcone: 2
title: T
services: { db: { program: raft, nodes: 3, shards: { count: 1, maxCount: 2 } } }
clients: { users: { calls: db, rate: 5/s, from: 1s } }
faults: [{ at: 0s, crash: [db-b1, db-b2] }]
run: { until: 3s }
metrics: [time-to-leader, time-to-leader of db-a, elections of db-b]`),
  );
  run.advance();
  const { metrics, summary } = run.result();
  expect(metrics["elections of db-b"]).toBeGreaterThan(0);
  expect(metrics["time-to-leader of db-a"]).toBeGreaterThan(0);
  expect(metrics["time-to-leader"]).toBe(metrics["time-to-leader of db-a"]);
  expect([summary, ...summary.others].map(({ title }) => title)).not.toContain("No leader was elected");
});
