/** After a live change and a settling time, a loaded system must behave as it does with that value from the start. */
import { expect, it } from "vitest";
import { valuesOf } from "../../src/base/index.ts";
import { createRun } from "../../src/scenario/index.ts";
import { open } from "../scenario/open.ts";
import { components } from "./components.ts";
import { changeable, formsOf } from "./draw-value.ts";

interface Row {
  /** The services. `$` stands for the setting and its value, which belong to `s` or to the clients. */
  readonly services: string;
  /** The options of the clients `c`. */
  readonly clients: string;
  readonly faults?: string;
  /** Default: the number of successful responses. */
  readonly metric?: string;
  /** Each value of the setting, with the metric's value from 6 s to 10 s, as computed by hand. */
  readonly values: Readonly<Record<string, number>>;
}

const load = (more = "policy: {}", to = "s"): string =>
  `calls: ${to}, rate: 100/s, arrivals: constant, ${more}`;
const READS = load("mix: { read: 1 }, keys: 1, policy: {}");
const writes = (timeout: string): string => load(`mix: { write: 1 }, policy: { timeout: ${timeout} }`);
const db = (ms: number): string => `db: { concurrency: 1000, serviceTime: constant(${ms}ms) }`;
const STORE = "db: { program: single-node, nodes: 1 }";
/** Serves half of the load. */
const OVERLOADED = "concurrency: 1, serviceTime: constant(20ms)";
const LOOKUPS = load("count: 1, discovery: s, policy: { timeout: 1s }", "db");
const MANAGED = `db: { program: primary-backup, nodes: 2, options: { mode: async, failover: managed } },
  s: { program: failover-manager, nodes: 2, options: { manages: db, coordinator: etcd, loopInterval: 100ms, ttl: 1s, retryTimeout: 300ms, $ } },
  etcd: { program: single-node, nodes: 1 }`;
const STREAM = `s: { program: stream, partitions: 1, $, consumerGroups: { g: { consumer: db } } }, ${db(1)}`;

/** The rows, by program and setting. */
const ROWS: Readonly<Record<string, Row>> = {
  "client.policy": {
    services: `s: { serviceTime: constant(1ms), errorRate: 100% }`,
    clients: load("mix: { read: 1 }, $"),
    metric: "requests of s",
    values: {
      "{ retry: { maxAttempts: 1 } }": 400,
      "{ retry: { maxAttempts: 3, initialBackoff: 1ms } }": 1200,
    },
  },
  "service.concurrency": {
    services: "s: { serviceTime: constant(100ms), $ }",
    clients: load(),
    values: { 2: 80, 8: 320 },
  },
  "service.serviceTime": {
    services: "s: { concurrency: 2, $ }",
    clients: load(),
    values: { "constant(25ms)": 320, "constant(100ms)": 80 },
  },
  "service.errorRate": {
    services: `s: { ${OVERLOADED}, $ }`,
    clients: load(),
    values: { "0%": 200, "100%": 0 },
  },
  "service.queueDiscipline": {
    services: `s: { ${OVERLOADED}, $ }`,
    clients: load("policy: { timeout: 500ms }"),
    values: { fifo: 0, lifo: 200 },
  },
  "service.maxInFlight": {
    services: `s: { ${OVERLOADED}, $ }`,
    clients: load(),
    metric: "queue-length max",
    values: { 3: 2, 30: 29 },
  },
  "service.queueSize": {
    services: `s: { ${OVERLOADED}, $ }`,
    clients: load(),
    metric: "queue-length max",
    values: { 3: 3, 30: 30 },
  },
  "service.queueTimeout": {
    services: `s: { ${OVERLOADED}, $ }`,
    clients: load(),
    metric: "queue-length max",
    values: { "constant(95ms)": 10, "constant(495ms)": 50 },
  },
  "service.rateLimit": {
    services: `s: { ${OVERLOADED}, $ }`,
    clients: load(),
    values: { "10/s": 40, "25/s": 100 },
  },
  "service.flags": {
    services: `s: { ${OVERLOADED}, $, endpoints: { get: [{ flag: slow, serviceTime: constant(30ms) }] } }`,
    clients: load(),
    values: { "{ slow: 0% }": 200, "{ slow: 100% }": 80 },
  },
  "service.policy": {
    services: `s: { concurrency: 1000, serviceTime: 0, calls: db, $ }, ${db(100)}`,
    clients: load(),
    values: {
      "{ bulkhead: { maxConcurrent: 2, queueSize: 20 } }": 80,
      "{ bulkhead: { maxConcurrent: 8, queueSize: 20 } }": 320,
    },
  },
  "load-balancer.rateLimit": {
    services: `s: { program: load-balancer, calls: db, $ }, ${db(100)}`,
    clients: load(),
    values: { "10/s": 40, "25/s": 100 },
  },
  "load-balancer.serviceTime": {
    services: `s: { program: load-balancer, calls: db, $ }, ${db(100)}`,
    clients: load(),
    metric: "latency max",
    values: { "constant(10ms)": 110, "constant(200ms)": 300 },
  },
  "load-balancer.routes": {
    services: `s: { program: load-balancer, $ }, ${db(100)}, small: { ${OVERLOADED}, queueSize: 10 }`,
    clients: load(),
    values: { "[{ to: { db: 100%, small: 0% } }]": 400, "[{ to: { db: 0%, small: 100% } }]": 200 },
  },
  "cache.serviceTime": {
    services: `s: { program: cache, calls: db, ttl: 1min, $ }, ${STORE}`,
    clients: READS,
    metric: "latency max",
    values: { "constant(10ms)": 10, "constant(200ms)": 200 },
  },
  "cache.ttl": {
    services: `s: { program: cache, calls: db, $ }, ${STORE}`,
    clients: READS,
    metric: "cache-fetches",
    values: { "95ms": 40, "995ms": 4 },
  },
  "cache.negativeTtl": {
    services: `s: { program: cache, calls: db, ttl: 1min, $ }, ${STORE}`,
    clients: READS,
    metric: "cache-fetches",
    values: { "95ms": 40, "995ms": 4 },
  },
  "cache.policy": {
    services: `s: { program: cache, calls: db, $ }, ${db(100)}`,
    clients: writes("1min"),
    values: {
      "{ bulkhead: { maxConcurrent: 2, queueSize: 20 } }": 80,
      "{ bulkhead: { maxConcurrent: 8, queueSize: 20 } }": 320,
    },
  },
  "registry.records": {
    services: `s: { program: registry, ttl: 500ms, $ }, db: { ${OVERLOADED}, replicas: 2, queueSize: 10 }`,
    clients: LOOKUPS,
    metric: "requests of db2",
    values: { "{ db: [db1] }": 0, "{ db: [db2] }": 400 },
  },
  "registry.ttl": {
    services: `s: { program: registry, records: { db: db }, serviceTime: 0, $ }, ${db(100)}`,
    clients: LOOKUPS,
    metric: "lookups",
    values: { "95ms": 40, "995ms": 4 },
  },
  "registry.negativeTtl": {
    services: `s: { program: registry, records: { db: [] }, serviceTime: 0, $ }, ${db(100)}`,
    clients: LOOKUPS,
    metric: "lookups",
    values: { "95ms": 40, "995ms": 4 },
  },
  "registry.serviceTime": {
    services: `s: { program: registry, records: { db: db }, ttl: 95ms, $ }, ${db(100)}`,
    clients: LOOKUPS,
    metric: "latency max",
    values: { "constant(10ms)": 110, "constant(200ms)": 300 },
  },
  "pooler.poolSize": {
    services: `s: { program: pooler, calls: db, $ }, ${db(100)}`,
    clients: load(),
    values: { 2: 80, 8: 320 },
  },
  "pooler.reservePoolSize": {
    services: `s: { program: pooler, calls: db, poolSize: 2, reserveDelay: 100ms, $ }, ${db(100)}`,
    clients: load(),
    values: { 1: 120, 6: 320 },
  },
  "pooler.queryTimeout": {
    services: `s: { program: pooler, calls: db, poolSize: 2, $ }, ${db(20_000)}`,
    clients: load(),
    metric: "queue-length max of s",
    values: { "95ms": 10, "495ms": 50 },
  },
  "pooler.connectBackoff": {
    services: `s: { program: pooler, calls: db, connectTimeout: 10ms, $ }, ${db(100)}`,
    clients: load(),
    faults: "{ at: 0s, crash: db }",
    metric: "connect-failures",
    values: { "100ms": 40, "1s": 4 },
  },
  "stream.replication.acks": {
    services: STREAM,
    clients: writes("100ms"),
    faults: "{ at: 0s, slow-link: { from: s-broker2, to: s-broker1 }, add: 200ms }",
    values: { "{ acks: 1 }": 400, "{ acks: all }": 0 },
  },
  "stream.replication.minInSyncReplicas": {
    services: STREAM,
    clients: writes("100ms"),
    faults: "{ at: 0s, crash: s-broker3 }",
    values: {
      "{ brokerSessionTimeout: 500ms, minInSyncReplicas: 2 }": 400,
      "{ brokerSessionTimeout: 500ms, minInSyncReplicas: 3 }": 0,
    },
  },
  "stream.replication.uncleanLeaderElection": {
    services: STREAM,
    clients: writes("100ms"),
    faults: "{ at: 0s, crash: s-broker2, for: 4s }, { at: 3s, crash: s-broker1 }",
    values: {
      "{ factor: 2, brokerSessionTimeout: 500ms, uncleanLeaderElection: true }": 400,
      "{ factor: 2, brokerSessionTimeout: 500ms, uncleanLeaderElection: false }": 0,
    },
  },
  "backup.pointInTime": {
    services: `${STORE}, s: { program: backup, nodes: 1, options: { source: db, archiveInterval: 100ms, $ } }`,
    clients: load("mix: { write: 1 }, policy: { timeout: 100ms }", "db"),
    faults: "{ at: 3s, admin: db1, command: destroy }, { at: 4s, admin: s, command: restore }",
    // A restore fails if the archive ends before its target.
    values: { "1s": 400, "1h": 0 },
  },
  "failover-manager.synchronous": {
    services: MANAGED,
    clients: load("mix: { write: 1 }, policy: { timeout: 100ms }", "db"),
    faults: "{ at: 0s, slow-link: { from: db1, to: db2 }, add: 200ms }",
    values: { false: 400, true: 0 },
  },
  "failover-manager.maintenance": {
    services: MANAGED,
    clients: load("mix: { write: 1 }, policy: { timeout: 100ms }", "db"),
    faults: "{ at: 3s, crash: [db1, s1] }",
    values: { false: 400, true: 0 },
  },
};

/** Returns the metric of a run that starts with `initial`, and changes to `changed` at 2 s. */
function measure(name: string, row: Row, initial: string, changed?: string): number | null {
  const [program, key, part] = name.split(".");
  const to = part === undefined ? changed : `{ ${changed?.match(`${part}: \\w+`)?.[0]} }`;
  const change = `{ at: 2s, reconfigure: ${program === "client" ? "c" : "s"}, to: { ${key}: ${to} } }`;
  const metric = `${row.metric ?? "operations"} from 6s to 10s`;
  const text = `lightcone: 2
title: A live change
network: { latency: 0 }
services: { ${row.services} }
clients: { c: { ${row.clients} } }
faults: [${[row.faults, changed && change].filter(Boolean).join(", ")}]
run: { until: 11s }
checks: []
metrics: [${metric}]`;
  const run = createRun(open(text.replace("$", `${key}: ${initial}`)));
  run.advance();
  if (row.metric !== undefined) return run.result({ omitsRecovery: true }).metrics[metric]!;
  // `operations-ok` selects requests by their start, so it misses those that waited in a long queue.
  return valuesOf(run.cluster.history).filter(
    ({ type, timeUs }) => type === "ok" && timeUs >= 6e6 && timeUs < 10e6,
  ).length;
}

it.each(Object.entries(ROWS))("%s has the same effect after a change as from the start", (name, row) => {
  const [one, other] = Object.keys(row.values) as [string, string];
  for (const [from, to] of [
    [one, other],
    [other, one],
  ] as const) {
    expect.soft(measure(name, row, to), `${to} from the start`).toBe(row.values[to]);
    expect.soft(measure(name, row, from, to), `from ${from} to ${to}`).toBe(row.values[to]);
  }
});

it("has a row for every setting that can change without a restart", () => {
  const { nodes } = createRun(
    open(
      `lightcone: 2\ntitle: Clients\nservices: { s: {} }\nclients: { c: { ${load()} } }\nrun: { until: 1s }`,
    ),
  ).cluster;
  const settings = [...components, { name: "client", program: nodes.at(-1)!.program }].flatMap(
    ({ name, program }) => (program.config?.reconfigurable ?? []).map((key) => `${name}.${key}`),
  );
  const parts = Object.keys(formsOf(changeable["replication"]!)[0]!.properties!);
  const expanded = settings.flatMap((name) =>
    name === "stream.replication" ? parts.map((part) => `${name}.${part}`) : name,
  );
  expect(Object.keys(ROWS).toSorted()).toEqual(expanded.toSorted());
});
