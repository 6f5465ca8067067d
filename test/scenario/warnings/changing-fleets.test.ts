/** Warnings about scenarios with standbys, reserved nodes and shards. */
import { expect, it } from "vitest";
import { warningsOf } from "../../../src/scenario/index.ts";
import { open } from "../open.ts";

function warningsFor(services: string, users: string, faults = ""): readonly string[] {
  return warningsOf(
    open(
      `lightcone: 2\ntitle: T\nservices: { ${services} }\nclients: { users: { ${users} } }\nfaults: [${faults}]\nrun: { until: 10s }`,
    ),
  );
}

const DNS = "dns: { program: registry, records: { shop: shop }, ttl: 1s }";
const FAILOVER = "{ at: 5s, reconfigure: dns, to: { records: { shop: standby } } }";

it.each([
  // Each hop adds a round trip of 2 ms.
  ["", "calls: shop, discovery: dns", "1502ms"],
  ["api: { serviceTime: 0, calls: shop, discovery: dns },", "calls: api", "1504ms"],
])("bounds the latency by the fastest standby of { %s %s }", (api, users, bound) => {
  const warnings = (time: string): readonly string[] =>
    warningsFor(
      `${api} shop: { serviceTime: constant(2s) }, standby: { serviceTime: constant(${time}) }, ${DNS}`,
      `${users}, rate: 1/s, policy: { timeout: 1s }`,
      FAILOVER,
    );
  expect(warnings("10ms")).toEqual([]);
  expect(warnings("1500ms")).toEqual([expect.stringContaining(`no response can arrive before ${bound}`)]);
});

it("reports a setting of clients only if it has no effect at their standby either", () => {
  const settings = (standby: string): (string | undefined)[] =>
    warningsFor(
      `shop: {}, standby: { ${standby} }, ${DNS}`,
      "calls: shop, discovery: dns, rate: 1/s, target: sticky, priority: 1, policy: {}",
      `${FAILOVER}, { at: 1s, reconfigure: users, to: { policy: { timeout: 1s, propagateCancellation: true } } }`,
    )
      .map((warning) => warning.split("`")[1])
      .filter((path) => !path!.startsWith("services"));
  expect(settings("")).toEqual([
    "clients.users.target",
    "clients.users.priority",
    "faults[1].to.policy.propagateCancellation",
  ]);
  expect(settings("replicas: 3, queueDiscipline: priority, cancellable: true")).toEqual([]);
});

it("compares a burst of clients with the limits of the initial replicas", () => {
  const warnings = (replicas: number): readonly string[] =>
    warningsFor(
      `shop: { replicas: ${replicas}, maxReplicas: 10, serviceTime: 10ms, maxInFlight: 5 }`,
      "calls: shop, count: 20, thinkTime: constant(1s)",
    );
  expect(warnings(3)).toEqual([expect.stringContaining("can exceed `services.shop.maxInFlight`")]);
  expect(warnings(4)).toEqual([]);
});

it("warns once about a TTL that all shards share", () => {
  expect(
    warningsFor(
      "db: {}, c: { program: cache, calls: db, ttl: 1h, shards: { count: 3 } }",
      "calls: c, rate: 1/s, keys: 100",
    ),
  ).toEqual([expect.stringContaining('entries of "c" expire after 3600s')]);
});

it.each([
  [
    "by: directory, directory: { k1: b, x: b }",
    "keys: 2",
    "",
    "`services.db.shards.directory`: no request matches k1. The keys in use are x, y.",
  ],
  ["by: directory, directory: { k1: b }", "keys: 4", "", undefined],
  ["by: directory, directory: { k1: b }", "script: [{ at: 1s, client: users1, read: k1 }]", "", undefined],
  ["by: range, ranges: [{ to: k2 }, { from: k2 }]", "keys: 3", "", "no request matches the range to k2."],
  ["by: range, ranges: [{ to: k2 }, { from: k2 }]", "keys: 4", "", undefined],
  [
    "by: directory, directory: { x: a }",
    "keys: 3",
    "{ at: 1s, reshard: db, to: 2, directory: { k1: b } }",
    "`faults[0].directory`: no request matches k1.",
  ],
  [
    "by: directory, shardKey: tenant, directory: { acme: b, users1: a }",
    "count: 1",
    "",
    "no request matches acme. The tenants in use are users1.",
  ],
])("checks the placement { %s } against the clients { %s } %s", (shards, users, faults, expected) => {
  const warnings = warningsFor(
    `db: { shards: { count: 2, ${shards} } }`,
    `calls: db, rate: 1/s, ${users}`,
    faults,
  );
  expect(warnings).toEqual(expected === undefined ? [] : [expect.stringContaining(expected)]);
});

it.each([
  ["replicas: 2", 1],
  ["program: single-node", 0],
])("warns that a queue cannot see the replicas of a sharded service: { %s }", (keys, count) => {
  const services = `jobs: { program: queue, consumer: w }, w: { ${keys}, shards: { count: 2 } }`;
  const warnings = warningsFor(services, "calls: jobs, rate: 1/s, keys: 10, mix: { write: 1 }");
  expect(warnings.filter((one) => one.includes('is the router of "w"'))).toHaveLength(count);
});

it.each([
  // The third probe fails at 10 s.
  ["startupTime: 11s, livenessProbe: { interval: 5s }", /^`services.shop.livenessProbe`: .* after 10s, /],
  ["startupTime: 9s, livenessProbe: { interval: 5s }", /^$/],
  ["startupTime: 11s, livenessProbe: { interval: 5s, initialDelay: 2s }", /^$/],
  ["startupTime: 11s, livenessProbe: { interval: 5s }, startupProbe: {}", /^$/],
  ["startupTime: 11s, startupProbe: { interval: 1s }", /^`services.shop.startupProbe`: .* after 2s, /],
])("compares the deadline of a probe with the startup time in { %s }", (keys, warning) => {
  const warnings = warningsFor(
    `shop: { ${keys} }`,
    "calls: shop, rate: 1/s",
    "{ at: 5s, crash: shop, for: 1s }",
  );
  expect(warnings.filter((one) => one.includes("may never become ready")).join()).toMatch(warning);
});
