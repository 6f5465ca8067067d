import { findExceededLimit } from "../src/scenario/index.ts";
import { cpuMs, isServing, measure, scaled } from "./measure.ts";
import { workOf } from "./models/scenario.ts";
import { reportFigure } from "./row.ts";

/** Cost must scale with the number of events, not with the square of the node count or with the queue length. */

const NODES = 800;
const half = Array.from({ length: NODES / 2 }, (_, index) => `n${index + 1}`).join(", ");

function readsOf(faults: string): string {
  return `
lightcone: 2
title: Reads of a leaderless store of ${NODES} nodes
cluster: { nodes: ${NODES}, program: quorum, options: { n: 3, r: 2, w: 2, virtualNodes: 1 } }
network: { latency: "lognormal(5ms, 0.4)" }
workload: { clients: 20, rate: 4000/s, mix: { read: 100 }, target: random }
${faults}
run: { until: 3s }
`;
}

const cut = `faults: [{ at: 1s, partition: [[${half}], [rest]], for: 1s }]`;
const { whole, partitioned } = await measure({
  whole: { units: 1, work: workOf(readsOf(""), "off", Infinity) },
  partitioned: { units: 1, work: workOf(readsOf(cut), "off", Infinity) },
});
reportFigure({
  what: `run with a partition among ${NODES} nodes, against the same without`,
  value: whole.perSecond / partitioned.perSecond,
  unit: "×",
  atMost: 1.3,
});

/** A store with 3 s of network latency and open-loop clients, which keeps many events pending. */
const HIGH_LATENCY_SCENARIO = `
lightcone: 2
title: Requests that are on their way
cluster: { nodes: 1, program: single-node }
network: { latency: 3s }
workload: { clients: 50, rate: 100000/s, mix: { read: 100 }, policy: { preset: failover, timeout: 100s } }
run: { until: 1h }
`;

if (!isServing) {
  const events = scaled(300_000);
  const start = cpuMs();
  const run = workOf(HIGH_LATENCY_SCENARIO, "off", events)();
  const runMs = cpuMs() - start;
  const { queue } = run.cluster.kernel;
  // A run checks its limits every 2,000 events.
  const limitChecks = events / 2000;
  const from = cpuMs();
  for (let i = 0; i < limitChecks; i++) findExceededLimit(run.scenario, run.cluster);
  reportFigure({
    what: "share of a run spent on its budget, counting the queue",
    value: ((cpuMs() - from) / runMs) * 100,
    unit: "%",
    atMost: 1,
    comparison: `${queue.count} pending events at the end`,
  });
}
