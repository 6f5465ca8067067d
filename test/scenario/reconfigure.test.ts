import { describe, expect, it } from "vitest";
import { valuesOf } from "../../src/base/index.ts";
import { parseScenario, warningsOf } from "../../src/scenario/index.ts";
import { runOf } from "../services/harness.ts";
import { open, resultOf } from "./open.ts";

/**
 * Returns the number of successful requests in each of six 10 s intervals. The service's capacity is 20 requests per
 * second.
 */
function served(fault: string, clients = "policy: { timeout: 1s }", rate = "26/s"): number[] {
  const { cluster } = runOf(
    "s: { concurrency: 1, serviceTime: exponential(50ms) }",
    `people: { calls: s, rate: ${rate}, mix: { read: 100 }, ${clients} }`,
    `faults: [${fault}]`,
  );
  const spans = [0, 0, 0, 0, 0, 0];
  for (const { type, timeUs } of valuesOf(cluster.history))
    if (type === "ok") spans[Math.min(5, Math.floor(timeUs / 1e7))]!++;
  return spans;
}

describe("a reconfigured service", () => {
  it("regains goodput under overload with LIFO, a shorter queue, a queue timeout or more concurrency", () => {
    expect(served("")[4]).toBe(0);
    for (const to of ["queueDiscipline: lifo", "maxInFlight: 4", "queueTimeout: 200ms", "concurrency: 3"]) {
      const spans = served(`{ at: 30s, reconfigure: s, to: { ${to} } }`);
      expect(spans[2], to).toBeLessThan(20);
      expect(spans[4], to).toBeGreaterThan(120);
    }
  });
});

it("a reconfiguration survives a restart, and applies even if the node is down at the time", () => {
  for (const at of ["5s", "11s"]) {
    const spans = served(
      `{ at: ${at}, reconfigure: s, to: { concurrency: 3 } }, { at: 10s, crash: s, for: 3s }`,
    );
    expect(spans[4], at).toBeGreaterThan(220);
  }
});

describe("clients with a reconfigured policy", () => {
  const storm = "{ at: 10s, pause: s, for: 3s }";
  const three = "policy: { timeout: 1s, retry: { maxAttempts: 3 }, circuitBreaker: { minCalls: 100000 } }";

  it("end a retry storm by disabling retries or adding a retry budget", () => {
    expect(served(storm, three, "12/s")[5]).toBe(0);
    for (const policy of [
      "{ timeout: 1s }",
      "{ timeout: 1s, retry: { maxAttempts: 3 }, retryBudget: { maxTokens: 10 } }",
    ]) {
      const cured = served(
        `${storm}, { at: 16s, reconfigure: people, to: { policy: ${policy} } }`,
        three,
        "12/s",
      );
      expect(cured.slice(0, 3).at(-1), policy).toBeLessThan(80);
      expect(cured[5], policy).toBeGreaterThan(100);
    }
  });
});

it("reports invalid reconfigurations with their line numbers", () => {
  const parsed = parseScenario(
    `lightcone: 2
title: Wrong changes
services:
  s: { serviceTime: 1ms, calls: store }
  store: { program: raft, nodes: 3 }
clients: { people: { calls: s, rate: 10/s } }
faults:
  - { at: 1s, reconfigure: s, to: { replicas: 3 } }
  - { at: 1s, reconfigure: store, to: { maxInFlight: 3 } }
  - { at: 1s, reconfigure: people, to: { policy: { timeout: 1s } } }
  - { at: 1s, reconfigure: s, to: { rom: 3 } }
  - { at: 1s, reconfigure: s, to: {} }
run: { until: 2s }
`,
    "wrong.yaml",
  );
  expect(parsed.ok ? [] : parsed.error.map(({ line, problem }) => [line, problem])).toEqual([
    [8, expect.stringContaining('"replicas" of "s" cannot be changed during a run: use a "scale" fault')],
    [9, 'unknown setting "maxInFlight"'],
    [10, "people has no policy to reconfigure"],
    [11, 'unknown setting "rom"'],
    [12, '"to" must contain at least one setting'],
  ]);
});

it("does not reject a reconfiguration because another service has an error", () => {
  const parsed = parseScenario(
    `lightcone: 2
title: Typo
services: { q: { program: queue, consumer: s, lateAck: ignored }, s: { serviceTime: 5ms } }
clients: { p: { calls: q, rate: 1/s } }
faults: [{ at: 1s, reconfigure: s, to: { serviceTime: 200ms } }]
run: { until: 2s }
`,
    "typo.yaml",
  );
  expect(parsed.ok ? [] : parsed.error.map(({ problem }) => problem)).toEqual(['unknown lateAck "ignored"']);
});

const STREAM = "db: { program: stream, replication: {}, consumerGroups: { g: { consumer: w } } }, w: {}";
const STEPS =
  "db: { endpoints: { write: { update: w, write: cas, maxAttempts: 2 } } }, w: { program: single-node, nodes: 1 }";

it("restarts a service with new steps for the listed endpoints, and keeps the others", () => {
  const deploy = (at: string, endpoint: string): string =>
    `{ at: ${at}, reconfigure: s, to: { endpoints: { ${endpoint} } }, restartNodes: true }`;
  const spans = ["to 1s", "from 1200ms to 2s", "from 2200ms"];
  const { metrics } = resultOf(
    open(`
lightcone: 2
title: A bad deploy
services:
  s: { concurrency: 10, endpoints: { list: db.read, ping: { serviceTime: 3ms } } }
  db: { program: single-node, nodes: 1 }
clients:
  a: { calls: s, rate: 10/s, mix: { list: 1 } }
  b: { calls: s, rate: 10/s, mix: { ping: 1 } }
network: { latency: 1ms }
faults:
  - ${deploy("1100ms", "list: [{ serviceTime: 10ms }, { call: db.read, repeat: 5 }]")}
  - ${deploy("2100ms", "ping: { serviceTime: 7ms }")}
run: { until: 3s }
metrics: [${["a", "b"].flatMap((of) => spans.map((span) => `latency p50 of ${of} ${span}`)).join()}]`),
  );
  expect(Object.values(metrics)).toEqual([4, 22, 22, 5, 5, 9]);
});

it.each([
  ["db: { program: raft, nodes: 3 }", "[db1, db2, db3]", "membership: joint", "no protocol for changing it"],
  [STREAM, "db", "replication: { factor: 2 }", "no partition reassignment"],
  [
    STREAM,
    "db-broker",
    "minInSyncReplicas: 2",
    'reconfigure "db" with to: { replication: { minInSyncReplicas: … } }',
  ],
  [STREAM, "db-broker", "durable: true", 'come from "replication" of "db"'],
  [
    STEPS,
    "db",
    "maxAttempts: 5",
    'at `endpoints.write.maxAttempts`: reconfigure "db" with to: { endpoints: { write: … } }',
  ],
  [STEPS, "db", "endpoints: { writ: { serviceTime: 1ms } }", "an endpoint cannot be added"],
  [STEPS, "db", "endpoints: { write: { serviceTime: 1ms } }", "cannot lose `update: w`"],
  [STEPS, "db", "endpoints: { write: [{ update: w }, w.read] }", "cannot gain `call: w.read`"],
  [
    "db: { endpoints: { write: [w.write, w.read, { ifValue: missing, errorRate: 1% }] } }, w: { program: single-node }",
    "db",
    "endpoints: { write: [w.read, w.write, { ifValue: missing, errorRate: 1% }] }",
    "cannot gain `ifValue after w.write`",
  ],
  [
    "db: { endpoints: { write: { saga: s, steps: [w.write, { serviceTime: 1ms }] } } }, w: { program: single-node }",
    "db",
    "endpoints: { write: { saga: s, steps: [{ serviceTime: 1ms }, w.write] } }",
    "steps cannot be added, removed or moved",
  ],
])("rejects a fixed option once, with the reason: %s, %s", (services, target, to, reason) => {
  const source = `
lightcone: 2
title: A fixed option
services: { ${services} }
clients: { app: { calls: db, rate: 1/s, mix: { write: 1 } } }
faults: [{ at: 1s, reconfigure: ${target}, to: { ${to} }, restartNodes: true }]
run: { until: 2s }`;
  expect(parseScenario(source, "test.yaml")).toMatchObject({
    error: [{ problem: expect.stringContaining(reason) }],
  });
});

it("rejects a change that takes a store away from its failover manager", () => {
  const parsed = parseScenario(
    `lightcone: 2
title: T
services:
  db: { program: primary-backup, nodes: 2, options: { failover: managed } }
  agents: { program: failover-manager, nodes: 2, options: { preset: repmgr, manages: db } }
clients: { app: { calls: db, rate: 1/s } }
faults: [{ at: 1s, reconfigure: db, to: { failover: manual }, restartNodes: true }]
run: { until: 2s }`,
    "managed.yaml",
  );
  expect(parsed).toMatchObject({
    error: [{ line: 7, problem: expect.stringContaining('conflicts with "agents"') }],
  });
});

it("warns about the keys of a map that a restart removes", () => {
  const warningsWith = (lease: string): string =>
    warningsOf(
      runOf(
        "s: { lease: { call: meta, ttl: 10s } }\nmeta: { serviceTime: 1ms }",
        "people: { calls: s, rate: 1/s }",
        `faults: [{ at: 1s, reconfigure: s, to: { lease: { call: meta, ${lease} } }, restartNodes: true }]`,
        "2s",
      ).scenario,
    ).join();
  expect(warningsWith("retryInterval: 2s")).toContain("also removes `ttl`");
  expect(warningsWith("ttl: 20s")).not.toContain("also removes");
});

it("says why the network cannot be reconfigured", () => {
  const parsed = parseScenario(
    `lightcone: 2\ntitle: T\nservices: { s: {} }\nclients: { c: { calls: s, rate: 1/s } }\nrun: { until: 2s }
faults: [{ at: 1s, reconfigure: network, to: { connections: { maxAge: 1s } } }]`,
    "s.yaml",
  );
  expect(parsed.ok ? [] : parsed.error.map(({ problem }) => problem)).toEqual([
    expect.stringContaining("the network cannot be reconfigured during a run"),
  ]);
});
