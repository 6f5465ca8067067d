/**
 * Compares the `pgbouncer` preset with measurements of PgBouncer 1.24.1 in transaction mode in front of PostgreSQL 15,
 * at 20 writes per second. docs/presets.md lists the same rows.
 */
import { describe, expect, it } from "vitest";
import { valuesOf } from "../../../src/base/index.ts";
import { createRun } from "../../../src/scenario/index.ts";
import { open } from "../../scenario/open.ts";

const STORE =
  "{ program: primary-backup, nodes: 2, options: { mode: async, failover: manual, fencing: false } }";
const SLOW = (time: string): string => `{ replicas: 2, concurrency: 100, serviceTime: ${time} }`;
const WRITERS = "rate: 20/s, mix: { write: 1 }";

interface Setup {
  readonly pooler?: string;
  readonly db?: string;
  readonly clients?: string;
  readonly faults?: readonly string[];
  readonly until?: string;
}

/** Returns the operations with their times in seconds, and a function that evaluates metrics. */
function simulate(setup: Setup, seed = 1, metrics: readonly string[] = []) {
  const { pooler = "hosts: [db1]", db = STORE, clients = WRITERS, faults = [], until = "25s" } = setup;
  const run = createRun(
    open(`lightcone: 2
title: PgBouncer
network: { latency: 200us, connections: { timeout: 15min } }
services:
  pg: { program: pooler, preset: pgbouncer, calls: db, ${pooler} }
  db: ${db}
clients:
  app: { calls: pg, policy: {}, ${clients} }
faults: [${faults.map((fault) => `{ ${fault} }`).join(", ")}]
run: { until: ${until} }
seed: ${seed}
checks: []
metrics: [${metrics.join(", ")}]`),
  );
  run.advance();
  const started = new Map<unknown, number>();
  const done = valuesOf(run.cluster.history).flatMap(({ type, process, timeUs, error }) => {
    if (type === "invoke") started.set(process, timeUs / 1e6);
    return type === "invoke" ? [] : { start: started.get(process)!, end: timeUs / 1e6, type, error };
  });
  const ok = done.filter(({ type }) => type === "ok");
  const failed = done.filter(({ type, end }) => type !== "ok" && end < run.cluster.spec.untilUs / 1e6);
  return { ok, failed, metrics: () => Object.values(run.result().metrics) };
}

/** Returns the median over five seeds of the time from a fault at 5 s until the next success. */
function medianOutage(setup: Setup): number {
  const outages = [1, 2, 3, 4, 5].map(
    (seed) => simulate(setup, seed).ok.find(({ end }) => end > 5.01)!.end - 5,
  );
  return outages.sort((a, b) => a - b)[2]!;
}

/** Accepts a value within 10% or 1 s of the measured range. */
function expectMeasured(seconds: number, low: number, high = low): void {
  expect(seconds).toBeGreaterThanOrEqual(low - Math.max(1, low / 10));
  expect(seconds).toBeLessThanOrEqual(high + Math.max(1, high / 10));
}

const FAILOVER = [
  "at: 5s, crash: db1",
  "at: 7.5s, admin: db2, command: promote",
  "at: 8s, admin: pg, command: reload, target: db2",
];
const arrivals = (times: readonly number[]): string =>
  `count: ${times.length}, script: [${times.map((at, index) => `{ at: ${at}s, client: app${index + 1}, write: [x, ${index}] }`).join(", ")}]`;

describe("measured rows", () => {
  it("turns 2 s of downtime into an outage of 15 s", () => {
    const db = "{ program: single-node, nodes: 1 }";
    expectMeasured(medianOutage({ db, pooler: "", faults: ["at: 5s, crash: db, for: 2s"] }), 15.1, 15.3);
  });

  it("keeps the backoff after a reload to the new primary", () => {
    expectMeasured(medianOutage({ faults: FAILOVER }), 15.1, 15.4);
  });

  it("ends the backoff with kill and resume", () => {
    const faults = [...FAILOVER, "at: 8s, admin: pg, command: kill", "at: 8s, admin: pg, command: resume"];
    expectMeasured(medianOutage({ faults }), 3.1);
  });

  it("serves one new client after a reload while connections to a silent host fill the pool", () => {
    const { ok, failed } = simulate({
      pooler: "hosts: [db1], poolSize: 3",
      db: SLOW("100ms"),
      clients: arrivals([1, 1, 1, 6, 6, 6, 16, 17, 18]),
      faults: ["at: 5s, partition: [[db1], [pg]]", "at: 15s, admin: pg, command: reload, target: db2"],
      until: "75s",
    });
    expect(ok.map(({ start }) => start)).toEqual([1, 1, 1, 16]);
    expect(failed).toEqual([]);
  });

  it("loses half of its connections with one of two hosts, and regains one every 15 s", () => {
    const windows = ["6s to 19s", "21s to 34s", "36s to 49s", "51s to 60s"];
    const { failed, metrics } = simulate(
      {
        pooler: "hosts: [db1, db2], poolSize: 6",
        db: SLOW("900ms"),
        clients: "count: 12, thinkTime: 0, mix: { write: 1 }",
        // The next host in the rotation. If the other one fails, a fourth connection opens at once.
        faults: ["at: 5s, crash: db1"],
        until: "60s",
      },
      1,
      windows.map((window) => `server-connections max from ${window}`),
    );
    expect(failed).toHaveLength(3);
    expect(metrics()).toEqual([3, 4, 5, 6]);
  });

  it("delays requests by 4.9 s, without errors, during a pause for an open transaction and a switch", () => {
    const { ok, failed } = simulate({
      db: SLOW("1800ms"),
      clients: arrivals([4.99, 5.01]),
      faults: [
        "at: 5s, admin: pg, command: pause",
        "at: 9.8s, admin: pg, command: reload, target: db2",
        "at: 9.8s, admin: pg, command: resume",
      ],
    });
    expect(failed).toEqual([]);
    expect(ok[0]!.end).toBeCloseTo(6.79, 2);
    expectMeasured(ok[1]!.end - ok[1]!.start - 1.8, 4.9);
  });

  it("opens only part of the reserve pool, because each new connection shortens the wait", () => {
    const { ok, metrics } = simulate(
      {
        pooler: "hosts: [db1], poolSize: 2, reservePoolSize: 6, reserveDelay: 2s",
        db: SLOW("1s"),
        clients: "count: 8, thinkTime: 0, mix: { write: 1 }",
      },
      1,
      ["server-connections max"],
    );
    expect([4, 5]).toContain(metrics()[0]);
    const latencies = ok.map(({ start, end }) => end - start).sort((a, b) => a - b);
    expectMeasured(latencies[latencies.length >> 1]!, 2);
  });
});

describe("measured rules with other settings", () => {
  it.each([1, 4, 9])("is down for a whole number of backoffs of %i s", (backoff) => {
    const setup = {
      db: SLOW("1ms"),
      pooler: `hosts: [db1], connectBackoff: ${backoff}s`,
      faults: ["at: 5s, crash: db1, for: 5500ms"],
    };
    expect(medianOutage(setup)).toBeCloseTo(Math.ceil(5.5 / backoff) * backoff, 0);
  });

  it("counts the backoff from the start of an attempt that times out", () => {
    const { ok } = simulate({
      db: SLOW("1ms"),
      pooler: "hosts: [db1, db2], connectTimeout: 3s, connectBackoff: 4s",
      clients: arrivals([2]),
      faults: ["at: 1s, pause: db1"],
    });
    expect(ok[0]!.end).toBeCloseTo(2 + 4, 1);
  });

  it("keeps earlier waiters, rejects new requests at once, and queues them again after a reload", () => {
    const { ok, failed } = simulate({
      db: SLOW("1ms"),
      clients: arrivals([1, 6, 7, 9]),
      faults: ["at: 5s, crash: db1", "at: 8s, admin: pg, command: reload, target: db2"],
    });
    expect(failed.map(({ end, error }) => [Math.round(end), error])).toEqual([[7, "rejected"]]);
    expect(ok.map(({ start, end }) => [start, Math.round(end)])).toEqual([
      [1, 1],
      [6, 21],
      [9, 21],
    ]);
  });

  it("times out waiters during a pause", () => {
    const { failed } = simulate({
      pooler: "queueTimeout: 3s",
      clients: arrivals([2, 4]),
      faults: ["at: 1s, admin: pg, command: pause"],
    });
    expect(failed.map(({ type, end, error }) => [type, Math.round(end), error])).toEqual([
      ["fail", 5, "pool-timeout"],
      ["fail", 7, "pool-timeout"],
    ]);
  });

  it.each([
    { setting: "queryTimeout: 12s", commands: [], freedAt: 18 },
    {
      setting: "",
      commands: ["at: 16s, admin: pg, command: kill", "at: 16s, admin: pg, command: resume"],
      freedAt: 16,
    },
  ])("frees the connections to a silent host at $freedAt s", ({ setting, commands, freedAt }) => {
    const { ok, failed } = simulate({
      pooler: `hosts: [db1], poolSize: 1, ${setting}`,
      db: SLOW("1ms"),
      clients: arrivals([1, 6, 11, 17]),
      faults: ["at: 5s, pause: db1", "at: 10s, admin: pg, command: reload, target: db2", ...commands],
    });
    expect(failed.map(({ type, end }) => [type, Math.round(end)])).toEqual([["info", freedAt]]);
    expect(ok.at(-1)!.end).toBeCloseTo(Math.max(17, freedAt), 1);
  });
});

// Measured with PgBouncer 1.18.0: findings/pgbouncer-busy-pool-does-not-shrink.sh.
it("keeps a busy pool at its old size until it reconnects", () => {
  const setup = {
    pooler: "hosts: [db1], poolSize: 10",
    db: SLOW("200ms"),
    clients: "count: 30, thinkTime: 0ms, mix: { write: 1 }",
    faults: ["at: 5s, reconfigure: pg, to: { poolSize: 2 }", "at: 15s, admin: pg, command: reconnect"],
  };
  const metrics = ["server-connections max from 14s to 14.9s", "server-connections max from 20s"];
  expect(simulate(setup, 1, metrics).metrics()).toEqual([10, 2]);
});
