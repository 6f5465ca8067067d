import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { measureNode } from "../../../src/runtime/index.ts";
import type { QueueState } from "../../../src/services/queue/state.ts";
import { open, resultOf } from "../../scenario/open.ts";
import { runOf } from "../harness.ts";

function run(body: string, metrics: readonly string[] = []) {
  return resultOf(open(`lightcone: 2\ntitle: Messaging\n${body}\nmetrics: ${JSON.stringify(metrics)}`));
}

function metricsOf(body: string, metrics: readonly string[]): (number | null)[] {
  const found = run(`${body}\nchecks: []`, metrics).metrics;
  return metrics.map((name) => found[name]!);
}

/** Returns one client per write, so that no write waits for another. */
function writes(...all: readonly (readonly [atMs: number, key: string])[]): string {
  const steps = all.map(
    ([atMs, key], index) => `{ at: ${atMs}ms, client: p${index + 1}, write: [${key}, ${index}] }`,
  );
  return `clients: { p: { calls: q, count: ${all.length}, script: [${steps.join(", ")}] } }`;
}

const DB = "db: { program: single-node, nodes: 1 }";

describe("queue-age max", () => {
  it("includes messages that wait behind their key", () => {
    const [ageMs] = metricsOf(
      `services: { q: { program: queue, consumer: w, orderByKey: true, prefetch: 10 }, w: { concurrency: 10, serviceTime: 50ms } }
network: { latency: 0ms }
clients: { p: { calls: q, rate: 50/s, arrivals: constant, keys: 1, mix: { write: 1 } } }
run: { until: 10s }`,
      ["queue-age max"],
    );
    // 20 of 50 messages per second are processed, so the oldest one at 10 s arrived at 4 s.
    expect(ageMs! / 1000).toBeCloseTo(6, 1);
  });

  it("includes a message that is starved by higher priorities", () => {
    const [ageMs] = metricsOf(
      `services: { q: { program: queue, consumer: w, order: priority }, w: { serviceTime: 100ms } }
clients:
  high: { calls: q, priority: 0, rate: 11/s, arrivals: constant, mix: { write: 1 } }
  low: { calls: q, priority: 9, script: [{ at: 3s, client: low1, write: [x, 1] }] }
run: { until: 10s }`,
      ["queue-age max"],
    );
    expect(ageMs! / 1000).toBeCloseTo(7, 1);
  });

  it.each(["deliveryDelay: 20s", "redeliveryDelay: 20s, visibilityTimeout: 1s"])(
    "includes a message that waits because of %s",
    (options) => {
      const [ageMs] = metricsOf(
        `services: { q: { program: queue, consumer: w, ${options} }, w: { serviceTime: 60s } }
${writes([1000, "x"])}
run: { until: 10s }`,
        ["queue-age max"],
      );
      expect(ageMs! / 1000).toBeCloseTo(9, 1);
    },
  );
});

it("measures the same backlog as a scan of all messages, for any combination of options", async () => {
  const options = fc.subarray([
    "orderByKey: true",
    "deliveryDelay: 300ms",
    "ttl: 700ms",
    "redeliveryDelay: 200ms",
    "requeue: tail",
    "prefetch: 3",
    "maxDeliveries: 2",
    "maxLength: 6, overflow: drop-oldest",
  ]);
  const faults = fc.constantFrom("", "{ at: 1s, crash: q, for: 100ms }", "{ at: 1s, pause: w, for: 500ms }");
  await fc.assert(
    fc.property(options, faults, fc.integer({ min: 1200, max: 2500 }), (chosen, fault, untilMs) => {
      const { cluster } = runOf(
        `q: { ${["program: queue, consumer: w, visibilityTimeout: 100ms", ...chosen].join(", ")} }\nw: { replicas: 2, serviceTime: 10ms..150ms }`,
        "p: { calls: q, rate: 40/s, keys: 3, mix: { write: 1 } }",
        `faults: [${fault}]`,
        `${untilMs}ms`,
      );
      const node = cluster.nodeNamed("q1")!;
      const state = node.state as QueueState;
      const held = state.messages.items.flatMap((one) =>
        one === undefined || one.where === "done" ? [] : one,
      );
      const ages = held.flatMap(({ where, storedUs }) => (where === "out" ? [] : cluster.nowUs - storedUs));
      const values = measureNode(node, cluster.nowUs);
      expect(
        Object.fromEntries(
          Object.keys(node.program.metrics!.measures).map((name, index) => [name, values[index]]),
        ),
      ).toMatchObject({
        "queue-length": ages.length,
        due: ages.filter((ageUs) => ageUs >= state.options.deliveryDelay).length,
        age: Math.max(0, ...held.map(({ storedUs }) => cluster.nowUs - storedUs)),
      });
    }),
    { numRuns: 40, seed: 1 },
  );
});

describe("orderByKey", () => {
  it("preserves the delivery delay of a message that waited behind its key", () => {
    const processed = metricsOf(
      `services: { q: { program: queue, consumer: w, orderByKey: true, deliveryDelay: 5s }, w: { serviceTime: 1ms } }
${writes([1000, "x"], [4000, "x"])}
run: { until: 10s }`,
      ["messages-processed to 9s", "messages-processed"],
    );
    expect(processed).toEqual([1, 2]);
  });

  it("is rejected with delivery: at-most-once", () => {
    const services =
      "services: { q: { program: queue, consumer: w, orderByKey: true, delivery: at-most-once }, w: {} }";
    expect(() => run(`${services}\n${writes([1000, "x"])}`)).toThrow(/orderByKey has no effect/);
  });
});

describe("a full queue", () => {
  it.each(["orderByKey: true", "deliveryDelay: 20s"])(
    "drops its oldest message with drop-oldest and %s",
    (options) => {
      const [dropped, ageMs] = metricsOf(
        `services: { q: { program: queue, consumer: w, maxLength: 1, overflow: drop-oldest, ${options} }, w: { serviceTime: 7s } }
${writes([1000, "x"], [2000, "x"], [7000, "x"])}
run: { until: 10s }`,
        ["messages-dropped from 3s", "queue-age max from 9s"],
      );
      expect(dropped).toBe(1);
      expect(ageMs! / 1000).toBeCloseTo(3, 1);
    },
  );

  it("admits blocked senders for every free prefetch slot of a restarted consumer", () => {
    const [requests] = metricsOf(
      `services: { q: { program: queue, consumer: w, prefetch: 5, maxLength: 1, overflow: block }, w: { concurrency: 9, serviceTime: 60s } }
${writes(...Array.from({ length: 11 }, (_, index) => [1000 + index, "x"] as const))}
faults: [{ at: 1500ms, crash: w, for: 100ms }]
run: { until: 2100ms }`,
      ["requests of w from 1600ms"],
    );
    // The probe at 2 s detects the restart, which frees all five slots.
    expect(requests).toBe(5);
  });
});

describe("the count of messages lost with at-most-once delivery", () => {
  it.each([
    ["unknown if the consumer never responds", "", null],
    ["exact once the consumer has restarted", ", for: 5s", 2],
  ])("is %s", (_, duration, lost) => {
    expect(
      metricsOf(
        `services: { q: { program: queue, consumer: w, delivery: at-most-once, prefetch: 2, visibilityTimeout: 1s }, w: { serviceTime: 1ms } }
${writes([1000, "x"], [1100, "y"])}
faults: [{ at: 500ms, crash: w${duration} }]
run: { until: 10s }`,
        ["messages-lost"],
      ),
    ).toEqual([lost]);
  });

  it.each([
    ["", 0, 1],
    ["{ at: 2500ms, crash: w, for: 1s }", 1, 0],
  ])(
    "counts the message of a slow stream consumer only if it is not processed: [%s]",
    (fault, lost, served) => {
      expect(
        metricsOf(
          `services: { q: { program: stream, consumerGroups: { g: { consumer: w, commit: before, maxPollInterval: 1s } } }, w: { serviceTime: 2s } }
${writes([1000, "x"])}
faults: [${fault}]
run: { until: 10s }`,
          ["messages-lost", "requests-served of w"],
        ),
      ).toEqual([lost, served]);
    },
  );
});

describe("an outbox", () => {
  const outbox = (to: string): string =>
    `services: { q: { program: single-node, nodes: 1, options: { cdc: ${to} } }, w: { serviceTime: 1ms, calls: db }, ${DB} }`;

  it("continues after a compare-and-set that found another value", () => {
    const [requests] = metricsOf(
      `${outbox("w")}
clients: { p: { calls: q, script: [{ at: 1s, client: p1, cas: [x, 7, 8] }, { at: 2s, client: p1, write: [x, 1] }] } }
run: { until: 5s }`,
      ["requests of w"],
    );
    expect(requests).toBe(2);
  });

  it.each(["", ", { at: 4s, crash: q, for: 1s }"])("publishes a retried request once%s", (crash) => {
    expect(
      metricsOf(
        `${outbox("w")}
${writes([1000, "x"], [1100, "x"], [6000, "x"])}
faults: [{ at: 900ms, pause: q, for: 1500ms }${crash}]
run: { until: 8s }`,
        ["requests of w", "updates-duplicated", "updates-undelivered"],
      ),
    ).toEqual([3, 0, 0]);
  });
});

it("does not report lost updates as unknown when a stateless service is down", () => {
  const { summary } = run(`services: { q: { serviceTime: 1ms } }
${writes([1000, "x"])}
faults: [{ at: 2s, crash: q }]
run: { until: 5s }`);
  expect(JSON.stringify(summary)).not.toContain("cannot be inspected");
});
