import { createRun } from "../src/scenario/index.ts";
import { measure, measureUsage, scaled } from "./measure.ts";
import { scenarioOf } from "./models/scenario.ts";
import { reportFigure } from "./row.ts";

const requests = scaled(100_000);

/** Returns a function that runs equal numbers of reads and writes on one node. */
function runOf(storage?: string): () => unknown {
  const engine = `, iops: 100000, bandwidth: 1GB/s }, valueSize: 1kB, storage: { dataSize: 100GB, cacheSize: 16GB, ${storage}`;
  const text = `lightcone: 2
title: Storage
services:
  db: { program: single-node, nodes: 1, disk: { fsyncLatency: 1ms${storage === undefined ? "" : engine} } }
clients: { people: { calls: db, count: 10, rate: 2000/s, keys: 1000000, mix: { read: 50, write: 50 } } }
run: { until: ${requests / 2000}s, record: metrics }
`;
  return () => createRun(scenarioOf(text)).advance();
}

const runs = {
  "no engine": runOf(),
  "a B-tree": runOf("engine: btree, checkpointInterval: 10s"),
  "an LSM tree": runOf("engine: lsm, memtableSize: 4MB"),
  "a hash index": runOf("engine: hash"),
};
type Name = keyof typeof runs;
const cases = Object.entries(runs).map(([name, work]) => [name, { units: requests, work }] as const);
const usages = await measureUsage(runs);
const speeds = await measure(Object.fromEntries(cases));
const msOf = (name: Name): number => (1_000 * requests) / speeds[name]!.perSecond;

for (const name of Object.keys(runs).slice(1) as Name[]) {
  reportFigure({
    what: `CPU time of a store with ${name}, compared with one without an engine`,
    value: msOf(name) / msOf("no engine"),
    unit: "×",
    atMost: 2,
    comparison: `${Math.round(msOf(name))} ms, ${Math.round(msOf("no engine"))} ms without`,
  });
  reportFigure({
    what: "the same, memory of the process with a data set of 100 GB",
    value: usages[name].megabytes,
    unit: "MB",
    atMost: 200,
    comparison: `${Math.round(usages["no engine"].megabytes)} MB without`,
  });
}
