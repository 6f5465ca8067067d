import { expect, it } from "vitest";
import { Cluster } from "../../src/runtime/index.ts";
import { Trace } from "../../src/kernel/index.ts";
import { compile } from "../../src/scenario/index.ts";
import { open } from "../scenario/open.ts";
import { isThorough } from "../thorough.ts";

/** Everything by which services protect themselves, at once, under load and faults. */
const text = `lightcone: 1
title: All at once
network: { latency: 1ms, connections: {} }
services:
  front: { program: balancer, calls: s, like: haproxy, retries: { on: [unreachable, disconnected] }, rule: two-choices, connections: 6, checks: {}, slowStart: 3s, limit: { rate: 300/s, by: sliding, per: tenant }, ejects: { failures: 20, of: 1s, for: 500ms } }
  s: { replicas: 3, slots: 4, work: exponential(20ms), queue: fair, weights: { gold: 2.5 }, cores: 2, shed: codel, room: gradient, warmUp: { for: 3s }, calls: t, policy: { like: grpc, timeout: 300ms, propagates: true } }
  side: { program: balancer, calls: t, shards: 1, like: nginx }
  t: { replicas: 2, slots: 4, work: 20ms, shed: { by: timeout, newestFirst: true }, room: { by: aimd, timeout: 100ms }, limit: { rate: 200/s, by: log } }
  log: { program: stream, partitions: 3, retention: { messages: 20 }, groups: { a: { calls: u, assignor: sticky, maxPoll: 90ms, pause: 50ms, inFlight: 3 }, b: { calls: u, commit: before, rebalance: cooperative } } }
  u: { replicas: 2, work: exponential(12ms) }
clients:
  gold: { calls: front, nodes: 4, tenant: gold, rate: 250/s, policy: { timeout: 400ms, cancels: true, propagates: true, retry: {} } }
  free: { calls: front, nodes: 4, tenant: free, rate: 150/s, policy: { timeout: 400ms } }
  others: { calls: side, nodes: 3, rate: 50/s }
  writers: { calls: log, nodes: 2, rate: 100/s, keys: 30, mix: { write: 100 } }
faults:
  - { at: 1s, crash: s1, for: 500ms }
  - { at: 1500ms, crash: u1, for: 700ms }
  - { at: 2s, ask: front1, to: drain, about: s2 }
  - { at: 2500ms, ask: front1, to: ready, about: s2 }
  - { at: 3s, pause: t, for: 300ms }
run: { until: 4s }
`;

it("a run goes on from a checkpoint as it went on itself, whatever protects its services", () => {
  const scenario = open(text);
  const spec = compile(scenario);
  const whole = Cluster.create(spec, "1", "off");
  whole.run(Infinity);
  const totals = whole.nodes.map(
    ({ state }) => state as { throttled?: number; shed?: number; retried?: number },
  );
  for (const kind of ["throttled", "shed", "retried"] as const)
    expect(Math.max(...totals.map((total) => total[kind] ?? 0)), kind).toBeGreaterThan(0);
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
