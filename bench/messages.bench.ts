import { createRun } from "../src/scenario/index.ts";
import { cpuMs, scaled } from "./measure.ts";
import { scenarioOf } from "./models/scenario.ts";
import { reportFigure } from "./row.ts";

/** Returns a scenario that sends 1,000 updates per second through `system` to a fixed pool of workers. */
function updatesTo(system: string, updates: number): string {
  return `lightcone: 2
title: Messages
services:
  s: { ${system} }
  workers: { replicas: 4, concurrency: 8, serviceTime: 5ms }
clients: { people: { calls: s, count: 10, rate: 1000/s, keys: 100, mix: { read: 0, write: 100 } } }
network: { latency: 1ms }
run: { until: ${updates / 1000}s, record: metrics, limits: { events: 1000000000 } }
`;
}

interface Cost {
  /** Updates per second of CPU time. */
  readonly perSecond: number;
  /** Peak resident set size of the process, in MB. */
  readonly peakMb: number;
}

function measure(system: string, updates: number): Cost {
  const run = createRun(scenarioOf(updatesTo(system, updates)));
  const startMs = cpuMs();
  let peak = 0;
  while (run.advance({ maxEvents: run.cluster.events + 100_000 }) === "running")
    peak = Math.max(peak, process.memoryUsage.rss());
  return { perSecond: (updates * 1000) / (cpuMs() - startMs), peakMb: peak / 1e6 };
}

const updates = scaled(100_000);
const systems = {
  calls: "program: load-balancer, calls: workers",
  "a queue": "program: queue, consumer: workers, prefetch: 8",
  "a consumer group": "program: stream, partitions: 64, consumerGroups: { workers: { consumer: workers } }",
};
// Run one warm-up round, then take the best of three interleaved rounds.
const best = new Map<string, number>();
for (let round = 0; round < 4; round++)
  for (const [name, system] of Object.entries(systems))
    if (round > 0) best.set(name, Math.max(best.get(name) ?? 0, measure(system, updates).perSecond));
    else measure(system, updates);

const calls = best.get("calls")!;
for (const name of ["a queue", "a consumer group"])
  reportFigure({
    what: `messages through ${name}, compared with calls of the same workers through a balancer`,
    value: best.get(name)! / calls,
    unit: "×",
    atLeast: 0.5,
    comparison: `${Math.round(best.get(name)! / 1000)}k messages/s, ${Math.round(calls / 1000)}k calls`,
  });

const short = measure(systems["a queue"], updates).peakMb;
const long = measure(systems["a queue"], updates * 5).peakMb;
reportFigure({
  what: "the same queue after five times as many messages: memory of the process",
  value: long / short,
  unit: "×",
  atMost: 1.3,
  comparison: `${Math.round(short)} MB, then ${Math.round(long)} MB`,
});
