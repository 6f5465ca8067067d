import { readFileSync } from "node:fs";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { toCanonicalJson } from "../../../src/history/index.ts";
import { createRun, warningsOf, type Run } from "../../../src/scenario/index.ts";
import { QUEUE_PRESETS } from "../../../src/services/queue/presets.ts";
import { open } from "../../scenario/open.ts";
import { collectResponses, runOf, WITH_CONNECTIONS } from "../harness.ts";
import { problemsOf } from "../validation-errors.ts";
import { scaledRuns } from "../../thorough.ts";

const BANK = "bank: { nodes: 1, program: single-node }";

/**
 * Returns a client that sends messages with the values 1, 2, 3, …, one every 10 ms from 1 s on. Message number `bad` is
 * a compare-and-set that always fails at the bank.
 */
function messages(count: number, bad = 0, more = ""): string {
  const steps = Array.from({ length: count }, (_, index) => {
    const what = index + 1 === bad ? "cas: [k, 777, 1]" : `write: [k${index % 2}, ${index + 1}]`;
    return `{ at: ${1000 + index * 10}ms, client: c, ${what} }`;
  });
  return `people: { calls: s, count: [c], policy: { preset: failover, timeout: 50s, deadline: 50s }, ${more} script: [${steps.join(", ")}] }`;
}

/** With {@link LOST_RESPONSE}, sends one message at 1 s and again at 6 s. */
const RETRYING_CLIENT =
  "people: { calls: s, count: [c], policy: { preset: failover, timeout: 5s, deadline: 50s }, script: [{ at: 1s, client: c, write: [k, 1] }] }";
const LOST_RESPONSE = "{ at: 500ms, cut: [s, c], for: 1s }";

/** Returns the values that the bank applied, in order, with `x` for each failed compare-and-set. */
function appliedWrites(run: Run): string {
  const bank = run.cluster.nodes.find(({ spec }) => spec.group === "bank")!;
  return bank.program.store!.log!(bank.state)!
    .map((command) => (command!.f === "cas" ? "x" : toCanonicalJson(command!.value)))
    .join("");
}

const orderWith = (
  queue: string,
  clients: string,
  more = "",
  workers = "w: { serviceTime: 100ms, calls: bank }",
): string =>
  appliedWrites(runOf(`s: { program: queue, consumer: w, ${queue} }\n${workers}\n${BANK}`, clients, more));

describe("a queue with one worker", () => {
  it("acknowledges a message once it is stored and delivers messages in order", () => {
    expect(orderWith("", messages(5))).toBe("12345");
    const at = collectResponses(
      "s: { program: queue, consumer: w }\nw: { serviceTime: 10s }",
      messages(2),
    ).map(([, ms]) => ms);
    expect(at[1]).toBeLessThan(1100);
  });

  it("requeues a rejected message at the configured position, up to maxDeliveries", () => {
    expect(orderWith("maxDeliveries: 3, requeue: head", messages(4, 2))).toBe("1xxx34");
    expect(orderWith("maxDeliveries: 3, requeue: original", messages(4, 2))).toBe("1xxx34");
    expect(orderWith("maxDeliveries: 3, requeue: tail", messages(4, 2))).toBe("1x34xx");
  });

  it("keeps dead letters until a redrive", () => {
    const redrive = "faults: [{ at: 5s, admin: s, command: redrive }]";
    expect(orderWith("maxDeliveries: 2", messages(3, 2), redrive)).toBe("1xx3xx");
  });

  it("delivers higher-priority messages first only with order: priority", () => {
    const urgent = messages(3).replace("people", "usual");
    const late = `${urgent}\nvip: { calls: s, count: [v], priority: 0, script: [{ at: 1030ms, client: v, write: [v, 9] }] }`;
    expect(orderWith("order: priority", late)).toBe("1923");
    expect(orderWith("", late)).toBe("1239");
  });

  it("drops, rejects or blocks on overflow according to its policy", () => {
    expect(orderWith("maxLength: 2, overflow: drop-oldest", messages(5))).toBe("145");
    expect(orderWith("maxLength: 2, overflow: drop-newest", messages(5))).toBe("123");
    expect(orderWith("maxLength: 2, overflow: reject", messages(5))).toBe("123");
    expect(orderWith("maxLength: 2, overflow: block", messages(5))).toBe("12345");
    expect(orderWith("maxLength: 2, overflow: drop-oldest, deliveryDelay: 1s", messages(5))).toBe("45");
  });

  it("drops expired messages, and duplicates within the deduplication window", () => {
    expect(orderWith("ttl: 150ms", messages(4))).toBe("12");
    const faults = `faults: [${LOST_RESPONSE}]`;
    expect(orderWith("deduplicationWindow: 10s", RETRYING_CLIENT, faults)).toBe("1");
    expect(orderWith("deduplicationWindow: 1s", RETRYING_CLIENT, faults)).toBe("11");
  });

  it("preserves per-key order across several workers with orderByKey", () => {
    const workers = "w: { replicas: 2, serviceTime: 100ms, calls: bank }";
    const pause = "faults: [{ at: 1050ms, pause: w1, for: 300ms }]";
    const isInOrder = (done: string): boolean => [/1.*3.*5/, /2.*4.*6/].every((order) => order.test(done));
    expect(isInOrder(orderWith("orderByKey: true, visibilityTimeout: 5s", messages(6), pause, workers))).toBe(
      true,
    );
    expect(isInOrder(orderWith("visibilityTimeout: 5s", messages(6), pause, workers))).toBe(false);
  });
});

describe("a consumer that crashes with messages in flight", () => {
  const workers = "w: { replicas: 2, serviceTime: 100ms, calls: bank }";
  const crash = "faults: [{ at: 1020ms, crash: w1, for: 20s }]";

  it("is detected after the visibility timeout, or immediately with connections", () => {
    expect(orderWith("visibilityTimeout: 3s", messages(4), crash, workers)).toBe("2341");
    expect(orderWith("visibilityTimeout: 3s", messages(4), `${crash} ${WITH_CONNECTIONS}`, workers)).toBe(
      "2134",
    );
    expect(orderWith("visibilityTimeout: 3s, delivery: at-most-once", messages(4), crash, workers)).toBe(
      "234",
    );
  });

  it("receives messages again after it restarts", () => {
    const back = "faults: [{ at: 1020ms, crash: w, for: 5s }]";
    expect(orderWith("visibilityTimeout: 3s", messages(4), back)).toBe("1234");
  });
});

it("sends no further messages to a consumer that exceeds the visibility timeout until it finishes", () => {
  expect(orderWith("visibilityTimeout: 1s", messages(3), "", "w: { serviceTime: 3s, calls: bank }")).toBe(
    "123",
  );
});

it("treats a store with a leader as one consumer that receives each message once", () => {
  const run = runOf(
    "s: { program: queue, consumer: store, maxDeliveries: 2 }\nstore: { nodes: 3, program: raft }",
    messages(9),
  );
  const { counts, deadLetterQueue } = run.cluster.nodes[0]!.state as {
    counts: { acknowledged: number };
    deadLetterQueue: unknown[];
  };
  expect([counts.acknowledged, deadLetterQueue.length]).toEqual([9, 0]);
});

it("accepts or rejects a late acknowledgment according to lateAck", () => {
  const slow = "w: { replicas: 1, concurrency: 2, serviceTime: 2s, calls: bank }";
  const acknowledged = (late: string): number => {
    const run = runOf(
      `s: { program: queue, consumer: w, visibilityTimeout: 1s, lateAck: ${late}, redeliveryDelay: 1500ms }\n${slow}\n${BANK}`,
      messages(1),
    );
    return (run.cluster.nodes[0]!.state as { counts: { acknowledged: number } }).counts.acknowledged;
  };
  expect(acknowledged("accepted")).toBe(1);
  expect(acknowledged("rejected")).toBe(0);
});

it("preserves acknowledged messages across a crash only if the queue is durable", () => {
  const crash = "faults: [{ at: 1045ms, crash: s, for: 1s }]";
  expect(orderWith("visibilityTimeout: 3s", messages(5), crash)).toMatch(/^1+2345$/);
  expect(orderWith("visibilityTimeout: 3s, durable: false", messages(5), crash)).toMatch(/^1+$/);
});

it("preserves dead letters, the deduplication window, delays and acknowledgments across a crash", () => {
  const at = (ms: number): string => `{ at: ${ms}ms, crash: s, for: 100ms }`;
  const redrive = `faults: [${at(4000)}, { at: 5s, admin: s, command: redrive }]`;
  expect(orderWith("maxDeliveries: 2", messages(3, 2), redrive)).toBe("1xx3xx");
  expect(
    orderWith("deduplicationWindow: 1min", RETRYING_CLIENT, `faults: [${LOST_RESPONSE}, ${at(4000)}]`),
  ).toBe("1");
  const delayed = runOf(
    `s: { program: queue, consumer: bank, deliveryDelay: 10s }\n${BANK}`,
    messages(1),
    `faults: [${at(10_500)}]`,
    "11500ms",
  );
  expect(appliedWrites(delayed)).toBe("1");
  expect(orderWith("", messages(2), `faults: [${at(9000)}]`)).toBe("12");
});

it("deduplicates the retries of a producer that is blocked by a full queue", () => {
  const impatient =
    "people: { calls: s, count: 6, rate: 8/s, until: 2s, keys: 100, mix: { read: 0, write: 100 } }";
  const run = runOf(
    `s: { program: queue, consumer: w, maxLength: 1, overflow: block, deduplicationWindow: 1min }\nw: { serviceTime: constant(1s), calls: bank }\n${BANK}`,
    impatient,
    "checks: [at-least-once, at-most-once]",
  );
  expect(run.result().checks.map(({ verdict }) => verdict)).toEqual(["valid", "valid"]);
});

/** The expected requeue positions were observed on RabbitMQ's quorum queue and the other brokers. */
describe("presets", () => {
  it("are listed in the documentation with their versions", () => {
    const text = readFileSync("docs/caches-and-queues.md", "utf8");
    for (const [name, { versions }] of Object.entries(QUEUE_PRESETS)) {
      const row = text.split("\n").find((line) => line.startsWith(`| \`${name}\``));
      expect(row, name).toContain(` ${versions.join(", ")} `);
    }
  });

  const orders = (like: string): string => orderWith(`preset: ${like}, maxDeliveries: 3`, messages(4, 2));

  it("requeue a rejected message at the same position as the real broker", () => {
    expect(orders("rabbitmq")).toBe("1x34xx");
    expect(orders("bullmq")).toBe("1x34xx");
    expect(orders("beanstalkd")).toBe("1xxx34");
    expect(orders("jetstream")).toBe("1xxx34");
  });

  it("deliver a dead consumer's message before the others", () => {
    const workers = "w: { replicas: 2, serviceTime: 10s, calls: bank }";
    const crash = `faults: [{ at: 2s, crash: w1, for: 50s }] ${WITH_CONNECTIONS}`;
    for (const like of ["rabbitmq", "beanstalkd", "jetstream"])
      expect(orderWith(`preset: ${like}`, messages(4), crash, workers), like).toBe("2134");
  });
});

describe("under random crashes and pauses", () => {
  const play = (seed: number, acknowledges: string) => {
    const run = createRun(
      open(`lightcone: 2
title: Any faults
seed: ${seed}
network: { latency: 1ms..5ms }
services:
  s: { program: queue, consumer: w, visibilityTimeout: 500ms, prefetch: 2, delivery: ${acknowledges} }
  w: { replicas: 3, concurrency: 2, serviceTime: 20ms, calls: bank }
  ${BANK}
clients: { people: { calls: s, count: 3, rate: 60/s, until: 6s, keys: 10, mix: { read: 0, write: 100 } } }
nemesis: { kinds: [crash, pause], until: 6s }
run: { until: 20s }
checks: [at-least-once, at-most-once]
`),
    );
    run.advance();
    return run.result().checks.map(({ verdict, why }) => `${verdict} ${why}`);
  };

  it("loses no acknowledged message with at-least-once delivery", async () => {
    await fc.assert(
      fc.property(fc.nat(1_000_000), (seed) => {
        expect(play(seed, "at-least-once")[0]).toMatch(/^valid/);
      }),
      { numRuns: scaledRuns(20) },
    );
  });
});

it("rejects conflicting settings and names what they require", () => {
  const problems = (settings: string): string[] =>
    problemsOf(`s: { program: queue, consumer: t, ${settings} }\nt: {}`);
  expect(problems("overflow: block")[0]).toContain("`overflow` requires `maxLength`");
  expect(problems("orderByKey: true, order: priority")[0]).toContain("`orderByKey` requires `order: fifo`");
  expect(problems("ttl: 1s, deliveryDelay: 2s")[0]).toContain(
    "`ttl` must be at least the `deliveryDelay` of 2s",
  );
  expect(problems("ttl: 2s, deliveryDelay: 2s").join()).not.toContain("dropped");
  const forgotten = problems("delivery: at-most-once, requeue: tail, maxDeliveries: 2").join();
  expect(forgotten).toMatch(/requeue has no effect.*maxDeliveries has no effect/);
  expect(problems("preset: rabbitmq, delivery: at-most-once").join()).not.toContain("no effect");
  expect(problems("preset: rabbit")[0]).toContain('unknown preset "rabbit" (rabbitmq?)');
});

it("warns if the visibility timeout expires before any consumer can respond", () => {
  const warnings = (queue: string): readonly string[] =>
    warningsOf(
      open(`lightcone: 2
title: T
services: { s: { program: queue, consumer: w, ${queue} }, w: { serviceTime: 2s } }
clients: { people: { calls: s, rate: 1/s, mix: { write: 1 } } }
network: { latency: 0 }
run: { until: 1s }
`),
    );
  expect(warnings("visibilityTimeout: 1s")).toEqual([
    'The visibility timeout of 1s expires before "w" can respond (2s): every message is requeued while it is being processed. `visibilityTimeout: 20s` would allow enough time.',
  ]);
  expect(warnings("visibilityTimeout: 2s")).toEqual([]);
  expect(warnings("visibilityTimeout: 1s, delivery: at-most-once")).toEqual([]);
});
