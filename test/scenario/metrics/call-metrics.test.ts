import { describe, expect, it } from "vitest";
import { createRun } from "../../../src/scenario/index.ts";
import { open, resultOf } from "../open.ts";

/**
 * Links take 1 ms. `page` takes 2 ms, then calls `recs` (1 + 4 + 1 ms), which always fails: 8 ms at the server and
 * 10 ms at the client. `buy` makes two attempts at `pay` and fails. `ping` takes 3 ms, or 5 ms at the client.
 */
const SHOP = `lightcone: 2
title: Shop
network: { latency: 1ms }
services:
  shop:
    program: service
    replicas: 1
    endpoints:
      page: [{ serviceTime: 2ms }, { call: recs, optional: true, policy: { timeout: 1s } }]
      buy: { call: pay, policy: { retry: { maxAttempts: 2, initialBackoff: 1ms } } }
      ping: { serviceTime: 3ms }
      idle: { serviceTime: 1ms }
  recs: { program: service, serviceTime: 4ms, errorRate: 100% }
  pay: { program: service, serviceTime: 4ms, errorRate: 100% }
clients:
  users:
    calls: shop
    count: [c]
    policy: { timeout: 1s }
    script:
      - { at: 1s, client: c, call: page }
      - { at: 2s, client: c, call: page }
      - { at: 3s, client: c, call: buy }
      - { at: 4s, client: c, call: ping }
      - { at: 6s, client: c, call: page }
`;

const EXPECTED = {
  "latency max endpoint page": 10,
  "latency p99 of users endpoint ping": 5,
  "goodput endpoint page": 0.3,
  "request-rate endpoint page from 2s to 4s": 0.5,
  "availability endpoint page": 1,
  "availability endpoint buy": 0,
  "operations endpoint buy": 1,
  "service-time endpoint ping": 3,
  "degraded-rate": 0.6,
  "degraded-rate endpoint page": 1,
  "degraded-rate endpoint ping": 0,
  "server-requests of shop": 5,
  "server-requests of pay": 2,
  "server-request-rate endpoint page to 4s": 0.5,
  "server-requests endpoint idle": 0,
  "server-errors endpoint buy": 1,
  "server-error-rate of shop": 0.2,
  "server-degraded-rate of shop from 2s": 0.5,
  "server-latency p50 endpoint page": 8,
  "server-latency mean of shop": 6.75,
  "server-latency max of recs": null,
  "calls edge shop->pay": 1,
  "call-attempts edge shop->pay": 2,
  "call-rate edge shop -> recs": 0.3,
  "call-errors edge shop->recs from 5s": 1,
  "call-error-rate edge users->shop": 0.2,
  "call-degraded-rate edge users->shop": 0.6,
  "call-latency min edge users->shop": 5,
};

describe.each(["full", "metrics"])("with record: %s", (record) => {
  const source = `${SHOP}run: { until: 10s, record: ${record} }\n`;

  it("restricts metrics to an endpoint or an edge", () => {
    const { metrics } = resultOf(open(`${source}metrics: [${Object.keys(EXPECTED).join(", ")}]`));
    expect(metrics).toEqual(EXPECTED);
  });

  it("evaluates claims about an endpoint or an edge in an experiment's run", () => {
    const expect1 =
      "metric(latency max, endpoint=ping) == 5ms and metric(calls, edge=shop->recs, to=2s) == 1";
    const run = createRun(open(`${source}claims: [{ description: d, expect: "${expect1}" }]`), {
      record: "least",
    });
    run.advance();
    expect(run.result().claims.map(({ verdict }) => verdict)).toEqual(["valid"]);
  });
});

it("reports totals that survive a crash and a checkpoint, and keeps the fingerprint", () => {
  const scenario = open(`${SHOP}run: { until: 10s }\nfaults: [{ at: 5s, crash: shop, for: 100ms }]`);
  const first = createRun(scenario, { recordsCalls: true });
  first.advance({ untilUs: 2_500_000 });
  const from = first.cluster.checkpoint();
  first.advance();
  const run = createRun(scenario, { recordsCalls: true, from });
  run.advance();
  const { endpoints, edges, fingerprint } = run.result();
  expect(fingerprint).toBe(resultOf(scenario).fingerprint);
  expect(endpoints!.map((row) => Object.values(row))).toEqual([
    ["shop", "page", 3, 0, 3, 8, 8],
    ["shop", "buy", 1, 1, 0, null, null],
    ["shop", "ping", 1, 0, 0, 3, 3],
    ["shop", "idle", 0, 0, 0, null, null],
    ["recs", null, 3, 3, 0, null, null],
    ["pay", null, 2, 2, 0, null, null],
  ]);
  expect(
    edges!.map(({ caller, callee, requests, attempts }) => [caller, callee, requests, attempts]),
  ).toEqual([
    ["shop", "recs", 3, 3],
    ["shop", "pay", 1, 2],
    ["users", "shop", 5, 5],
  ]);
});

it.each([
  ["latency p99 endpoint pge", /unknown endpoint "pge"\n {2}did you mean "page"/],
  ["latency p99 endpoint idle", /no client calls the endpoint "idle"/],
  ["server-requests of pay endpoint page", /no selected service has the endpoint "page"/],
  ["calls edge shop->rec", /unknown edge "shop->rec"\n {2}did you mean "shop->recs"/],
  ["utilization endpoint page", /utilization cannot be limited to an endpoint/],
  ["goodput edge shop->pay", /goodput cannot be limited to an edge/],
])("rejects %s", (metric, error) => {
  expect(() => open(`${SHOP}run: { until: 10s }\nmetrics: [${metric}]`)).toThrow(error);
});

const metricsOf = (source: string, names: readonly string[]) =>
  resultOf(
    open(`lightcone: 2\ntitle: T\nnetwork: { latency: 1ms }\n${source}\nmetrics: [${names.join(", ")}]`),
  ).metrics;

it("counts requests at load balancers, caches and stores", () => {
  // The first read misses the cache (2 ms to the store and back), the second hits it, and the third is throttled.
  const source = `services:
  lb: { program: load-balancer, calls: c, rateLimit: 1/s }
  c: { program: cache, calls: db }
  db: { program: single-node, nodes: 1, disk: { fsyncLatency: 5ms } }
clients:
  u:
    calls: lb
    count: [a]
    policy: { timeout: 1s }
    script:
      - { at: 1s, client: a, read: x }
      - { at: 3s, client: a, read: x }
      - { at: 3100ms, client: a, read: x }
      - { at: 5s, client: a, write: [x, 1] }
run: { until: 6s }`;
  const expected = {
    "server-requests of lb": 4,
    "server-errors of lb": 1,
    "server-latency max of lb to 2s": 4,
    "server-requests of c": 3,
    "server-latency max of c to 2s": 2,
    "server-requests of db endpoint read": 1,
    "server-latency max of db endpoint write": 5,
    "server-requests of db endpoint cas": 0,
  };
  expect(metricsOf(source, Object.keys(expected))).toEqual(expected);
});

it.each([
  "{ program: queue, consumer: s }",
  "{ program: stream, consumerGroups: { g: { consumer: s } } }",
  "{ program: raft, nodes: 3 }",
  "{ program: multi-paxos, nodes: 3 }",
  "{ program: primary-backup, nodes: 3 }",
  "{ program: quorum, nodes: 3 }",
  "{ program: abd, nodes: 3 }",
])("counts every attempt at %s", (system) => {
  const consumer = system.includes("consumer") ? ", s: { serviceTime: 1ms }" : "";
  const source = `services: { x: ${system}${consumer} }
clients: { u: { calls: x, rate: 10/s, from: 2s, until: 4s, mix: { write: 1 } } }
run: { until: 6s }`;
  const names = ["server-requests of x", "attempts", "server-errors of x", "operations-ok"];
  const [requests, attempts, errors, ok] = Object.values(metricsOf(source, names));
  expect(ok).toBeGreaterThan(10);
  expect([requests, requests! - errors!]).toEqual([attempts, ok]);
});

it("counts a canceled request as an error at every server on its way", () => {
  const source = `services:
  lb: { program: load-balancer, calls: s }
  s: { serviceTime: 1s, cancellable: true }
clients:
  u:
    calls: lb
    count: [a]
    policy: { timeout: 100ms, propagateCancellation: true }
    script: [{ at: 1s, client: a, read: x }]
run: { until: 1500ms }`;
  const expected = { "server-errors of lb": 1, "server-errors of s": 1, "server-requests": 2 };
  expect(metricsOf(source, Object.keys(expected))).toEqual(expected);
});

it("counts the read of a fenced update as a read", () => {
  const scenario = open(`lightcone: 2
title: Fencing
services:
  s:
    locks: { l: { store: etcd, ttl: 2s, fencing: true } }
    endpoints: { e: { lock: l, update: db } }
  etcd: { program: single-node, nodes: 1 }
  db: { program: single-node, nodes: 1 }
clients:
  u: { calls: s, script: [{ at: 0ms, client: u1, call: e }] }
run: { until: 1s }
metrics: [server-requests of db endpoint read]`);
  expect(resultOf(scenario).metrics).toEqual({ "server-requests of db endpoint read": 1 });
});

it("notes that the metrics of servers and edges omit requests that hang", () => {
  const { metrics, metricNotes } = resultOf(
    open(`lightcone: 2
title: T
services: { s: { concurrency: 100, policy: {}, calls: b }, b: { serviceTime: 1ms } }
clients: { u: { calls: s, count: 1, rate: 10/s, arrivals: constant, policy: {} } }
faults: [{ at: 1s, crash: b }]
metrics: [call-error-rate edge s->b]
run: { until: 5s }`),
  );
  expect(metrics["call-error-rate edge s->b"]).toBe(0);
  expect(metricNotes!["call-error-rate edge s->b"]).toMatch(
    /^counts only finished work; 4\d of 5\d client requests still in flight$/,
  );
});
