import { describe, expect, it } from "vitest";
import { formatInputError, valuesOf } from "../../../src/base/index.ts";
import { createRun, estimateCapacity, parseScenario, warningsOf } from "../../../src/scenario/index.ts";
import { evaluate, open } from "../../scenario/open.ts";

interface Setup {
  readonly shop?: string;
  readonly dns?: string;
  readonly others?: string;
  readonly discovery?: string;
  readonly users?: string;
  readonly faults?: string;
  readonly until?: string;
}

/** By default, one client sends a request at 1 s, 2 s and so on. A round trip takes 2 ms. */
function textOf(setup: Setup, metrics: readonly string[] = []): string {
  const { shop = "", dns = "records: { shop: shop }, ttl: 10s", others = "", discovery = "dns" } = setup;
  const { users = "calls: shop, rate: 1/s, arrivals: constant, policy: { timeout: 900ms }" } = setup;
  return `lightcone: 2
title: T
services: { shop: { concurrency: 100, serviceTime: 0, ${shop} }, dns: { program: registry, ${dns} }, ${others} }
clients: { users: { mix: { read: 1 }, ${discovery && `discovery: ${discovery},`} ${users} } }
network: { latency: 1ms }
faults: [${setup.faults ?? ""}]
run: { until: ${setup.until ?? "60.95s"} }
metrics: [${metrics.join(", ")}]`;
}

function expectMetrics(setup: Setup, expected: Readonly<Record<string, number>>): void {
  const run = createRun(open(textOf(setup, Object.keys(expected))));
  run.advance();
  expect(evaluate(run).metrics).toMatchObject(expected);
}

const STANDBY = "standby: { serviceTime: 0 }";
const REPOINT = "{ at: 15.5s, reconfigure: dns, to: { records: { shop: standby } } }";

describe("a caller's cache", () => {
  // An answer arrives 2 ms after the request that needed it, so it also covers the request 10 s later.
  it("looks up the name at 1 s, 12 s, 23 s and so on", () => {
    expectMetrics({}, { lookups: 6, "operations-ok": 60, "latency max": 4 });
  });

  it.each([
    ["maxTtl: 0", 60],
    ["maxTtl: 4s", 12],
    ["minTtl: 29s", 2],
  ])("applies %s", (limit, lookups) => {
    expectMetrics({ discovery: `{ registry: dns, ${limit} }` }, { lookups, "operations-ok": 60 });
  });

  it("follows a changed record when the answer expires", () => {
    expectMetrics(
      { others: STANDBY, faults: REPOINT },
      { "requests-served of shop": 22, "requests-served of standby": 38 },
    );
  });

  it("misses a change that has not propagated", () => {
    const dns = "records: { shop: shop }, ttl: 10s, propagationDelay: 8s";
    expectMetrics({ dns, others: STANDBY, faults: REPOINT }, { "requests-served of shop": 33 });
  });

  it("keeps a record that changed while the registry was down", () => {
    const faults = `{ at: 13s, crash: dns, for: 5s }, ${REPOINT}`;
    expectMetrics({ others: STANDBY, faults }, { "requests-served of shop": 22, "operations-ok": 60 });
  });

  it("calls only the listed nodes", () => {
    expectMetrics(
      { shop: "replicas: 3", dns: "records: { shop: [shop2] }" },
      { "requests-served of shop2": 60 },
    );
  });

  it("caches a negative answer for its own TTL, and never serves it stale", () => {
    const dns = "records: { shop: [] }, ttl: 10s, negativeTtl: 20s";
    const faults = "{ at: 2s, reconfigure: dns, to: { records: { shop: shop } } }";
    const discovery = "{ registry: dns, serveStale: { responseTimeout: 0 } }";
    expectMetrics({ dns, faults, discovery, until: "25.5s" }, { "operations-fail": 21, "stale-answers": 0 });
  });

  it("never serves an answer with a TTL of 0 stale", () => {
    const dns = "records: { shop: shop }, ttl: 0";
    const discovery = "{ registry: dns, timeout: 200ms, serveStale: {} }";
    const faults = "{ at: 5.5s, crash: dns }";
    expectMetrics({ dns, faults, discovery }, { "operations-ok": 5, "stale-answers": 0 });
  });

  it("calls a deleted replica until the answer expires", () => {
    expectMetrics(
      { shop: "versions: { v2: {} }, preStopDelay: 0", faults: "{ at: 15.5s, deploy: shop, version: v2 }" },
      { "operations-fail": 7 },
    );
  });

  it("does not reach a new replica through the address of a deleted one", () => {
    const faults = "{ at: 15.5s, scale: shop, to: 0 }, { at: 16.5s, scale: shop, to: 1 }";
    // The answer from 12 s covers the requests up to 22 s.
    expectMetrics({ shop: "preStopDelay: 0", faults }, { "operations-fail": 7, "requests of shop2": 38 });
  });

  it("reuses the address that has been free the longest, and reports it", () => {
    const faults = [0, 1, 0, 1, 0, 1].map((to, index) => `{ at: ${index + 1}s, scale: shop, to: ${to} }`);
    const run = createRun(open(textOf({ shop: "preStopDelay: 0", faults: faults.join(", ") })));
    run.advance();
    const notes = valuesOf(run.cluster.notes);
    const started = notes.filter(({ text }) => text === "starting");
    expect(started.map(({ node }) => run.cluster.nameOf(node))).toEqual(["shop2", "shop1", "shop2"]);
    const reused = notes.filter(({ text }) => text.startsWith("reuses the addresses"));
    expect(reused.map(({ timeUs }) => timeUs)).toEqual([4e6, 6e6]);
  });

  it("shares one lookup among 10,000 waiting requests", () => {
    const users = "calls: shop, rate: 10000/s, arrivals: constant, until: 1.00005s, policy: { timeout: 5s }";
    const dns = "records: { shop: shop }, serviceTime: 2s";
    expectMetrics({ dns, users, until: "3s" }, { lookups: 1, "operations-ok": 10_000 });
  });

  it("counts the lookup toward the attempt's timeout", () => {
    const dns = "records: { shop: shop }, serviceTime: 500ms";
    const faults = "{ at: 0s, reconfigure: shop, to: { serviceTime: 500ms } }";
    expectMetrics({ dns, faults, until: "2.95s" }, { "operations-fail": 1, "operations-ok": 1 });
  });

  it("tries the next replica of the registry after a timeout", () => {
    const dns = "records: { shop: shop }, ttl: 1h, replicas: 2";
    const discovery = "{ registry: dns, timeout: 100ms }";
    expectMetrics({ dns, discovery, faults: "{ at: 0s, crash: dns1 }" }, { lookups: 2, "latency max": 104 });
  });

  it("is kept by each replica of a service, until it restarts", () => {
    const others =
      "web: { serviceTime: 0, calls: [shop, { to: shop, policy: { timeout: 1s } }], discovery: dns }";
    const users = "calls: web, rate: 1/s, arrivals: constant, policy: {}";
    const setup = { others, users, discovery: "", dns: "records: { shop: shop }, ttl: 1h" };
    expectMetrics(
      { ...setup, faults: "{ at: 5.2s, crash: web, for: 100ms }" },
      { lookups: 2, "requests-served of shop": 120 },
    );
  });
});

describe("an unavailable registry", () => {
  const faults = "{ at: 5s, crash: dns }";
  const withStale = (options: string): string =>
    `{ registry: dns, timeout: 200ms, serveStale: { ${options} } }`;

  it("fails the requests once the answer has expired", () => {
    const discovery = "{ registry: dns, timeout: 200ms }";
    expectMetrics({ discovery, faults }, { "operations-ok": 11, "lookups-failed": 49, lookups: 99 });
  });

  it("is retried only after the recheck interval with serve-stale", () => {
    expectMetrics(
      { discovery: withStale("responseTimeout: 50ms"), faults },
      { "operations-ok": 60, "stale-answers": 49, "lookups-failed": 2, "latency max": 52 },
    );
  });

  it("is hidden only for maxStale", () => {
    expectMetrics({ discovery: withStale("maxStale: 20s"), faults }, { "operations-ok": 31 });
  });

  it("drops the lookups that exceed its queue", () => {
    const dns = "records: { shop: shop }, serviceTime: 1s, queueSize: 3";
    const script = Array.from({ length: 10 }, (_, i) => `{ at: 1s, client: users${i + 1}, read: x }`);
    const users = `calls: shop, count: 10, script: [${script.join()}], policy: { timeout: 10s }`;
    expectMetrics(
      { dns, users, discovery: "{ registry: dns, maxAttempts: 1 }" },
      { "operations-ok": 4, "lookups-failed": 6 },
    );
  });
});

describe("a caching registry", () => {
  // The caller's `maxTtl` makes it ask at 1 s and 9 s. The cache's answer from 1 s expires at 11 s.
  it.each([
    [false, 11],
    [true, 16],
  ])("with resetTtl: %s, extends an outdated answer until %i s", (resetTtl, served) => {
    const others = `${STANDBY}, local: { program: registry, discovery: dns, resetTtl: ${resetTtl} }`;
    const faults = REPOINT.replace("15.5s", "2s");
    expectMetrics(
      { others, faults, discovery: "{ registry: local, maxTtl: 7.5s }" },
      { "requests-served of shop": served },
    );
  });

  it("returns an expired answer with a TTL of 30 s", () => {
    // The caller asks at 1 s, and gets expired answers at 12 s and 43 s.
    const upstream = "{ registry: dns, serveStale: { responseTimeout: 0 } }";
    const others = `local: { program: registry, discovery: ${upstream} }`;
    expectMetrics(
      { others, discovery: "local", faults: "{ at: 5s, crash: dns }" },
      { "requests of local to 42.5s": 2, "requests of local to 43.5s": 3, "operations-ok": 60 },
    );
  });

  it("reports a failure of its upstream before the caller's timeout", () => {
    const others = "local: { program: registry, discovery: { registry: dns, timeout: 100ms } }";
    const setup = { others, discovery: "local", faults: "{ at: 0s, crash: dns }", until: "1.5s" };
    expectMetrics(setup, {
      "lookups-failed": 3,
      "lookups-failed of local": 2,
      "operations-fail": 1,
    });
  });
});

describe("validation", () => {
  const DB = "db: { program: raft, nodes: 3 }";

  it.each<[string, Setup]>([
    ["requires `records` or `discovery`", { dns: "ttl: 1s" }],
    ["`resetTtl` does not apply", { dns: "records: { shop: shop }, resetTtl: true" }],
    ["`minTtl` must be at most `maxTtl`", { discovery: "{ registry: dns, minTtl: 2s, maxTtl: 1s }" }],
    ['unknown registry "shop"', { discovery: "{ registry: shop }" }],
    ['the registry "dns" is unused', { discovery: "" }],
    ["has no record for it", { dns: "records: {}" }],
    ['unknown system "stanby"', { dns: "records: { shop: stanby }" }],
    ['unknown node of "shop"', { dns: "records: { shop: [shop2] }" }],
    ["never reach a registry with `records`", { dns: "discovery: dns" }],
    ["must have the same names", { faults: "{ at: 1s, reconfigure: dns, to: { records: {} } }" }],
    ['cannot have the node "shop1" as their target', { users: "calls: shop, rate: 1/s, target: shop1" }],
    ["they do not share their data", { others: DB, dns: "records: { shop: db }" }],
    ["must reach the same stores", { shop: "calls: db", others: `${DB}, ${STANDBY}`, faults: REPOINT }],
    [
      "their endpoints differ",
      { others: "standby: { endpoints: { a: { serviceTime: 1ms } } }", faults: REPOINT },
    ],
    [
      "only caches answers",
      {
        others: "local: { program: registry, discovery: dns }",
        discovery: "local",
        faults: "{ at: 1s, reconfigure: local, to: { ttl: 1s } }",
      },
    ],
  ])("reports: %s", (message, setup) => {
    const parsed = parseScenario(textOf(setup), "t.yaml");
    expect(parsed.ok ? "" : parsed.error.map((error) => formatInputError(error)).join("\n")).toContain(
      message,
    );
  });

  it("accepts a standby in front of the same store, without a warning", () => {
    const faults = `${REPOINT}, { at: 20s, partition: [[users], [dns]], for: 1s }, { at: 30s, crash: standby, for: 1s }`;
    const scenario = open(textOf({ shop: "calls: db", others: `${DB}, standby: { calls: db }`, faults }));
    expect(warningsOf(scenario).filter((warning) => /dns|standby/.test(JSON.stringify(warning)))).toEqual([]);
  });

  it("lists discovery as omitted from a capacity estimate", () => {
    expect(estimateCapacity(open(textOf({}))).omitted).toContain("clients.users.discovery");
  });
});
