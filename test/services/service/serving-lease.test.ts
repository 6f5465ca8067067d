import { describe, expect, it } from "vitest";
import { valuesOf } from "../../../src/base/index.ts";
import { createRun, parseScenario, warningsOf } from "../../../src/scenario/index.ts";
import { open, resultOf } from "../../scenario/open.ts";

interface Setup {
  readonly lease?: string;
  readonly app?: string;
  readonly grantor?: string;
  readonly clients?: string;
  readonly faults?: string;
  readonly metrics?: readonly string[];
}

function scenario({
  lease = "call: grantor, ttl: 6s, renewInterval: 2s, retryInterval: 1s, policy: { timeout: 500ms }",
  app = "",
  grantor = "concurrency: 1000, serviceTime: 100ms",
  clients = "mix: { read: 1 }",
  faults = "",
  metrics = [],
}: Setup): string {
  return `lightcone: 2
title: Serving lease
services:
  app: { concurrency: 4, serviceTime: 1ms, lease: { ${lease} }, ${app} }
  grantor: { ${grantor} }
clients: { users: { calls: app, rate: 10/s, arrivals: constant, policy: { timeout: 10s }, ${clients} } }
network: { latency: 0 }
faults: [${faults}]
metrics: [${metrics.join(", ")}]
run: { until: 40s }`;
}

function run(setup: Setup) {
  const simulation = createRun(open(scenario(setup)));
  simulation.advance();
  const result = simulation.result({ diagnoses: true });
  const timesOf = (kind: string): number[] =>
    valuesOf(simulation.cluster.notes).flatMap((note) => (note.kind === kind ? note.timeUs / 1e6 : []));
  return { ...result, values: (setup.metrics ?? []).map((name) => result.metrics[name]), timesOf };
}

/** The restart fixes the phase of the renewals: they are sent at 1 s, 3 s, 5 s and so on. */
const RESTART = "{ at: 500ms, crash: app, for: 500ms }";

describe("lease", () => {
  it("spreads the renewals of a fleet evenly, at one per replica and interval", () => {
    const { values } = run({
      app: "replicas: 400",
      metrics: ["requests of grantor to 1s", "requests of grantor to 20s", "availability"],
    });
    // The count in half an interval is binomial, with a mean of 200 and a standard deviation of 10.
    expect(Math.abs(values[0]! - 200)).toBeLessThan(40);
    expect(values.slice(1)).toEqual([400 * 10, 1]);
  });

  it("expires one TTL after the last successful renewal was sent, and returns with the next one", () => {
    const { timesOf, values } = run({
      lease: "call: grantor, ttl: 6050ms, renewInterval: 2s, policy: { timeout: 500ms }",
      grantor: "concurrency: 10, serviceTime: 150ms",
      faults: `${RESTART}, { at: 10s, partition: [[app], [grantor]], for: 10s }`,
      metrics: ["lease-expirations", "lease-rejections from 2s", "operations-fail from 2s"],
    });
    // Failed calls start every 1.5 s from 11 s. The one at 20 s succeeds, and takes 150 ms.
    // The requests from 15.1 s to 20.1 s are rejected.
    expect(timesOf("lease-expired")).toEqual([15.05]);
    expect(timesOf("lease-acquired")).toEqual([1.15, 20.15]);
    expect(values).toEqual([1, 51, 51]);
  });

  it("counts the TTL from the successful attempt of a call that was retried", () => {
    const { timesOf } = run({
      lease:
        "call: grantor, ttl: 6s, policy: { timeout: 1s, retry: { maxAttempts: unlimited, initialBackoff: 0s } }",
      faults: `${RESTART}, { at: 900ms, partition: [[app], [grantor]], for: 10s }, { at: 12s, crash: grantor }`,
    });
    expect(timesOf("lease-acquired")[0]).toBeCloseTo(11.1, 3);
    expect(timesOf("lease-expired")[0]).toBeCloseTo(17, 3);
  });

  it("is not granted by a response that arrives after the TTL", () => {
    const { timesOf } = run({
      lease: "call: grantor, ttl: 2s, policy: { timeout: 10s }",
      grantor: "concurrency: 10, serviceTime: 3s",
      faults: RESTART,
    });
    expect(timesOf("lease-acquired")).toEqual([]);
  });

  it("rejects the requests that waited during a pause that outlasted the lease", () => {
    const { values } = run({
      faults: "{ at: 10s, pause: app, for: 7s }",
      metrics: ["availability from 10100ms to 17s", "availability from 19s"],
    });
    expect(values).toEqual([0, 1]);
  });

  it("is not affected by a step of the wall clock", () => {
    expect(run({ faults: "{ at: 10s, clock-step: app, by: 1h }", metrics: ["availability"] }).values).toEqual(
      [1],
    );
  });

  it("keeps a new replica unready until it has made its one call, if there is no TTL", () => {
    const { values } = run({
      lease: "call: grantor, policy: { timeout: 10s }",
      app: "maxReplicas: 2, readinessProbe: { interval: 1s }",
      grantor: "serviceTime: 7500ms",
      faults: "{ at: 10s, scale: app, to: 2 }",
      metrics: [
        "ready-replicas max to 17s",
        "ready-replicas min from 19s",
        "requests of grantor",
        "availability",
      ],
    });
    expect(values).toEqual([1, 2, 1, 1]);
  });

  it.each([
    [
      "an endpoint",
      "grantor.renew",
      "endpoints: { renew: { serviceTime: 1ms }, other: { errorRate: 100% } }",
    ],
    ["a store", "grantor.read", "program: raft, nodes: 3"],
    ["a sharded service", "grantor", "concurrency: 10, shards: { count: 3 }"],
  ])("can be granted by %s, which is not on the path of the clients' writes", (_, call, grantor) => {
    const setup = { lease: `call: ${call}, ttl: 6s`, grantor, clients: "mix: { write: 1 }" };
    const { values, verdict } = run({ ...setup, metrics: ["availability", "calls edge app->grantor"] });
    expect(warningsOf(open(scenario(setup)))).toEqual([]);
    expect(verdict).toBe("valid");
    expect(values[0]).toBe(1);
    expect(values[1]).toBeGreaterThanOrEqual(19);
  });

  it.each([
    [
      "a deployment",
      "versions: { v2: { lease: { call: grantor.read, ttl: 30s } } }",
      "deploy: app, version: v2",
    ],
    [
      "a restart",
      "",
      "reconfigure: app, restartNodes: true, to: { lease: { call: grantor.read, ttl: 30s } }",
    ],
  ])("takes new settings from %s", (_, app, change) => {
    const { values } = run({
      lease: "call: grantor.read, ttl: 3s",
      app,
      grantor: "program: single-node, nodes: 1",
      faults: `{ at: 5s, ${change} }`,
      metrics: ["calls edge app->grantor from 10s to 30s", "availability from 10s"],
    });
    expect(values).toEqual([2, 1]);
  });

  it("is named by the diagnosis of the outage that it causes", () => {
    const { diagnosis, values } = run({ faults: "{ at: 10s, crash: grantor }", metrics: ["recovered"] });
    expect(diagnosis!.headline).toContain(
      "app rejects 100% of its requests for lack of a lease from grantor",
    );
    expect(values).toEqual([0]);
  });

  it("does not count as recovered while it only has not expired yet", () => {
    const { values } = run({
      lease: "call: grantor, ttl: 10min, renewInterval: 2s",
      faults: "{ at: 10s, crash: grantor }",
      metrics: ["availability", "recovered"],
    });
    expect(values[0]).toBe(1);
    expect(values[1]).not.toBe(1);
  });

  it("moves its renewals with the routes of a load balancer", () => {
    const metrics = ["requests of spare from 2s", "lease-expirations"];
    const faults = `${RESTART}, { at: 10s, reconfigure: grantor, to: { routes: [{ to: spare }] } }, { at: 10s, crash: main }`;
    const text = scenario({ grantor: "program: load-balancer, calls: main", faults, metrics }).replace(
      "clients:",
      "  main: { serviceTime: 1ms }\n  spare: { serviceTime: 1ms }\nclients:",
    );
    const result = resultOf(open(text.replace("calls: main", "routes: [{ to: { main: 100%, spare: 0% } }]")));
    // The renewals from 11 s to 39 s.
    expect(metrics.map((name) => result.metrics[name])).toEqual([15, 0]);
  });

  it.each([
    [{ lease: "call: grantor, ttl: 2s, renewInterval: 2s" }, "`renewInterval` requires a longer `ttl`"],
    [{ lease: "call: grantor, renewInterval: 2s" }, "`renewInterval` requires a longer `ttl`"],
    [{ app: "coldStart: 1s" }, "cannot be combined with `coldStart`"],
    [{ lease: "call: grantr" }, "grantr"],
    [{ app: "versions: { v2: { lease: { call: grantor.get } } }" }, "`lease.call` must be a target that"],
    [
      { faults: "{ at: 1s, reconfigure: app, restartNodes: true, to: { lease: { call: grantor.get } } }" },
      "`lease.call` must be a target that",
    ],
    [{ lease: "call: grantor.write", grantor: "program: single-node" }, "the call of `lease` is a read"],
  ])("rejects %j", (setup, problem) => {
    const parsed = parseScenario(scenario(setup), "test.yaml");
    expect(parsed.ok ? "" : parsed.error[0]!.problem).toContain(problem);
  });
});

describe("the admin command cancel", () => {
  const blocked = (faults: string) => `lightcone: 2
title: Cancel
services:
  db: { concurrency: 3, locks: { row: {} }, endpoints: { slow: { lock: row, serviceTime: 1min }, fast: { lock: row, serviceTime: 1ms } } }
clients:
  c:
    calls: db
    count: [a, b, d, e]
    policy: { timeout: 2min }
    script: [{ at: 1s, client: a, call: slow }, { at: 2s, client: b, call: slow }, { at: 3s, client: d, call: fast }, { at: 4s, client: e, call: fast }]
network: { latency: 0 }
faults: [${faults}]
metrics: [operations-fail, operations-ok of e, latency max, requests-failed]
run: { until: 20s }`;

  it("fails the running requests, releases their locks, and serves the queued ones", () => {
    const { metrics } = resultOf(open(blocked("{ at: 10s, admin: db, command: cancel }")));
    expect(Object.values(metrics)).toEqual([3, 1, 6001, 3]);
  });

  it("is reported as skipped if no request is running", () => {
    expect(resultOf(open(blocked("{ at: 500ms, admin: db, command: cancel }"))).skippedFaults).toHaveLength(
      1,
    );
  });
});
