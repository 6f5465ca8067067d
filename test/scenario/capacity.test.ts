import { expect, it } from "vitest";
import {
  createRun,
  describeCapacity,
  estimateCapacity,
  withSimulatedValues,
  type CapacityEstimate,
} from "../../src/scenario/index.ts";
import { open, resultOf } from "./open.ts";

const textOf = (services: string, clients: string, rest = ""): string =>
  `lightcone: 2\ntitle: T\nservices: { ${services} }\nclients: { ${clients} }\nnetwork: { latency: 1ms }\nrun: { until: 20s }\n${rest}`;

const estimateOf = (services: string, clients: string): CapacityEstimate =>
  estimateCapacity(open(textOf(services, clients)));

/** Returns the utilization bounds by system and resource, in percent. */
const percentsOf = ({ resources }: CapacityEstimate): Record<string, string | undefined> =>
  Object.fromEntries(
    resources.map(({ system, resource = "", utilization }) => [
      `${system} ${resource}`.trim(),
      utilization && Array.from(new Set(utilization.map((one) => Math.round(one * 1000) / 10))).join(".."),
    ]),
  );

const DB = "db: { replicas: 2, concurrency: 2, serviceTime: constant(20ms) }";

it("counts the reserve pool of a pooler", () => {
  const pooler = "p: { program: pooler, calls: db, poolSize: 3, reservePoolSize: 1 }";
  // Each of 100 requests per second holds one of 4 connections for 22 ms.
  expect(percentsOf(estimateOf(`${pooler}, ${DB}`, "u: { calls: p, rate: 100/s }"))["p connections"]).toBe(
    "55",
  );
});

it("counts the time that slots and connections are held during calls", () => {
  const estimate = estimateOf(
    `lb: { program: load-balancer, calls: api, connections: 10, rateLimit: 500/s }, api: { concurrency: 10, cores: 1, serviceTime: 3ms, calls: [db, { to: db, probability: 50% }] }, ${DB}`,
    "u: { calls: lb, rate: 100/s }",
  );
  // A request holds a slot of api for 3 ms + 1.5 × 22 ms, and a connection for 2 ms more.
  expect(percentsOf(estimate)).toEqual({
    "lb connections": "38",
    "lb rateLimit": "20",
    "api cores": "30",
    "api concurrency": "36",
    "db concurrency": "75",
  });
  expect(estimate.bottleneck).toMatchObject({
    system: "db",
    load: [expect.closeTo(150), expect.closeTo(150)],
  });
});

it("follows endpoints, batches, pools and parallel branches", () => {
  const api = `api: { concurrency: 10, pools: { conn: 2 }, endpoints: {
    list: { call: db.get, repeat: 10, batch: 4, pool: conn }, buy: { parallel: [{ serviceTime: 5ms }, { serviceTime: 30ms }] } } }`;
  const db = "db: { concurrency: 1, endpoints: { get: { serviceTime: 1ms, serviceTimePerItem: 2ms } } }";
  // Three batches take 3 × 1 ms + 10 × 2 ms at db, and 6 ms in the network.
  expect(
    percentsOf(estimateOf(`${api}, ${db}`, "u: { calls: api, rate: 40/s, mix: { list: 1, buy: 3 } }")),
  ).toEqual({
    "api pool conn": "14.5",
    "api concurrency": "11.9",
    "db concurrency": "23",
  });
});

it("gives a range behind a cache, and names no bottleneck if that depends on the hit ratio", () => {
  const estimate = estimateOf(
    `api: { blocking: false, serviceTime: 4ms, calls: cache }, cache: { program: cache, calls: db }, ${DB}`,
    "u: { calls: api, rate: 100/s, mix: { read: 9, write: 1 } }",
  );
  expect(percentsOf(estimate)).toEqual({
    "api concurrency": "40",
    cache: undefined,
    "db concurrency": "5..50",
  });
  expect(estimate.bottleneck).toBeUndefined();
});

it.each([
  ["program: queue, consumer: db, prefetch: 1", "q prefetch", "110"],
  ["program: stream, partitions: 4, consumerGroups: { g: { consumer: db } }", "q partitions of g", "55"],
])("limits deliveries in flight, for which producers do not wait: %s", (broker, resource, percent) => {
  const services = `api: { concurrency: 1, serviceTime: 1ms, calls: q }, q: { ${broker} }, ${DB}`;
  expect(percentsOf(estimateOf(services, "u: { calls: api, rate: 100/s, mix: { write: 1 } }"))).toEqual({
    "api concurrency": "30",
    [resource]: percent,
    "db concurrency": "50",
  });
});

it.each([
  [5, "25"],
  [500, "100"],
])("bounds the load of %d closed-loop clients by their think time and by the capacity", (count, percent) => {
  expect(percentsOf(estimateOf(DB, `u: { calls: db, count: ${count}, thinkTime: 78ms }`))).toEqual({
    "db concurrency": percent,
  });
});

it("slows down only the closed-loop groups that use the saturated resource", () => {
  const estimate = estimateOf(
    "x: { serviceTime: 10ms }, y: { serviceTime: 10ms }",
    "a: { calls: x, count: 1000, thinkTime: 1s }, b: { calls: y, count: 80, thinkTime: 988ms }",
  );
  expect(percentsOf(estimate)).toEqual({ "x concurrency": "100", "y concurrency": "80" });
});

it.each([
  ["rateLimit: 100/s", "1000"],
  ["maxInFlight: 5", "1000"],
  ["queueSize: 5", "1000"],
  ["queueSize: 5000", "100"],
])("slows closed-loop clients down only if %s cannot reject them", (limit, percent) => {
  const estimate = estimateOf(
    `x: { serviceTime: 10ms, ${limit} }`,
    "a: { calls: x, count: 1000, thinkTime: 988ms }",
  );
  expect(percentsOf(estimate)["x concurrency"]).toBe(percent);
});

it.each([
  ["program: load-balancer, routes: [{ to: fast, mirror: slow }]", false],
  ["program: queue, consumer: slow", false],
  ["program: stream, consumerGroups: { g: { consumer: slow } }", false],
  ["program: queue, consumer: slow, maxLength: 5", false],
  ["program: queue, consumer: slow, maxLength: 5, overflow: block", true],
  ["program: cache, calls: slow, writePolicy: write-behind", false],
])("slows closed-loop clients down only for work that they wait for: %s", (front, isSlowed) => {
  const { resources } = simulated(
    `front: { ${front} }, slow: { serviceTime: 100ms }${front.includes("fast") ? ", fast: { serviceTime: 1ms }" : ""}`,
    "u: { calls: front, count: 5, thinkTime: 98ms, keys: 1000, mix: { write: 1 } }",
  );
  const { load, simulated: measured } = resources.find(({ system }) => system === "front")!;
  expect(load[1] / (isSlowed ? 10 : 50)).toBeCloseTo(1, 1);
  expect(measured!.load / load[1]).toBeCloseTo(1, 0);
});

it("counts the copies of a closed-loop group at a dependency that it also waits for", () => {
  const app = "{ serviceTime: 1ms, concurrency: 1000, calls: db }";
  const { resources } = estimateOf(
    `gw: { program: load-balancer, routes: [{ to: a, mirror: b }] }, a: ${app}, b: ${app}, db: { serviceTime: 10ms }`,
    "u: { calls: gw, count: 20, thinkTime: 10ms }",
  );
  expect(resources.find(({ system }) => system === "gw")!.load[1]).toBeCloseTo(50);
});

it.each([
  // Six requests fit on each replica, and ten are in flight.
  ["", "memory", 10 / 6],
  [", maxInFlight: 6", "maxInFlight", 10 / 6],
])("limits the requests in flight to those that fit in memory%s", (limit, resource, utilization) => {
  const { bottleneck, omitted } = estimateOf(
    `x: { replicas: 2, concurrency: 100, serviceTime: 1s, memory: { limit: 512MiB, base: 200MiB, perRequest: 50MiB }${limit} }`,
    "u: { calls: x, rate: 20/s }",
  );
  expect(bottleneck).toMatchObject({
    resource,
    utilization: [expect.closeTo(utilization), expect.closeTo(utilization)],
  });
  expect(omitted.some((one) => one.includes("OOM"))).toBe(resource === "memory");
});

it("uses all partitions of each shard of a stream", () => {
  const { resources } = simulated(
    `s: { program: stream, partitions: 2, consumerGroups: { g: { consumer: work } }, shards: { count: 2 } }, work: { concurrency: 10, serviceTime: 100ms }`,
    "u: { calls: s, rate: 100/s, keys: 10000, mix: { write: 1 } }",
  );
  const rows = resources.filter(({ resource }) => resource === "partitions of g");
  expect(rows.map((one) => one.simulated!.utilization! > 0.9)).toEqual([true, true]);
});

it("ignores the part of a load profile after the end of the run", () => {
  const estimate = estimateOf(DB, "u: { calls: db, rate: [[0s, 0/s], [40s, 200/s]] }");
  expect(percentsOf(estimate)).toEqual({ "db concurrency": "50" });
});

it("leaves out a group that starts after the end of the run", () => {
  const estimate = estimateOf(
    DB,
    "u: { calls: db, rate: 100/s }, late: { calls: db, rate: 500/s, from: 30s }",
  );
  expect(percentsOf(estimate)).toEqual({ "db concurrency": "50" });
});

it("lists the settings that it does not account for", () => {
  const services =
    "api: { contention: { halfSpeedAt: 4 }, calls: store }, store: { program: chain, nodes: 3 }";
  expect(estimateOf(services, "u: { calls: api, rate: 10/s }").omitted).toEqual([
    "services.api.contention",
    "the latency and capacity of store",
  ]);
});

it("says that it leaves out a change of the load", () => {
  const text = textOf(DB, "u: { calls: db, rate: 10/s }", "faults: [{ at: 1s, load: u, to: 90/s }]");
  expect(estimateCapacity(open(text)).omitted).toEqual(["faults[0].load"]);
});

it("agrees with a run in which no request waits", () => {
  const services = `api: { concurrency: 20, serviceTime: constant(3ms), calls: [db, [db, db]] }, db: { concurrency: 20, serviceTime: constant(20ms) }`;
  const text = textOf(
    services,
    "u: { calls: api, rate: 100/s, arrivals: constant }",
    "metrics: [utilization of api, utilization of db]",
  );
  const { metrics } = resultOf(open(text));
  for (const { system, utilization } of estimateCapacity(open(text)).resources)
    expect(metrics[`utilization of ${system}`]).toBeCloseTo(utilization![0], 2);
});

it("names the only resource behind a cache, with the demand of the requests that reach it", () => {
  expect(
    estimateOf(
      `cache: { program: cache, calls: db }, ${DB}`,
      "u: { calls: cache, rate: 100/s, mix: { read: 1 } }",
    ).bottleneck,
  ).toMatchObject({
    system: "db",
    demandUs: [expect.closeTo(20_000), expect.closeTo(20_000)],
    utilization: [0, expect.closeTo(0.5)],
  });
});

/** Runs a scenario, and returns its estimates with the simulated values. */
function simulated(services: string, clients: string): CapacityEstimate {
  const scenario = open(textOf(services, clients));
  const run = createRun(scenario, { recordsCalls: true });
  return withSimulatedValues(estimateCapacity(scenario), run.cluster, run.advance() === "done");
}

it("does not divide the deliveries to a scaled consumer by its initial replicas", () => {
  const { resources } = simulated(
    "q: { program: queue, consumer: w }, w: { maxReplicas: 8, concurrency: 1, serviceTime: 100ms, autoscale: { target: 30%, interval: 1s } }",
    "users: { calls: q, rate: 40/s, mix: { write: 1 } }",
  );
  expect(Object.keys(resources.find(({ resource }) => resource === "prefetch")!.simulated!)).toEqual([
    "load",
  ]);
});

it("does not divide by the initial replicas if some were removed and their nodes were used again", () => {
  const scenario = open(`lightcone: 2
title: T
services: { s: { replicas: 4, maxReplicas: 4, serviceTime: constant(100ms), concurrency: 100, maxInFlight: 10 } }
clients: { users: { calls: s, rate: 100/s, arrivals: constant } }
faults: [{ at: 1s, scale: s, to: 2 }, { at: 9s, scale: s, to: 4 }]
run: { until: 10s }`);
  const run = createRun(scenario, { recordsCalls: true });
  const { resources } = withSimulatedValues(
    estimateCapacity(scenario),
    run.cluster,
    run.advance() === "done",
  );
  // 10 requests are in flight at a mean of 2.4 replicas, which is 42% of the limit and not 25%.
  expect(resources.find(({ resource }) => resource === "maxInFlight")!.simulated).not.toHaveProperty(
    "utilization",
  );
});

const STEADY = "rate: 20/s, arrivals: constant, keys: 1000";
const RAFT =
  "program: raft, nodes: 3, cpuPerEvent: 1ms, options: { initialLeader: s1, heartbeatInterval: 30s, electionTimeout: 60s..90s";

const PAXOS = RAFT.replace("raft", "multi-paxos");
const PRIMARY =
  "program: primary-backup, nodes: 3, cpuPerEvent: 1ms, options: { heartbeatInterval: 30s, failoverTimeout: 60s";

// At 20 requests per second, each event per request adds 2%.
it.each([
  ["s: { program: single-node, nodes: 2, cpuPerEvent: 1ms }", "read", "2"],
  ["s: { program: single-node, nodes: 1, cpuPerEvent: 1ms, disk: { fsyncLatency: 2ms } }", "write", "2..4"],
  [`s: { ${RAFT} } }`, "write", "6..8"],
  [`s: { ${RAFT} } }`, "read", "2..6"],
  [`s: { ${RAFT}, reads: log } }`, "read", "6..8"],
  [`s: { ${PAXOS} } }`, "read", "8"],
  [`s: { ${PRIMARY} } }`, "write", "6..8"],
  [`s: { ${PRIMARY} } }`, "read", "2..6"],
  [`s: { ${PRIMARY}, mode: async } }`, "read", "2"],
  ["s: { program: abd, nodes: 3, cpuPerEvent: 1ms }", "write", "8"],
  ["s: { program: quorum, nodes: 5, cpuPerEvent: 1ms }", "read", "2.3"],
  ["s: { program: quorum, nodes: 5, cpuPerEvent: 1ms }", "write", "2.3..3.5"],
  [`s: { replicas: 2, cpuPerEvent: 1ms, serviceTime: constant(5ms), calls: [db, db] }, ${DB}`, "read", "4"],
  [`s: { program: load-balancer, cpuPerEvent: 1ms, calls: db }, ${DB}`, "read", "4"],
  [`s: { program: cache, cpuPerEvent: 1ms, serviceTime: 1ms, calls: db }, ${DB}`, "write", "6"],
])("counts the events that cost cpuPerEvent: %s, %s", (services, f, percent) => {
  const estimate = simulated(services, `u: { calls: s, ${STEADY}, mix: { ${f}: 1 } }`);
  expect(percentsOf(estimate)["s cpuPerEvent"]).toBe(percent);
  // At this load, no requests share a batch.
  const cpu = estimate.resources.find(({ resource }) => resource === "cpuPerEvent")!;
  expect(cpu.simulated!.utilization).toBeCloseTo(cpu.utilization![1], 2);
});

it.each(["abd", "multi-paxos"])("limits the throughput of %s to one request per fsync", (program) => {
  const { bottleneck } = simulated(
    `s: { program: ${program}, nodes: 3, disk: { fsyncLatency: 10ms } }`,
    "u: { calls: s, count: 6, thinkTime: 1ms, keys: 1000, mix: { read: 1, write: 1 } }",
  );
  expect(bottleneck).toMatchObject({ resource: "disk", load: [expect.closeTo(100), expect.closeTo(100)] });
  expect(bottleneck!.simulated!.load / 100).toBeCloseTo(1, 1);
});

// The mean of min(latency, 100 ms), including 2 ms in the network.
it.each([
  ["1s", 100],
  ["exponential(100ms)", 2 + 100 * (1 - Math.exp(-0.98))],
  ["uniform(48ms, 148ms)", 87.5],
  ["percentiles(p0=48ms, p50=98ms, p100=148ms)", 87.5],
  ["mix(99% 8ms, 1% 5s)", 10.9],
  ["pareto(10ms, 1)", 12 + 10 * Math.log(9.8)],
])("bounds the time for which a call of %s with a timeout holds a slot", (time, expectedMs) => {
  const { resources, omitted } = estimateOf(
    `api: { serviceTime: 0, calls: db, policy: { timeout: 100ms } }, db: { serviceTime: "${time}" }`,
    "u: { calls: api, rate: 1/s }",
  );
  const [lowUs, highUs] = resources[0]!.demandUs!;
  expect(lowUs).toBeLessThanOrEqual(expectedMs * 1e3);
  expect(highUs).toBeGreaterThanOrEqual(expectedMs * 1e3);
  expect(highUs).toBeLessThanOrEqual(100_000);
  expect(omitted).toEqual(["the retries and failures after calls from api to db time out"]);
});

it.each([
  ["get: [{ call: db }]", "api", 150],
  ["get: [{ call: db }]", "mid", 150],
  ["read: [{ call: db }], write: [{ serviceTime: 1ms }]", "api", 150],
])("finds the endpoint among %s for a call to %s that names none", (endpoints, callee, percent) => {
  const estimate = estimateOf(
    `api: { concurrency: 99, calls: mid }, mid: { concurrency: 99, endpoints: { ${endpoints} } }, ${DB}`,
    `u: { calls: ${callee}, rate: 300/s, mix: { read: 1 } }`,
  );
  expect(percentsOf(estimate)["db concurrency"]).toBe(String(percent));
});

it.each([
  ["until: 10s", "25"],
  ["from: 18s", "100"],
])("uses only the part of a load profile with %s", (span, percent) => {
  const rate = "[[0s, 50/s], [10s, 50/s], [12s, 1000/s], [18s, 200/s]]";
  expect(percentsOf(estimateOf(DB, `u: { calls: db, rate: ${rate}, ${span} }`))["db concurrency"]).toBe(
    percent,
  );
});

it("lists the network settings that it does not include", () => {
  const text = textOf(DB, "u: { calls: db, rate: 1/s }").replace(
    "latency: 1ms",
    "bandwidth: 1kB/s, fifo: true",
  );
  expect(estimateCapacity(open(text)).omitted).toEqual(["network.fifo", "network.bandwidth"]);
});

it("notes the timeouts that any of several parallel branches can cause", () => {
  const { omitted } = estimateOf(
    "api: { calls: mid.get, policy: { timeout: 100ms } }, mid: { endpoints: { get: { parallel: [{ serviceTime: 60ms }, { serviceTime: exponential(58ms) }] } } }",
    "u: { calls: api, rate: 1/s }",
  );
  expect(omitted).toEqual(["the retries and failures after calls from api to mid time out"]);
});

it("applies each endpoint's own timeout, and the default policy to the others", () => {
  const services =
    "api: { endpoints: { a: { call: db, policy: { timeout: 100ms } }, b: { call: db } } }, db: { serviceTime: 1s }";
  const demandOf = (endpoint: string) =>
    estimateOf(services, `u: { calls: api.${endpoint}, rate: 1/s }`).resources[0]!.demandUs![0];
  expect([demandOf("a"), demandOf("b")]).toEqual([expect.closeTo(100_000), expect.closeTo(500_000)]);
});

it.each(["rate: 5/s", "count: 5, thinkTime: 1s, policy: {}"])(
  "has no utilization for an infinite mean: %s",
  (load) => {
    const estimate = estimateOf('s: { serviceTime: "pareto(1ms, 1)" }', `u: { calls: s, ${load} }`);
    expect(estimate.bottleneck).toBeUndefined();
    expect(estimate.resources[0]).toMatchObject({ load: [expect.any(Number), expect.closeTo(5)] });
    const text = describeCapacity(estimate);
    expect(text.rows[0]!.utilization).toBe("unknown");
    expect(JSON.stringify(text)).not.toMatch(/Infinity|NaN/);
  },
);

it("gives the inverse of its rate as the demand of a rate limit", () => {
  const services = `lb: { program: load-balancer, calls: db, rateLimit: 500/s }, ${DB}`;
  expect(describeCapacity(estimateOf(services, "u: { calls: lb, rate: 100/s }")).rows[0]).toMatchObject({
    demand: "2",
    utilization: "20%",
  });
});

it("gives a range from the fastest to the slowest replica", () => {
  const services = "s: { program: single-node, nodes: 2, cpuPerEvent: { s1: 3ms, s2: 1ms } }";
  expect(percentsOf(estimateOf(services, `u: { calls: s, ${STEADY}, mix: { read: 1 } }`))).toEqual({
    "s cpuPerEvent": "2..6",
  });
});

it.each(["cpuPerEvent: 1ms", "disk: { fsyncLatency: 1ms }"])(
  "names no bottleneck if a store with %s has no estimate",
  (limit) => {
    const services = `api: { calls: store }, store: { program: chain, nodes: 3, ${limit} }`;
    const estimate = estimateOf(services, "u: { calls: api, rate: 10/s }");
    expect(estimate.bottleneck).toBeUndefined();
    expect(describeCapacity(estimate).notes.join()).toContain('the program "chain" has no model');
    expect(describeCapacity(estimate).rows.map(({ utilization }) => utilization)).toEqual([
      expect.stringMatching(/^~ /),
      "unknown",
    ]);
  },
);

it.each([
  ["", []],
  [", queueSize: 0", ["the time that callers save when db rejects requests"]],
  [", rateLimit: { rate: 20/s, burst: 100 }", ["the time that callers save when db rejects requests"]],
])("marks the estimate for a caller of an overloaded service%s", (limit, omitted) => {
  const services = `api: { concurrency: 10, serviceTime: 1ms, calls: db, policy: {} }, db: { concurrency: 2, serviceTime: 100ms${limit} }`;
  const estimate = estimateOf(services, "u: { calls: api, rate: 200/s, policy: {} }");
  expect(estimate.omitted).toEqual(omitted);
  expect(describeCapacity(estimate).rows[0]).toMatchObject({ utilization: "~ 206%", headroom: "~ -51%" });
});

it.each([
  `{ parallel: [${Array(5).fill("{ serviceTime: exponential(20ms) }").join(", ")}] }`,
  "{ serviceTime: exponential(20ms), repeat: 5, concurrency: 5 }",
])("covers the mean of the slowest parallel step in %s", (step) => {
  const { resources } = estimateOf(
    `s: { concurrency: 10, endpoints: { e: ${step} } }`,
    "u: { calls: s, rate: 250/s }",
  );
  // The slowest of five takes 20 ms × (1 + 1/2 + 1/3 + 1/4 + 1/5) = 45.7 ms on average.
  expect(resources[0]!.demandUs).toEqual([20_000, 60_000]);
});

it("states that it omits an uneven assignment of partitions", () => {
  const omittedWith = (partitions: number): readonly string[] =>
    estimateOf(
      `q: { program: stream, partitions: ${partitions}, consumerGroups: { g: { consumer: db } } }, ${DB}`,
      "u: { calls: q, rate: 10/s, keys: 1000, mix: { write: 1 } }",
    ).omitted;
  expect([omittedWith(4), omittedWith(3)]).toEqual([[], [expect.stringContaining("do not divide evenly")]]);
});

it.each([
  ["keys: 1", true],
  ["keys: 1000, keyDistribution: zipf(1)", true],
  ["keys: 1000", false],
])("with %s, states that keys load the partitions of a stream unevenly: %s", (keys, isStated) => {
  const { omitted } = estimateOf(
    `q: { program: stream, partitions: 4, consumerGroups: { g: { consumer: db } } }, ${DB}`,
    `u: { calls: q, rate: 10/s, ${keys}, mix: { write: 1 } }`,
  );
  expect(omitted).toEqual(isStated ? [expect.stringContaining("the keys load them unevenly")] : []);
});

it("states that it omits the requests that a load balancer sends to spares", () => {
  const services =
    "lb: { program: load-balancer, calls: a }, a: { replicas: 4, initiallyDown: 2, serviceTime: 1ms }";
  expect(estimateOf(services, "u: { calls: lb, rate: 10/s }").omitted).toEqual([
    "the requests to the replicas of a that start down",
  ]);
});

it("states that it omits bursts, hedges and competition between closed loops", () => {
  const omittedOf = (api: string, clients: string): readonly string[] =>
    estimateOf(`api: { serviceTime: 10ms${api} }`, clients).omitted;
  const steady = "u: { calls: api, rate: 10/s }";
  expect(omittedOf(", rateLimit: { rate: 200/s, burst: 1 }", steady)).toEqual([
    expect.stringContaining("rejection of short bursts"),
  ]);
  expect(omittedOf(", rateLimit: { rate: 200/s, burst: 200 }", steady)).toEqual([]);
  expect(omittedOf("", "u: { calls: api, rate: 10/s, policy: { hedging: { delay: 5ms } } }")).toEqual([
    "the hedged calls from u to api",
  ]);
  expect(
    omittedOf("", "a: { calls: api, count: 5, thinkTime: 1ms }, b: { calls: api, count: 5, thinkTime: 9ms }"),
  ).toEqual(["how closed-loop groups divide the saturated concurrency of api"]);
});

it("measures the resources of services, load balancers and brokers in a run", () => {
  const { resources } = simulated(
    `lb: { program: load-balancer, calls: api, rateLimit: 100/s },
    api: { concurrency: 10, cores: 2, maxInFlight: 20, pools: { conn: 4 }, endpoints: { buy: [{ serviceTime: constant(9ms) }, { call: q.write, pool: conn }, log.write] } },
    q: { program: queue, consumer: db, prefetch: 2 }, log: { program: stream, partitions: 8, consumerGroups: { g: { consumer: db, maxPollRecords: 1 } } },
    db: { concurrency: 50, serviceTime: constant(20ms) }`,
    "u: { calls: lb.buy, rate: 23/s, arrivals: constant, keys: 1000 }",
  );
  expect(resources.length).toBe(8);
  for (const { resource, utilization, simulated: measured } of resources)
    expect(measured!.utilization! / utilization![0], resource).toBeCloseTo(1, 1);
});

it("follows a chain of 1,000 services", () => {
  const services = Array.from(
    { length: 1000 },
    (_, index) =>
      `s${index}x: { blocking: false, serviceTime: ${index === 700 ? 2 : 1}ms${index < 999 ? `, calls: s${index + 1}x` : ""} }`,
  );
  expect(estimateOf(services.join(", "), "u: { calls: s0x, rate: 100/s }").bottleneck).toMatchObject({
    system: "s700x",
    utilization: [expect.closeTo(0.2), expect.closeTo(0.2)],
  });
});

it("counts only the exclusive holders of a lock", () => {
  const estimate = estimateOf(
    `s: { concurrency: 100, locks: { m: {} }, endpoints: { get: { lock: m, lockMode: shared, serviceTime: 50ms }, put: { lock: m, serviceTime: 10ms } } }`,
    "r: { calls: s.get, rate: 100/s }, w: { calls: s.put, rate: 10/s }",
  );
  expect(percentsOf(estimate)["s lock m"]).toBe("10");
  expect(JSON.stringify(estimate)).toContain("waits between shared and exclusive steps");
});

it("does not compare the exclusive time of a lock with the time in which it has any holder", () => {
  const estimate = simulated(
    `s: { concurrency: 100, locks: { m: {}, n: {} }, endpoints: { get: { lock: m, lockMode: shared, serviceTime: 50ms }, put: [{ lock: m, serviceTime: 1ms }, { lock: n, serviceTime: constant(10ms) }] } }`,
    "r: { calls: s.get, rate: 100/s }, w: { calls: s.put, rate: 20/s, arrivals: constant }",
  );
  const { rows, notes } = describeCapacity(estimate);
  const locks = rows.filter(({ resource }) => resource.startsWith("lock"));
  expect(locks.map((row) => [row.resource, row.utilization, row.simulatedUtilization])).toEqual([
    ["lock m", "2%", "–"],
    ["lock n", "20%", "20%"],
  ]);
  expect(notes).toContain(
    "The utilization of s (lock m) counts only exclusive holders. It has no simulated value, because a run also counts shared holders.",
  );
});
