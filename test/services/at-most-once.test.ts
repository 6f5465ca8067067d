import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { Cluster } from "../../src/runtime/index.ts";
import { Trace } from "../../src/kernel/index.ts";
import { compile } from "../../src/scenario/index.ts";
import { measureAt } from "../../src/scenario/metrics/sampled-metrics.ts";
import { open, resultOf } from "../scenario/open.ts";
import { scaledRuns } from "../thorough.ts";

const BROKERS = [
  "program: queue, consumer: w, delivery: at-most-once, visibilityTimeout: 1s, prefetch: 100",
  "program: queue, consumer: w, delivery: at-most-once",
  "program: stream, consumerGroups: { g: { consumer: w, commit: before, maxPollRecords: 100 } }",
  "program: stream, partitions: 2, retention: 1s, consumerGroups: { g: { consumer: w, commit: before, sessionTimeout: 2s } }",
];

/** Sends 60 messages. Returns the bounds of `messages-lost` and the actual loss observed at the consumer. */
function lossesOf(broker: string, consumer: string, faults: readonly string[]) {
  const { metrics, metricBounds } = resultOf(
    open(`lightcone: 2
title: T
services: { q: { ${broker} }, w: { ${consumer} } }
clients: { c: { calls: q, rate: 10/s, arrivals: constant, maxOperations: 60, keys: 500, mix: { write: 1 } } }
faults: [${faults.join(", ")}]
metrics: [messages-lost, requests-served of w, writes-ok]
run: { until: 150s }`),
  );
  const value = metrics["messages-lost"] as number | null;
  const [low, high] = metricBounds?.["messages-lost"] ?? [value ?? 0, value ?? Infinity];
  return { low, high, actual: metrics["writes-ok"]! - metrics["requests-served of w"]! };
}

describe.each(BROKERS)("messages lost by { %s }", (broker) => {
  it("bounds the messages that the consumer did not process", async () => {
    const fault = fc
      .tuple(
        fc.integer({ min: 500, max: 4000 }),
        fc.constantFrom(
          "crash: w1",
          "pause: w1",
          "cut: [q1, w1]",
          "cut: [w1, q1]",
          "packet-loss: [w1, q1], probability: 50%",
          "slow-link: [q1, w1], add: 4s",
          "slow-link: [w1, q1], add: 4s",
        ),
        fc.constantFrom(100, 1500, 3000),
      )
      .map(([atMs, kind, forMs]) => `{ at: ${atMs}ms, ${kind}, for: ${forMs}ms }`);
    await fc.assert(
      fc.property(fc.array(fault, { maxLength: 3 }), (faults) => {
        const crash = "{ at: 3s, crash: w1, for: 100ms }";
        const { low, high, actual } = lossesOf(broker, "concurrency: 4, serviceTime: 120ms", [
          crash,
          ...faults,
        ]);
        expect(actual).toBeGreaterThanOrEqual(low);
        expect(actual).toBeLessThanOrEqual(high);
      }),
      { numRuns: scaledRuns(400), seed: 1 },
    );
  });

  it("excludes a message whose response arrives after the consumer has restarted", () => {
    const faults = [
      "{ at: 1s, slow-link: [w1, q1], add: 4s, for: 500ms }",
      "{ at: 2050ms, crash: w1, for: 10ms }",
    ];
    const { low, high, actual } = lossesOf(broker, "serviceTime: 1ms", faults);
    expect([low, high]).toEqual([actual, actual]);
  });

  it.each(["[q1, w1]", "all"])("excludes a rejected copy of a message that is duplicated on %s", (links) => {
    const faults = [`{ at: 1s, duplicate: ${links}, probability: 100% }`];
    expect(lossesOf(broker, "concurrency: 1, maxInFlight: 1, serviceTime: 20ms", faults)).toMatchObject({
      low: 0,
      high: 0,
    });
  });

  it("includes a message if both of its copies are rejected", () => {
    const faults = ["{ at: 0s, duplicate: [q1, w1], probability: 100% }"];
    const { low, high, actual } = lossesOf(
      broker,
      "concurrency: 1, maxInFlight: 1, serviceTime: 250ms",
      faults,
    );
    expect([low, high]).toEqual([actual, actual]);
  });
});

it("preserves a dropped response across a checkpoint", () => {
  const spec = compile(
    open(`lightcone: 2
title: T
services: { q: { ${BROKERS[1]} }, w: { serviceTime: 10ms } }
clients: { c: { calls: q, script: [{ at: 1s, client: c1, write: [x, 1] }] } }
faults: [{ at: 900ms, cut: [w1, q1], for: 1500ms }, { at: 2300ms, crash: w1, for: 1s }]
run: { until: 10s }`),
  );
  const first = Cluster.create(spec, "1", "off");
  first.run(2_000_000);
  const restored = Cluster.restore(spec, "1", first.checkpoint(), new Trace("off"));
  restored.run(Infinity);
  expect(["lost", "unconfirmed"].map((name) => measureAt(restored.nodes[0]!, name, 10_000_000))).toEqual([
    0, 1,
  ]);
});

it.each(["before", "after"])("counts the deliveries in progress at a replay with commit: %s", (commit) => {
  const { metrics } = resultOf(
    open(`lightcone: 2
title: T
services:
  q: { program: stream, consumerGroups: { g: { consumer: w, commit: ${commit}, maxPollRecords: 5 } } }
  w: { serviceTime: 200ms, concurrency: 10 }
clients: { c: { calls: q, rate: 15/s, arrivals: constant, until: 10s, mix: { write: 1 } } }
faults: [{ at: 5s, admin: q, command: replay }]
metrics: [messages-processed, requests-served of w]
run: { until: 30s }`),
  );
  expect(metrics["messages-processed"]).toBe(metrics["requests-served of w"]);
});

it("reports data loss only if the store lacks the writes of consumers that timed out", () => {
  const summaryWith = (fault: string) =>
    resultOf(
      open(`lightcone: 2
title: T
services:
  q: { ${BROKERS[1]} }
  w: { concurrency: 10, serviceTime: 1ms, calls: db, policy: { timeout: 100ms } }
  db: { program: single-node, nodes: 1 }
clients: { c: { calls: q, rate: 10/s, keys: 100, mix: { write: 1 } } }
faults: [{ at: 3s, ${fault}, for: 2s }]
run: { until: 15s }`),
    ).summary;
  const { title, detail } = summaryWith("pause: db");
  expect(title).toMatch(/^\d+ messages abandoned without a successful response$/);
  expect(detail).toContain("every update has reached the store or still can");
  expect(summaryWith("cut: [w1, db1]").others[0]!.title).toMatch(/^\d+ messages lost$/);
});

it("counts a message as lost although its retransmission to the crashed process is still in flight", () => {
  const faults = [
    "{ at: 1s, crash: w1, for: 1500ms }",
    "{ at: 1900ms, slow-link: [q1, w1], add: 4s, for: 300ms }",
  ];
  const { low, high, actual } = lossesOf(BROKERS[2]!, "serviceTime: 1ms", faults);
  expect([low, high]).toEqual([actual, actual]);
});

it("names a store that `updates-undelivered` excludes", () => {
  const { metrics, metricNotes, whyUnknown } = resultOf(
    open(`lightcone: 2
title: T
services:
  w: { serviceTime: 1ms, calls: [{ to: sampled, probability: 50% }, { to: db }] }
  sampled: { program: single-node, nodes: 1 }
  db: { program: single-node, nodes: 1 }
clients: { c: { calls: w, rate: 10/s, keys: 100, mix: { write: 1 } } }
metrics: [updates-undelivered, updates-undelivered of db, updates-undelivered of sampled]
run: { until: 2s }`),
  );
  expect(metrics["updates-undelivered"]).toBe(0);
  expect(whyUnknown?.["updates-undelivered of sampled"]).toContain('can bypass "sampled"');
  expect(metricNotes).toEqual({
    "updates-undelivered":
      'not counting writes that can bypass "sampled" through a conditional or optional call',
  });
});

it("reports the loss of a consumer group without a store, although another group's store has every update", () => {
  const { summary } = resultOf(
    open(`lightcone: 2
title: T
services:
  q: { program: stream, consumerGroups: { a: { consumer: v }, b: { consumer: w, commit: before, maxPollRecords: 100, sessionTimeout: 2s } } }
  v: { serviceTime: 1ms, calls: db }
  w: { serviceTime: 1ms }
  db: { program: single-node, nodes: 1 }
clients: { c: { calls: q, rate: 10/s, keys: 100, mix: { write: 1 } } }
faults: [{ at: 3s, crash: w1, for: 1s }]
run: { until: 15s }`),
  );
  expect([summary, ...summary.others].map(({ title }) => title).join("\n")).toMatch(
    /^At least \d+ messages lost$/m,
  );
});
