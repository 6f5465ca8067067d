import { describe, expect, it } from "vitest";
import { createRun, estimateCapacity, parseScenario, warningsOf } from "../../src/scenario/index.ts";
import { open, resultOf } from "../scenario/open.ts";
import { inserts, measure, runOf, scenarioText, uniform } from "./harness.ts";

/** Every read costs exactly one page. */
const UNCACHED = "storage: { engine: hash, dataSize: 1GB, cacheSize: 0B }";
const readAt = (...times: string[]): string =>
  `count: [c], policy: {}, script: [${times.map((at) => `{ at: ${at}, client: c, read: k1 }`).join()}]`;

describe("the disk queue", () => {
  it("delays random reads like an M/D/1 queue (Pollaczek-Khinchine)", () => {
    const setup = { db: `disk: { iops: 1000 }, ${UNCACHED}`, users: uniform("read", 500), until: "60s" };
    const [latency, utilization] = measure(setup, "latency mean", "disk-utilization");
    expect(latency).toBeCloseTo(1.5, 1);
    expect(utilization).toBeCloseTo(0.5, 1);
  });

  it.each([
    ["iops: 200", 200],
    ["bandwidth: 409600B/s", 100],
    ["iops: 200, bandwidth: 409600B/s", 100],
    ["iops: 50, bandwidth: 409600B/s", 50],
  ])("with %s serves %d reads of 4 KiB per second", (disk, goodput) => {
    const setup = { db: `disk: { ${disk} }, ${UNCACHED}`, users: uniform("read", 400) };
    const [reads, utilization] = measure(setup, "goodput", "disk-utilization");
    expect(Math.abs(reads! - goodput)).toBeLessThan(1);
    expect(utilization).toBeGreaterThan(0.99);
  });

  it("overlaps the read latency of concurrent reads", () => {
    const setup = { db: `disk: { iops: 1000, readLatency: 10ms }, ${UNCACHED}`, users: readAt("1s", "1s") };
    expect(measure(setup, "latency min", "latency max")).toEqual([11, 12]);
  });

  it("limits the writes of a store without an engine to the bandwidth", () => {
    const db = "valueSize: 10kB, disk: { bandwidth: 1MB/s }";
    const users = "count: 5, thinkTime: 0, mix: { write: 100 }, policy: {}";
    expect(measure({ db, users }, "goodput")[0]).toBeCloseTo(100, -0.3);
  });

  it.each([
    ["queue", "durable: true, consumer: sink"],
    ["stream", "durable: true, consumerGroups: { all: { consumer: sink } }"],
  ])("writes the values of a %s", (program, options) => {
    const db = `${options}, valueSize: 10kB, disk: { bandwidth: 100MB/s } }\n  sink: { serviceTime: 0`;
    const [bytes] = measure({ program, db, users: inserts(100) }, "disk-bytes-written");
    // The rest is the records of deliveries, of 100 bytes each.
    expect(bytes).toBeGreaterThanOrEqual(1_000_000);
    expect(bytes).toBeLessThan(1_030_000);
  });

  it("adds the fsync latency to the time in the queue", () => {
    const db = "disk: { iops: 100, fsyncLatency: 3ms }";
    expect(measure({ db, users: inserts(1) }, "latency max")).toEqual([13]);
  });
});

describe("faults", () => {
  const db = `disk: { iops: 100 }, ${UNCACHED}`;

  it.each([
    ["a stall that starts during it", "{ at: 1005ms, disk-stall: db, for: 2s }", 2_010],
    ["a stall that starts before it", "{ at: 500ms, disk-stall: db, for: 2s }", 1_510],
    ["a stall that is healed", "{ at: 500ms, disk-stall: db }, { at: 3s, heal: all }", 2_010],
    ["a slow disk", "{ at: 500ms, disk-slow: db, factor: 4 }", 40],
    ["a pause", "{ at: 1005ms, pause: db, for: 1s }", 1_005],
  ])("a read waits for %s", (_, faults, latency) => {
    const result = runOf({ db, users: readAt("1s"), faults }, ["latency max"]).result({
      omitsRecovery: true,
    });
    expect(result.metrics["latency max"]).toBe(latency);
    expect(result.skippedFaults).toEqual([]);
  });

  it("a crash discards the reads in the queue", () => {
    const setup = { db, users: readAt("1s", "1s", "2s"), faults: "{ at: 1005ms, crash: db, for: 1ms }" };
    expect(measure(setup, "operations-ok", "latency max", "disk-utilization")).toEqual([1, 10, 0.0015]);
  });

  it("a crash empties the cache", () => {
    const setup = {
      db: "storage: { engine: btree, dataSize: 100MB, cacheSize: 1GB }",
      users: uniform("read", 100),
      faults: "{ at: 5s, crash: db, for: 1ms }",
    };
    const [before, after] = measure(setup, "read-amplification to 5s", "read-amplification from 5s");
    expect(before).toBe(0);
    expect(after).toBeGreaterThan(1);
  });
});

describe("a full disk", () => {
  const setup = {
    db: "valueSize: 1kB, disk: { size: 500kB }, storage: { engine: hash }",
    users: inserts(800),
  };

  it("stops writes, and says why", () => {
    expect(measure(setup, "operations-ok", "write-stalls")).toEqual([500, 1]);
    const { notes } = runOf({ ...setup, record: "full" }).cluster;
    expect(JSON.stringify(notes)).toContain("stalls writes: the disk is full");
  });

  it("still serves reads", () => {
    const users = `${setup.users} }\n  readers: { calls: db, ${uniform("read", 10)}`;
    expect(measure({ ...setup, users }, "availability of readers")).toEqual([1]);
  });
});

describe("other tools", () => {
  const text = (db: string, program?: string): string =>
    scenarioText({ db, users: uniform("read", 10), ...(program && { program }) });

  it("the capacity estimate names no bottleneck, because it does not model the disk", () => {
    const estimate = estimateCapacity(open(text(`cpuPerEvent: 1ms, disk: { iops: 1 }, ${UNCACHED}`)));
    expect(estimate.bottleneck).toBeUndefined();
    expect(estimate.resources.map(({ resource }) => resource)).toContain("disk queue");
  });

  it("the diagnosis names the disk of an overloaded store", () => {
    const setup = {
      db: `disk: { iops: 100 }, ${UNCACHED}`,
      users: uniform("read", 200),
      record: "full",
    } as const;
    expect(JSON.stringify(runOf(setup).result({ diagnoses: true }).diagnosis)).toContain('"kind":"disk"');
  });

  it.each([
    [
      "disk: { iops: 1000 }, storage: { engine: lsm }",
      "A longer run would load the disk more: db1 has yet to write 0.01 MB from memory",
    ],
    ["disk: { size: 5kB }, storage: { engine: hash }", "Writes stalled: db1 accepted no writes for 9.9"],
    ["disk: { size: 5kB }, storage: { engine: btree }", "is still stalled because the disk is full"],
  ])("the summary of %s reports it", (db, finding) => {
    const { summary } = runOf({ db, users: inserts(100) }).result();
    expect([summary, ...summary.others].map(({ title, detail }) => `${title}: ${detail}`).join()).toContain(
      finding,
    );
  });

  it("the summary doubts a busy LSM tree that has not rewritten its data", () => {
    const db =
      "valueSize: 10kB, disk: { bandwidth: 4MB/s }, storage: { engine: lsm, dataSize: 200MB, memtableSize: 500kB }";
    const users = "rate: 50/s, arrivals: constant, keys: 20000, mix: { write: 100 }, policy: {}";
    const { summary } = runOf({ db, users }).result();
    expect(JSON.stringify(summary)).toContain("its compactions may still grow");
  });

  it.each([
    ["20kB/s", true],
    ["50kB/s", false],
  ])(
    "the summary doubts a hash index on %s only if its first merge can saturate the disk",
    (bandwidth, isDoubted) => {
      const db = `disk: { bandwidth: ${bandwidth} }, storage: { engine: hash, dataSize: 1MB }`;
      const { summary } = runOf({ db, users: uniform("write", 100) }).result();
      expect(JSON.stringify(summary).includes("has yet to merge its log")).toBe(isDoubted);
    },
  );

  it("the read latency of a sharded store with an engine gets no warning", () => {
    const db = "disk: { readLatency: 1ms }, storage: { engine: hash }, shards: { count: 2 }";
    expect(warningsOf(open(text(db))).join()).not.toContain("readLatency");
  });

  it("a value size on a disk with limits gets no warning", () => {
    expect(warningsOf(open(text(`valueSize: 1kB, ${UNCACHED}`)))).toEqual([]);
  });

  it("a run without these settings has no device", () => {
    const { nodes } = createRun(open(text("disk: { fsyncLatency: 1ms, size: 1GB }"))).cluster;
    expect(nodes.map(({ device }) => device)).toEqual([undefined, undefined]);
  });

  it("a read latency without an engine gets a warning", () => {
    expect(warningsOf(open(text("disk: { readLatency: 1ms }"))).join()).toContain(
      "only a storage engine reads",
    );
  });

  it.each([
    ["storage: { engine: lsm }", "redis", /5:\d+: .*"redis" stores no records on disk/],
    ["storage: { engine: btre }", undefined, /btree/],
    ["storage: { engine: btree, sizeRatio: 4 }", undefined, /sizeRatio/],
    ["disk: { size: 1GB }, storage: { engine: hash, dataSize: 2GB }", undefined, /does not fit on the disk/],
    ["storage: { engine: lsm, dataSize: 1TB, memtableSize: 1MB }", undefined, /at least 5000000B/],
    ["storage: { engine: lsm, compaction: tiered, maxLevel0Files: 6 }", undefined, /would stall before/],
    ["storage: { engine: lsm, compaction: classic-leveled, maxLevel0Files: 6 }", undefined, /only one file/],
  ])("rejects %s", (db, program, message) => {
    expect(() => open(text(db, program))).toThrow(message);
  });
});

it("warns that a resharding does not move the records of dataSize", () => {
  const warnings = (storage: string): string =>
    warningsOf(
      open(`lightcone: 2
title: T
services: { db: { program: single-node, nodes: 1, storage: { ${storage} }, shards: { count: 1, maxCount: 2 } } }
clients: { c: { calls: db, rate: 20/s } }
faults: [{ at: 1s, reshard: db, to: 2 }]
run: { until: 2s }`),
    ).join();
  expect(warnings("engine: btree, dataSize: 1GB")).toContain("not those of `services.db.storage.dataSize`");
  expect(warnings("engine: btree")).not.toContain("resharding");
});

it("a full scan warms an empty cache that has room for the data", () => {
  const { metrics } = resultOf(
    open(`lightcone: 2
title: Scans
cluster: { nodes: 1, program: transactional, valueSize: 1kB, storage: { engine: hash, dataSize: 10MB, cacheSize: 1GB } }
workload: { kind: transactions, style: rw-register, clients: 1, policy: {}, thinkTime: 1s, from: 1s, length: [1, 1], mix: { scan: 1 }, scan: { plan: full-scan } }
faults: [{ at: 100ms, crash: n1, for: 100ms }]
checks: []
run: { until: 10s }
metrics: [disk-bytes-read]
`),
  );
  expect(metrics["disk-bytes-read"]).toBe(10_000_000);
});

it("an invalid scan does not make the workload's checks unknown", () => {
  const source = `lightcone: 2
title: Scan
cluster: { nodes: 1, program: transactional }
workload: { kind: transactions, style: rw-register, clients: [a], script: [{ at: 1s, client: a, txn: [[scan, k9, k1]] }] }
checks: [serializable]
run: { until: 3s }
`;
  expect(parseScenario(source, "scan.yaml")).toMatchObject({
    error: [{ problem: expect.stringContaining("a scan requires") as string }],
  });
});

it("a full scan without an engine gets a warning", () => {
  const scenario = open(`lightcone: 2
title: Scan
cluster: { nodes: 1, program: transactional }
workload: { kind: transactions, style: rw-register, clients: [a], script: [{ at: 1s, client: a, txn: [[scan, k1, k9, { plan: full-scan }]] }] }
run: { until: 3s }
`);
  expect(warningsOf(scenario)).toContain(
    "`plan: full-scan` has no effect: it requires a store with `storage`.",
  );
});
