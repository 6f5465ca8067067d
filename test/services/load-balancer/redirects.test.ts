import { expect, it } from "vitest";
import { warningsOf } from "../../../src/scenario/index.ts";
import { open, resultOf } from "../../scenario/open.ts";

const behindBalancer = (program: string) =>
  open(`
lightcone: 2
title: T
services:
  router: { program: load-balancer, calls: db, algorithm: hash }
  db: { program: ${program}, nodes: 3 }
clients:
  app: { calls: router, rate: 100/s, from: 1s, maxOperations: 50, keys: 50, mix: { write: 1 }, policy: { preset: failover, retry: { maxAttempts: 1 } } }
run: { until: 3s }
`);

it.each(["single-node", "raft", "primary-backup", "redis"])(
  "follows redirects to the leader of %s",
  (program) => {
    expect(resultOf(behindBalancer(program)).operations).toMatchObject({ invoke: 50, ok: 50 });
  },
);

it("adds one round trip to a write to Raft, and a second one if it picks a follower", () => {
  const latenciesOf = (balancer: string, target: string) =>
    resultOf(
      open(`
lightcone: 2
title: T
services: { ${balancer} db: { program: raft, nodes: 3 } }
network: { latency: 1ms }
clients:
  app: { calls: ${target}, count: 1, rate: 50/s, arrivals: constant, from: 1s, mix: { write: 1 } }
checks: []
metrics: [latency mean from 2s to 5s, latency max from 2s to 5s]
run: { until: 5100ms }
`),
    ).metrics;
  // One round trip to the leader, and one from the leader to a follower.
  expect(Object.values(latenciesOf("", "db"))).toEqual([4, 4]);
  const [mean, max] = Object.values(latenciesOf("lb: { program: load-balancer, calls: db },", "lb"));
  expect(mean).toBeCloseTo(4 + 2 + (2 / 3) * 2, 2);
  expect(max).toBe(4 + 2 + 2);
});

it("warns that the standbys of a store are not shards", () => {
  expect(warningsOf(behindBalancer("single-node"))).toEqual([
    expect.stringContaining('The nodes of "db" are not shards'),
  ]);
  expect(warningsOf(behindBalancer("chain"))).toEqual([
    expect.stringContaining("does not remember which node"),
  ]);
});
