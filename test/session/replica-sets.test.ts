import { expect, it } from "vitest";
import { parseScenario } from "../../src/scenario/index.ts";
import { faultMarksOf, loadOf, narratedKinds, timeSeriesOf } from "../../src/session/index.ts";
import { RunData } from "../../src/session/analysis/run-data.ts";
import { RunLoad } from "../../src/session/analysis/load/run-load.ts";
import { runToEnd } from "./small-run.ts";

/** One replica is replaced every 2 s from 1.5 s, and an old one drains for 1 s. */
const text = `lightcone: 2
title: A rollout
services:
  shop: { replicas: 2, maxReplicas: 3, serviceTime: 1ms, startupTime: 2s, versions: { v2: { serviceTime: 2ms } } }
clients:
  users: { calls: shop, rate: 5/s }
faults:
  - { at: 1500ms, deploy: shop, version: v2, rolling: { maxSurge: 1, maxUnavailable: 0 } }
  - { at: 7500ms, scale: shop, to: 3 }
  - { at: 10500ms, crash: shop-v2-1 }
run: { until: 11s }
`;

it("tells a replica that its controller stops from one that crashes", async () => {
  const { info, data, session } = await runToEnd(text);
  const statuses = (name: string): string[] => {
    const phases = data.nodes.phases(info.nodes.findIndex((node) => node.name === name));
    return [...new Set(phases.map(({ replica, status }) => `${replica} ${status}`))];
  };
  expect(statuses("shop1")).toEqual(["ready up", "draining up", "gone stopped"]);
  expect(statuses("shop3")).toEqual(["gone stopped"]);
  expect(statuses("shop-v2-1").at(-1)).toBe("unready down");
  const { nodes } = await session.frame({ event: data.columns.length - 1 });
  expect(info.nodes.filter((_, id) => nodes[id]!.status === "down")).toMatchObject([{ name: "shop-v2-1" }]);
  const exported = await (await session.exportRun("perfetto")).content.text();
  expect(exported.match(/"name":"down"/g)).toHaveLength(1);
});

it("shows a replica as starting once its crash has ended", async () => {
  const { info, data, session } = await runToEnd(
    text.replace("at: 10500ms, crash: shop-v2-1", "at: 8s, crash: shop-v2-1, for: 500ms"),
  );
  const phases = data.nodes.phases(info.nodes.findIndex(({ name }) => name === "shop-v2-1"));
  expect(phases.findLast(({ timeUs }) => timeUs <= 9e6)).toMatchObject({
    replica: "starting",
    status: "stopped",
  });
  const exported = await (await session.exportRun("perfetto")).content.text();
  expect(exported).toContain('"ts":8500000,"name":"starting"');
});

it("draws successive resizings as instants, and labels a partition with the replicas that exist", async () => {
  const faults =
    "faults: [{ at: 1s, partition: [[shop], [users]], for: 1s }, { at: 3s, scale: shop, to: 3 }, { at: 6s, scale: shop, to: 1 }]";
  const { data } = await runToEnd(text.replace(/faults:[^]*(?=\nrun)/, faults));
  expect(data.faults.spans).toMatchObject([
    { text: expect.stringContaining("[shop1 shop2 | users1]") },
    { startUs: 3e6, endUs: 3e6 },
    { startUs: 6e6, endUs: 6e6 },
  ]);
});

it("does not draw a fault beyond the time that has been computed", async () => {
  const { info, data } = await runToEnd(text);
  const crash = faultMarksOf({ info, data, computedUs: 10.7e6, done: false }).at(-1);
  expect(crash).toMatchObject({ fromUs: 10.5e6, toUs: 10.7e6 });
});

it.each(["perfetto", "shiviz"] as const)("leaves nodes that never ran out of a %s export", async (format) => {
  const { session } = await runToEnd(text);
  const exported = await (await session.exportRun(format)).content.text();
  expect(["shop2", "shop3", "shop-v2-3", "shop-v2-4"].filter((name) => exported.includes(name))).toEqual([
    "shop2",
    "shop-v2-3",
  ]);
});

it("lists a controller's decisions however many there are", async () => {
  const probe =
    "livenessProbe: { interval: 50ms, failureThreshold: 1, initialDelay: 50ms }, restartBackoff: { initialBackoff: 0 }";
  const { data } = await runToEnd(text.replace("startupTime: 2s", `startupTime: 2s, ${probe}`));
  expect(data.keyEvents.count("decision")).toBeGreaterThan(60);
  expect(narratedKinds(data.keyEvents)).toContain("decision");
});

it("charts the desired replicas, and the ready replicas of each version", async () => {
  const { info, data } = await runToEnd(text);
  const series = ["desired-replicas", "ready-replicas of shop.v1", "ready-replicas of shop.v2", "replicas"];
  const run = { info, data, computedUs: info.untilUs, done: true };
  const chart = timeSeriesOf(run, { series, interval: 1e6 }, Infinity);
  expect(chart.series.map(({ values }) => values)).toEqual([
    [2, 2, 2, 2, 2, 2, 2, 3, 3, 3, 3],
    [2, 2, 2, 1, 1, 0, 0, 0, 0, 0, 0],
    [0, 0, 0, 1, 1, 2, 2, 2, 2, 3, 2],
    [2, 3, 3, 3, 3, 2, 2, 3, 3, 3, 3],
  ]);
});

it("desires the initial replicas before any part of the run has arrived", async () => {
  const { info } = await runToEnd(text);
  const load = new RunLoad(info, new RunData(info));
  expect(load.desiredReplicas(load.group("shop")!.nodes, 0)).toBe(2);
});

it("charts the mean that the autoscaler compares with its target", async () => {
  const { info, data } = await runToEnd(`lightcone: 2
title: A stuck rollout
services:
  shop:
    replicas: 2
    maxReplicas: 4
    serviceTime: 1s
    autoscale: { target: 70%, minReplicas: 2, interval: 5s }
    versions: { v2: { startupTime: 1h } }
clients:
  users: { calls: shop, rate: 10/s }
faults:
  - { at: 1s, deploy: shop, version: v2, rolling: { maxSurge: 1, maxUnavailable: 0 } }
run: { until: 20s }
`);
  const run = { info, data, computedUs: info.untilUs, done: true };
  const { series } = timeSeriesOf(run, { series: ["cpu-utilization", "autoscaler-utilization"] }, Infinity);
  const [cpu, seen] = series;
  expect(cpu!.values.at(-1)).toBeCloseTo(100);
  // Two replicas at 100% and one at an assumed 0%, rounded down.
  expect([seen!.values[0], seen!.values.at(-1), seen!.isStepped]).toEqual([undefined, 66, true]);
  expect(data.notesOf("observation").at(-1)!.text).toContain("100% on 2 of 3 replicas (66% after");
});

it("connects a rule that names a zone to the services in that zone", async () => {
  const rule = "controllers: { push: { at: 1s, do: { reconfigure: zone.a, to: { errorRate: 1% } } } }";
  const { info } = await runToEnd(text.replace("replicas: 2,", "replicas: 2, zones: [a, b],") + rule);
  expect(info.ruleTargets).toEqual([{ from: "push", to: "shop" }]);
});

it("estimates the capacity from the replicas that run at the time", async () => {
  const { info, data } = await runToEnd(text.replace("5/s", "100/s"));
  const load = loadOf(info, data);
  const capacityAt = (timeUs: number): number | undefined =>
    load.service("shop", load.rowAt(timeUs)).capacity;
  expect(capacityAt(1_400_000)).toBeCloseTo(2 / 0.001, 0);
  // A replica drains.
  expect(capacityAt(6_400_000)).toBeUndefined();
  expect(capacityAt(9_400_000)).toBeCloseTo(2 / 0.002, 0);
});

it.each([
  ["ready-replicas of shop.v2", undefined],
  ["throughput of shop.v2", undefined],
  ["desired-replicas of shop.v2", "`desired-replicas` applies only to whole services"],
  [
    "autoscaler-utilization of shop",
    "`autoscaler-utilization` requires one service that autoscales on a utilization",
  ],
  ["ready-replicas of shop-controller", "`ready-replicas` requires a replica set"],
])("validates the series %s", (series, problem) => {
  const parsed = parseScenario(
    `${text}view: { figure: { kind: time-series, series: [${series}] } }`,
    "a.yaml",
  );
  expect(parsed.ok ? undefined : parsed.error[0]!.problem).toBe(problem);
});
