import { expect, it } from "vitest";
import { open, resultOf } from "../open.ts";

it("treats a key as one key when clients reach its store by different paths", () => {
  const { metrics } = resultOf(
    open(`
lightcone: 2
title: A writer bypasses the cache
services:
  cache: { program: cache, calls: db }
  db: { program: single-node, nodes: 1 }
clients:
  reader: { calls: cache, script: [{ at: 2s, client: reader1, read: x }, { at: 4s, client: reader1, read: x }] }
  writer: { calls: db, script: [{ at: 1s, client: writer1, write: [x, 1] }, { at: 3s, client: writer1, write: [x, 2] }] }
metrics: [stale-reads, lost-updates]
run: { until: 5s }
`),
  );
  // The second read returns the cached 1, and the store has both writes.
  expect(metrics).toEqual({ "stale-reads": 1, "lost-updates": 0 });
});
