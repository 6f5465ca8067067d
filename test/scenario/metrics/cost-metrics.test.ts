import { describe, expect, it } from "vitest";
import { createRun, warningsOf } from "../../../src/scenario/index.ts";
import { fleetsOf } from "../../../src/scenario/scale/scale-scenario.ts";
import { formatMetric } from "../../../src/session/index.ts";
import { Cluster } from "../../../src/runtime/index.ts";
import { Trace } from "../../../src/kernel/index.ts";
import { open, resultOf } from "../open.ts";

const textOf = (body: string): string => `lightcone: 2\ntitle: T\nchecks: []\nrun: { until: 10s }\n${body}`;

function measure(body: string, metrics: readonly string[], record = "full"): number[] {
  const set = [["metrics", JSON.stringify(metrics)] as const, ["run.record", record] as const];
  const values = resultOf(open(textOf(body), set)).metrics;
  return metrics.map((name) => Number(values[name]!.toPrecision(9)));
}

/** Prices at which the costs of a run of 10 s are its mean replicas, its requests and its bytes across zones. */
const RUNS_PER_MONTH = (730 * 3_600) / 10;
const PER_REPLICA = `prices: { replicaHour: ${1 / 730} }`;
const PER_REQUEST = `prices: { millionRequests: ${1e6 / RUNS_PER_MONTH} }`;
const PER_BYTE = `prices: { crossZoneGB: ${1e9 / RUNS_PER_MONTH} }`;

/** Ten requests from the client `u1`. */
const tenRequests = (calls: string, more = "mix: { read: 1 }"): string =>
  `clients: { u: { calls: ${calls}, rate: 2/s, arrivals: constant, from: 1s, maxOperations: 10, ${more} } }`;
const WRITES = "mix: { write: 1 }";

describe("replica hours", () => {
  it.each([
    ["crashed replicas", "s: { replicas: 3 }", "{ at: 1s, crash: s1 }", 3],
    ["a spare from its start", "s: { replicas: 3, initiallyDown: 2 }", "{ at: 6s, restart: s3 }", 1.4],
    [
      "a scale-up, without the controller",
      "s: { replicas: 2, maxReplicas: 9, startupTime: 1h }",
      "{ at: 5s, scale: s, to: 6 }",
      4,
    ],
    [
      "a scale-down until it has drained",
      "s: { replicas: 4, maxReplicas: 4, preStopDelay: 2s }",
      "{ at: 3s, scale: s, to: 2 }",
      3,
    ],
    [
      "the shards in use, without the router",
      "s: { program: raft, nodes: 3, shards: { count: 2, maxCount: 4 } }",
      "",
      6,
    ],
    ["a load balancer", "s: { program: load-balancer, calls: w }, w: { replicas: 2 }", "", 3],
    [
      "the brokers of a stream",
      "s: { program: stream, replication: { factor: 4 }, consumerGroups: { g: { consumer: w } } }, w: {}",
      "",
      5,
    ],
  ])("include %s", (_, services, fault, replicas) => {
    const body = `${PER_REPLICA}\nservices: { ${services} }\nfaults: [${fault}]\n${tenRequests("s", WRITES)}`;
    expect(measure(body, ["replica-cost"])).toEqual([replicas]);
    expect(measure(body, ["cost"], "metrics")).toEqual([replicas]);
  });
});

it("includes the brokers in the cost of a stream", () => {
  const stream = "s: { program: stream, replication: { factor: 4 }, consumerGroups: { g: { consumer: w } } }";
  const body = `${PER_REPLICA}\nservices: { ${stream}, w: {} }\n${tenRequests("s", WRITES)}`;
  expect(measure(body, ["cost of s"])).toEqual([4]);
});

it.each(["full", "metrics"])("adds up prices by system, with record: %s", (record) => {
  const body = `prices: { replicaHour: { db: 0.5, default: 0.1 }, storageGBMonth: 0.08, millionRequests: { web: 2 } }
services:
  web: { replicas: 2, calls: [db] }
  db: { program: raft, nodes: 3, shards: { count: 2 }, disk: { size: 1.5TB } }
${tenRequests("web")}`;
  const expected = {
    "replica-cost": (2 * 0.1 + 6 * 0.5) * 730,
    "storage-cost": 6 * 1_500 * 0.08,
    // One request per second is 2.628 million per month.
    "request-cost": 5.256,
    "request-cost from 7s": 0,
    "request-cost to 8s": 6.57,
    "cost of db": 2_190 + 720,
    cost: 3_061.256,
    "cost-per-million-requests": 3_061.256 / 2.628,
  };
  expect(measure(body, Object.keys(expected), record)).toEqual(
    Object.values(expected).map((value) => expect.closeTo(value, 4) as number),
  );
});

it("bills retries and every hop, but no health checks", () => {
  const body = `${PER_REQUEST}
services:
  lb: { program: load-balancer, calls: s, healthCheck: { interval: 100ms } }
  s: { errorRate: 100%, serviceTime: 1ms }
${tenRequests("lb", "mix: { read: 1 }, policy: { retry: { maxAttempts: 3, initialBackoff: 1ms } }")}`;
  expect(measure(body, ["cost of lb", "cost of s"])).toEqual([30, 30]);
});

describe("traffic", () => {
  const API =
    "api: { serviceTime: 1ms, endpoints: { get: { serviceTime: 1ms, requestSize: 1kB, responseSize: 9kB }, ping: { serviceTime: 1ms } } }";
  const traffic = (services: string, regions: string, clients: string): number =>
    measure(`${PER_BYTE}\nservices: { ${services} }\nnetwork: { regions: { ${regions} } }\n${clients}`, [
      "cost",
    ])[0]!;
  const GET = "policy: {}";

  // A pooler opens one connection, with a message in each direction.
  it.each([
    ["load-balancer", 0],
    ["pooler", 200],
  ])("has the endpoint's sizes on both sides of a %s", (program, setup) => {
    const services = `p: { program: ${program}, calls: api }, ${API}`;
    expect(traffic(services, "x: [u], y: [p], z: [api]", tenRequests("p.get", GET))).toBe(
      2 * 10 * 10_000 + setup,
    );
    expect(traffic(services, "x: [u], y: [p], z: [api]", tenRequests("p.ping", GET))).toBe(
      2 * 10 * 200 + setup,
    );
  });

  it("has the size of the value in a cache's hits and in its one miss", () => {
    const services =
      "c: { program: cache, calls: db }, db: { program: single-node, nodes: 1, valueSize: 5kB }";
    const clients = tenRequests("c", "mix: { read: 1 }, keys: 1");
    expect(traffic(services, "x: [u], y: [c], z: [db]", clients)).toBe(11 * 5_100);
  });

  it("passes through the router of a sharded store", () => {
    const services = "db: { program: single-node, nodes: 1, valueSize: 5kB, shards: { count: 2 } }";
    expect(traffic(services, "x: [u], y: [db1], z: [db-a, db-b]", tenRequests("db", WRITES))).toBe(
      20 * 5_100,
    );
  });

  it("has a small acknowledgment from a queue", () => {
    const services = "q: { program: queue, consumer: w }, w: { requestSize: 2kB, responseSize: 7kB }";
    expect(traffic(services, "x: [u], y: [q, w]", tenRequests("q", WRITES))).toBe(10 * 2_100);
  });

  it("includes retries, whose errors are small", () => {
    const clients = tenRequests(
      "s",
      "policy: { retry: { maxAttempts: 3, initialBackoff: 1ms } }, mix: { read: 1 }",
    );
    const services = "s: { errorRate: 100%, serviceTime: 1ms, requestSize: 2kB, responseSize: 7kB }";
    expect(traffic(services, "x: [u], y: [s]", clients)).toBe(30 * 2_100);
  });

  it("includes hedges and their responses", () => {
    const clients = tenRequests("s", "policy: { hedging: { delay: 10ms } }, mix: { read: 1 }");
    const services = "s: { replicas: 2, serviceTime: 50ms, requestSize: 2kB, responseSize: 7kB }";
    expect(traffic(services, "x: [u], y: [s]", clients)).toBe(20 * 9_000);
  });

  it.each(["raft", "primary-backup", "chain", "multi-paxos", "multi-leader", "causal", "quorum", "redis"])(
    "includes at least one copy of each write for each other replica of %s",
    (program) => {
      const [small, large] = ["1kB", "2kB"].map((size) =>
        traffic(
          `d: { program: ${program}, nodes: 3, valueSize: ${size} }`,
          "x: [d1], y: [d2], z: [d3]",
          tenRequests("d", WRITES),
        ),
      );
      const copies = (large! - small!) / 1_000 / 10;
      // The first node of a chain is its master, which stores nothing.
      expect(copies).toBeGreaterThanOrEqual(program === "chain" ? 1 : 2);
      expect(copies).toBeLessThanOrEqual(6);
    },
  );

  it("has separate prices between zones and between regions", () => {
    const body = `prices: { crossZoneGB: 1000, crossRegionGB: 5000 }
services: { a: { calls: [b] }, b: { calls: [c], responseSize: 900B }, c: { responseSize: 1900B } }
network: { regions: { eu-1: [a], eu-2: [b], eu: [a, b], us: [c] } }
${tenRequests("a")}`;
    expect(measure(body, ["cost"])[0]).toBeCloseTo(
      (RUNS_PER_MONTH * 10 * (1_000 * 1_000 + 2_000 * 5_000)) / 1e9,
    );
  });

  it.each(["", ", connections: { receiveBuffer: 10kB }"])(
    "takes time on a link with a bandwidth%s",
    (more) => {
      const body = `services: { p: { program: load-balancer, calls: api }, ${API} }
network: { latency: 0, bandwidth: 1MB/s${more} }
${tenRequests("p.get", GET)}`;
      // 10 kB take 10 ms on each of two hops, and the service takes 2 ms.
      expect(measure(body, ["latency p50"])).toEqual([22]);
    },
  );
});

describe("a run with prices", () => {
  const body = `services: { s: { replicas: 2, zones: [a, b], calls: [w] }, w: { replicas: 2, zones: [a, b], responseSize: 5kB } }
clients: { u: { calls: s, rate: 20/s } }`;
  const priced = open(textOf(`${body}\nprices: { millionRequests: 1, crossZoneGB: 1 }\nmetrics: [cost]`));

  it("has the same events as without them", () => {
    expect(resultOf(priced).fingerprint).toBe(resultOf(open(textOf(body))).fingerprint);
  });

  it("keeps its usage in a checkpoint", () => {
    const { cluster, seed } = createRun(priced);
    cluster.run(5e6);
    const checkpoint = cluster.checkpoint();
    cluster.run(Infinity);
    const resumed = Cluster.restore(cluster.spec, seed, checkpoint, new Trace("off"));
    resumed.run(Infinity);
    expect(resumed.recorder.usage!.checkpoint()).toEqual(cluster.recorder.usage!.checkpoint());
  });
});

it.each([
  ["services: { s: {} }\nmetrics: [cost]", "cost requires `prices`"],
  ['services: { s: {} }\nclaims: [{ description: d, expect: "metric(cost) < 1" }]', "cost requires `prices`"],
  ["services: { shop: {} }\nprices: { replicaHour: { shpo: 1 } }", 'did you mean "shop"'],
  ["services: { s: {} }\nprices: { replicaHour: -1 }", "at least 0"],
  ["services: { s: { valueSize: 1kB } }", "`valueSize` applies only to stores"],
  [
    "services: { s: { endpoints: { e: [{ serviceTime: 1ms, requestSize: 1kB }] } } }",
    "applies to a whole endpoint",
  ],
  [
    "cluster: { program: raft }\nnetwork: { regions: { x: [n1, n2], y: [n2, n3] } }\nprices: { crossZoneGB: 1 }",
    'n2 is in "x", "y"',
  ],
])("rejects %j", (body, error) => {
  expect(() => open(textOf(body))).toThrow(error);
});

it("is rejected in a scaled run", () => {
  const body = `${PER_REPLICA}\nservices: { s: { replicas: 500 } }\nclients: { u: { calls: s, rate: 9/s } }\nmetrics: [cost]`;
  expect(JSON.stringify(fleetsOf(open(textOf(body))))).toContain("cost is not known to be");
});

const ZONAL = "replicas: 2, zones: [a, b]";
it.each([
  ["replicaHour: { s: 1 }", "s: { calls: [w] }, w: {}", 'no entry for "w"'],
  ["replicaHour: 1", "s: { program: single-node }", '"s" has 3 nodes by default. All are billed'],
  ["replicaHour: 1", "s: { coldStart: 1s }", "serverless"],
  ["replicaHour: 1", "s: { requestSize: 1kB }", "`services.s.requestSize` has no effect"],
  ["replicaHour: 1", "s: { disk: { size: 1GB } }", "`services.s.disk.size` has no effect"],
  ["storageGBMonth: 1", "s: {}", "`prices.storageGBMonth` has no effect"],
  ["crossZoneGB: 1", `s: { ${ZONAL} }`, "`prices.crossZoneGB` has no effect"],
  [
    "crossRegionGB: 1",
    `s: { ${ZONAL}, calls: [w] }, w: { ${ZONAL} }`,
    "`prices.crossRegionGB` has no effect",
  ],
  ["crossZoneGB: 1", `s: { ${ZONAL}, calls: [w] }, w: { ${ZONAL} }`, 'about 100 bytes for "w"'],
  ["crossZoneGB: 1", `s: { ${ZONAL}, calls: [w] }, w: {}`, 'between "s" and "w" is not billed'],
  [
    "crossZoneGB: 1",
    "s: { program: load-balancer, routes: [{ to: [v, w] }] }, v: { requestSize: 1kB }, w: {}",
    "uses the largest",
  ],
  ["crossZoneGB: 1", "s: { program: certification, valueSize: 1kB }", "only to requests and responses"],
])("warns about %s with %s", (prices, services, warning) => {
  const scenario = open(textOf(`prices: { ${prices} }\nservices: { ${services} }\n${tenRequests("s")}`));
  expect(warningsOf(scenario).join("\n")).toContain(warning);
});

it.each([
  [438, "438.00"],
  [0.3, "0.30"],
  [12_345.678, "12,345.68"],
  [0.00421, "0.0042"],
  [0, "0.00"],
])("prints a cost of %d as %s", (value, text) => {
  expect(formatMetric("cost of db", value)).toBe(text);
});
