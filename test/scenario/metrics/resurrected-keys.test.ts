import { expect, it } from "vitest";
import { open, resultOf } from "../open.ts";

/** Returns the metrics of a script on two replicas, where n2 receives nothing from n1 after 1 s. */
const metricsOf = (script: string): unknown =>
  resultOf(
    open(`lightcone: 2
title: T
cluster: { nodes: 2, program: quorum, options: { n: 2, r: 1, w: 1, readRepair: false } }
workload:
  clients: 2
  overrides: { c1: { target: n1 }, c2: { target: n2 } }
  script: [${script}]
faults: [{ at: 1s, cut: [n1, n2] }]
run: { until: 5s }
metrics: [resurrected-keys, resurrected-keys to 3s, stale-reads]
`),
  ).metrics;

const write = "{ at: 500ms, client: c1, write: [x, 1] }";
const read = "{ at: 4s, client: c2, read: x }";

it("counts a key once if its old value is read after the deletion", () => {
  const reads = `${read}, { at: 4.5s, client: c2, read: x }`;
  const metrics = { "resurrected-keys": 1, "resurrected-keys to 3s": 0, "stale-reads": 2 };
  expect(metricsOf(`${write}, { at: 2s, client: c1, delete: x }, ${reads}`)).toEqual(metrics);
});

it.each([
  ["was overwritten, not deleted", "{ at: 2s, client: c1, write: [x, 2] }", 1],
  ["was written again", "{ at: 2s, client: c1, delete: x }, { at: 3s, client: c2, write: [x, 3] }", 0],
])("does not count a key whose value %s", (_what, steps, stale) => {
  const metrics = { "resurrected-keys": 0, "resurrected-keys to 3s": 0, "stale-reads": stale };
  expect(metricsOf(`${write}, ${steps}, ${read}`)).toEqual(metrics);
});
