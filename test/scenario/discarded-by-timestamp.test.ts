import { describe, expect, it } from "vitest";
import { createRun } from "../../src/scenario/index.ts";
import { evaluate, open, resultOf } from "./open.ts";

function outcome(store: string, first: string, second: string, faults: string) {
  const run = createRun(
    open(`lightcone: 2
title: T
services: { db: { nodes: 3, ${store} } }
clients:
  a: { calls: db, count: [c], target: db2, script: [${first}] }
  b: { calls: db, count: [d], target: leader-hint, script: [${second}] }
faults: [${faults}]
metrics: [discarded-writes]
run: { until: 20s }`),
  );
  run.advance();
  const { metrics, whyUnknown } = evaluate(run);
  return metrics["discarded-writes"] ?? whyUnknown?.["discarded-writes"];
}

const write = (client: string, atS: number, value: number | null): string =>
  `{ at: ${atS}s, client: ${client}, write: [k, ${value}] }`;

const QUORUM = "program: quorum, options: { versions: physical }";
// Client d tries db1 first.
const SLOW_CLOCK = "{ at: 0s, clock-step: db1, by: -5s }";

describe.each([QUORUM, "program: multi-leader, options: { clock: physical }"])(
  "{ %s } with a slow clock",
  (store) => {
    it.each([
      [1, 2, 3],
      [1, 2, 1],
      [null, 2, null],
      [1, null, null],
      [1, 1, 1],
    ])("discards the second of the writes %s, %s, %s", (first, second, third) => {
      const winners = `${write("c", 1, first)}, ${write("c", 10, third)}`;
      expect(outcome(store, winners, write("d", 2, second), SLOW_CLOCK)).toBe(1);
    });
  },
);

it("does not count a write as discarded if its retry may have won", () => {
  // The first attempt loses the conflict, and its response is dropped. The retry gets its timestamp from another node.
  const faults = `${SLOW_CLOCK}, { at: 1500ms, cut: [db1, d], for: 2s }`;
  expect(outcome(QUORUM, write("c", 1, 1), write("d", 2, 2), faults)).toContain("may also have taken effect");
});

describe.each(["program: quorum, options: { w: 1 }", "program: multi-leader"])(
  "a write that reaches one replica of { %s }",
  (store) => {
    const lostWith = (faults: string) =>
      outcome(
        store,
        write("c", 1, 1),
        "{ at: 19s, client: d, read: other }",
        `{ at: 500ms, cut: [db2, db1], for: 3s }, { at: 500ms, cut: [db2, db3], for: 3s }, ${faults}`,
      );

    it("is missing if the replica's disk loses it", () => {
      expect(
        lostWith("{ at: 500ms, disk-lose-writes: db2, for: 2s }, { at: 2s, crash: db2, for: 1s }"),
      ).toContain("missing from the final state");
    });

    it("is not discarded if the replica restarts with it", () => {
      expect(lostWith("{ at: 2s, crash: db2, for: 1s }")).toBe(0);
    });

    it("may be discarded if the replica stays down", () => {
      expect(lostWith("{ at: 2s, crash: db2 }")).toContain("a replica that is down or paused may hold them");
    });
  },
);

it("does not count a write as discarded while a queue may still redeliver it", () => {
  const discardedWith = (faults: string) =>
    resultOf(
      open(`lightcone: 2
title: T
services: { q: { program: queue, consumer: db, visibilityTimeout: 1min }, db: { nodes: 3, ${QUORUM} } }
clients: { p: { calls: q, count: [c], script: [${write("c", 1, 1)}, ${write("c", 2, 2)}] } }
faults: [{ at: 1500ms, clock-step: db, by: -5s }, ${faults}]
metrics: [discarded-writes]
run: { until: 3s }`),
    ).metrics["discarded-writes"];
  expect([discardedWith(""), discardedWith("{ at: 1500ms, cut: [db, q] }")]).toEqual([1, 0]);
});

describe.each(["quorum, nodes: 3", "multi-leader, nodes: 2", "single-node, nodes: 1"])(
  "a write-behind cache in front of %s",
  (store) => {
    const discardedBy = (queue: string, calls: string, script: string, faults: string) =>
      resultOf(
        open(`lightcone: 2
title: T
network: { latency: 1ms }
services: { ${queue} m: { program: cache, calls: db, writePolicy: write-behind, flushInterval: 510ms }, db: { program: ${store} }, idle: { program: quorum, nodes: 3 } }
clients:
  p: { calls: ${calls}, count: [c, d], script: [${script}] }
  r: { calls: idle, count: [e], script: [{ at: 1s, client: e, read: k }] }
faults: [${faults}]
metrics: [discarded-writes]
run: { until: 20s }`),
      ).metrics["discarded-writes"];

    it("does not discard a write that was already being flushed when a duplicate replaced it", () => {
      const queue = "q: { program: queue, consumer: m, visibilityTimeout: 1500ms, prefetch: 9 },";
      const script = [write("c", 1, 1), write("c", 1.8, 2), write("c", 8, 3)].join(", ");
      const faults =
        "{ at: 990ms, cut: [m, q], for: 100ms }, { at: 2s, slow-link: [db, m], add: 300ms, for: 1s }";
      expect(discardedBy(queue, "q", script, faults)).toBe(0);
    });

    it("discards a write that a retry replaces, but not one that a new write replaces", () => {
      const script = [write("c", 1, 1), write("d", 1.2, 2), write("c", 8, 3), write("c", 8.1, 4)].join(", ");
      expect(discardedBy("", "m", script, "{ at: 990ms, cut: [m, c], for: 100ms }")).toBe(1);
    });
  },
);

it("does not count a write as discarded while it is queued for a last-write-wins store", () => {
  const { metrics } = resultOf(
    open(`lightcone: 2
title: T
services: { q: { program: queue, consumer: db, deliveryDelay: 1h }, db: { program: quorum, nodes: 3 } }
clients: { p: { calls: q, count: [c], script: [${write("c", 1, 1)}] } }
metrics: [discarded-writes]
run: { until: 3s }`),
  );
  expect(metrics["discarded-writes"]).toBe(0);
});
