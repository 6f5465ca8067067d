import { describe, expect, it } from "vitest";
import { valuesOf } from "../../src/base/index.ts";
import { createRun } from "../../src/scenario/index.ts";
import { open } from "../scenario/open.ts";
import { metricsOf, outcomesOf, runOf, script } from "./harness.ts";

/** The settings of each component that relays requests while its caller waits. */
const INTERMEDIARIES = [
  "program: load-balancer",
  "serviceTime: 0, concurrency: 1000, cancellable: true",
  "program: cache",
];

describe.each(INTERMEDIARIES)("behind { %s }", (settings) => {
  const middle = (callee: string, name = "s"): string => `${name}: { ${settings}, calls: ${callee} }`;

  it("a healthy Raft cluster responds within three round trips", () => {
    const run = createRun(
      open(`lightcone: 2
title: Raft
network: { latency: 1ms }
services: { ${middle("db")}, db: { program: raft, disk: { fsyncLatency: 0 } } }
clients: { p: { calls: s, rate: 100/s, from: 1s, until: 5s, mix: { write: 1 } } }
metrics: [latency p99, availability]
run: { until: 6s }`),
    );
    run.advance();
    const { metrics } = run.result();
    expect(metrics["availability"]).toBe(1);
    // A load balancer that first tries a follower needs one more round trip.
    expect(metrics["latency p99"]).toBeLessThanOrEqual(settings.includes("balancer") ? 8_100 : 6_100);
  });

  it.each(["propagateDeadline", "propagateCancellation"])("%s drops an abandoned request", (setting) => {
    const services = `${middle("slow")}\nslow: { serviceTime: 200ms, cancellable: true }`;
    const clients = (value: boolean): string =>
      `p: { calls: s, count: 2, policy: { timeout: 100ms, ${setting}: ${value} }, script: [{ at: 1s, client: p1, read: a }, { at: 1010ms, client: p2, read: b }] }`;
    const served = (value: boolean): number =>
      metricsOf(["requests-served of slow"], services, clients(value))[0]!;
    expect(served(false)).toBe(2);
    // A deadline does not interrupt the request that is already running.
    expect(served(true)).toBe(setting === "propagateDeadline" ? 1 : 0);
  });

  it("each client without a tenant has its own rate limit", () => {
    const services = `${middle("api")}\napi: { serviceTime: 1ms, rateLimit: { rate: 10/s, per: tenant } }`;
    const clients = "p: { calls: s, count: 8, rate: 40/s, arrivals: constant, mix: { write: 1 } }";
    expect(metricsOf(["requests-throttled of api"], services, clients, "", "3s")).toEqual([0]);
  });

  it("an idempotent endpoint applies a retried call once", () => {
    const services = `s: { endpoints: { order: mid.add }, policy: { timeout: 50ms, retry: { maxAttempts: 5 } } }
${middle("stock", "mid")}
stock: { concurrency: 10, endpoints: { add: { update: db, add: 1, idempotent: true, steps: [{ serviceTime: 80ms }] } } }
db: { program: single-node }`;
    const { cluster } = runOf(services, script(["call: order"]), "", "5s");
    const { program, state } = cluster.nodes.find(({ name }) => name === "db1")!;
    expect(Array.from(program.store!.contents!(state)!)).toEqual([["x", 1]]);
  });
});

describe.each([...INTERMEDIARIES, "program: cache, writePolicy: write-through, leases: true"])(
  "a fencing token through { %s }",
  (settings) => {
    it("stops the holder of an expired lease", () => {
      const services = `s:
  replicas: 2
  locks: { row: { store: locks, ttl: 100ms, fencing: true } }
  endpoints: { add: { lock: row, update: mid, add: 1, steps: [{ serviceTime: 20ms }] } }
mid: { ${settings}, calls: db }
locks: { program: single-node }
db: { program: single-node }`;
      const clients = `a: { calls: s, target: s1, policy: {}, script: [{ at: 1s, client: a1, call: add }] }
b: { calls: s, target: s2, policy: {}, script: [{ at: 1200ms, client: b1, call: add }] }`;
      const { cluster } = runOf(services, clients, "faults: [{ at: 1015ms, pause: s1, for: 400ms }]", "5s");
      const ends = valuesOf(cluster.history).filter(({ type }) => type !== "invoke");
      expect(ends.map(({ type, error }) => error ?? type)).toEqual(["ok", "fenced"]);
    });
  },
);

it("a service routes a read-only transaction as a read", () => {
  const services = "s: { calls: [db, { to: mail, only: writes }] }\ndb: { program: transactional }\nmail: {}";
  const clients = script(["txn: [[append, x, 1]]", "txn: [[r, x]]"], "kind: transactions");
  expect(outcomesOf(services, clients)).toEqual(['ok [["append","x",1]]', 'ok [["r","x",[1]]]']);
  expect(metricsOf(["requests-served of mail"], services, clients)).toEqual([1]);
});

it.each([
  ["kind: transactions", "raft", '"db", which is behind "s", does not support the workload "transactions"'],
  ["session: token", "redis", 'the program "redis" does not support sessions'],
])("rejects clients with %s if %s is behind their load balancer", (setting, program, problem) => {
  const services = `s: { program: load-balancer, calls: db }\ndb: { program: ${program} }`;
  expect(() => runOf(services, `p: { calls: s, rate: 1/s, ${setting} }`)).toThrow(problem);
});

it("a service does not turn a read into a message for the queue that it calls", () => {
  const services = "s: { calls: q }\nq: { program: queue, consumer: db }\ndb: { program: single-node }";
  expect(outcomesOf(services, script(["write: [x, 1]", "read: x"]))).toEqual(["ok 1", "fail null"]);
});

it("a service passes an endpoint on to the queue that it calls", () => {
  const services = `s: { calls: q }
q: { program: queue, consumer: stock }
stock: { endpoints: { add: { update: db, add: 5 }, take: { update: db, add: -2 } } }
db: { program: single-node, nodes: 1 }`;
  const { cluster } = runOf(services, script(["call: add", "call: take"]), "", "5s");
  const { program, state } = cluster.nodes.find(({ name }) => name === "db1")!;
  expect(program.store!.contents!(state)!.get("x")).toBe(3);
});

it("a load balancer in front of a queue adds no default check for the store behind the queue", () => {
  const services = `s: { program: load-balancer, calls: q }
q: { program: queue, consumer: db }
db: { program: single-node }`;
  const clients = `${script(["write: [x, 1]"])}\nreaders: { calls: db, rate: 1/s, mix: { read: 1 } }`;
  const { checks } = runOf(services, clients, "", "5s").result();
  expect(checks.filter(({ name, verdict }) => name === "linearizable" && verdict !== "inapplicable")).toEqual(
    [],
  );
});

it.each(["program: cache, writePolicy: write-through", "program: load-balancer"])(
  "counts the writes that { %s } relays as requests to the store",
  (system) => {
    const services = `s: { ${system}, calls: db }\ndb: { program: single-node, nodes: 1 }`;
    const names = ["server-requests of s", "server-requests of db endpoint write"];
    expect(metricsOf(names, services, script(["write: [x, 1]", "write: [y, 2]"]))).toEqual([2, 2]);
  },
);
