import { describe, expect, it } from "vitest";
import { hashValue, valuesOf } from "../../src/base/index.ts";
import { Cluster, EventKind } from "../../src/runtime/index.ts";
import { Trace } from "../../src/kernel/index.ts";
import { flowOf, nodeCountsOf, RunMetrics, sumCounts } from "../../src/metrics/index.ts";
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
  const metrics = new RunMetrics(spec.nodes.length, parts);
  const recording = { notes: new Set<string>(), observer: metrics };
  return { cluster: Cluster.create(spec, "1", "off", { recording }), metrics };
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, number) => total + number, 0);
}

describe("a run that records only metrics", () => {
  const { cluster, metrics } = start();
  cluster.run(Infinity);
  const series = metrics.series!;
  const ids = Array.from(cluster.nodes.keys());

  it("has the fingerprint of a fully recorded run and stores only fault annotations", () => {
    const full = Cluster.create(spec, "1", "off");
    full.run(Infinity);
    expect(cluster.fingerprint()).toBe(full.fingerprint());
    expect(full.history.length).toBeGreaterThan(100);
    expect(cluster.history.length).toBe(0);
    expect(valuesOf(cluster.notes).every(({ fault }) => fault !== undefined)).toBe(true);
  });

  it("counts every message at its receiver and on its link", () => {
    const at = ids.map((id) => flowOf(series, id)!);
    const on = series.links.map(([from, to]) => flowOf(series, to, from)!);
    for (const flows of [at.flat(), on.flat()]) {
      expect(sum(flows.map(({ delivered }) => delivered))).toBe(cluster.arrivals[EventKind.deliver]);
      expect(sum(flows.map(({ dropped }) => dropped.lost))).toBe(cluster.arrivals[EventKind.dropLoss]);
      expect(sum(flows.map(({ dropped }) => dropped.cut))).toBe(cluster.arrivals[EventKind.dropCut]);
      expect(sum(flows.map(({ dropped }) => dropped.down))).toBe(cluster.arrivals[EventKind.dropDown]);
    }
    expect(cluster.arrivals[EventKind.dropCut]).toBeGreaterThan(0);
    const sent = ids.flatMap((id) => nodeCountsOf(series, id).map((counts) => counts.sent));
    expect(sum(sent)).toBe(sum(at.flat().map((flow) => flow.sent)));
  });

  it("tracks the number of messages in flight", () => {
    const { queue } = cluster.kernel;
    const waiting = queue.waiting((slot) => queue.kind[slot] === EventKind.deliver).length;
    expect(sum(ids.map((id) => flowOf(series, id)!.at(-1)!.inFlight))).toBe(waiting);
  });

  it("has no flow for a link that was never used", () => {
    expect(flowOf(series, 4, 5)).toBeUndefined();
  });

  it("counts each client's operations, per bin and in total", () => {
    const whole = sumCounts(metrics.tallies[0]!.counts);
    const clients = ids.slice(3).map((id) => nodeCountsOf(series, id));
    expect(whole.begun).toBe(sum(clients.flat().map(({ begun }) => begun)));
    expect(whole.ok).toBe(sum(clients.flat().map(({ ok }) => ok)));
    expect(whole.ok).toBe(sum(series.bins.map(({ operations }) => sumCounts(operations).ok)));
    expect(sumCounts(metrics.tallyOf(parts[1]!)!.counts).begun).toBe(
      sum(clients[1]!.map(({ begun }) => begun)),
    );
  });

  it("produces the same metrics after resuming from a checkpoint", () => {
    const first = start();
    first.cluster.run(2_500_000);
    const checkpoint = first.cluster.checkpoint();
    first.cluster.run(Infinity);
    const counting = new RunMetrics(spec.nodes.length, parts);
    const recording = { notes: new Set<string>(), observer: counting };
    const rest = Cluster.restore(spec, "1", checkpoint, new Trace("off"), recording);
    rest.run(Infinity);
    for (const other of [first.metrics, counting]) {
      expect(hashValue(other.series)).toBe(hashValue(series));
      expect(hashValue(other.tallies)).toBe(hashValue(metrics.tallies));
      expect(other.lastUpdateUs).toBe(metrics.lastUpdateUs);
    }
  });
});

describe("a large cluster", () => {
  it("limits the number of bins and links but counts every message at its node", () => {
    const crowd = 100;
    const metrics = new RunMetrics(crowd);
    for (let round = 0; round < 300; round++)
      for (let from = 0; from < crowd; from++) {
        const to = (from * 7 + round) % crowd;
        metrics.onSend(round * 1_000, from, to);
        metrics.onArrival(round * 1_000, from, to, EventKind.deliver);
      }
    const series = metrics.series!;
    expect(series.links.length).toBeLessThan(crowd * crowd);
    expect(series.bins.length * series.links.length).toBeLessThan(300_000);
    const delivered = Array.from({ length: crowd }, (_, id) =>
      sum(flowOf(series, id)!.map((flow) => flow.delivered)),
    );
    expect(sum(delivered)).toBe(300 * crowd);
  });
});
