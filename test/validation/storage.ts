/** Storage engines, compared with closed-form results and with measurements of RocksDB 7.8.3. */
import type { Published } from "./published.ts";
import { toPublished, type ExactFigure, type Row } from "./queues.ts";

/** Writes `count` new keys in order at `rate` per second, and leaves a second for compactions. */
function load(
  what: string,
  source: string,
  db: string,
  count: number,
  rate: number,
  figure: ExactFigure,
): Row {
  return {
    what,
    source,
    services: `s: { program: single-node, nodes: 1, ${db} }`,
    clients: `people: { calls: s, rate: ${rate}/s, arrivals: constant, maxOperations: ${count}, keys: 1000000, keyDistribution: sequential, mix: { write: 100 }, policy: {} }`,
    checks: "",
    runs: 2,
    until: `${count / rate + 1}s`,
    figures: [figure],
  };
}

function textbook(compaction: string, expected: number): Row {
  const db = `valueSize: 1kB, storage: { engine: lsm, compaction: ${compaction}, levels: 3, memtableSize: 10kB }`;
  return load(`1,000 flushes, ratio 10, ${compaction}`, "O'Neil et al. 1996", db, 10_000, 1_000, {
    metric: "write-amplification",
    expected,
    within: "0.001%",
  });
}

/** 162 MB of 400-byte values at 4 MB/s, with memtables and files of 1 MB. */
function rocksDb(keyOrder: string, expected: number): Row {
  const db = `valueSize: 400B, storage: { engine: lsm, memtableSize: 1MB, keyOrder: ${keyOrder} }`;
  return load(`leveled compaction, ${keyOrder} keys`, "RocksDB 7.8.3, measured", db, 405_000, 10_000, {
    metric: "write-amplification",
    expected,
    within: "25%",
  });
}

const rows: readonly Row[] = [
  load(
    "B-tree leaves of 15 keys, random inserts",
    "Yao 1978",
    "storage: { engine: btree, pageSize: 1500B }",
    30_000,
    1_000,
    {
      metric: "leaf-fill",
      expected: 0.707,
      within: "1%",
    },
  ),
  textbook("classic-leveled", 16.5),
  textbook("tiered", 3),
  rocksDb("numeric", 1),
  rocksDb("hashed", 7.2),
  {
    what: "Bloom filters with 10 bits per key",
    source: "Bloom 1970",
    services: "s: { program: single-node, nodes: 1, storage: { engine: lsm, dataSize: 100GB } }",
    clients: "people: { calls: s, rate: 1000/s, keys: 1000000, mix: { read: 100 }, policy: {} }",
    checks: "",
    runs: 20,
    until: "10s",
    figures: [{ metric: "bloom-false-positive-rate", expected: 0.00819, within: "5%" }],
  },
];

export const storage: readonly Published[] = rows.map(toPublished);
