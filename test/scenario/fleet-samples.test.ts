import { describe, expect, test } from "vitest";
import type { Cluster } from "../../src/runtime/index.ts";
import { valuesOf } from "../../src/base/index.ts";
import { createRun, singleRunRecording, type Run, type RunOptions } from "../../src/scenario/index.ts";
import { open } from "./open.ts";
import { isThorough } from "../thorough.ts";

const fleet = (replicas: number, rest: string, record = "metrics"): string => `lightcone: 2
title: A fleet
services:
  api: { replicas: ${replicas}, concurrency: 1, serviceTime: exponential(200ms), rateLimit: 30/s }
clients:
  users: { calls: api, count: 4, rate: 300/s, mix: { read: 1 }, policy: { timeout: 2s, retry: { maxAttempts: 3 } } }
run: { until: 12s, record: ${record} }
${rest}
`;

function finish(text: string, options?: RunOptions): Run {
  const scenario = open(text);
  const run = createRun(scenario, options ?? singleRunRecording(scenario));
  expect(run.advance()).toBe("done");
  return run;
}

/** Returns the total of each measure of the fleet in each sample. */
function totalsOf({ samples, nodes }: Cluster, names: readonly string[], isOffGrid = false): number[][] {
  const taken = valuesOf(samples.taken);
  return names.map((name) => {
    const columns = nodes.flatMap(({ id, isReplica }) => (isReplica ? samples.columnsOf(id, name) : []));
    return isOffGrid ? samples.offGridSumOf(columns, taken) : samples.sumOf(columns, taken);
  });
}

const FAULTS = {
  "a pause of all replicas": "[{ at: 3s, pause: api, for: 1s }]",
  "a pause of the first replica until the end": "[{ at: 3s, pause: api1 }]",
  "a crash": "[{ at: 3s, crash: api, for: 500ms }]",
  "a slowdown": "[{ at: 3s, slow-node: api, factor: 20, for: 3s }]",
};

describe.each(Object.entries(FAULTS))("the samples of a large fleet with %s", (_, faults) => {
  const text = fleet(150, `faults: ${faults}\nmetrics: [recovered]`);
  const names = ["queue-length", "in-flight", "served"];

  test.runIf(isThorough)("have the same totals and recovery verdict as samples of each replica", () => {
    const [summed, single] = [finish(text), finish(text, {})];
    expect(summed.cluster.spec.summedFleets).toEqual([{ first: 0, count: 150 }]);
    expect(single.cluster.spec.summedFleets).toEqual([]);
    expect(totalsOf(summed.cluster, names)).toEqual(totalsOf(single.cluster, names));
    const gauges = names.slice(0, 2);
    expect(totalsOf(summed.cluster, gauges, true)).toEqual(totalsOf(single.cluster, gauges, true));
    expect(summed.result().recovery).toEqual(single.result().recovery);
  });

  test("continue from a checkpoint", () => {
    const whole = finish(text);
    const first = createRun(whole.scenario, singleRunRecording(whole.scenario));
    first.advance({ untilUs: 3_250_000 });
    const resumed = finish(text, { ...singleRunRecording(whole.scenario), from: first.cluster.checkpoint() });
    const all = [...names, "burst-usage"];
    expect(totalsOf(resumed.cluster, all)).toEqual(totalsOf(whole.cluster, all));
  });
});

test("the samples of a busy fleet take no more memory than those of a few replicas", () => {
  const [many, few] = [2_000, 3].map((count) => finish(fleet(count, "")).cluster.samples.sizeBytes);
  expect(many).toBeLessThan(few!);
});

describe("sampled metrics of more than 1,000 replicas", () => {
  const faults = "faults: [{ at: 3s, pause: api1, for: 2s }, { at: 4s, crash: api2, for: 1s }]";
  const withMetrics = (metrics: string, record?: string): string =>
    fleet(1_001, `${faults}\nmetrics: [${metrics}]`, record);

  test("are the same as with samples of each replica", () => {
    const metrics = "utilization, utilization of api from 2s to 4s, requests from 4s, in-flight mean to 6s";
    const summed = finish(withMetrics(metrics));
    expect(summed.cluster.spec.summedFleets).toHaveLength(1);
    const result = summed.result({ diagnoses: true });
    expect(result.metrics).toEqual(finish(withMetrics(metrics, "full")).result().metrics);
    expect(result.metrics["utilization"]).toBeCloseTo((300 * 0.2) / 1_001, 2);
    expect(result.diagnosis?.detail).toContain("more than 1,000 replicas is sampled only as a whole");
  });

  test("keep the replicas apart if a metric selects some of them", () => {
    expect(finish(withMetrics("utilization of api7")).cluster.spec.summedFleets).toEqual([]);
  });
});

const SLOW = "[{ at: 1s, slow-node: api7, factor: 1000 }]";

test.each([
  ["1s", "[]", "10s", "No bottleneck at this load"],
  ["100ms", SLOW, "30s", "The bottleneck is api7"],
  ["1s", SLOW, "40s", "The bottleneck is api7"],
])(
  "the diagnosis of 200 replicas of %s with the faults %s ignores chance queues",
  (time, faults, until, headline) => {
    const text = `lightcone: 2
title: A fleet
services: { api: { replicas: 200, concurrency: 1, serviceTime: exponential(${time}) } }
clients: { users: { calls: api, rate: 100/s, target: random, mix: { read: 1 }, policy: { timeout: 100s } } }
faults: ${faults}
run: { until: ${until} }
`;
    const diagnosis = finish(text).result({ diagnoses: true }).diagnosis!;
    expect(diagnosis.headline).toContain(headline);
    expect(diagnosis.detail).not.toContain("uneven");
  },
);
