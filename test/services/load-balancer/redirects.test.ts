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
  app: { calls: router, rate: 100/s, from: 1s, maxOperations: 50, keys: 50, mix: { write: 1 }, retry: false }
run: { until: 3s }
`);

it.each(["single-node", "raft", "primary-backup", "redis"])(
  "follows redirects to the leader of %s",
  (program) => {
    expect(resultOf(behindBalancer(program)).operations).toMatchObject({ invoke: 50, ok: 50 });
  },
);

it("warns that the standbys of a store are not shards", () => {
  expect(warningsOf(behindBalancer("single-node"))).toEqual([
    expect.stringContaining('The nodes of "db" are not shards'),
  ]);
  expect(warningsOf(behindBalancer("chain"))).toEqual([
    expect.stringContaining("does not remember which node"),
  ]);
});
