import { describe, expect, it } from "vitest";
import { open, resultOf } from "./open.ts";

const STORE = "{ program: single-node, nodes: 1 }";
const outbox = (to: string): string => `{ program: single-node, nodes: 1, options: { cdc: ${to} } }`;
const WRITER =
  "c: { calls: d, script: [{ client: c1, at: 1s, write: [x, 1] }, { client: c1, at: 5s, write: [x, 2] }] }";
const other = (calls: string, operation: string): string =>
  `${WRITER}, r: { calls: ${calls}, script: [{ client: r1, at: 7s, ${operation} }] }`;

function outcome(services: string, clients = WRITER, faults = "", record = "full") {
  const { checks, metrics } = resultOf(
    open(`lightcone: 2
title: A store behind an outbox
services: { ${services} }
clients: { ${clients} }
faults: [${faults}]
run: { until: 20s, record: ${record} }
checks: [convergence]
metrics: [${record === "full" ? "discarded-writes" : ""}]`),
  );
  return [checks[0]!.verdict, metrics["discarded-writes"]];
}

describe("a store behind an outbox", () => {
  const direct = `d: ${outbox("v")}, v: ${STORE}`;
  const queued = (options: string): string =>
    `d: ${outbox("q")}, q: { program: queue, consumer: v, ${options} }, v: ${STORE}`;
  const CRASH = "{ at: 5.5s, crash: q1, for: 1s }";

  it.each([
    ["alone", WRITER],
    ["with its own reader", other("v", "read: x")],
  ])("diverges from its source when a queue loses the last write, %s", (_, clients) => {
    expect(outcome(queued("durable: false, deliveryDelay: 1s"), clients, CRASH)).toEqual(["invalid", 1]);
    expect(outcome(queued("durable: true, deliveryDelay: 1s"), clients, CRASH)).toEqual(["valid", 0]);
  });

  it("is compared with its source in a run without a history, unless it has its own writer", () => {
    const verdict = (operation: string) =>
      outcome(queued("durable: false, deliveryDelay: 1s"), other("v", operation), CRASH, "metrics")[0];
    expect(verdict("read: x")).toBe("invalid");
    expect(verdict("write: [y, 3]")).toBe("valid");
  });

  it("diverges when one of its replicas misses writes", () => {
    const services = `d: ${outbox("v")}, v: { program: quorum, nodes: 3 }`;
    expect(outcome(services, WRITER, "{ at: 4s, crash: v3, for: 5s }")[0]).toBe("invalid");
    expect(outcome(services)[0]).toBe("valid");
  });

  it("discards the write that only its failed primary had", () => {
    const services = `d: ${outbox("v")}, v: { program: primary-backup, nodes: 3, options: { acks: 0 } }`;
    const faults = "{ at: 4.99s, partition: [[v1], [v2, v3]] }, { at: 5.1s, crash: v1 }";
    expect(outcome(services, WRITER, faults)).toEqual(["invalid", 1]);
  });

  it.each([
    ["unpublished", `d: ${outbox("{ to: v, pollInterval: 1min }")}, v: ${STORE}`, ""],
    ["queued", queued("deliveryDelay: 1min"), ""],
    ["on the disk of a crashed queue", queued("deliveryDelay: 1s"), "{ at: 5.5s, crash: q1 }"],
    ["in service", `d: ${outbox("w")}, w: { serviceTime: 1h, calls: v }, v: ${STORE}`, ""],
  ])("has neither diverged nor lost a write that is %s", (_, services, faults) => {
    expect(outcome(services, WRITER, faults)).toEqual(["unknown", 0]);
  });

  it("is unknown while it is down", () => {
    expect(outcome(direct, WRITER, "{ at: 3s, crash: v1 }")).toEqual(["unknown", null]);
  });

  it.each([
    ["its own writer", direct, other("v", "write: [y, 3]")],
    ["a second source", `${direct}, e: ${outbox("v")}`, other("e", "write: [y, 3]")],
    [
      "a sample of the writes",
      `d: ${outbox("w")}, w: { serviceTime: 1ms, calls: [{ to: v, probability: 1% }] }, v: ${STORE}`,
      WRITER,
    ],
  ])("may differ from its source if it has %s", (_, services, clients) => {
    expect(outcome(services, clients)).toEqual(["valid", 0]);
  });

  it.each(["quorum", "raft", "primary-backup"])("converges after a deletion in %s", (program) => {
    expect(
      outcome(`d: ${outbox("v")}, v: { program: ${program}, nodes: 3 }`, other("d", "delete: x")),
    ).toEqual(["valid", 0]);
  });
});

describe("a dual write", () => {
  const services = (call: string): string =>
    `d: { serviceTime: 1ms, calls: [a, ${call}] }, a: ${STORE}, b: ${STORE}`;

  it("discards the write that one side loses", () => {
    const queued = `${services("q")}, q: { program: queue, consumer: b, durable: false, deliveryDelay: 1s }`;
    expect(outcome(queued, WRITER, "{ at: 5.5s, crash: q1, for: 1s }")).toEqual(["invalid", 1]);
    expect(outcome(queued)).toEqual(["valid", 0]);
  });

  it.each([
    ["a sample of the writes", services("{ to: b, probability: 1% }"), WRITER],
    ["only reads", services("{ to: b, only: reads }"), WRITER],
    ["its own writer", services("b"), other("b", "write: [y, 3]")],
  ])("may leave the sides different if one has %s", (_, all, clients) => {
    expect(outcome(all, clients)).toEqual(["valid", 0]);
  });
});

describe("a store without a log alongside one with a log", () => {
  const run = (program: string, faults: string) =>
    resultOf(
      open(`lightcone: 2
title: A store without a log
services: { d: ${outbox("q")}, q: { program: queue, consumer: v, durable: false, deliveryDelay: 1s }, v: { program: ${program}, nodes: 3 } }
clients: { ${WRITER} }
faults: [${faults}]
run: { until: 20s }
checks: [at-least-once, at-most-once]
metrics: [discarded-writes, updates-undelivered, updates-undelivered of d]`),
    );
  const CRASH = "{ at: 5.5s, crash: q1, for: 1s }";

  it.each([
    ["quorum", 1],
    ["causal", 1],
    ["abd", null],
    ["multi-paxos", null],
  ])("leaves delivery to %s unknown", (program, discarded) => {
    const { checks, metrics } = run(program, CRASH);
    expect(checks.map(({ verdict }) => verdict)).toEqual(["unknown", "unknown"]);
    expect(checks[0]!.why).toContain('"v"');
    expect(metrics).toEqual({
      "discarded-writes": discarded,
      "updates-undelivered": null,
      "updates-undelivered of d": 0,
    });
  });

  it("differs from a store with a log, which shows the loss", () => {
    expect(run("raft", CRASH).metrics).toEqual({
      "discarded-writes": 1,
      "updates-undelivered": 1,
      "updates-undelivered of d": 0,
    });
  });
});
