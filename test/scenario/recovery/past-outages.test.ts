import { expect, it } from "vitest";
import { createRun, type Diagnosis } from "../../../src/scenario/index.ts";
import { open } from "../open.ts";

function diagnose(
  services: string,
  clients: string,
  faults: string,
  rest = "run: { until: 50s }",
): Diagnosis {
  const run = createRun(
    open(
      `lightcone: 2\ntitle: T\nservices: { ${services} }\nclients: { ${clients} }\nfaults: [${faults}]\n${rest}`,
    ),
  );
  run.advance();
  return run.result({ diagnoses: true, acceptsOutage: true }).diagnosis!;
}

const users = (calls: string, rate: number) =>
  `users: { calls: ${calls}, rate: ${rate}/s, policy: { timeout: 1s } }`;
const DB = "db: { concurrency: 20, serviceTime: 10ms }";
const APP = `app: { concurrency: 100, calls: db, policy: { timeout: 500ms } }, ${DB}`;
const WITH_OTHER = `${APP}, other: { concurrency: 1000, serviceTime: 10ms }`;
const BOTH = `${users("app", 10)}, batch: { calls: other, rate: 50/s, policy: { timeout: 20s } }`;
const CRASH = "{ at: 10s, crash: db, for: 20s }";

it.each([
  ["a burst at its caller", APP, users("app", 50), CRASH],
  [
    "an unconnected burst",
    WITH_OTHER,
    BOTH,
    `${CRASH}, { at: 10s, slow-node: other, factor: 100, for: 10s }`,
  ],
  ["the healthy majority", WITH_OTHER, `${users("app", 4)}, batch: { calls: other, rate: 100/s }`, CRASH],
  ["an earlier pause", WITH_OTHER, BOTH, `{ at: 3s, pause: other, for: 1s }, ${CRASH}`],
  ["an unconnected pause at the same time", WITH_OTHER, BOTH, `${CRASH}, { at: 12s, pause: other, for: 6s }`],
  [
    "the errors of an optional call",
    `app: { concurrency: 100, policy: { timeout: 300ms }, endpoints: { page: [{ call: ads, optional: true }, db] } }, ads: { concurrency: 20, serviceTime: 10ms, errorRate: 60% }, ${DB}`,
    users("app", 50),
    CRASH,
  ],
])("attributes past failures to a crash, not to %s", (_, services, clients, faults) => {
  const { headline, fromUs, toUs, isOngoing } = diagnose(services, clients, faults);
  expect(headline).toMatch(
    /^No bottleneck during the failures .*, but requests failed during a fault: crash db for 20 s$/,
  );
  expect(fromUs).toBeCloseTo(10e6, -6);
  expect(toUs).toBeCloseTo(30e6, -6);
  expect(isOngoing).toBe(false);
});

it.each([
  ["[db]", /, but requests failed during a fault: crash db for 20 s, and the health checks of lb ejected/],
  ["{ serviceTime: 10ms }", /, but the health checks of lb ejected the running replicas of app$/],
])("names a crash before the ejections only if the requests need the database: %s", (page, expected) => {
  const services = `lb: { program: load-balancer, calls: app, healthCheck: { endpoint: ready, interval: 2s } },
    app: { replicas: 3, concurrency: 20, policy: { timeout: 500ms }, endpoints: { page: ${page}, ready: [db] } }, ${DB}`;
  expect(diagnose(services, users("lb.page", 20), CRASH).headline).toMatch(expected);
});

it("describes restarts over the span of an outage that has ended", () => {
  // Each replica exceeds its limit after 1,024 requests, at about 41 s, and takes 5 s to start.
  const { headline, fromUs, toUs, isOngoing } = diagnose(
    "app: { replicas: 2, concurrency: 20, serviceTime: 10ms, startupTime: 5s, memory: { limit: 200MiB, base: 100MiB, leakPerRequest: 100KiB } }",
    users("app", 50),
    "",
    "run: { until: 78s }",
  );
  expect([headline, isOngoing]).toEqual(["Restarts kept replicas of app unavailable", false]);
  expect(fromUs).toBeGreaterThan(40e6);
  expect(toUs).toBeLessThan(48e6);
});

it("names a store that had no primary", () => {
  const { headline } = diagnose(
    `app: { concurrency: 50, calls: db, policy: { timeout: 500ms } },
    db: { program: primary-backup, nodes: 2, options: { mode: async, failover: managed, heartbeatInterval: 1s } },
    patroni: { program: failover-manager, nodes: 2, options: { preset: patroni, manages: db, coordinator: etcd } },
    etcd: { program: single-node, nodes: 1 }`,
    users("app", 10),
    "{ at: 20s, crash: etcd, for: 40s }",
    "network: { connections: {} }\nchecks: []\nrun: { until: 100s }",
  );
  expect(headline).toMatch(/, but db had no primary during a fault: crash etcd for 40 s$/);
});

it("names the lock behind which requests pile up", () => {
  const { detail } = diagnose(
    "pg: { concurrency: 1000, locks: { table: {} }, endpoints: { query: { lock: table, lockMode: shared, serviceTime: 5ms }, alter: { lock: table, serviceTime: constant(4s) } } }",
    `${users("pg.query", 20)}, ops: { calls: pg, count: [admin], policy: { timeout: 60s }, script: [{ at: 10s, client: admin, call: alter }] }`,
    "",
  );
  expect(detail).toContain('waiting for the lock "table"');
});

it.each([
  ["0%", false],
  ["90%", true],
])("names periodic calls only while their flag is on: %s", (later, isNamed) => {
  const { detail, bottleneck } = diagnose(
    "db: { concurrency: 1, serviceTime: 20ms }, agent: { replicas: 30, flags: { x: 0% }, periodic: { p: { call: db, interval: 300ms, flag: x, policy: { timeout: 200ms } } } }",
    users("db", 10),
    `{ at: 5s, reconfigure: agent, to: { flags: { x: 100% } } }, { at: 15s, reconfigure: agent, to: { flags: { x: ${later} } } }`,
  );
  expect(bottleneck?.system).toBe("db");
  expect(detail.includes("the periodic calls of agent")).toBe(isNamed);
});

it("does not blame a cut for a queue after keepalive has replaced the connections", () => {
  const { headline } = diagnose(
    "pool: { program: pooler, preset: pgbouncer, calls: db, poolSize: 2 }, db: { concurrency: 100, serviceTime: constant(100ms) }",
    "c: { calls: pool, count: 10, thinkTime: 1ms, policy: { timeout: 5s } }",
    "{ at: 10s, cut: [pool, db], connections: established }",
    "network: { latency: 200us, connections: { timeout: 15min, keepalive: { interval: 10s, timeout: 3s } } }\nrun: { until: 120s }",
  );
  expect(headline).toBe("The bottleneck is the connection limit of pool");
});
