/** Schema evolution and online migrations, compared with protobufjs 8.8, avsc 5.7 and closed-form results. */
import type { Published } from "./published.ts";
import { percentageOf, toPublished, type Row } from "./queues.ts";

/** Sends records from one version to another, and expects all of them to count in `metric`, or in none. */
function pair(what: string, format: string, writer: string, reader: string, metric?: string): Row {
  return {
    what,
    source: format === "avro" ? "avsc 5.7" : "protobufjs 8.8",
    schemas: `r: { format: ${format}, versions: { v1: { ${writer} }, v2: { ${reader} } } }`,
    services:
      "s: { serviceTime: 0, calls: reader, writerSchema: r.v1, policy: {} }, reader: { serviceTime: 0, readerSchema: r.v2 }",
    clients: "people: { calls: s, rate: 10/s, mix: { write: 100 }, policy: {} }",
    runs: 2,
    until: "2s",
    figures: ["records-defaulted", "records-misread", "decode-errors"].map((one) =>
      percentageOf(one, "records-read", one === metric ? 100 : 0, 0.001),
    ),
  };
}

/**
 * Replaces one of `n` replicas per second. Each request makes a random replica send a record to a random replica. The
 * window lasts from the first replacement to the last.
 */
function rollout(n: number, order: string, initialReader: string, percent: number): Row {
  const window = `from 2s to ${n + 1}s`;
  return {
    what: `rolling schema change on ${n} replicas, ${order}`,
    source: "(n+1)/6n",
    schemas: "r: { format: avro, versions: { v1: { id: { type: int } }, v2: { id: { type: long } } } }",
    services: `front: { program: load-balancer, algorithm: random, calls: s }, s: { replicas: ${n}, concurrency: 100, startupTime: 1s, policy: {}, endpoints: { send: [front.receive], receive: { serviceTime: 0 } }, readerSchema: r.${initialReader}, writerSchema: r.v1, versions: { v2: { readerSchema: r.v2, writerSchema: r.v2 } } }`,
    clients: `people: { calls: front.send, rate: ${percent === 0 ? 50 : 500}/s, policy: {} }`,
    faults: "{ at: 1s, deploy: s, version: v2, rolling: { maxSurge: 1, maxUnavailable: 0 } }",
    runs: percent === 0 ? 2 : 20,
    until: `${n + 2}s`,
    figures: [
      percentageOf(
        `decode-errors ${window}`,
        `records-read ${window}`,
        percent,
        percent === 0 ? 0.001 : 0.55,
      ),
    ],
  };
}

const ROWS = 2_000;

/** A backfill holds each row for 50 ms, while the application updates every row 0.2 times per second. */
function backfill(write: string, figures: Row["figures"]): Row {
  const keys = `keys: ${ROWS}, policy: {}`;
  return {
    what: `backfill during dual writes, write: ${write}`,
    source: "1−e^(−λd)",
    schemas:
      "r: { format: json, versions: { old: { a: { type: integer } }, both: { a: { type: integer }, b: { type: integer } } } }",
    services: `s: { concurrency: 1000, writerSchema: r.both, endpoints: { add: { update: db } } }, migrator: { concurrency: 1000, readerSchema: r.old, writerSchema: r.both, endpoints: { copy: { update: db, add: 0, write: ${write}, steps: { serviceTime: 50ms } } } }, db: { program: single-node, nodes: 1 }`,
    clients: `people: { calls: s.add, rate: ${0.2 * ROWS}/s, until: 1.2s, ${keys} }, job: { calls: migrator.copy, rate: ${ROWS}/s, arrivals: constant, maxOperations: ${ROWS}, keyDistribution: sequential, ${keys} }`,
    checks: "no-lost-updates",
    record: "full",
    runs: 39,
    until: "1.5s",
    figures,
  };
}

const AMOUNT = "amount: { number: 1, type: int32 }";
const NOTE = "note: { number: 2, type: string }";
const ID = "id: { type: int }";
const OVERWRITTEN = { expected: 0.995, within: "10%", scale: 100 / ROWS } as const;

const rows: readonly Row[] = [
  pair("int32 read as sint32", "protobuf", AMOUNT, AMOUNT.replace("int32", "sint32"), "records-misread"),
  pair("an unknown field", "protobuf", `${AMOUNT}, ${NOTE}`, AMOUNT),
  pair("a missing field", "protobuf", AMOUNT, `${AMOUNT}, ${NOTE}`, "records-defaulted"),
  pair("a new field without a default", "avro", ID, `${ID}, n: { type: int }`, "decode-errors"),
  pair("a new field with a default", "avro", ID, `${ID}, n: { type: int, default: 0 }`, "records-defaulted"),
  pair("int read as long", "avro", ID, "id: { type: long }"),
  rollout(10, "readers and writers together", "v1", 1100 / 60),
  rollout(4, "readers and writers together", "v1", 500 / 24),
  rollout(10, "readers first", "v2", 0),
  // A row rarely loses two updates: 1% of an update per row is lost, in 0.995% of the rows.
  backfill("plain", [{ metric: "lost-increments", ...OVERWRITTEN }]),
  backfill("cas", [
    { metric: "lost-increments", expected: 0, within: "0.001" },
    { metric: "update-conflicts", ...OVERWRITTEN },
  ]),
];

export const schemas: readonly Published[] = rows.map(toPublished);
