import { describe, expect, it } from "vitest";
import { createRun } from "../../src/scenario/index.ts";
import { open } from "../scenario/open.ts";
import { simulate, textOf, type Setup } from "./scenario.ts";

/** A request takes two events, so each replica serves 8.33 requests per second. */
const COST = "concurrency: 50, serviceTime: 1ms, cpuPerEvent: 60ms";

function diagnose(setup: Setup | string) {
  const run = createRun(open(typeof setup === "string" ? setup : textOf(setup)));
  run.advance();
  return run.result({ diagnoses: true }).diagnosis!;
}

describe("a service with `cpuPerEvent`", () => {
  it.each([
    { shop: `${COST}, maxReplicas: 4, autoscale: { target: 50% }` },
    { shop: COST, rules: "idle: { when: metric(cpu-utilization) < 10%, do: { crash: shop } }" },
  ])("cannot be controlled by cpu-utilization, which omits that time: %j", (setup) => {
    expect(() => open(textOf({ ...setup, until: "1s" }))).toThrow(/does not measure `cpuPerEvent`/);
  });

  it("does not prevent a condition on the cpu-utilization of another service", () => {
    const { metrics } = simulate({
      shop: `${COST}, calls: db`,
      others: "db: {}",
      rules: "idle: { when: metric(cpu-utilization of db) < 10%, do: { crash: db } }",
      until: "15s",
      metrics: ["rule-triggers"],
    });
    expect(metrics).toEqual([1]);
  });

  it("drains the requests that wait for the CPU", () => {
    const { metrics } = simulate({
      shop: "replicas: 1, maxReplicas: 1, serviceTime: 1ms, cpuPerEvent: 1s",
      users: "calls: shop, rate: 1/s, arrivals: constant, until: 1.5s",
      faults: "{ at: 1.5s, scale: shop, to: 0 }",
      until: "10s",
      metrics: ["availability"],
    });
    expect(metrics).toEqual([1]);
  });

  it("is not credited with the requests that have only left its CPU queue", () => {
    const { detail } = diagnose({ shop: COST, users: "calls: shop, rate: 10/s", until: "120s" });
    const [, served] = /serves? ([\d.]+) req\/s/.exec(detail)!;
    expect(Number(served)).toBeLessThanOrEqual(1 / 0.12);
    expect(Number(served)).toBeGreaterThan(6);
  });

  it("is said to be busier than its slots show", () => {
    const { detail } = diagnose({
      shop: COST,
      users: "calls: shop, rate: 4/s, arrivals: constant",
      faults: "{ at: 5s, crash: shop, for: 1s }",
      until: "30s",
    });
    expect(detail).toContain("utilization (excluding `cpuPerEvent`)");
  });
});

it.each([
  ["shop", undefined],
  ["api", "api: { calls: shop, concurrency: 1000, policy: { timeout: 1s } }"],
])("does not report the redirects of a store as retries if the clients call %s", (callee, others) => {
  const diagnosis = diagnose({
    shop: "program: single-node, cpuPerEvent: 20ms",
    ...(others && { others }),
    users: `calls: ${callee}, rate: 100/s`,
    until: "15s",
  });
  expect(diagnosis).toMatchObject({ headline: "The load exceeds the capacity of shop1", retrying: [] });
});

describe("a store whose callers may retry, but do not", () => {
  const POLICY = "policy: { timeout: 1s, retry: { maxAttempts: 3, retryOn: [throttled] } }";
  const STORE = "program: single-node, cpuPerEvent: 20ms";
  const diagnoseWith = (services: string, keys: string) =>
    diagnose(`lightcone: 2
title: T
services: { ${services} }
clients: { users: { rate: 200/s, keys: 100, mix: { read: 1 }, ${keys} } }
run: { until: 15s }`);

  it.each([
    ["clients", `db: { ${STORE} }`, `calls: db, ${POLICY}`],
    [
      "a service",
      `db: { ${STORE} }, api: { calls: db, concurrency: 1000, ${POLICY} }`,
      "calls: api, policy: { timeout: 5s }",
    ],
    ["a shard router", `db: { ${STORE}, shards: { count: 2, ${POLICY} } }`, `calls: db, ${POLICY}`],
  ])("has no retries from %s", (_, services, keys) => {
    const { retrying, detail } = diagnoseWith(services, keys);
    expect(retrying).toEqual([]);
    expect(detail).not.toMatch(/retries/i);
  });

  it("has retries once they do, and its capacity stays the same", () => {
    const { retrying, bottleneck } = diagnoseWith(
      `db: { ${STORE}, shards: { count: 2 } }`,
      "calls: db, policy: { timeout: 1min, retry: { maxAttempts: 3 } }",
    );
    expect(retrying).toEqual(["users"]);
    expect(bottleneck!.capacity).toBeCloseTo(50, 0);
  });
});
