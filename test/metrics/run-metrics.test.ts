import { describe, expect, it } from "vitest";
import { hashValue, valuesOf } from "../../src/base/index.ts";
import { Cluster } from "../../src/runtime/index.ts";
import { Trace } from "../../src/kernel/index.ts";
import { RunMetrics, sumCounts } from "../../src/metrics/index.ts";
import { compile } from "../../src/scenario/index.ts";
import { open } from "../scenario/open.ts";

const scenario = open(`lightcone: 2
title: T
cluster: { program: raft, nodes: 3 }
network: { latency: "lognormal(5ms, 0.4)", loss: 0.05, duplicate: 0.05 }
workload: { clients: 3, rate: 100/s, keys: 2 }
faults: [{ at: 1s, crash: leader, for: 1s }, { at: 3s, partition: [[n1], [n2, n3]], for: 1s }]
run: { until: 5s }
`);
const spec = compile(scenario);

const parts = [
  { fromUs: 1_000_000, toUs: 2_000_000 },
  { fromUs: 0, toUs: Infinity, clients: new Set([4]) },
];

function start(): { cluster: Cluster; metrics: RunMetrics } {
  const metrics = new RunMetrics(parts);
  const recording = { notes: new Set<string>(), observer: metrics };
  return { cluster: Cluster.create(spec, "1", "off", { recording }), metrics };
}

describe("a run that records only metrics", () => {
  const { cluster, metrics } = start();
  cluster.run(Infinity);

  it("has the fingerprint of a fully recorded run and stores only fault annotations", () => {
    const full = Cluster.create(spec, "1", "off");
    full.run(Infinity);
    expect(cluster.fingerprint()).toBe(full.fingerprint());
    expect(full.history.length).toBeGreaterThan(100);
    expect(cluster.history.length).toBe(0);
    expect(valuesOf(cluster.notes).every(({ fault }) => fault !== undefined)).toBe(true);
  });

  it("counts the operations that a fully recorded run has in its history", () => {
    const full = Cluster.create(spec, "1", "off");
    full.run(Infinity);
    const history = valuesOf(full.history);
    const invocations = history.filter(({ type }) => type === "invoke");
    const total = sumCounts(metrics.tallies[0]!.counts);
    expect(total.started).toBe(invocations.length);
    expect(total.ok).toBe(history.filter(({ type }) => type === "ok").length);
    expect(sumCounts(metrics.tallyOf(parts[1]!)!.counts).started).toBe(
      invocations.filter(({ node }) => node === 4).length,
    );
  });

  it("produces the same metrics after resuming from a checkpoint", () => {
    const first = start();
    first.cluster.run(2_500_000);
    const checkpoint = first.cluster.checkpoint();
    first.cluster.run(Infinity);
    const counting = new RunMetrics(parts);
    const recording = { notes: new Set<string>(), observer: counting };
    const rest = Cluster.restore(spec, "1", checkpoint, new Trace("off"), recording);
    rest.run(Infinity);
    for (const other of [first.metrics, counting]) {
      expect(hashValue(other.tallies)).toBe(hashValue(metrics.tallies));
      expect(other.lastUpdateUs).toBe(metrics.lastUpdateUs);
    }
  });
});
