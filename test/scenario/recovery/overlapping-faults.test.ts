import { expect, it } from "vitest";
import { Cluster } from "../../../src/runtime/index.ts";
import { createRun } from "../../../src/scenario/index.ts";
import { disturbancesOf, withoutDisturbances } from "../../../src/scenario/metrics/recovery/disturbances.ts";
import { open } from "../open.ts";
import { verdictOf } from "./verdict.ts";

const SERVICES =
  "m: { program: queue, consumer: s, prefetch: 2, visibilityTimeout: 1s }, s: { replicas: 2, concurrency: 2, serviceTime: exponential(40ms), calls: db, policy: { preset: aws-sdk, timeout: 400ms } }, db: { program: single-node, nodes: 1 }";
const CLIENTS = "c: { calls: m, keys: 30, mix: { write: 100 }, policy: {}, rate: 5/s }";

it.each([
  "cut: [db1, s1]",
  "isolate: s1",
  "crash: s1",
  "pause: s1",
  "packet-loss: [db1, s1], probability: 1",
])("treats overlapping faults as a single fault: %s", (fault) => {
  const verdict = (...spans: string[]): string =>
    verdictOf(SERVICES, CLIENTS, spans.map((span) => `{ ${fault}, ${span} }`).join(", "), 30);
  expect(verdict("at: 12s, for: 4s", "at: 13s")).toBe(verdict("at: 12s"));
  expect(verdict("at: 12s, for: 2s", "at: 13s, for: 3s")).toBe(verdict("at: 12s, for: 4s"));
});

it.each([
  ["pause: s", "crash: s"],
  ["cut: [s, db1]", "crash: s"],
  ["slow-node: s, factor: 20", "pause: s"],
  ["packet-loss: [s, db1], probability: 0.7", "cut: [s, db1]"],
])("does not measure recovery from the end of %s during %s", (hidden, hiding) => {
  const verdict = (span: string): string =>
    verdictOf(SERVICES, CLIENTS, `{ ${hidden}, ${span} }, { at: 12s, ${hiding} }`, 30);
  expect(verdict("at: 10s, for: 6s")).toMatch(/^No recovery within 18 s/);
  expect(verdict("at: 13s, for: 3s")).toMatch(/^No recovery within 18 s/);
});

it("gives the same verdict regardless of when a masked fault ends", () => {
  const verdict = (seconds: number): string =>
    verdictOf(
      "s: { serviceTime: 10ms }",
      "c: { calls: s, rate: 20/s, policy: { timeout: 500ms, retry: { maxAttempts: 3, initialBackoff: 1s } } }",
      `{ at: 8s, pause: s, for: ${seconds}s }, { at: 10s, crash: s, for: 4s }`,
      30,
    );
  expect(verdict(6)).toBe(verdict(2));
});

const ONE_SLOT = [
  "s: { concurrency: 1, serviceTime: 10ms }",
  "c: { calls: s, rate: 50/s, policy: { timeout: 1s } }",
] as const;

it("does not confirm a recovery while delayed requests are still in the network", () => {
  const verdict = (seconds: number): string =>
    verdictOf(...ONE_SLOT, `{ at: 10s, for: 10s, slow-link: [c1, s1], add: ${seconds}s }`, 60);
  expect(verdict(5)).toMatch(/^Recovered/);
  expect(verdict(100)).toMatch(/^Recovery inconclusive: a message to s1 does not arrive until 110s/);
});

it.each([
  ["{ at: 1s, for: 3s, slow-link: [db1, s1], add: 2s }, { at: 1s, for: 4s, crash: s1 }", "1-4 1-5"],
  ["{ at: 1s, for: 3s, slow-link: [db1, s1], add: 2s }, { at: 2s, crash: s1 }", "1-2 2-2"],
  [
    "{ at: 1s, for: 3s, packet-loss: [db1, s1], probability: 0.5 }, { at: 2s, for: 3s, crash: s1 }",
    "1-2 2-5",
  ],
  ["{ at: 1s, for: 3s, pause: s1 }, { at: 2s, for: 3s, crash: s1 }", "1-2 2-5"],
  ["{ at: 1s, pause: s1 }, { at: 2s, for: 3s, crash: s1 }", "1-2 2-5"],
  ["{ at: 1s, for: 3s, slow-node: s, factor: 2 }, { at: 2s, for: 3s, crash: s1 }", "1-4 2-5"],
  [
    "{ at: 1s, for: 3s, disk-slow: s, factor: 2 }, { at: 2s, crash: s1 }, { at: 3s, pause: s2 }",
    "1-3 2-2 3-3",
  ],
  [
    "{ at: 1s, for: 3s, disk-slow: s1, factor: 2 }, { at: 2s, pause: s1 }, { at: 3s, for: 2s, crash: s1 }",
    "1-2 2-3 3-5",
  ],
  ["{ at: 1s, for: 3s, slow-node: s1, factor: 2 }, { at: 2s, for: 1s, crash: s1 }", "1-4 2-3"],
  ["{ at: 1s, for: 3s, slow-link: [db1, s1], factor: 2 }, { at: 2s, for: 2s, isolate: s1 }", "1-2 2-4"],
  ["{ at: 1s, for: 3s, slow-link: [db1, s], factor: 2 }, { at: 2s, for: 3s, isolate: s1 }", "1-4 2-5"],
  ["{ at: 1s, for: 3s, cut: [db1, s1] }, { at: 2s, for: 3s, crash: s1 }", "1-2 2-5"],
  ["{ at: 1s, for: 3s, cut: [db1, s] }, { at: 2s, for: 3s, crash: s1 }", "1-4 2-5"],
  ["{ at: 1s, for: 2s, cut: [db1, s1] }, { at: 2s, for: 3s, isolate: s1 }", "1-5 2-5"],
  ["{ at: 1s, for: 2s, isolate: s1 }, { at: 2s, for: 3s, cut: [db1, s1] }", "1-3 2-5"],
  ["{ at: 1s, for: 2s, cut: [db1, s1] }, { at: 2s, for: 3s, cut: [s1, db1] }", "1-3 2-5"],
  [
    "{ at: 1s, for: 2s, cut: [db1, s] }, { at: 2s, for: 3s, cut: [db1, s1] }, { at: 2s, for: 2s, cut: [db1, s2] }",
    "1-4 2-5 2-4",
  ],
  ["{ at: 1s, for: 2s, crash: s }, { at: 2s, for: 3s, crash: s1 }", "1-5 1-3"],
  ["{ at: 1s, for: 2s, crash: s1 }, { at: 3s, for: 2s, crash: s1 }", "1-5"],
  ["{ at: 1s, crash: s1 }, { at: 3s, restart: s1 }, { at: 3s, for: 2s, crash: s1 }", "1-3 3-5"],
  [
    "{ at: 1s, for: 2s, packet-loss: all, probability: 0.1 }, { at: 2s, for: 3s, packet-loss: all, probability: 0.1 }",
    "1-3 2-5",
  ],
])("ends a fault when one of its targets is released: %s", (faults, expected) => {
  const run = createRun(
    open(
      `lightcone: 2\ntitle: T\nservices: { ${SERVICES} }\nclients: { ${CLIENTS} }\nfaults: [${faults}]\nchecks: []\nrun: { until: 6s }`,
    ),
  );
  run.advance();
  const spans = (cluster: Cluster): string[] =>
    disturbancesOf(cluster, Infinity).map(({ fromUs, toUs }) => `${fromUs / 1e6}-${toUs / 1e6}`);
  expect(spans(run.cluster).join(" ")).toBe(expected);
  // A control run that excludes nothing has the same faults.
  const control = Cluster.create(withoutDisturbances(run.cluster, []), run.cluster.kernel.seed, "off");
  control.run(6e6);
  expect(spans(control).sort()).toEqual(spans(run.cluster).sort());
});

it.each([
  ["cut: [b1, a1]", "cut b1 to a1"],
  ["cut: [a1, b1]", "cut a1 to b1"],
  ["packet-loss: all, probability: 0.5", "packet-loss all to all"],
  ["partition: [[a1], [b1]]", "partition a1 | b1"],
])("names the links of %s", (fault, label) => {
  const services =
    "a: { concurrency: 8, serviceTime: 1ms, calls: b }, b: { concurrency: 8, serviceTime: 1ms }";
  expect(verdictOf(services, "c: { calls: a, rate: 20/s }", `{ at: 10s, ${fault}, for: 3s }`, 30)).toContain(
    `(the end of "${label}")`,
  );
});

it("does not let a crash mask a cut that prevents a connected peer from detecting the crash", () => {
  const run = createRun(
    open(`lightcone: 2
title: T
network: { connections: {} }
services: { ${SERVICES} }
clients: { ${CLIENTS} }
faults: [{ at: 1s, for: 3s, cut: [s1, db1] }, { at: 2s, for: 3s, crash: s1 }]
checks: []
run: { until: 6s }`),
  );
  run.advance();
  expect(disturbancesOf(run.cluster, Infinity).map(({ toUs }) => toUs)).toEqual([4e6, 5e6]);
});
