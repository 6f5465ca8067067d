import { createRun } from "../src/scenario/index.ts";
import { cpuMs, scaled } from "./measure.ts";
import { scenarioOf } from "./models/scenario.ts";
import { reportFigure } from "./row.ts";

const requests = scaled(100_000);

/** Runs equal numbers of reads and writes on one node, and returns the CPU time in ms and the peak memory in MB. */
function measure(storage: string | undefined): { readonly ms: number; readonly peakMb: number } {
  const engine = `, iops: 100000, bandwidth: 1GB/s }, valueSize: 1kB, storage: { dataSize: 100GB, cacheSize: 16GB, ${storage}`;
  const run = createRun(
    scenarioOf(`lightcone: 2
title: Storage
services:
  db: { program: single-node, nodes: 1, disk: { fsyncLatency: 1ms${storage === undefined ? "" : engine} } }
clients: { people: { calls: db, count: 10, rate: 2000/s, keys: 1000000, mix: { read: 50, write: 50 } } }
run: { until: ${requests / 2000}s, record: metrics }
`),
  );
  const startMs = cpuMs();
  let peak = 0;
  while (run.advance({ maxEvents: run.cluster.events + 50_000 }) === "running")
    peak = Math.max(peak, process.memoryUsage.rss());
  return { ms: cpuMs() - startMs, peakMb: peak / 1e6 };
}

const engines = {
  "a B-tree": "engine: btree, checkpointInterval: 10s",
  "an LSM tree": "engine: lsm, memtableSize: 4MB",
  "a hash index": "engine: hash",
};
const cases = [undefined, ...Object.values(engines)];
// The first round is the warm-up. It also gives the memory, before later runs add their garbage.
const peakMb = Math.max(...cases.map((storage) => measure(storage).peakMb));
const rounds = [1, 2, 3].map(() => cases.map((storage) => measure(storage).ms));
const [plain, ...withEngine] = cases.map((_, at) => Math.min(...rounds.map((round) => round[at]!)));

Object.keys(engines).forEach((name, at) =>
  reportFigure({
    what: `CPU time of a store with ${name}, compared with one without an engine`,
    value: withEngine[at]! / plain!,
    unit: "×",
    atMost: 2,
    comparison: `${Math.round(withEngine[at]!)} ms, ${Math.round(plain!)} ms without`,
  }),
);
reportFigure({
  what: "a data set of 100 GB in each engine: memory of the process",
  value: peakMb,
  unit: "MB",
  atMost: 200,
});
