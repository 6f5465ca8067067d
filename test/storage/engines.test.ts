import { describe, expect, it } from "vitest";
import { hashText } from "../../src/base/index.ts";
import { stateBytes } from "../../src/runtime/index.ts";
import { inserts, measure, runOf, uniform } from "./harness.ts";

describe("a B-tree", () => {
  const btree = (options: string): string => `storage: { engine: btree, ${options} }`;

  // A leaf holds 56 of 81 records, and a branch 355 of 512 children.
  it.each([
    ["5kB", 1],
    ["1MB", 2],
    ["100MB", 3],
    ["100GB", 4],
  ])("of %s reads %d pages without a cache", (size, pages) => {
    const db = btree(`dataSize: ${size}, cacheSize: 0B`);
    expect(measure({ db, users: uniform("read", 10, 50) }, "read-amplification")).toEqual([pages]);
  });

  it.each([0.1, 0.5, 0.9])(
    "misses in proportion to the uncached data when the cache holds %d of it",
    (share) => {
      // 10,000 full leaves.
      const db = btree(`keyOrder: numeric, pageSize: 10kB, dataSize: 100MB, cacheSize: ${100 * share}MB`);
      const setup = { db, users: uniform("read", 2_000), until: "15s" };
      for (const misses of measure(setup, "read-amplification to 1s", "read-amplification from 10s"))
        expect(Math.abs(misses - (1 - share))).toBeLessThan(0.03);
    },
  );

  it("fills its leaves if keys arrive in order", () => {
    const db = btree("keyOrder: numeric, pageSize: 1500B");
    expect(measure({ db, users: inserts(6_000) }, "leaf-fill")).toEqual([1]);
  });

  it("finds every inserted key again, also among preloaded records", () => {
    const db = btree("pageSize: 512B, dataSize: 50kB");
    const users = inserts(9_000).replace("keys: 1000000", "keys: 3000");
    const [once, thrice] = measure({ db, users }, "space-amplification to 3100ms", "space-amplification");
    expect(thrice).toBe(once);
    expect(measure({ db, users }, "leaf-fill")[0]).toBeCloseTo(0.74, 1);
  });

  it.each([0, 1, 3])("writes two more pages per update for each of %d indexes", (indexes) => {
    const db = btree(`pageSize: 1kB, dataSize: 1GB, cacheSize: 0B, indexes: ${indexes}`);
    const [amplification] = measure({ db, users: uniform("write", 10) }, "write-amplification");
    expect(amplification).toBe(10 * (1 + 2 * indexes));
  });

  it("writes a page once per checkpoint, however often it changes", () => {
    const db = btree("pageSize: 1kB, dataSize: 500B, checkpointInterval: 1s");
    const users = inserts(2_500).replace("keys: 1000000", "keys: 5");
    expect(measure({ db, users }, "write-amplification")[0]).toBeCloseTo((3 * 1_000) / (2_500 * 100), 10);
  });

  it("reports no write amplification before the first page is written", () => {
    const run = runOf({ db: btree("dataSize: 1MB"), users: inserts(10) }, ["write-amplification"]);
    expect(run.result().whyUnknown).toEqual({
      "write-amplification": "all writes were still in memory, so a longer run is needed",
    });
  });
});

describe("an LSM tree", () => {
  const lsm = (options: string): string => `valueSize: 1kB, storage: { engine: lsm, ${options} }`;

  it.each([
    ["classic-leveled", 4, 3, 7.5],
    ["classic-leveled", 8, 2, 9],
    ["tiered", 4, 3, 3],
    ["tiered", 8, 2, 2],
  ])(
    "with %s compaction, ratio %d and %d levels writes each byte %d times",
    (policy, ratio, levels, times) => {
      const db = lsm(`compaction: ${policy}, sizeRatio: ${ratio}, levels: ${levels}, memtableSize: 10kB`);
      expect(measure({ db, users: inserts(640) }, "write-amplification", "space-amplification")).toEqual([
        times,
        1,
      ]);
    },
  );

  it("keeps old versions until a compaction removes them", () => {
    const users = inserts(1_000).replace("keys: 1000000", "keys: 100");
    const db = lsm("compaction: tiered, memtableSize: 100kB");
    const [before, after] = measure({ db, users }, "space-amplification to 900ms", "space-amplification");
    expect(before).toBeCloseTo(9, 1);
    expect(after).toBe(1);
  });

  it("is in a steady state from the start if it has data", () => {
    const db = lsm("memtableSize: 100kB, dataSize: 30MB");
    const setup = { db, users: uniform("write", 1_000, 30_000), until: "60s" };
    const [early, late, space] = measure(
      setup,
      "write-amplification to 10s",
      "write-amplification from 30s",
      "space-amplification",
    );
    expect(early! / late!).toBeGreaterThan(0.85);
    expect(early! / late!).toBeLessThan(1.25);
    // Levels 1 and 2 hold 0.4 and 4 MB.
    expect(space).toBeCloseTo(34.4 / 30, 1);
  });

  it("reads one page per level without Bloom filters, and one in all with large ones", () => {
    const pagesWith = (bits: number): number[] =>
      measure(
        { db: lsm(`dataSize: 100GB, cacheSize: 0B, bloomBitsPerKey: ${bits}`), users: uniform("read", 100) },
        "read-amplification",
      );
    expect([...pagesWith(0), ...pagesWith(40)]).toEqual([4, 1]);
  });

  it.each([4, 7])("has the false positives of a real Bloom filter with %d bits per key", (bits) => {
    const [keys, probes, hashes] = [5_000, 20_000, Math.round(bits * Math.LN2)];
    const bitsOf = (key: string): number[] =>
      Array.from({ length: hashes }, (_, at) => hashText(`${at} ${key}`) % (bits * keys));
    const filter = new Set(Array.from({ length: keys }, (_, at) => bitsOf(`in${at}`)).flat());
    const passes = Array.from({ length: probes }, (_, at) =>
      bitsOf(`out${at}`).every((bit) => filter.has(bit)),
    );
    const expected = passes.filter(Boolean).length / probes;
    const db = lsm(`dataSize: 100GB, bloomBitsPerKey: ${bits}`);
    const [rate] = measure({ db, users: uniform("read", 700) }, "bloom-false-positive-rate");
    expect(Math.abs(rate! - expected)).toBeLessThan(4 * Math.sqrt((2 * expected) / probes));
  });

  it("stalls writes once compaction needs more than the disk's bandwidth", () => {
    const stallsAt = (rate: number): number[] =>
      measure(
        {
          db: `disk: { bandwidth: 10MB/s }, ${lsm("memtableSize: 100kB, dataSize: 30MB, maxLevel0Files: 8")}`,
          users: uniform("write", rate, 30_000),
          until: "20s",
        },
        "write-stalls",
        "disk-utilization",
      );
    const [[calm, low], [stalls, high]] = [stallsAt(100), stallsAt(2_000)] as [number[], number[]];
    expect([calm, low! < 0.5]).toEqual([0, true]);
    expect([stalls! > 0, high! > 0.95]).toEqual([true, true]);
  });
});

describe("a hash index", () => {
  it("reads nothing for a key that does not exist", () => {
    const db = "storage: { engine: hash, cacheSize: 0B }";
    expect(measure({ db, users: uniform("read", 10) }, "read-amplification")).toEqual([0]);
  });

  it("copies the live records whenever the log has doubled", () => {
    const setup = {
      db: "valueSize: 1kB, storage: { engine: hash, dataSize: 1MB }",
      users: inserts(5_500).replace("keys: 1000000", "keys: 1000"),
    };
    expect(measure(setup, "compactions", "write-amplification", "space-amplification")).toEqual([
      5,
      10_500 / 5_500,
      1.5,
    ]);
  });
});

it.each(["btree, indexes: 2", "lsm", "hash"])(
  "100 GB in the engine %s need less than 10 MB of state",
  (engine) => {
    const db = `storage: { engine: ${engine}, dataSize: 100GB, cacheSize: 16GB }`;
    const { cluster } = runOf({ db, users: "rate: 100/s, keys: 1000000, policy: {}" });
    expect(stateBytes(cluster)).toBeLessThan(10e6);
  },
);
