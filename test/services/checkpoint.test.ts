import { expect, it } from "vitest";
import { Cluster } from "../../src/runtime/index.ts";
import { Trace } from "../../src/kernel/index.ts";
import { compile } from "../../src/scenario/index.ts";
import { measureAt } from "../../src/scenario/metrics/sampled-metrics.ts";
import { open } from "../scenario/open.ts";
import { isThorough } from "../thorough.ts";

/** A scenario that combines the overload protections of all service types, under load and faults. */
const text = `lightcone: 2
title: All components
network: { latency: 1ms, connections: {} }
services:
  front: { program: load-balancer, calls: s, preset: haproxy, policy: { retry: { retryOn: [unreachable, disconnected] } }, algorithm: power-of-two-choices, connections: 6, healthCheck: {}, slowStart: 3s, rateLimit: { rate: 300/s, algorithm: sliding-window, per: tenant }, passiveHealthCheck: { maxFailures: 20, window: 1s, ejectionDuration: 500ms } }
  s: { replicas: 3, concurrency: 4, serviceTime: exponential(20ms), queueDiscipline: fair, tenantWeights: { gold: 2.5 }, cores: 2, loadShedding: codel, maxInFlight: gradient, warmUp: { duration: 3s }, calls: t, policy: { preset: grpc, timeout: 300ms, propagateDeadline: true } }
  side: { program: load-balancer, calls: t, shuffleShardSize: 1, preset: nginx }
  t: { replicas: 2, concurrency: 4, serviceTime: 20ms, loadShedding: { algorithm: timeout, adaptiveLifo: true }, maxInFlight: { algorithm: aimd, latencyThreshold: 100ms }, rateLimit: { rate: 200/s, algorithm: sliding-log } }
  log: { program: stream, partitions: 3, retention: { messages: 20 }, consumerGroups: { a: { consumer: u, assignor: sticky, maxPollInterval: 90ms, rebalanceDuration: 50ms, maxPollRecords: 3 }, b: { consumer: u, commit: before, rebalance: cooperative } } }
  u: { replicas: 2, serviceTime: exponential(12ms) }
clients:
  gold: { calls: front, count: 4, tenant: gold, rate: 250/s, policy: { timeout: 400ms, propagateCancellation: true, propagateDeadline: true, retry: {} } }
  free: { calls: front, count: 4, tenant: free, rate: 150/s, policy: { timeout: 400ms } }
  others: { calls: side, count: 3, rate: 50/s }
  writers: { calls: log, count: 2, rate: 100/s, keys: 30, mix: { write: 100 } }
faults:
  - { at: 1s, crash: s1, for: 500ms }
  - { at: 1500ms, crash: u1, for: 700ms }
  - { at: 2s, admin: front1, command: drain, target: s2 }
  - { at: 2500ms, admin: front1, command: ready, target: s2 }
  - { at: 3s, pause: t, for: 300ms }
run: { until: 4s }
`;

it("resumes from a checkpoint identically with all overload protections enabled", () => {
  const scenario = open(text);
  const spec = compile(scenario);
  const whole = Cluster.create(spec, "1", "off");
  whole.run(Infinity);
  const totals = whole.nodes.map(({ state }) => state as { throttled?: number; shed?: number });
  for (const kind of ["throttled", "shed"] as const)
    expect(Math.max(...totals.map((total) => total[kind] ?? 0)), kind).toBeGreaterThan(0);
  expect(measureAt(whole.nodes[0]!, "retried", whole.nowUs)).toBeGreaterThan(0);
  const groups = whole.nodes.flatMap(({ state }) => (state as { groups?: { lost: number }[] }).groups ?? []);
  expect(Math.min(...groups.map(({ lost }) => lost))).toBeGreaterThan(0);
  for (const share of isThorough ? [0.4, 0.8] : [0.6]) {
    const begun = Cluster.create(spec, "1", "off");
    begun.run(Infinity, Math.floor(whole.events * share));
    const rest = Cluster.restore(spec, "1", begun.checkpoint(), new Trace("off"));
    rest.run(Infinity);
    expect(rest.fingerprint()).toBe(whole.fingerprint());
  }
});
