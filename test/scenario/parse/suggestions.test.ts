import { expect, it } from "vitest";
import { parseScenario } from "../../../src/scenario/index.ts";

const SOURCE = `lightcone: 2
title: T
services: { shop: { serviceTime: 1ms } }
clients: { p: { calls: shop, rate: 1/s } }
faults: [{ at: 1ms, crash: shop }]
run: { until: 1s }
`;

it.each([
  ["services.shop.workers", "services.shop.concurrency"],
  ["services.shop.concurency", "services.shop.concurrency"],
  ["services.shop.maxQueue", "services.shop.queueSize"],
  ["servces.shp.threads", "services.shop.concurrency"],
  ["services.shop.retries", "services.shop.policy.retry.maxAttempts"],
  ["services.shop.circuitBreaker", "services.shop.policy.circuitBreaker"],
  ["clients.p.policy.retry.maxRetries", "clients.p.policy.retry.maxAttempts"],
  ["clients.p.rps", "clients.p.rate"],
  ["faults[0].crsh", "faults[0].crash"],
  ["services.shop.banana", undefined],
  ["services.warehouse.concurrency", undefined],
])("suggests for the path %s: %s", (path, nearest) => {
  for (const parsed of [
    parseScenario(SOURCE, "t.yaml", { set: [[path, "4"]] }),
    parseScenario(`${SOURCE}params: { x: { path: "${path}" } }`, "t.yaml"),
  ])
    expect(parsed.ok ? [] : parsed.error.map((error) => error.nearest)).toEqual([nearest]);
});

it.each([[{ lightcone: 2 }], [[]], [null], [undefined], [7]])("explains that %j is not text", (source) => {
  expect(parseScenario(source as unknown as string, "t.yaml")).toMatchObject({
    error: [{ problem: expect.stringContaining("expected YAML or JSON text") }],
  });
});

function errorsOf(source: string) {
  const parsed = parseScenario(source, "t.yaml");
  return parsed.ok ? [] : parsed.error;
}

it.each([
  ["tps", "throughput"],
  ["success rate", "availability"],
  ["error rate", "error-rate"],
  ["failure rate", "error-rate"],
  ["p99", "latency p99"],
  ["p99.9", "latency p99.9"],
  ["p95", "latency p95"],
  ["p50", "latency p50"],
  ["p99 latency", "latency p99"],
  ["latency", "latency mean"],
  ["leader-changes", "leaders"],
  ["queue_depth", "queue-length max"],
])("suggests for the metric %s: %s", (name, nearest) => {
  const source = `${SOURCE}metrics: [${name}]\nclaims: [{ description: S, expect: "metric(${name}) > 0" }]`;
  expect(errorsOf(source).map((error) => error.nearest)).toEqual([nearest, nearest]);
});

it.each([
  ["program: load-balancer, calls: shop, strategy: random", "algorithm"],
  ["program: cache, calls: shop, algorithm: lru", "eviction"],
  ["serviceTime: 1ms, rateLimit: { rate: 1/s, strategy: token-bucket }", "algorithm"],
  ["algorithm: raft", "program"],
])("suggests for the unknown key in { %s }: %s", (settings, nearest) => {
  const errors = errorsOf(SOURCE.replace("services: {", `services: { front: { ${settings} },`));
  expect(errors.find(({ found }) => found === "algorithm" || found === "strategy")?.nearest).toBe(nearest);
});

it("suggests slow-node when slow-link names a node", () => {
  const parsed = parseScenario(SOURCE.replace("crash: shop", "slow-link: shop1, factor: 2"), "test.yaml");
  expect(parsed.ok ? "" : parsed.error[0]!.problem).toContain('use "slow-node"');
});

it.each([
  ["program: cache, maxSize: 9", "capacity", "ttl", "algorithm"],
  ["program: cache, backend: shop", "calls", "ttl", "visibilityTimeout"],
  ["program: queue, timeout: 1s", "visibilityTimeout", "prefetch", "eviction"],
])(
  "uses only the keys of the program in { %s }, which lacks a required key",
  (settings, nearest, own, other) => {
    const errors = errorsOf(SOURCE.replace("services: {", `services: { front: { ${settings} },`));
    const error = errors.find(({ problem }) => problem.startsWith("unknown key"))!;
    expect(error.nearest).toBe(nearest);
    expect(error.accepted).toContain(own);
    expect(error.accepted).not.toContain(other);
  },
);

it.each([
  ["lb", expect.arrayContaining(["serviceTime", "rateLimit", "routes", "algorithm"]) as unknown],
  ["c", expect.arrayContaining(["serviceTime", "ttl", "singleFlight"]) as unknown],
  ["p", ["policy"]],
])("lists the settings that a reconfiguration of %s accepts", (target, accepted) => {
  const source = SOURCE.replace("crash: shop", `reconfigure: ${target}, to: { timeout: 5ms }`).replace(
    "services: {",
    "services: { lb: { program: load-balancer, calls: c }, c: { program: cache, calls: shop },",
  );
  expect(errorsOf(source).map((error) => error.accepted)).toEqual([accepted]);
});

it("suggests `keyDistribution` for a distribution in `keys`", () => {
  expect(errorsOf(SOURCE.replace("1/s", "1/s, keys: zipf(1000)"))[0]!.problem).toContain('"keyDistribution"');
});

it.each(["ramp", "{ 0s: 1/s }", "[1/s]", "[{ at: 0s, rate: 1/s }]", "[[0s]]"])(
  "shows the shape of a rate curve for %s",
  (rate) => {
    expect(errorsOf(SOURCE.replace("1/s", rate))[0]!.accepted).toContain("[[0s, 100/s], [60s, 500/s]]");
  },
);

it.each([
  ["1000rps", "1000/s"],
  ["2.5 QPS", "2.5/s"],
  ["[[0s, 1/s], [1s, 20req/s]]", "20/s"],
  ["1/s, mix: { read: 100% }", "100"],
])("suggests a valid replacement in rate: %s", (text, nearest) => {
  const source = SOURCE.replace("1/s", text);
  const errors = errorsOf(source);
  expect(errors.map((error) => error.nearest)).toEqual([nearest]);
  expect(errorsOf(source.replace(JSON.parse(errors[0]!.found!) as string, nearest))).toEqual([]);
});

it("says that a number of retries is one less than maxAttempts", () => {
  expect(errorsOf(SOURCE.replace("1/s", "1/s, policy: { retry: { maxRetries: 2 } }"))).toMatchObject([
    { problem: expect.stringContaining("so add 1"), nearest: "maxAttempts" },
  ]);
});

it.each([`${SOURCE}version: 2`, SOURCE.replace("lightcone", "version")])(
  "suggests `lightcone` for a top-level `version` (%#)",
  (source) => {
    expect(errorsOf(source).find(({ found }) => found === "version")?.nearest).toBe("lightcone");
  },
);

it.each([
  ["{ endpoints: { e: { update: etcd, retry: {} } } }", "s", 'use "maxAttempts" with "write: cas"'],
  ["{ calls: etcd3 }", "s", "call a pooler, such as { program: pooler, calls: etcd, hosts: [etcd3] }"],
  ["{ endpoints: { e: etcd3.read } }", "s", '"etcd3" is a node, but a system is required: write "etcd"'],
  ["{ calls: etcd }", "etcd3", "write { calls: etcd, target: etcd3 }"],
])("suggests the right form for the service %s and clients that call %s", (service, calls, hint) => {
  const parsed = parseScenario(
    `lightcone: 2
title: T
services: { s: ${service}, etcd: { program: raft, nodes: 3 } }
clients: { p: { calls: ${calls}, rate: 1/s } }
run: { until: 1s }`,
    "t.yaml",
  );
  expect(parsed.ok ? "" : parsed.error[0]!.problem).toContain(hint);
});
