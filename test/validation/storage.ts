/** Storage engines and backups, compared with closed-form results and with measurements of RocksDB 7.8.3. */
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

/**
 * Reads `rows` records of a table of 10,000 pages without a cache. A random page takes 4 ms, and a sequential one 1 ms.
 * The hash engine finds a record without reading index pages, which the formula does not count either.
 */
function query(rows: number, plan: string, figure: ExactFigure): Row {
  return {
    what: `${rows} rows of 10,000 pages, ${plan}`,
    source: "Cardenas 1975",
    services: `s: { program: transactional, nodes: 1, options: { isolation: read-committed, operationTime: 0 }, valueSize: 10B, disk: { iops: 250, bandwidth: 8MB/s }, storage: { engine: hash, pageSize: 8kB, dataSize: 80MB, cacheSize: 0B } }`,
    clients: `people: { calls: s, kind: transactions, thinkTime: 0, maxOperations: 4, keys: 1000000, length: [1, 1], mix: { scan: 1 }, scan: { length: ${rows}, plan: ${plan} }, policy: {} }`,
    checks: "",
    runs: 10,
    until: "60s",
    figures: [figure],
  };
}

/** Snapshots every 15 minutes that are usable 2 minutes later, and a disaster `minutes` after the start of one. */
function recoveryPoint(minutes: number, expectedMinutes: number): Row {
  const at = 1_800 + 60 * minutes;
  return {
    what: `recovery point ${minutes} min after a snapshot starts`,
    source: "age of the last usable snapshot",
    services: `s: { program: single-node, nodes: 1, storage: { engine: hash, dataSize: 12GB } }, vault: { program: backup, nodes: 1, options: { source: s, fullInterval: 15min, bandwidth: 100MB/s } }`,
    clients: "people: { calls: s, rate: 2/s, arrivals: constant, mix: { write: 100 }, policy: {} }",
    faults: `{ at: ${at}s, admin: s, command: destroy }, { at: ${at}s, admin: vault, command: restore }`,
    checks: "",
    record: "full",
    runs: 2,
    until: `${at + 125}s`,
    figures: [{ metric: "rpo", expected: expectedMinutes, within: "0.5%", scale: 1 / 60_000 }],
  };
}

/** Daily backups that are kept for 35 days, and a delete `hours` after one of them. */
function erasure(hours: number): Row {
  return {
    what: `last copy of a record that is deleted ${hours} h after a backup`,
    source: "retention",
    services:
      "s: { program: single-node, nodes: 1 }, vault: { program: backup, nodes: 1, options: { source: s, retention: 840h } }",
    clients: `people: { calls: s, count: [c], script: [{ at: 1h, client: c, write: [x, 1] }, { at: ${48 + hours}h, client: c, delete: x }] }`,
    checks: "",
    record: "full",
    runs: 2,
    until: "900h",
    figures: [
      { metric: "time-to-erase", expected: 35 - hours / 24, within: "0.001%", scale: 1 / 86_400_000 },
    ],
  };
}

const WRITER = "people: { calls: s, rate: 1/s, arrivals: constant, maxOperations: 600, mix: { write: 100 } }";

/** 6 GB of log follow a backup of 100 GB. The restore starts 300 s after the disaster. */
const recoveryTime: Row = {
  what: "recovery time of a restore in another region",
  source: "300 s + 100 GB at 200 MB/s + 6 GB at 50 MB/s",
  services: `s: { program: single-node, nodes: 2, valueSize: 10MB, storage: { engine: hash, dataSize: 100GB } }, vault: { program: backup, nodes: 1, options: { source: s, archiveInterval: 10s, bandwidth: 200MB/s, replayBandwidth: 50MB/s } }`,
  clients: `${WRITER}, later: { calls: s, from: 1615s, rate: 4/s, mix: { write: 100 } }`,
  faults: "{ at: 700s, crash: s1 }, { at: 1000s, admin: vault, command: restore, target: s2 }",
  checks: "",
  record: "full",
  runs: 4,
  until: "1630s",
  figures: [{ metric: "rto", expected: 920, within: "0.1%", scale: 1 / 1_000 }],
};

/** Ten clients, whose cached DNS answers expire 3, 9, … 57 s after the record changes at the end of that restore. */
const lastClient: Row = {
  ...recoveryTime,
  what: "clients that return after that restore, TTL 60 s",
  source: "the sum and the TTL",
  services: `${recoveryTime.services}, east: { program: pooler, calls: s, hosts: [s1], poolSize: 10 }, west: { program: pooler, calls: s, hosts: [s2], poolSize: 10 }, dns: { program: registry, records: { east: east }, ttl: 60s }`,
  clients: [
    WRITER,
    ...Array.from(
      { length: 10 },
      (_, at) =>
        `reader-${at}-: { calls: east, discovery: dns, from: ${1562.5 + 6 * at}s, rate: 2/s, arrivals: constant, mix: { read: 100 }, policy: { timeout: 400ms } }`,
    ),
  ].join(", "),
  faults: `${recoveryTime.faults}, { at: 700s, crash: east }, { at: 1620s, reconfigure: dns, to: { records: { east: west } } }`,
  runs: 2,
  until: "1700s",
  figures: [
    // The mean delay is half of the TTL.
    { metric: "operations-fail from 1620s", expected: 30, within: "2%", scale: 1 / 20 },
    { metric: "availability from 1680s", expected: 1, within: "0.001%" },
  ],
};

const rows: readonly Row[] = [
  recoveryPoint(2.01, 2.01),
  recoveryPoint(9.5, 9.5),
  recoveryPoint(1.99, 16.99),
  recoveryTime,
  lastClient,
  erasure(0.24),
  erasure(23.76),
  query(1_000, "index", { metric: "read-amplification", expected: 951.7, within: "0.5%", scale: 1_000 }),
  query(2_877, "index", { metric: "latency mean", expected: 10_000, within: "0.5%" }),
  query(2_877, "full-scan", { metric: "latency mean", expected: 10_000, within: "0.5%" }),
  load(
    "B-tree leaves of 15 keys, random inserts",
    "Yao 1978",
    "storage: { engine: btree, pageSize: 1500B }",
    30_000,
    1_000,
    {
      metric: "leaf-fill",
      // oxlint-disable-next-line approx-constant -- Yao's fill factor is close to 1 / √2 by coincidence.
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
