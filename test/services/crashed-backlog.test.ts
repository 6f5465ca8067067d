import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { measureNode } from "../../src/runtime/index.ts";
import { runOf } from "./harness.ts";
import { evaluate } from "../scenario/open.ts";

const QUEUE = "program: queue, consumer: w";
const STREAM = "program: stream, durable: true, consumerGroups: { g: { consumer: w } }";
/** Ten messages, one every 100 ms from 1 s on. */
const TEN = `p: { calls: b, count: [c], script: [${Array.from({ length: 10 }, (_, index) => `{ at: ${1000 + 100 * index}ms, client: c, write: [k${index}, 1] }`).join(", ")}] }`;

/** Runs a broker `b` for 10 s. By default, its consumer takes a minute per message, so it finishes none. */
function metricsOf(broker: string, fault: string, names: readonly string[], clients = TEN, work = "60s") {
  const more = `faults: [{ ${fault} }]\nmetrics: [${names.map((name) => `"${name}"`).join(", ")}]`;
  const { metrics } = evaluate(
    runOf(`b: { ${broker} }\nw: { concurrency: 1, serviceTime: ${work} }`, clients, more, "10s"),
  );
  return names.map((name) => metrics[name]);
}

describe("a crashed broker", () => {
  const CRASH = "at: 3s, crash: b1";

  it.each([
    [QUEUE, "queue-length max of b1", "queue-age max", "time-until queue-length <= 5 of b1"],
    [STREAM, "consumer-lag max", "message-age max", "time-until consumer-lag <= 5"],
  ])("keeps counting and aging the messages on its disk: %s", (broker, ...names) => {
    const [count, ageMs, drainedMs, lost] = metricsOf(broker, CRASH, [
      ...names.map((name) => `${name} from 4s`),
      "messages-lost",
    ]);
    expect([count, drainedMs, lost]).toEqual([10, null, 0]);
    expect(ageMs! / 1000).toBeCloseTo(9, 1);
  });

  it.each([CRASH, `${CRASH}, for: 2s`])(
    "counts waiting messages in its memory as lost, once: %s",
    (fault) => {
      const names = ["messages-lost", "queue-length max of b1 from 4s"];
      // The first message has been delivered to the consumer.
      expect(metricsOf(`${QUEUE}, durable: false, prefetch: 1`, fault, names)).toEqual([9, 0]);
    },
  );

  it.each([CRASH, `${CRASH}, for: 5s`])("counts messages that expire on its disk, once: %s", (fault) => {
    const queue = metricsOf(`${QUEUE}, ttl: 4s`, fault, [
      "messages-dropped",
      "queue-length max of b1 from 7s",
    ]);
    expect(queue).toEqual([10, 0]);
    const stream = metricsOf(`${STREAM}, retention: { duration: 4s }`, fault, [
      "messages-lost",
      "consumer-lag max from 7s",
    ]);
    // The consumer is still processing the first message, so it is only unconfirmed.
    expect(stream).toEqual([9, 0]);
  });

  it.each([CRASH, `${CRASH}, for: 2s`])(
    "counts unsynced messages as lost only if they were acknowledged: %s",
    (fault) => {
      const lostOf = (broker: string) =>
        metricsOf(`${broker}, disk: { fsyncLatency: 60s }`, fault, ["messages-lost"])[0];
      const stream = "program: stream, partitions: 1, consumerGroups: { g: { consumer: w } }";
      expect(lostOf(`${stream}, durable: false`)).toBe(9);
      expect(lostOf(`${stream}, durable: true`)).toBe(0);
      expect(lostOf(`${QUEUE}, prefetch: 1`)).toBe(0);
    },
  );

  it("applies count-based retention to its disk", () => {
    expect(metricsOf(`${STREAM}, retention: { messages: 4 }`, CRASH, ["consumer-lag max from 4s"])).toEqual([
      4,
    ]);
  });

  it("has no better metrics than a broker that restarts just before the end", async () => {
    const brokers = fc.constantFrom(
      [QUEUE, "queue-length max of b1", "queue-age max"],
      [`${QUEUE}, deliveryDelay: 2s`, "queue-length max of b1", "queue-age max"],
      [`${QUEUE}, ttl: 5s`, "messages-dropped", "queue-age max"],
      [`${QUEUE}, durable: false`, "queue-length max of b1", "messages-lost"],
      [`${STREAM}, partitions: 3`, "consumer-lag max", "message-age max"],
      [`${STREAM}, retention: { duration: 5s }`, "consumer-lag max", "messages-lost"],
    );
    const times = [fc.integer({ min: 1000, max: 8000 }), fc.integer({ min: 10, max: 400 })] as const;
    await fc.assert(
      fc.property(brokers, ...times, ([broker, ...names], atMs, workMs) => {
        const clients = `p: { calls: b, rate: 20/s, keys: 50, mix: { write: 1 }, until: ${atMs}ms }`;
        const [permanent, temporary] = ["", `, for: ${9999 - atMs}ms`].map((end) =>
          metricsOf(broker, `at: ${atMs}ms, crash: b1${end}`, names, clients, `${workMs}ms`),
        );
        names.forEach((_, index) => expect(permanent![index]).toBeGreaterThanOrEqual(temporary![index]!));
      }),
      { numRuns: 30, seed: 1 },
    );
  });
});

it("ages the delayed messages of a paused queue", () => {
  const names = ["queue-age max to 5s", "queue-age max"];
  const [early, late] = metricsOf(`${QUEUE}, deliveryDelay: 5s`, "at: 3s, pause: b1", names);
  expect(early! / 1000).toBeCloseTo(4, 1);
  expect(late! / 1000).toBeCloseTo(9, 1);
});

it("does not treat the crash of a service as draining its backlog", () => {
  const names = ["time-until queue-length <= 0 of w1 from 2500ms"];
  const broker = `${QUEUE}, durable: false, prefetch: 10`;
  expect(metricsOf(broker, "at: 3s, crash: w1", names)).toEqual([null]);
  expect(metricsOf(broker, "at: 3s, crash: w1, for: 2s", names)).toEqual([2500]);
});

it("keeps counting the outbox of a crashed store", () => {
  const services =
    "b: { program: single-node, nodes: 1, options: { cdc: { to: w } } }\nw: { serviceTime: 60s }";
  const { cluster } = runOf(services, TEN, "faults: [{ at: 3s, crash: b1 }]", "10s");
  // Ten messages are pending, and the consumer has sent no responses, on time or late.
  expect(measureNode(cluster.nodeNamed("b1")!, cluster.nowUs)).toEqual([10, 0, 0]);
});

describe("the summary", () => {
  const resultOf = (services: string, load: string, fault: string) =>
    evaluate(runOf(services, `p: { calls: b, rate: 50/s, ${load} }`, `faults: [{ ${fault} }]`, "30s"));
  const writes = "mix: { write: 1 }, arrivals: constant, until: 4s";

  it("reports no recovery while messages are stuck on the disk of a crashed stream", () => {
    const { recovery } = resultOf(
      `b: { ${STREAM} }\nw: { concurrency: 1, serviceTime: 30ms }`,
      writes,
      "at: 5s, crash: b1",
    );
    expect(recovery?.kind).toBe("not-recovered");
  });

  it("does not suggest a longer run after the clients have stopped", () => {
    const { recovery } = resultOf(`b: { ${STREAM} }\nw: { serviceTime: 1ms }`, writes, "at: 5s, crash: b1");
    expect(recovery).toMatchObject({ kind: "inconclusive", needsLongerRun: false });
  });

  it("does not report ordinary requests in flight as incomplete", () => {
    const fault = "at: 10s, slow-link: [p1, b1], add: 200ms";
    const { recovery, summary } = resultOf(
      "b: { concurrency: 100, serviceTime: 10ms }",
      "mix: { read: 1 }, policy: {}",
      fault,
    );
    expect(recovery?.kind).toBe("not-recovered");
    expect(summary.others).toMatchObject([{ status: "ok", title: "100% of requests succeeded" }]);
  });
});
