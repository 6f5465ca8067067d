import { describe, expect, it } from "vitest";
import { FuzzRandom } from "../../../src/experiments/fuzz/random.ts";
import { createRun, warningsOf, type Run, type RunResult } from "../../../src/scenario/index.ts";
import { open } from "../../scenario/open.ts";
import { scaledRuns } from "../../thorough.ts";

interface Setup {
  /** The options of the repository, apart from `source`. */
  readonly vault: string;
  readonly faults: string;
  readonly db?: string;
  readonly users?: string;
  readonly more?: string;
  readonly network?: string;
  readonly metrics?: string;
}

/** By default, a client writes the key kN at N seconds, until 100 s. */
function start({
  vault,
  faults,
  db = "nodes: 1",
  users,
  more = "",
  network = "latency: 0",
  metrics,
}: Setup): Run {
  const writes = Array.from(
    { length: 100 },
    (_, at) => `{ at: ${at + 1}s, client: c, write: [k${at + 1}, 1] }`,
  );
  return createRun(
    open(`lightcone: 2
title: Backups
network: { ${network} }
services:
  db: { program: single-node, ${db} }
  vault: { program: backup, nodes: 1, options: { source: db, ${vault} } }
  ${more}
clients:
  users: { ${users ?? `calls: db, count: [c], policy: { preset: failover, timeout: 50ms, deadline: 200ms }, script: [${writes.join()}]`} }
faults: [${faults}]
checks: []
metrics: [${metrics ?? "rpo, rto, discarded-writes"}]
run: { until: 120s }`),
  );
}

function run(setup: Setup): RunResult {
  const started = start(setup);
  started.advance();
  return started.result({ omitsRecovery: true });
}

const destroy = (at: string): string => `{ at: ${at}, admin: db1, command: destroy }`;
const restore = (at: string, more = ""): string => `{ at: ${at}, admin: vault, command: restore, ${more} }`;
const disaster = `${destroy("55500ms")}, ${restore("60500ms")}`;
const failureOf = (setup: Setup): string => JSON.stringify(run(setup).skippedFaults);

it("rejects a second repository for a store", () => {
  const more = "offsite: { program: backup, nodes: 1, options: { source: db } }";
  expect(() => start({ vault: "", faults: "", more })).toThrow('"db" already has "vault"');
});

it.each([
  [
    "a restart that serves nothing",
    "{ at: 55500ms, crash: db1, for: 4700ms }, { at: 60400ms, crash: db1 }",
    55_500,
  ],
  ["a stalled disk", "{ at: 50500ms, disk-stall: db1, for: 1h }, { at: 60400ms, crash: db1 }", 51_000],
])("rto includes %s", (_, faults, startMs) => {
  const { metrics } = run({
    vault: "",
    db: "nodes: 2",
    faults: `${faults}, ${restore("60500ms", "target: db2")}`,
  });
  expect(metrics["rto"]).toBeCloseTo(61_000 - startMs, -3);
});

it("rto is unknown if the old primary ends the outage during the restore", () => {
  const faults = `{ at: 50500ms, crash: db1, for: 12s }, ${restore("60500ms", "target: db2")}`;
  const { whyUnknown } = run({
    vault: "archiveInterval: 1s, replayBandwidth: 1kB/s",
    db: "nodes: 2",
    faults,
  });
  expect(whyUnknown?.["rto"]).toContain("the old primary came back");
});

it("a backup does not count in the read amplification", () => {
  const { metrics } = run({
    vault: "fullInterval: 10s",
    faults: "",
    db: "nodes: 1, storage: { engine: hash, dataSize: 5MB, cacheSize: 0B }",
    users: "calls: db, rate: 1/s, mix: { read: 100 }",
    metrics: "read-amplification",
  });
  expect(metrics["read-amplification"]).toBe(1);
});

describe("a restore", () => {
  it("leaves the number of discarded writes unknown until it ends", () => {
    const { metrics, whyUnknown } = run({
      vault: "archiveInterval: 1s, replayBandwidth: 1B/s",
      faults: disaster,
    });
    expect(metrics["discarded-writes"]).toBeNull();
    expect(whyUnknown?.["discarded-writes"]).toContain("a restore has not begun or finished");
    expect(run({ vault: "", faults: destroy("55500ms") }).metrics["discarded-writes"]).toBeNull();
  });

  it.each([
    ["a full backup", "fullInterval: 30500ms", 25, 24_500],
    ["an incremental backup", "fullInterval: 61s, incrementalInterval: 15250ms", 10, 9_500],
    ["the archived log", "archiveInterval: 10500ms", 3, 2_500],
    ["the archive up to a point in time", "archiveInterval: 10500ms, pointInTime: 40500ms", 15, 14_500],
    ["the last backup before a point in time", "fullInterval: 10250ms, pointInTime: 40500ms", 25, 24_500],
  ])("from %s loses the later writes", (_, vault, lost, rpo) => {
    const { metrics, skippedFaults } = run({ vault, faults: disaster });
    expect(metrics).toEqual({ "discarded-writes": lost, rpo, rto: 5_500 });
    expect(skippedFaults).toEqual([]);
  });

  it("transfers the whole chain of backups, and replays the log after it", () => {
    const vault =
      "fullInterval: 41s, incrementalInterval: 10250ms, archiveInterval: 500ms, bandwidth: 5MB/s, replayBandwidth: 2MB/s";
    // The full backup of 41 s has 40 or 41 MB, the incremental one the rest up to 51 MB, and the log 4 MB more.
    const { metrics } = run({ vault, db: "nodes: 1, valueSize: 1MB", faults: disaster });
    expect(metrics["rto"]).toBe(Math.ceil(60.5 + 51 / 5 + 4 / 2) * 1_000 - 55_500);
  });

  it("stops at a gap in the archive, and opens without an error", () => {
    const faults = `{ at: 20700ms, isolate: vault, for: 20s }, ${disaster}`;
    const { metrics, skippedFaults } = run({ vault: "archiveInterval: 500ms, maxArchiveLag: 5s", faults });
    expect(metrics).toMatchObject({ "discarded-writes": 35, rpo: 34_500 });
    expect(skippedFaults).toEqual([]);
    expect(run({ vault: "archiveInterval: 250ms", faults }).metrics["rpo"]).toBe(0);
  });

  it("recovers the writes after a gap from a later backup", () => {
    const faults = `{ at: 20700ms, isolate: vault, for: 20s }, ${disaster}`;
    expect(
      run({ vault: "fullInterval: 45500ms, archiveInterval: 250ms, maxArchiveLag: 5s", faults }).metrics[
        "rpo"
      ],
    ).toBe(0);
  });

  it("follows the newest timeline, so a second one cannot reach what the first left behind", () => {
    const faults = `${restore("50500ms")}, { at: 60200ms, reconfigure: vault, to: { pointInTime: 40500ms } }, ${restore("60500ms")}`;
    const { metrics } = run({ vault: "archiveInterval: 250ms, pointInTime: 20500ms", faults });
    expect(metrics["discarded-writes"]).toBe(40);
  });

  it("starts again if the node crashes during it", () => {
    const faults = `${disaster}, { at: 62s, crash: db1, for: 1s }`;
    const { metrics } = run({
      vault: "fullInterval: 30500ms, bandwidth: 10MB/s",
      db: "nodes: 1, valueSize: 1MB",
      faults,
    });
    // The second retransmission is at 63.5 s, and the transfer takes 3 s.
    expect(metrics).toMatchObject({ "discarded-writes": 25, rto: 11_500 });
  });

  it("continues the load that a standby has begun", () => {
    // The backup of 50 s has 49 MB and is complete after 24.5 s. The standby loads it until 99 s.
    const started = start({
      vault: "fullInterval: 50s, bandwidth: 2MB/s, standby: db2",
      db: "nodes: 2, valueSize: 1MB",
      faults: `{ at: 90500ms, crash: db1 }, ${restore("91s")}`,
      users:
        "calls: db, rate: 1/s, arrivals: constant, keyDistribution: sequential, keys: 1000, mix: { write: 1 }, policy: { preset: failover, timeout: 50ms, deadline: 200ms }",
    });
    started.advance();
    expect(started.result({ omitsRecovery: true }).metrics["rto"]).toBeCloseTo(8_500, -3);
  });

  it("has no warning about valueSize, and its schedule does not delay the recovery verdict", () => {
    const started = start({
      vault: "archiveInterval: 1s",
      db: "nodes: 1, valueSize: 1kB",
      faults: disaster,
      users: "calls: db, rate: 20/s, keys: 100, mix: { write: 1 }, policy: { timeout: 1s }",
    });
    started.advance();
    expect(warningsOf(started.scenario).join()).not.toContain("valueSize");
    expect(started.result().recovery?.kind).toBe("recovered");
  });

  it("continues after the repository restarts", () => {
    const setup = { vault: "fullInterval: 30500ms, bandwidth: 10MB/s", db: "nodes: 1, valueSize: 1MB" };
    const result = run({ ...setup, faults: `${disaster}, { at: 61s, crash: vault, for: 1s }` });
    expect(result.metrics).toEqual(run({ ...setup, faults: disaster }).metrics);
    expect(result.skippedFaults).toEqual([]);
  });

  it.each([
    ["before", "{ at: 14500ms, crash: db1, for: 100ms }"],
    ["after", "{ at: 84500ms, crash: db1, for: 100ms }"],
  ])("is not blamed for the writes that a crash %s it has lost", (_, crash) => {
    const setup = { vault: "archiveInterval: 100ms", faults: `${disaster}, ${crash}` };
    expect(run(setup).metrics["rpo"]).toBe(0);
    const lazy = run({ ...setup, db: "nodes: 1, disk: { flushInterval: 10s }" });
    expect(lazy.metrics["rpo"]).toBeNull();
    expect(JSON.stringify(lazy)).toContain("lost in another crash");
  });

  it.each([
    ["a queue accepts the updates", "calls: q, rate: 1/s, mix: { write: 1 }", "requests succeeded while"],
    ["no update follows", "calls: db, rate: 1/s, until: 50s, mix: { write: 1 }", "no update was sent after"],
  ])("has no recovery time if %s", (_, users, reason) => {
    const more = "q: { program: queue, consumer: w }\n  w: { calls: db }";
    const result = run({ vault: "archiveInterval: 1s", faults: disaster, more, users });
    expect(result.metrics["rto"]).toBeNull();
    expect(result.metricBounds?.["rto"]).toBeUndefined();
    expect(JSON.stringify(result)).toContain(reason);
  });

  it("does not finish without the repository, so the recovery time has only a lower bound", () => {
    const faults = `${disaster}, { at: 61s, isolate: vault }`;
    const result = run({
      vault: "fullInterval: 30500ms, bandwidth: 10MB/s",
      db: "nodes: 1, valueSize: 1MB",
      faults,
    });
    expect(result.metrics).toMatchObject({ rpo: null, rto: null });
    expect(result.metricBounds).toMatchObject({ rto: [64_500, Infinity] });
    expect(JSON.stringify(result.skippedFaults)).toContain("has not finished");
  });

  it.each([
    [
      "no backup was complete at 5 s",
      "pointInTime: 5s, bandwidth: 1MB/s",
      "",
      "storage: { engine: hash, dataSize: 10MB }",
    ],
    ["there is no backup", "bandwidth: 1MB/s", "", "storage: { engine: hash, dataSize: 1GB }"],
    ["ends or has a gap before it passes 58 s", "archiveInterval: 1s, pointInTime: 58s", "", ""],
    [
      "the backup of 20 s, which is corrupt",
      "incrementalInterval: 10s",
      "{ at: 25s, admin: vault, command: corrupt },",
      "",
    ],
    ["`cdc` or `idempotency`", "", "", "options: { idempotency: 1s }"],
  ])("fails with: %s", (reason, vault, before, db) => {
    expect(failureOf({ vault, db: `nodes: 1, ${db}`, faults: before + disaster })).toContain(reason);
  });
});

describe("a standby region", () => {
  const vault = "archiveInterval: 250ms, bandwidth: 10MB/s, replayBandwidth: 10MB/s";
  const setup = {
    db: "nodes: 2, valueSize: 1MB, storage: { engine: hash, dataSize: 100MB }",
    faults: `{ at: 55500ms, crash: db1 }, ${restore("60500ms", "target: db2")}`,
  };

  it("that is cold loads the backup and the log after the disaster", () => {
    // 10 s for the backup and 5.5 s for the log. The first request then waits 50 ms for db1.
    expect(run({ ...setup, vault }).metrics).toEqual({ "discarded-writes": 0, rpo: 0, rto: 20_550 });
  });

  it("that is warm has loaded them before", () => {
    expect(run({ ...setup, vault: `${vault}, standby: db2` }).metrics["rto"]).toBeCloseTo(5_500, -3);
  });

  it("that is hot loses what it has not received", () => {
    const started = createRun(
      open(`lightcone: 2
title: Failover
cluster: { nodes: 2, program: primary-backup, options: { mode: async, failover: manual, fencing: false } }
workload: { clients: 1, rate: 10/s, arrivals: constant, mix: { write: 100 } }
faults: [{ at: 4050ms, cut: [n1, n2] }, { at: 5050ms, crash: n1 }, { at: 8s, admin: n2, command: promote }]
metrics: [rpo, rto]
run: { until: 12s }`),
    );
    started.advance();
    const { rpo, rto } = started.result({ omitsRecovery: true }).metrics;
    expect(rpo).toBeCloseTo(950, -1);
    expect(rto).toBeCloseTo(3_000, -3);
  });
});

it("a backup shares the disk with requests", () => {
  const latencies = (vault: string): unknown =>
    run({
      vault,
      db: "nodes: 1, disk: { bandwidth: 1MB/s }, storage: { engine: hash, dataSize: 20MB, cacheSize: 0B }",
      faults: "",
      metrics: "disk-bytes-read, latency max from 30s",
    }).metrics;
  expect(latencies("")).toEqual({ "disk-bytes-read": 20e6, "latency max from 30s": 0.1 });
  expect(latencies("fullInterval: 50s")).not.toMatchObject({ "latency max from 30s": 0.1 });
});

describe("time-to-erase", () => {
  const erase = (vault: string, more: Partial<Setup> = {}, calls = "db"): RunResult =>
    run({
      vault,
      faults: "",
      users: `calls: ${calls}, count: [c], script: [{ at: 1s, client: c, write: [x, 1] }, { at: 2s, client: c, read: x }, { at: 15s, client: c, delete: x }]`,
      metrics: "time-to-erase",
      ...more,
    });

  it.each([
    ["no copy in a backup", "", 0],
    ["the last full backup with the record", "fullInterval: 10s, retention: 30s", 25_000],
    ["the backups that depend on it", "fullInterval: 20s, incrementalInterval: 5s, retention: 30s", 30_000],
    ["the archived write", "fullInterval: 20s, archiveInterval: 1s, retention: 30s", 25_000],
  ])("waits for %s", (_, vault, ms) => {
    expect(erase(vault).metrics["time-to-erase"]).toBe(ms);
  });

  it("waits for a cache that is not invalidated", () => {
    const more = "edge: { program: cache, calls: db, ttl: 40s, writePolicy: write-around, serviceTime: 0 }";
    expect(erase("", { more }, "edge").metrics["time-to-erase"]).toBe(27_000);
  });

  it("waits for a view", () => {
    const more = "view: { program: single-node, nodes: 1 }";
    const db = "nodes: 1, options: { cdc: { to: view, pollInterval: 10s } }";
    expect(erase("", { more, db }).metrics["time-to-erase"]).toBe(5_000);
  });

  it.each([
    ["30s", 30_000],
    ["200s", null],
  ])("follows a value that a queue delays by %s", (delay, ms) => {
    const more = `q: { program: queue, consumer: w, deliveryDelay: ${delay} }
  w: { calls: view, serviceTime: 0 }
  view: { program: single-node, nodes: 1 }`;
    expect(erase("", { more, db: "nodes: 1, options: { cdc: q }" }).metrics["time-to-erase"]).toBe(ms);
  });

  it.each([
    [
      "a crash loses the delete",
      "",
      "{ at: 10s, disk-lose-writes: db, for: 10s }, { at: 17s, crash: db, for: 5s }",
    ],
    ["a backup in progress has the record", "fullInterval: 10s, bandwidth: 0.5B/s", ""],
  ])("has only a lower bound if %s", (_, vault, faults) => {
    expect(erase(vault, { faults }).metricBounds).toEqual({ "time-to-erase": [105_000, Infinity] });
  });

  it("is unknown while the write has yet to be archived", () => {
    expect(erase("archiveInterval: 200s").whyUnknown?.["time-to-erase"]).toContain("has yet to archive");
  });

  it("has only a lower bound if a restore brings the record back", () => {
    const result = erase("fullInterval: 10s, retention: 30s", { faults: restore("18s") });
    expect(result.metricBounds).toEqual({ "time-to-erase": [105_000, Infinity] });
  });
});

it("a restore yields a prefix of what was acknowledged, under any faults, and resumes from checkpoints", () => {
  for (let seed = 1; seed <= scaledRuns(100); seed++) {
    const random = new FuzzRandom(String(seed), "backup");
    const trouble = [1, 2, 3].map(
      () =>
        `{ at: ${random.between(1, 80)}s, ${random.pick(["crash", "pause", "isolate", "disk-stall"])}: ${random.pick(["db1", "db2", "vault"])}, for: ${random.between(1, 9)}s }`,
    );
    const setup = {
      vault: `fullInterval: 20s, bandwidth: 5kB/s, retention: 30s, ${random.pick(["incrementalInterval: 5s", "archiveInterval: 2s", "archiveInterval: 2s, maxArchiveLag: 3s, standby: db2"])}`,
      db: "nodes: 2, disk: { fsyncLatency: exponential(20ms) }",
      network: "latency: exponential(5ms), loss: 5%, duplicate: 10%",
      faults: [
        ...trouble,
        destroy("55500ms"),
        restore("60500ms", `target: ${random.pick(["db1", "db2"])}`),
      ].join(),
    };
    const whole = start(setup);
    whole.advance({ untilUs: 61_000_000 });
    const resumed = createRun(whole.scenario, { from: whole.cluster.checkpoint() });
    for (const one of [whole, resumed]) one.advance();
    expect(resumed.cluster.stateHash(), setup.faults).toBe(whole.cluster.stateHash());
    const { operations, metrics } = whole.result({ omitsRecovery: true });
    // One write is acknowledged per second at most, and the lost ones are the latest.
    if (metrics["rpo"] !== null)
      expect(metrics["discarded-writes"], setup.faults).toBeLessThanOrEqual(
        Math.min(operations.ok, metrics["rpo"]! / 1_000 + 2),
      );
  }
});

it.each([
  ["fullInterval: 10s, incrementalInterval: 3s", "divide it evenly"],
  ["maxArchiveLag: 1s", "requires `archiveInterval`"],
  ["standby: db1", "other than the first"],
  ["archiveInterval: 1ms", "at least 100ms"],
])("rejects %s", (vault, message) => {
  expect(() => start({ vault, faults: "" })).toThrow(message);
});

it("explains how to restore if a fault is named `restore`", () => {
  expect(() => start({ vault: "", faults: "{ at: 1s, restore: db }" })).toThrow(
    "{ admin: vault, command: restore }",
  );
});
