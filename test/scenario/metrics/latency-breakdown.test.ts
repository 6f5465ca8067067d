import { describe, expect, it } from "vitest";
import { LATENCY_COMPONENT } from "../../../src/rpc/index.ts";
import { createRun } from "../../../src/scenario/index.ts";
import { open } from "../open.ts";

const PARTS = Object.keys(LATENCY_COMPONENT);

/**
 * Returns the nonzero components of the mean latency, in milliseconds. Asserts that they sum to the mean and are the
 * same with `record: full` and `record: metrics`.
 */
function partsOf(services: string, clients: string, more = "", f = "read"): Record<string, number> {
  const metricsOf = (record: string): Readonly<Record<string, number | null>> => {
    const run = createRun(
      open(`lightcone: 2
title: Parts of a latency
network: { latency: 5ms }
services: { ${services} }
clients: { people: { calls: front, mix: { ${f}: 100 }, ${clients} } }
metrics: [latency mean, ${PARTS.map((part) => `${part}-time`).join(", ")}]
run: { until: 10s, record: ${record} }
${more}`),
    );
    run.advance();
    return run.result().metrics;
  };
  const { "latency mean": whole, ...parts } = metricsOf("full");
  const sum = Object.values(parts).reduce((all: number, ms) => all + ms!, 0);
  expect(sum).toBeCloseTo(whole!, 6);
  expect(Object.values(parts).every((ms) => ms! >= 0)).toBe(true);
  expect(metricsOf("metrics")).toEqual({ "latency mean": expect.closeTo(whole!, 6), ...parts });
  return Object.fromEntries(
    Object.entries(parts).flatMap(([name, ms]) => (ms! > 0 ? [[name.slice(0, -"-time".length), ms!]] : [])),
  );
}

const SELDOM = "rate: 2/s, arrivals: constant";
const BUSY = "count: 3, rate: 60/s";

describe("the latency breakdown is exact for constant times:", () => {
  it("sequential calls all count", () => {
    const services =
      "front: { serviceTime: 10ms, calls: [a, b] }, a: { serviceTime: 20ms }, b: { serviceTime: 30ms }";
    expect(partsOf(services, SELDOM)).toEqual({ service: 60, network: 30 });
  });

  it.each([
    ["a miss", "read", "ttl: 1ms", { service: 30, network: 20 }],
    ["a write", "write", "writePolicy: write-through", { service: 30, network: 20 }],
    ["a write-behind", "write", "writePolicy: write-behind", { service: 20, network: 10 }],
  ])("a cache's own processing counts as service time on %s", (_, f, options, parts) => {
    const services = `front: { program: cache, serviceTime: 20ms, ${options}, calls: a }, a: { serviceTime: 10ms }`;
    expect(partsOf(services, SELDOM, "", f)).toEqual(parts);
  });

  it("a miss that joins a refresh waits for its remaining time", () => {
    // Reads arrive every 500 ms and a fetch takes 760 ms, so a refresh is still running when the entry expires.
    const cache = "program: cache, ttl: 600ms, refreshAhead: 10%, singleFlight: true, calls: a, policy: {}";
    const { network } = partsOf(`front: { ${cache} }, a: { serviceTime: 750ms }`, SELDOM);
    // Of the 19 reads that complete, only the first makes its own call.
    expect(network).toBeCloseTo(10 + 10 / 19, 6);
  });

  it("only the slowest of parallel calls counts", () => {
    const services =
      "front: { serviceTime: 10ms, calls: [[a, b]] }, a: { serviceTime: 20ms }, b: { serviceTime: 30ms }";
    expect(partsOf(services, SELDOM)).toEqual({ service: 40, network: 20 });
  });

  it("a timeout and its backoff count as retry time and backoff time", () => {
    const policy = "policy: { timeout: 100ms, retry: { initialBackoff: 50ms, jitter: 100% } }";
    const crash = "faults: [{ at: 900ms, crash: front, for: 150ms }]";
    expect(
      partsOf(
        "front: { serviceTime: 10ms }",
        `rate: 1/s, arrivals: constant, maxOperations: 1, ${policy}`,
        crash,
      ),
    ).toEqual({
      service: 10,
      network: 10,
      backoff: 50,
      retry: 100,
    });
  });

  it("a late response to a retried attempt has that attempt's breakdown", () => {
    const clients = `${SELDOM}, policy: { preset: failover, timeout: 100ms }`;
    expect(partsOf("front: { serviceTime: 250ms, concurrency: 9 }", clients)).toEqual({
      service: 250,
      network: 10,
    });
  });

  it("a winning hedge counts its delay as retry time", () => {
    const services =
      "front: { replicas: 2, concurrency: 9, serviceTime: 10ms, nodeOptions: { front1: { serviceTime: 300ms } } }";
    const {
      network,
      service,
      retry: earlier,
    } = partsOf(services, `${SELDOM}, target: random, policy: { hedging: { delay: 40ms } }`);
    expect([network, service]).toEqual([10, 10]);
    expect(earlier).toBeGreaterThan(0);
    expect(earlier).toBeLessThan(40);
  });
});

describe("the latency breakdown sums to the mean", () => {
  it("when requests wait in service queues and bulkheads", () => {
    const services = `front: { concurrency: 4, serviceTime: exponential(15ms), policy: { bulkhead: { maxConcurrent: 1, queueSize: 99 } }, calls: back },
      back: { serviceTime: exponential(10ms) }`;
    const found = partsOf(services, BUSY);
    expect(Object.keys(found)).toEqual(["queue", "service", "network", "pool-wait"]);
    expect(found["network"]).toBeCloseTo(20, 6);
  });

  it("when a load balancer waits for connections and retries at another node", () => {
    const services = `front: { program: load-balancer, calls: back, connections: { max: 1 }, policy: { preset: proxy, timeout: 60ms, retry: { maxAttempts: 3 } } },
      back: { replicas: 3, serviceTime: exponential(20ms) }`;
    expect(Object.keys(partsOf(services, BUSY))).toEqual([
      "queue",
      "service",
      "network",
      "pool-wait",
      "retry",
    ]);
  });

  it("when a store loses its leader and callers retry", () => {
    const services =
      "front: { concurrency: 50, serviceTime: 5ms, calls: store }, store: { program: raft, nodes: 3 }";
    const found = partsOf(services, BUSY, "faults: [{ at: 5s, crash: store.leader, for: 1s }]");
    expect(Object.keys(found)).toEqual(["service", "network", "backoff", "store", "retry"]);
    expect(found["network"]).toBeCloseTo(10, 6);
  });
});
