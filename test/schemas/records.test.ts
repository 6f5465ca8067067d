/** Records on their way through services, stores, caches, queues and streams. */
import { describe, expect, test } from "vitest";
import { valuesOf } from "../../src/base/index.ts";
import { fuzz } from "../../src/index.ts";
import { createRun, parseScenario, warningsOf } from "../../src/scenario/index.ts";
import { open } from "../scenario/open.ts";
import { runOf } from "../services/harness.ts";

const SCHEMAS = `schemas:
  order:
    format: protobuf
    versions:
      v1: { amount: { number: 1, type: int32 } }
      zigzag: { amount: { number: 1, type: sint32 } }
      added: { amount: { number: 1, type: int32 }, note: { number: 2, type: string } }
      dollars: { amount: { number: 1, type: int32, unit: dollars } }
      cents: { amount: { number: 1, type: int32, unit: cents } }
      renamed: { total: { number: 1, type: int32, aliases: [amount] } }
      paid: { status: { number: 3, type: enum, symbols: [PAID, REFUNDED], values: [PAID] } }
      reordered: { status: { number: 3, type: enum, symbols: [REFUNDED, PAID] } }
      wide: { amount: { number: 1, type: int64, values: [1, 2, 3, 4294967301] } }
  user:
    format: avro
    size: 10kB
    versions:
      v1: { id: { type: int } }
      v2: { id: { type: int }, name: { type: string } }
`;
const METRICS = ["records-read", "records-defaulted", "records-misread", "decode-errors"];
const DB = "db: { program: single-node, nodes: 1 }";
const WRITE =
  "w: { calls: writer, count: [w1], policy: {}, script: [{ at: 1s, client: w1, write: [x, 7] }] }";
const READ = "r: { calls: reader, count: [r1], policy: {}, script: [{ at: 2s, client: r1, read: x }] }";

function run(services: string, clients: string, more = "") {
  const done = runOf(services, clients, `${SCHEMAS}${more}\nmetrics: [${METRICS.join(", ")}]`, "5s");
  const { metrics, checks } = done.result({ omitsRecovery: true });
  return {
    counts: METRICS.map((name) => metrics[name]),
    verdicts: Object.fromEntries(checks.map(({ name, verdict }) => [name, verdict])),
    responses: valuesOf(done.cluster.history).filter(({ type }) => type !== "invoke"),
  };
}

const writer = (version: string, to = "db"): string =>
  `writer: { serviceTime: 0, calls: ${to}, writerSchema: ${version} }`;

describe.each([
  ["order.v1", "order.v1", [1, 0, 0, 0]],
  ["order.added", "order.v1", [1, 0, 0, 0]],
  ["order.v1", "order.added", [1, 1, 0, 0]],
  ["order.v1", "order.zigzag", [1, 0, 1, 0]],
  ["order.cents", "order.dollars", [1, 0, 1, 0]],
  ["order.cents", "order.v1", [1, 0, 0, 0]],
  ["order.renamed", "order.v1", [1, 0, 0, 0]],
  ["order.paid", "order.reordered", [1, 0, 1, 0]],
  ["user.v1", "user.v2", [1, 0, 0, 1]],
  ["user.v1", "order.v1", [0, 0, 0, 0]],
])("written as %s and read as %s", (from, to, counts) => {
  test.each([
    ["a store", "db", DB],
    [
      "a write-behind cache",
      "cache",
      `cache: { program: cache, calls: db, writePolicy: write-behind }\n${DB}`,
    ],
  ])("through %s", (_, target, systems) => {
    const reader = `reader: { calls: ${target}, readerSchema: ${to} }`;
    const result = run(
      [writer(from, target), reader, systems].join("\n"),
      `${WRITE}\n${READ}`,
      "checks: [linearizable]",
    );
    expect(result.counts).toEqual(counts);
    const read = counts[3] === 0 ? { type: "ok", value: 7 } : { type: "fail", error: "decode-error" };
    expect(result.responses).toMatchObject([{ type: "ok", value: 7 }, read]);
    expect(result.verdicts).toEqual({ linearizable: "valid" });
  });

  test.each([
    ["a queue", "{ program: queue, consumer: reader, maxDeliveries: 1 }"],
    ["an outbox", "{ program: single-node, nodes: 1, options: { cdc: reader } }"],
    ["a stream", "{ program: stream, consumerGroups: { all: { consumer: reader } } }"],
  ])("through %s", (name, broker) => {
    const reader = `reader: { serviceTime: 1ms, readerSchema: ${to} }`;
    const result = run([writer(from, "broker"), reader, `broker: ${broker}`].join("\n"), WRITE);
    const isRetried = name !== "a queue" && counts[3] === 1;
    const attempts = result.counts[0]!;
    if (isRetried) expect(attempts).toBeGreaterThan(1);
    expect(result.counts).toEqual(isRetried ? [attempts, 0, 0, attempts] : counts);
  });
});

test("only the records with a large value are truncated, and the same ones on every read", () => {
  const reader = (name: string): string =>
    `${name}: { concurrency: 9, serviceTime: 0, readerSchema: order.v1 }`;
  const services = [writer("order.wide", "[a, b]"), reader("a"), reader("b")].join("\n");
  const names = ["records-read of a", "records-misread of a", "records-misread of b"];
  const clients = "w: { calls: writer, rate: 400/s, mix: { write: 1 } }";
  const { metrics } = runOf(services, clients, `${SCHEMAS}metrics: [${names.join(", ")}]`, "5s").result({
    omitsRecovery: true,
  });
  const [all, a, b] = names.map((name) => metrics[name]!) as [number, number, number];
  expect(Math.abs(a - all / 4)).toBeLessThan(3 * Math.sqrt((all * 3) / 16));
  expect(b).toBe(a);
});

test("a client that reads a record directly gets its value, and the writes count as delivered", () => {
  const more = "checks: [linearizable, at-least-once, at-most-once]\nmetrics: [lost-updates]";
  const { checks, metrics } = runOf(
    `${writer("order.v1")}\n${DB}`,
    `${WRITE}\n${READ.replace("reader", "db")}`,
    SCHEMAS + more,
    "5s",
  ).result();
  expect(checks.map(({ verdict }) => verdict)).toEqual(["valid", "valid", "valid"]);
  expect(metrics).toEqual({ "lost-updates": 0 });
});

test("a deletion writes no record", () => {
  const clients = `${WRITE.replace("7", "null")}\n${READ}`;
  const result = run(
    [writer("user.v1"), "reader: { calls: db, readerSchema: user.v2 }", DB].join("\n"),
    clients,
  );
  expect(result.responses.at(-1)).toMatchObject({ type: "ok", value: null });
});

test.each(["plain", "cas"])("an update with write: %s converts a record to its own version", (write) => {
  const services = `
writer: { writerSchema: order.v1, endpoints: { add: { update: db, add: 7 } } }
backfill: { readerSchema: order.added, writerSchema: order.added, endpoints: { copy: { update: db, add: 0, write: ${write} } } }
reader: { calls: db, readerSchema: order.added }
${DB}`;
  const call = (name: string, at: string): string =>
    `to-${name}: { calls: ${name}, count: [c-${name}], script: [{ at: ${at}, client: c-${name}, call: ${name === "writer" ? "add" : "copy"}, key: x }] }`;
  const result = run(
    services,
    [call("writer", "1s"), call("backfill", "1.5s"), READ].join("\n"),
    "checks: [no-lost-updates]",
  );
  expect(result.counts).toEqual([2, 1, 0, 0]);
  expect(result.responses.at(-1)).toMatchObject({ type: "ok", value: 7 });
  expect(result.verdicts).toEqual({ "no-lost-updates": "valid" });
});

test("a record has its schema's size in a write and in the response to a read", () => {
  const services = [
    writer("user.v1"),
    "reader: { serviceTime: 0, calls: db, readerSchema: user.v1 }",
    DB,
  ].join("\n");
  const text = `lightcone: 2\ntitle: Sizes\nnetwork: { latency: 0, bandwidth: 1MB/s }\nservices:\n${services.replaceAll(/^/gm, "  ")}\nclients:\n  ${WRITE}\n  ${READ}\n${SCHEMAS}run: { until: 3s }`;
  const done = createRun(open(text));
  done.advance();
  // Each operation sends one message of 10 kB and three of 100 B.
  const ends = valuesOf(done.cluster.history).flatMap(({ type, timeUs }) => (type === "ok" ? timeUs : []));
  expect(ends).toEqual([1_010_300, 2_010_300]);
});

test("a restart can change a service's schemas", () => {
  const fault =
    "faults: [{ at: 1.5s, reconfigure: reader, restartNodes: true, to: { readerSchema: order.zigzag } }]";
  const services = [writer("order.v1"), "reader: { calls: db, readerSchema: order.v1 }", DB].join("\n");
  expect(run(services, `${WRITE}\n${READ}`, fault).counts).toEqual([1, 0, 1, 0]);
});

test("fuzzing keeps the schemas, and finds no violation in a correct store", async () => {
  const text = `lightcone: 2
title: Fuzzing
${SCHEMAS}services: { app: { calls: db, forwardSession: true, readerSchema: order.zigzag, writerSchema: order.v1 }, ${DB} }
clients: { people: { calls: app, rate: 20/s, mix: { read: 1, write: 1 } } }
checks: [linearizable]
run: { until: 2s }`;
  expect(await fuzz(Buffer.from(text), { maxRuns: 10 })).toMatchObject({ verdict: "valid", runs: 10 });
});

describe("bad input", () => {
  const parse = (schema: string, service = "writerSchema: s.v1", clients = "mix: { write: 1 }", more = "") =>
    parseScenario(
      `lightcone: 2
title: Schemas
${schema === "" ? "" : `schemas: { s: { ${schema} } }`}
services: { app: { calls: db, ${service} }, ${DB} }
clients: { people: { calls: app, rate: 1/s, ${clients} } }
run: { until: 1s }
${more}`,
      "test.yaml",
    );
  const errorsOf = (...args: Parameters<typeof parse>): string[] => {
    const parsed = parse(...args);
    return parsed.ok
      ? []
      : parsed.error.map(
          ({ line, problem, nearest }) =>
            `${line}: ${problem}${nearest === undefined ? "" : ` (${nearest}?)`}`,
        );
  };
  const schema = (format: string, fields: string): string =>
    `format: ${format}, versions: { v1: { ${fields} } }`;
  const VALID = schema("avro", "a: { type: int }");

  test.each([
    [
      "protobuf",
      "a: { number: 1, type: int32 }, b: { number: 1, type: bool }",
      'duplicate field number 1: "a" already has it',
    ],
    ["protobuf", "a: { type: int32 }", "a protobuf field requires a `number`"],
    ["protobuf", "a: { number: 19000, type: int32 }", "protobuf reserves the field numbers 19000 to 19999"],
    ["protobuf", "a: { number: 1, type: strng }", 'unknown protobuf type "strng" (string?)'],
    [
      "protobuf",
      "a: { number: 1, type: int32, default: 1 }",
      "`default` is not supported with the format protobuf",
    ],
    ["protobuf", "a: { number: 1, type: uint32, values: [-1] }", "-1 is not a value of this uint32 field"],
    ["avro", "a: { number: 1, type: int }", "`number` is not supported with the format avro"],
    [
      "avro",
      "a: { type: int, default: null }",
      "null is not a value of this int field, which is not `nullable`",
    ],
    ["avro", "a: { type: enum }", "an enum requires `symbols`"],
    ["avro", "a: { type: enum, symbols: [A, A] }", 'duplicate symbol "A"'],
    [
      "avro",
      "a: { type: enum, symbols: [PAID], enumDefault: PAYD }",
      '"PAYD" is not a value of this enum field (PAID?)',
    ],
    ["json", "a: { type: string, symbols: [A] }", "`symbols` requires `type: enum`"],
    [
      "json",
      "a: { type: string }, b: { type: string, aliases: [a] }",
      'the alias "a" conflicts with the field "a"',
    ],
  ])("%s: %s", (format, fields, problem) => {
    expect(errorsOf(schema(format, fields))).toEqual([`3: ${problem}`]);
  });

  test("rejects a JSON setting in another format, and reports a malformed section once", () => {
    expect(errorsOf(`additionalProperties: false, ${VALID}`)).toEqual([
      expect.stringContaining("requires `format: json`"),
    ]);
    expect(errorsOf(schema("protobuff", ""))).toEqual([expect.stringContaining("(protobuf?)")]);
  });

  test.each([
    ["writerSchema: s.v2", "", 4],
    ["versions: { v2: { readerSchema: s.v2 } }", "", 4],
    ["nodeOptions: { app1: { readerSchema: s.v2 } }", "", 4],
    ["", "faults: [{ at: 0.5s, reconfigure: app, restartNodes: true, to: { readerSchema: s.v2 } }]", 7],
  ])("rejects an unknown version in %s%s", (service, more, line) => {
    expect(errorsOf(VALID, service, undefined, more)).toEqual([
      `${line}: unknown schema version "s.v2" (s.v1?)`,
    ]);
  });

  test("rejects a version in a scenario without schemas", () => {
    expect(errorsOf("")).toEqual(['4: unknown schema version "s.v1"']);
  });

  test.each(["writerSchema: s.v1", "versions: { v2: { writerSchema: s.v1 } }"])(
    "rejects a client's compare-and-set with %s",
    (service) => {
      expect(errorsOf(VALID, service, "")).toEqual([
        expect.stringContaining("5: clients cannot use compare-and-set"),
      ]);
    },
  );

  test.each([
    ["readerSchema: s.v1", "", "`schemas.s` has no effect"],
    ["writerSchema: s.v1", "", undefined],
    [
      "writerSchema: s.v1 }, other: { readerSchema: s.v1",
      " }, more: { calls: other, rate: 1/s",
      "`services.other.readerSchema` has no effect",
    ],
  ])("warns about what has no effect with %s", (service, clients, warning) => {
    const parsed = parse(VALID, service, `mix: { write: 1 }${clients}`);
    expect(parsed.ok && warningsOf(parsed.value)).toEqual(
      warning === undefined ? [] : [expect.stringContaining(warning)],
    );
  });
});

test.each([
  [
    "order.v1",
    "order.zigzag",
    'Records misread: the `readerSchema` of "reader" got wrong values from 1 of 1 records',
  ],
  ["user.v1", "user.v2", 'Decode errors: the `readerSchema` of "reader" rejected 1 of 1 records'],
  ["order.v1", "order.added", undefined],
])("the summary reports what happens to %s when it is read as %s", (from, to, expected) => {
  const services = `${writer(from)}\nreader: { calls: db, readerSchema: ${to} }\n${DB}`;
  const { summary } = runOf(services, `${WRITE}\n${READ}`, SCHEMAS, "5s").result();
  const lines = [summary, ...summary.others].map(({ title, detail }) => `${title}: ${detail}`);
  expect(lines.find((line) => line.includes("readerSchema"))).toBe(expected);
});
