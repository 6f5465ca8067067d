import { describe, expect, it } from "vitest";
import { open, resultOf } from "../open.ts";

const STORE = "{ program: single-node, nodes: 1 }";
const outbox = (to: string): string => `{ program: single-node, nodes: 1, options: { cdc: ${to} } }`;
const DIRECT = `d: ${outbox("v")}, v: ${STORE}`;
const CUT = "{ at: 1.5s, partition: [[d1], [v1]], for: 10s }";

/** Runs one operation per second, starting at 1 s. Each step is a system and the operation that its client sends. */
function run(services: string, steps: readonly (readonly [string, string])[], faults = "") {
  const clients = steps.map(
    ([system, operation], index) =>
      `c${index}x: { calls: ${system}, script: [{ client: c${index}x1, at: ${index + 1}s, ${operation} }] }`,
  );
  return resultOf(
    open(`lightcone: 2
title: Readers behind an outbox
services: { ${services} }
clients: { ${clients.join(", ")} }
faults: [${faults}]
run: { until: 20s }
checks: [linearizable]
metrics: [stale-reads, resurrected-keys, discarded-writes]`),
  );
}

function outcome(...scenario: Parameters<typeof run>) {
  const { checks, metrics } = run(...scenario);
  return [checks[0]!.verdict, metrics["stale-reads"]];
}

describe("the readers of a store behind an outbox", () => {
  const steps = [
    ["d", "write: [x, 1]"],
    ["d", "write: [x, 2]"],
    ["v", "read: x"],
  ] as const;

  it("see the writes of its source", () => {
    expect(outcome(DIRECT, steps)).toEqual(["valid", 0]);
    expect(
      outcome(`d: ${outbox("q")}, q: { program: queue, consumer: v }, v: { program: raft, nodes: 3 }`, steps),
    ).toEqual(["valid", 0]);
  });

  it("read a stale value while the outbox is partitioned", () => {
    expect(outcome(DIRECT, steps, CUT)).toEqual(["invalid", 1]);
  });

  it("read a deleted key while the outbox is partitioned", () => {
    const { metrics } = run(
      DIRECT,
      [
        ["d", "write: [x, 1]"],
        ["d", "delete: x"],
        ["v", "read: x"],
      ],
      CUT,
    );
    expect(metrics["resurrected-keys"]).toBe(1);
  });

  it.each(["0.01%", "99.99%"])(
    "cannot be checked if writes are forwarded with a probability of %s",
    (share) => {
      expect(
        outcome(`d: ${outbox("w")}, w: { calls: [{ to: v, probability: ${share} }] }, v: ${STORE}`, steps),
      ).toEqual(["unknown", null]);
    },
  );

  it("cannot be checked if the key of a compare-and-set has another writer", () => {
    expect(
      outcome(DIRECT, [
        ["d", "write: [x, 1]"],
        ["v", "write: [x, 5]"],
        ["d", "cas: [x, 1, 2]"],
        ["v", "read: x"],
      ]),
    ).toEqual(["unknown", null]);
  });

  it("are checked for a missed compare-and-set if only a different key has another writer", () => {
    const all = [
      ["d", "write: [x, 1]"],
      ["d", "cas: [x, 1, 2]"],
      ["v", "read: x"],
      ["v", "write: [y, 5]"],
    ] as const;
    expect(outcome(DIRECT, all, CUT)).toEqual(["invalid", 1]);
  });
});

describe("two outboxes that publish to one store", () => {
  it("do not make each other's readers stale", () => {
    expect(
      outcome(`${DIRECT}, e: ${outbox("v")}`, [
        ["d", "write: [x, 1]"],
        ["e", "write: [x, 2]"],
        ["d", "read: x"],
        ["v", "read: x"],
      ]),
    ).toEqual(["valid", 0]);
  });

  it("lose nothing if both write the same value and the store deduplicates", () => {
    const services = `d: ${outbox("v")}, e: ${outbox("v")}, v: { program: single-node, nodes: 1, options: { idempotency: 1h } }`;
    expect(
      run(services, [
        ["d", "write: [x, 1]"],
        ["e", "write: [x, 1]"],
      ]).metrics["discarded-writes"],
    ).toBe(0);
  });
});
