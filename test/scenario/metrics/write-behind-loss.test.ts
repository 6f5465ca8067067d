import { expect, it } from "vitest";
import { open, resultOf } from "../open.ts";

it.each([
  ["before the flush", "", 4, 0],
  ["after the flush", "", 8, 0],
  ["after a crash before the flush", "{ at: 3500ms, crash: k, for: 100ms }", 4, 3],
])("counts the writes that a write-behind cache has coalesced and lost %s", (_, fault, seconds, lost) => {
  const script = [1, 2, 3].map((value) => `{ client: c1, at: ${value}s, write: [x, ${value}] }`);
  const { metrics } = resultOf(
    open(`lightcone: 2
title: T
services: { k: { program: cache, calls: d, writePolicy: write-behind, flushInterval: 5s }, d: { program: single-node, nodes: 1 } }
clients: { c: { calls: k, script: [${script.join(", ")}] } }
faults: [${fault}]
run: { until: ${seconds}s }
metrics: [lost-updates]`),
  );
  expect(metrics["lost-updates"]).toBe(lost);
});

it.each([1, 2, 3, 4, 5, 6])("loses nothing without a fault if a run ends during a write, seed %d", (seed) => {
  const { metrics } = resultOf(
    open(`lightcone: 2
title: T
seed: ${seed}
services: { k: { program: cache, calls: d, writePolicy: write-behind }, d: { program: single-node, nodes: 1 } }
clients: { c: { calls: k, rate: 500/s, mix: { write: 100 } } }
run: { until: 950ms }
metrics: [lost-updates]`),
  );
  expect(metrics["lost-updates"]).toBe(0);
});
