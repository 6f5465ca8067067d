import { describe, expect, it } from "vitest";
import { parseScenario, untriggeredSettings, warningsOf } from "../../../src/scenario/index.ts";
import { open, resultOf } from "../../scenario/open.ts";
import { collectResponses, metricsOf, runOf, WITH_CONNECTIONS } from "../harness.ts";

const services = (pooler: string, db = "{ concurrency: 100000, serviceTime: 100ms }"): string =>
  `s: { program: pooler, calls: db, ${pooler} }\ndb: ${db}`;

/** Returns clients that read the keys k0, k1 and so on at the given times, in milliseconds. */
function readsAt(times: readonly number[], policy = "{}"): string {
  const steps = times.map((at, index) => `{ at: ${at}ms, client: p${index + 1}, read: k${index} }`);
  return `p: { calls: s, count: ${times.length}, policy: ${policy}, script: [${steps.join(", ")}] }`;
}

const endsOf = (...args: Parameters<typeof collectResponses>): number[] =>
  collectResponses(...args).map(([, at]) => at);

describe("pooler", () => {
  it("serves waiters in order", () => {
    expect(collectResponses(services("poolSize: 1"), readsAt([10, 30, 20]))).toEqual([
      ["k0", 110],
      ["k2", 210],
      ["k1", 310],
    ]);
  });

  it("opens at most `reservePoolSize` further connections, and keeps them for later requests", () => {
    const pool = services("poolSize: 1, reservePoolSize: 1, reserveDelay: 5ms, connectTime: 20ms");
    expect(endsOf(pool, readsAt([10, 10, 10, 1_000, 1_000]))).toEqual([130, 150, 230, 1_100, 1_100]);
  });

  it("counts the reserve pool in its size", () => {
    const { cluster } = runOf(services("poolSize: 2, reservePoolSize: 3"), readsAt([10]));
    const { program, state } = cluster.nodeNamed("s1")!;
    expect(program.display.describe(state, String, 0).resources).toMatchObject([{ size: 5 }]);
  });

  it.each([
    ["", 3_000],
    [", { at: 2500ms, admin: s, command: pause }", 5_000],
  ])(
    "fails a request at once after a failed connection attempt, unless it is paused (%#)",
    (pause, endMs) => {
      const pool = services("queueTimeout: 2s, connectBackoff: 10s");
      const faults = `faults: [{ at: 1s, crash: db }${pause}] ${WITH_CONNECTIONS}`;
      expect(
        collectResponses(pool, readsAt([10, 2_000, 3_000]), faults).find(([key]) => key === "k2")![1],
      ).toBe(endMs);
    },
  );

  it("warns about a reserve pool that no request waits long enough for", () => {
    const { scenario } = runOf(services("reservePoolSize: 2, queueTimeout: 1s"), readsAt([10]));
    expect(warningsOf(scenario).join()).toContain("requests time out in the queue before `reserveDelay`");
  });

  it("opens one connection at a time", () => {
    expect(endsOf(services("connectTime: 20ms"), readsAt([10, 10, 10]))).toEqual([130, 150, 170]);
  });

  it.each([
    ["idleTimeout: 500ms", [130, 500, 900, 1_620]],
    ["maxAge: 500ms", [130, 500, 920, 1_620]],
  ])("reconnects after %s", (setting, ends) => {
    expect(endsOf(services(`connectTime: 20ms, ${setting}`), readsAt([10, 400, 800, 1_500]))).toEqual(ends);
  });

  it.each([
    ["minPoolSize: 2", "", [1_100, 1_100, 1_120]],
    ["minPoolSize: 3, idleTimeout: 100ms", "", [1_100, 1_100, 1_100]],
    ["minPoolSize: 3, maxAge: 400ms", "", [1_100, 1_100, 1_100]],
    ["minPoolSize: 3", "faults: [{ at: 500ms, admin: s, command: reconnect }]", [1_100, 1_100, 1_100]],
    ["minPoolSize: 3", "faults: [{ at: 500ms, crash: s, for: 100ms }]", [1_100, 1_100, 1_100]],
  ])("has connections ready with %s %s", (setting, faults, ends) => {
    const pool = services(`connectTime: 20ms, ${setting}`);
    expect(endsOf(pool, readsAt([1_000, 1_000, 1_000]), faults)).toEqual(ends);
  });

  it("closes idle connections only above `minPoolSize`", () => {
    const pool = services("connectTime: 20ms, minPoolSize: 1, idleTimeout: 200ms");
    expect(endsOf(pool, readsAt([200, 200, 1_000, 1_000]))).toEqual([300, 320, 1_100, 1_120]);
  });

  it("rejects a minimum above `poolSize`", () => {
    expect(() => runOf(services("poolSize: 2, minPoolSize: 3"), readsAt([10]))).toThrow(
      "`minPoolSize` must be at most `poolSize`",
    );
  });

  it("rejects a `reconfigure` that reduces `poolSize` below the minimum", () => {
    const shrink = (size: number, earlier = ""): unknown =>
      runOf(
        services("minPoolSize: 5"),
        readsAt([10]),
        `faults: [${earlier}{ at: 2s, reconfigure: s, to: { poolSize: ${size} } }]`,
      );
    expect(() => shrink(4)).toThrow("`minPoolSize` must be at most `poolSize`");
    expect(() => shrink(5)).not.toThrow();
    const restart = "{ at: 1s, reconfigure: s, to: { minPoolSize: 1 }, restartNodes: true }, ";
    expect(() => shrink(4, restart)).not.toThrow();
  });

  it.each([
    // The round trip takes 40 ms, so 60 ms remain for the login.
    ["59ms", 1, 0],
    // Attempts start at 30 ms and then every 100 ms, and 9 of them end within 1 s.
    ["61ms", 0, 9],
    ["5s", 0, 9],
  ])("counts a `connectTime` of %s toward `connectTimeout`", (connectTime, connections, failures) => {
    const { metrics } = resultOf(
      open(`lightcone: 2
title: T
services:
  s: { program: pooler, calls: db, connectTime: ${connectTime}, connectTimeout: 100ms }
  db: { serviceTime: 1ms }
clients: { ${readsAt([10])} }
network: { latency: 20ms..20ms }
run: { until: 1s }
metrics: [server-connections max, connect-failures]`),
    );
    expect(metrics).toEqual({ "server-connections max": connections, "connect-failures": failures });
  });

  it.each([
    // Two connections serve 4 of the 10 requests per second.
    ["poolSize: 2", "", "connections"],
    ["poolSize: 2, connectTime: 50ms, maxAge: 300ms", "", "connections"],
    ["poolSize: 2, queueTimeout: 1ms", "", "connections"],
    ["poolSize: 20", "faults: [{ at: 1s, reconfigure: s, to: { poolSize: 2 } }]", "connections"],
    // Each connection serves one request, and at most 5 open per second, whatever the size of the pool.
    ["poolSize: 20, connectTime: 200ms, maxAge: 300ms", "", "connection-setup"],
    ["poolSize: 20, connectTime: 1s, maxAge: 500ms", "", "connection-setup"],
  ])("is limited by a full pool or by opening connections: %s %s", (settings, faults, kind) => {
    const { diagnosis } = runOf(
      services(settings, "{ concurrency: 100, serviceTime: 500ms }"),
      "p: { calls: s, rate: 10/s, policy: { timeout: 3s } }",
      `checks: []\n${faults}`,
      "20s",
    ).result({ diagnoses: true, acceptsOutage: true });
    expect(diagnosis!.bottleneck?.kind).toBe(kind);
  });

  it("does not deny that an untriggered limit was reached", () => {
    // The only connection fills the pool, and is idle when it reaches `maxAge`.
    const run = runOf(services("poolSize: 1, maxAge: 1s", "{ serviceTime: 100ms }"), readsAt([10]));
    expect(untriggeredSettings(run.scenario, run.cluster, [])).toEqual([
      { setting: "services.s.poolSize", evidence: "never prevented a new connection" },
      { setting: "services.s.maxAge", evidence: "closed no connection" },
    ]);
  });

  it("has the mean wait of an M/M/2 queue", () => {
    const [latency] = metricsOf(
      ["latency mean"],
      services("poolSize: 2", "{ concurrency: 100, serviceTime: exponential(10ms) }"),
      "p: { calls: s, rate: 100/s, policy: {} }",
      "checks: []",
      "100s",
    );
    // The mean time in an M/M/2 system is S / (1 - ρ²).
    expect(latency! / (10 / (1 - 0.25))).toBeCloseTo(1, 1);
  });

  it("serves 10,000 waiters in ten batches", () => {
    const run = runOf(
      services("poolSize: 1000"),
      "p: { calls: s, count: 10000, thinkTime: 0, maxOperations: 10000, policy: {} }",
      "checks: []",
      "1050ms",
    );
    expect(run.result().operations.ok).toBe(10_000);
  });

  it("frees the connection of a canceled request", () => {
    const clients = readsAt([10, 11, 150, 151], "{ timeout: 120ms, propagateCancellation: true }");
    // The second request holds the connection from 110 ms until it is canceled at 131 ms.
    expect(collectResponses(services("poolSize: 1"), clients).slice(0, 3)).toEqual([
      ["k0", 110],
      ["k1", 131, "timeout"],
      ["k2", 250],
    ]);
  });

  it("frees the connection of a client that disconnects", () => {
    const clients = `${readsAt([20, 9_000])}\nq: { calls: front, count: [q1], policy: {}, script: [{ at: 10ms, client: q1, read: x }] }`;
    const all = `${services("poolSize: 1")}\nfront: { program: load-balancer, calls: s }`;
    const more = `${WITH_CONNECTIONS}\nfaults: [{ at: 50ms, crash: front }]`;
    expect(collectResponses(all, clients, more)[1]).toEqual(["k0", 150]);
  });

  it("keeps the host of a reload across a restart", () => {
    const faults =
      "faults: [{ at: 1s, crash: db1 }, { at: 2s, admin: s, command: reload, target: db2 }, { at: 3s, crash: s, for: 1s }]";
    expect(
      endsOf(
        services("hosts: [db1]", "{ replicas: 2, serviceTime: 100ms }"),
        readsAt([5_000, 6_000]),
        faults,
      ),
    ).toEqual([5_100, 6_100]);
  });

  it("follows a new leader without `hosts`, and the history stays linearizable", () => {
    const { metrics, checks } = runOf(
      services("queryTimeout: 500ms, connectTimeout: 500ms", "{ program: raft, nodes: 3 }"),
      "p: { calls: s, rate: 20/s, policy: { timeout: 1s } }",
      "faults: [{ at: 3s, crash: db.leader }]\nchecks: [linearizable]\nmetrics: [availability from 6s]",
      "10s",
    ).result();
    expect(Object.values(metrics)).toEqual([1]);
    expect(checks.map(({ verdict }) => verdict)).toEqual(["valid"]);
  });

  it("fails requests to a backup that `hosts` names", () => {
    const db = "{ program: primary-backup, nodes: 2 }";
    expect(collectResponses(services("hosts: [db2]", db), readsAt([1_000, 2_000]))[0]).toEqual([
      "k0",
      1_000,
      "no-leader",
    ]);
  });

  it("rejects an unknown host", () => {
    const text = `lightcone: 2\ntitle: T\nservices: { s: { program: pooler, calls: db, hosts: [db3] }, db: { replicas: 2 } }\nrun: { until: 1s }`;
    const parsed = parseScenario(text, "t.yaml");
    expect(JSON.stringify(parsed.ok || parsed.error)).toContain("has no node");
  });
});

it.each([
  ["`kill`", "", "{ at: 15s, admin: s, command: kill }, { at: 16s, admin: s, command: resume }", 1],
  ["`queryTimeout`", "queryTimeout: 2s, connectTimeout: 1s, connectBackoff: 1s", "", 1],
  ["neither", "", "", 0],
])("replaces half-open connections with %s", (_, options, faults, availability) => {
  const { metrics } = resultOf(
    open(`lightcone: 2
title: Half-open
services:
  s: { program: pooler, calls: db, poolSize: 10, ${options} }
  db: { concurrency: 100, serviceTime: 100ms }
clients: { users: { calls: s, rate: 20/s, policy: { timeout: 1s } } }
network: { connections: { timeout: 15min } }
faults: [{ at: 10s, cut: [s, db], connections: established }, ${faults}]
run: { until: 60s }
metrics: [availability from 45s to 55s]`),
  );
  expect(metrics["availability from 45s to 55s"]).toBe(availability);
});
