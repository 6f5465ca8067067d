import { expect, it } from "vitest";
import { runOf } from "../../services/harness.ts";

/** Returns the metrics of a 60 s run with one service. */
function metricsOf(
  service: string,
  clients: string,
  metrics: string,
  more = "",
): Record<string, number | null> {
  const run = runOf(
    `s: { ${service} }`,
    `p: { calls: s, mix: { read: 100 }, ${clients} }`,
    `metrics: [${metrics}]\n${more}`,
  );
  return { ...run.result().metrics };
}

it("utilization is relative to the concurrency available at each time", () => {
  const usual = metricsOf("concurrency: 1, serviceTime: 50ms", "rate: 10/s", "utilization");
  expect(usual["utilization"]).toBeCloseTo(0.5, 1);
  const more = "faults: [{ at: 30s, reconfigure: s, to: { concurrency: 10 } }]";
  expect(
    metricsOf("concurrency: 1, serviceTime: 50ms", "rate: 10/s", "utilization", more)["utilization"],
  ).toBeLessThan(0.12);
});

it("constant arrivals are evenly spaced across all clients of a group", () => {
  const { "latency max": most } = metricsOf(
    "serviceTime: 9ms",
    "count: 10, rate: 100/s, arrivals: constant",
    "latency max",
  );
  expect(most).toBe(9);
});

it("recovery from a retry storm is evaluated after a load burst as after a fault", () => {
  const policy = "policy: { timeout: 500ms, retry: { maxAttempts: 3 } }";
  const burst = (to: string): string =>
    `rate: [[0s, 50/s], [5s, 50/s], [5s, ${to}], [9s, ${to}], [9s, 50/s]], ${policy}`;
  expect(metricsOf("serviceTime: 10ms", burst("400/s"), "recovered")["recovered"]).toBe(0);
  expect(metricsOf("serviceTime: 10ms", burst("80/s"), "recovered")["recovered"]).toBe(1);
});

it("recovery time is measured from the fault, not from its mitigation", () => {
  const policy = "rate: 50/s, policy: { timeout: 500ms, retry: { maxAttempts: 3 } }";
  for (const mitigation of [
    "load: p, to: 2/s, for: 12s",
    "reconfigure: p, to: { policy: { timeout: 500ms } }",
  ]) {
    const faults = `faults: [{ at: 5s, pause: s, for: 3s }, { at: 14s, ${mitigation} }]`;
    const found = metricsOf("serviceTime: 10ms", policy, "recovery-time", faults)["recovery-time"];
    expect(found, mitigation).toBeGreaterThan(5000);
    expect(found, mitigation).toBeLessThan(30_000);
  }
});

it("a gauge reaches a threshold at the event that changes it", () => {
  const script =
    "policy: {}, script: [{ at: 0s, client: p1, read: x }, { at: 1s, client: p1, read: x }, { at: 1s, client: p1, read: x }]";
  const conditions = [
    "active",
    "queue-length",
    "queue-length >= 2",
    "queue-length >= 3",
    "active <= 0 from 1s",
  ];
  const times = metricsOf("serviceTime: 2s", script, conditions.map((one) => `time-until ${one}`).join(", "));
  expect(Object.values(times)).toEqual([0, 1000, 1000, null, 5000]);
});

/** Returns the metrics of a run in which a client sends 10 operations to `front`, one per second. */
function countsOf(services: readonly string[], client: string, names: string, more = ""): (number | null)[] {
  const clients = `p: { calls: front, rate: 1/s, arrivals: constant, maxOperations: 10, ${client} }`;
  return Object.values(
    runOf(services.join("\n"), clients, `metrics: [${names}]\n${more}`, "20s").result().metrics,
  );
}

const READS = "mix: { read: 100 }, policy: { timeout: 900ms }";
const SLOW = "back: { concurrency: 10, serviceTime: 50ms }";
const THREE_ATTEMPTS = "policy: { timeout: 20ms, retry: { maxAttempts: 3, initialBackoff: 1ms } }";

it.each(["", "faults: [{ at: 0s, pause: back, for: 15s }]"])(
  "counts a load balancer's retries as retried requests %s",
  (faults) => {
    const front =
      "front: { program: load-balancer, calls: back, policy: { preset: proxy, timeout: 20ms, retry: { maxAttempts: 3, target: another, retryOn: [timeout] } } }";
    const back = "back: { replicas: 3, serviceTime: 50ms }";
    const names =
      "requests of back, requests-retried of back, requests-retried of front, late-responses, wasted-work";
    expect(countsOf([front, back], READS, names, faults)).toEqual([30, 20, 0, 30, 1]);
  },
);

it.each([
  "program: load-balancer, calls: back",
  "program: queue, consumer: back",
  "program: stream, consumerGroups: { g: { consumer: back } }",
])("counts retries at { %s }", (front) => {
  // The response to every attempt is lost.
  const faults = "faults: [{ at: 0s, cut: [front1, p1] }]";
  const client = `mix: { write: 100 }, ${THREE_ATTEMPTS}`;
  const names = "requests of front, requests-retried of front";
  expect(countsOf([`front: { ${front} }`, SLOW], client, names, faults)).toEqual([30, 20]);
});

it("does not count the heartbeats that a load balancer forwards", () => {
  const services = [
    "front: { program: queue, consumer: b, prefetch: 10 }",
    "b: { program: load-balancer, calls: back }",
    "back: { concurrency: 10, serviceTime: 5s }",
  ];
  expect(countsOf(services, "mix: { write: 100 }", "requests of b, requests of back")).toEqual([10, 10]);
});

it("does not count a stream's retransmissions to a paused consumer", () => {
  const services = [
    "front: { program: stream, partitions: 1, consumerGroups: { g: { consumer: back } } }",
    SLOW,
  ];
  const faults = "faults: [{ at: 500ms, pause: back, for: 9s }]";
  const names = "requests of back, requests-queued of back, queue-length max of back";
  expect(countsOf(services, "mix: { write: 100 }", names, faults)).toEqual([10, 1, 1]);
});

it("counts the fetches that a cache actually sends, not those that its policy rejects", () => {
  const fetches = (policy: string) =>
    countsOf(
      [`front: { program: cache, calls: back, ttl: 1ms, ${policy} }`, SLOW],
      READS,
      "cache-misses, cache-fetches, requests of back",
    );
  expect(fetches(THREE_ATTEMPTS)).toEqual([10, 30, 30]);
  expect(fetches("policy: { rateLimit: 1/min }")).toEqual([10, 1, 1]);
});

it.each(["serviceTime: 1ms", "program: cache"])("counts late responses to { %s }", (front) => {
  const services = [`front: { ${front}, calls: back, ${THREE_ATTEMPTS} }`, SLOW];
  expect(countsOf(services, READS, "late-responses, wasted-work")).toEqual([30, 1]);
});

it("does not dilute wasted work with hops that do not time out", () => {
  const services = ["front: { program: load-balancer, calls: back }", SLOW];
  for (const client of [
    "policy: { timeout: 20ms }",
    "policy: { preset: failover, timeout: 20ms, retry: { maxAttempts: 1 } }",
  ])
    expect(countsOf(services, client, "late-responses, wasted-work")).toEqual([10, 1]);
});

it("does not mistake the age of a cache's unflushed keys for consumer lag", () => {
  const services = ["front: { program: cache, calls: back, writePolicy: write-behind }", SLOW];
  const faults = "faults: [{ at: 0s, pause: back }]";
  expect(
    countsOf(services, "mix: { write: 100 }", "consumer-lag max, time-until consumer-lag", faults),
  ).toEqual([null, null]);
});

it("reports the maximum queue length of a run that ends before the first sample", () => {
  const run = runOf(
    "s: { concurrency: 1, serviceTime: 1s }",
    "p: { calls: s, rate: 1000/s }",
    "metrics: [queue-length max, requests]",
    "90ms",
  );
  // All requests but the first are still waiting.
  const { metrics } = run.result();
  expect(metrics["requests"]).toBeGreaterThan(50);
  expect(metrics["queue-length max"]).toBe(metrics["requests"]! - 1);
});

it.each([
  [
    "healthCheck: { interval: 100ms, timeout: 50ms }",
    "{ at: 2s, crash: back1, for: 2s }, { at: 6s, crash: back, for: 2s }",
    [3, 2],
  ],
  ["healthCheck: { interval: 100ms }", "{ at: 2s, admin: front1, command: drain, target: back1 }", [0, 0]],
  // The ejection ends before 6 s, and the next request for that backend causes another one.
  [
    "policy: { timeout: 50ms }, passiveHealthCheck: { maxFailures: 1, ejectionDuration: 4s }",
    "{ at: 0s, crash: back1, for: 8s }",
    [2, 1],
  ],
])("counts ejections with { %s } after %s", (options, faults, expected) => {
  const services = [
    `front: { program: load-balancer, calls: back, ${options} }`,
    "back: { replicas: 2, serviceTime: 1ms }",
  ];
  expect(countsOf(services, READS, "ejections, ejections from 5s", `faults: [${faults}]`)).toEqual(expected);
});
