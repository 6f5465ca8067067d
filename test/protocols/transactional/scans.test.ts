import { describe, expect, it } from "vitest";
import { warningsOf } from "../../../src/scenario/index.ts";
import { open, resultOf } from "../../scenario/open.ts";
import { measure, scenarioText } from "../../storage/harness.ts";
import { commitsWriteSkew, countDuplicates, runSchedule, seesPhantom } from "./scan-schedules.ts";

const OPTIMISTIC = "serializable, concurrencyControl: optimistic";

// Berenson et al. 1995, Table 4.
it.each([
  ["read-uncommitted", true, true],
  ["read-committed", true, true],
  ["repeatable-read", true, true],
  ["snapshot-isolation", false, true],
  ["serializable", false, false],
  [OPTIMISTIC, false, false],
])("%s: phantoms %s, write skew on a range %s", (isolation, phantoms, skew) => {
  expect([seesPhantom(`isolation: ${isolation}`), commitsWriteSkew(`isolation: ${isolation}`)]).toEqual([
    phantoms,
    skew,
  ]);
});

describe("repeatable read", () => {
  const verdicts = (isolation: string, write: string): string[] =>
    runSchedule(`isolation: ${isolation}`, [0, "[scan, k1, k9], [scan, k1, k9]"], [50, write]).checks.map(
      ({ verdict }) => verdict,
    );

  it("protects the rows that a scan has found, unlike read committed", () => {
    expect(verdicts("repeatable-read", "[w, k2, 3]")).toEqual(["valid", "valid"]);
    expect(verdicts("read-committed", "[w, k2, 3]")[0]).toBe("invalid");
  });

  it("is not reported as violated by a phantom", () => {
    expect(verdicts("repeatable-read", "[w, k3, 3]")).toEqual(["invalid", "unknown"]);
  });
});

it("a transaction's own insert is no phantom", () => {
  const steps = "[scan, k1, k9], [w, k3, 3], [scan, k1, k9]";
  expect(runSchedule("isolation: read-committed", [0, steps]).metrics["phantom-rows"]).toBe(0);
});

describe("pagination", () => {
  it.each([
    ["read-committed", "offset", 1],
    ["read-committed", "keyset", 0],
    ["snapshot-isolation", "offset", 0],
    ["serializable", "offset", 0],
  ])("%s with %s repeats %d rows after an insert", (isolation, pagination, rows) => {
    expect(countDuplicates(`isolation: ${isolation}`, pagination)).toBe(rows);
  });
});

describe("on a storage engine", () => {
  const scan = (storage: string, last: number, options = "{}"): Parameters<typeof measure>[0] => ({
    program: "transactional, nodes: 1",
    db: `options: { operationTime: 0 }, valueSize: 1kB, disk: { iops: 1000, bandwidth: 100MB/s }, storage: { pageSize: 10kB, dataSize: 10MB, cacheSize: 0B, ${storage} }`,
    users: `kind: transactions, count: [c], policy: {}, script: [{ at: 1s, client: c, txn: [[scan, k1, k${last}, ${options}]] }]`,
  });

  it("reads adjacent pages of a B-tree in few operations", () => {
    // 100 leaves in 4 operations, and 2 branches.
    const setup = scan("engine: btree, keyOrder: numeric", 1_000);
    expect(measure(setup, "disk-bytes-read", "disk-reads")).toEqual([1_020_000, 6]);
  });

  it("reads every level of an LSM tree", () => {
    // Levels 1 and 2 hold 4% and 40% as much as the last one.
    const setup = scan("engine: lsm, keyOrder: numeric, memtableSize: 100kB", 5_000);
    expect(measure(setup, "disk-bytes-read")[0]).toBeCloseTo(5_000_000 * 1.44, -5);
  });

  it("reads all data at the disk's bandwidth in a full scan", () => {
    const [bytes, latency] = measure(
      scan("engine: hash", 5, "{ plan: full-scan }"),
      "disk-bytes-read",
      "latency max",
    );
    expect(bytes).toBe(10_000_000);
    expect(latency).toBeCloseTo(100, -0.5);
  });
});

it("an optimistic transaction aborts if another one commits after its read", () => {
  const setup = {
    program: "transactional, nodes: 1",
    db: "options: { concurrencyControl: optimistic, operationTime: 10ms }",
    users: `kind: transactions, style: rw-register, count: [c], policy: {}, script: [${Array.from({ length: 100 }, (_, at) => `{ at: ${4 * at}ms, client: c, txn: [[r, x], [w, x, ${at}]] }`).join()}]`,
  };
  // Each commit invalidates the two transactions that read within 10 ms before it.
  expect(measure(setup, "operations-ok", "transaction-aborts")).toEqual([34, 66]);
});

describe("other components", () => {
  const users =
    "kind: transactions, keys: 50, rate: 20/s, policy: {}, mix: { scan: 1 }, scan: { length: 50 }, length: [1, 1]";

  it.each(["serviceTime: 0", "program: load-balancer", "program: pooler"])("%s relays scans", (front) => {
    const db = `${front}, calls: store }\n  store: { program: transactional, nodes: 1, options: { operationTime: 1ms }`;
    const text = scenarioText({ db, users }, ["latency p50"]).replace("program: single-node, nodes: 1, ", "");
    // As separate reads, the 50 keys would take 50 ms.
    expect(resultOf(open(text)).metrics["latency p50"]).toBeLessThan(5);
  });

  it.each(["spanner", "certification"])("%s rejects scans, with a warning", (program) => {
    const setup = { program, db: "nodes: 3", users };
    expect(warningsOf(open(scenarioText(setup))).join()).toContain("every scan fails");
    expect(measure(setup, "operations-ok")).toEqual([0]);
  });

  it.each([
    ["[scan, k5, k1]", "same prefix"],
    ["[scan, a1, b5]", "same prefix"],
    ["[scan, k1, k20000]", "at most 10000 keys"],
    ["[scan, k1, k5, { pagination: offset }]", "requires `pageSize`"],
  ])("rejects %s", (step, message) => {
    expect(() => runSchedule("", [0, step])).toThrow(message);
  });
});
