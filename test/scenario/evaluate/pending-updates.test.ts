import { describe, expect, it } from "vitest";
import { open, resultOf } from "../open.ts";

const store = (name: string): string => `${name}: { program: single-node, nodes: 1 }`;
const METRICS = [
  "updates-undelivered",
  "updates-duplicated",
  "updates-reordered",
  "discarded-writes",
  "lost-updates",
];

function outcome(services: string, clients: string, faults = "", until = "10s") {
  const { checks, metrics } = resultOf(
    open(`lightcone: 2
title: Pending updates
services: { ${services} }
clients: { ${clients} }
faults: [${faults}]
run: { until: ${until} }
checks: [at-least-once, at-most-once, ordered-delivery]
metrics: [${METRICS.join(", ")}, stale-reads]`),
  );
  return {
    verdicts: checks.map(({ verdict }) => verdict),
    counts: METRICS.map((name) => metrics[name]),
    metrics,
  };
}

/** Returns a client group that writes one value per second, starting at 1 s. */
function writes(values: readonly (number | null)[], calls = "q", group = "p"): string {
  const steps = values.map((value, index) => {
    const operation = value === null ? "delete: x" : `write: [x, ${value}]`;
    return `{ at: ${index + 1}s, client: ${group}1, ${operation} }`;
  });
  return `${group}: { calls: ${calls}, script: [${steps.join(", ")}] }`;
}

const NONE = [0, 0, 0, 0, 0];
const VALID = ["valid", "valid", "valid"];
const SLOW_WORKER = `w: { serviceTime: 1h, calls: db }, ${store("db")}`;

describe("updates that are pending at the end of a run", () => {
  it.each([
    ["a durable queue", "{ program: queue, consumer: w }", 0],
    ["a durable stream", "{ program: stream, durable: true, consumerGroups: { g: { consumer: w } } }", 0],
    // The first of the three writes is still in service at the worker.
    ["a queue without a disk", "{ program: queue, consumer: w, durable: false }", 2],
  ])("in %s that is down: %s loses %i", (_, broker, lost) => {
    const { verdicts, counts } = outcome(
      `q: ${broker}, ${SLOW_WORKER}`,
      writes([1, 2, 3]),
      "{ at: 5s, crash: q }",
    );
    expect(verdicts[0]).toBe(lost === 0 ? "valid" : "invalid");
    expect(counts).toEqual([lost, 0, 0, lost, lost]);
  });

  it("are lost if the disk loses them", () => {
    const faults = "{ at: 1500ms, disk-lose-writes: q }, { at: 5s, crash: q }";
    const { counts } = outcome(
      `q: { program: queue, consumer: w }, ${SLOW_WORKER}`,
      writes([1, 2, 3]),
      faults,
    );
    expect(counts[0]).toBe(2);
  });

  it.each([
    `q: { concurrency: 100, serviceTime: 1ms, calls: [a, b] }`,
    `q: { concurrency: 100, serviceTime: 1ms, calls: [a, lb] }, lb: { program: load-balancer, serviceTime: 90ms, calls: b }`,
    `q: { concurrency: 100, serviceTime: 1ms, calls: [a, c] }, c: { program: cache, serviceTime: 90ms, calls: b }`,
    `q: { program: queue, delivery: at-most-once, prefetch: 99, consumer: w }, w: { concurrency: 99, serviceTime: 90ms, calls: [a, b] }`,
  ])("are not lost while in flight, even if the client has timed out: %s", (front) => {
    const clients = "p: { calls: q, rate: 100/s, mix: { write: 1 }, policy: { timeout: 3ms } }";
    const { counts } = outcome(`${front}, ${store("a")}, ${store("b")}`, clients, "", "1s");
    expect([counts[0], counts[1], counts[3], counts[4]]).toEqual([0, 0, 0, 0]);
  });

  it("do not hide a loss in another store", () => {
    const groups = "slow: { consumer: w }, careless: { consumer: v, commit: before }";
    const services = `q: { program: stream, consumerGroups: { ${groups} } }, ${SLOW_WORKER}, v: { serviceTime: 500ms, calls: b }, ${store("b")}`;
    expect(outcome(services, writes([1]), "{ at: 1200ms, crash: v, for: 1s }").counts[0]).toBe(1);
  });

  it("are not lost if only a lagging replica is up", () => {
    const faults = "{ at: 0s, isolate: db3 }, { at: 5s, crash: [db1, db2] }";
    const { counts } = outcome(
      "q: { program: queue, visibilityTimeout: 200ms, consumer: db }, db: { program: raft }",
      writes([1, 2]),
      faults,
    );
    expect([counts[0], counts[3]]).toEqual([0, 0]);
  });
});

describe("updates that repeat a value", () => {
  const queue = (options = ""): string => `q: { program: queue, consumer: w${options} }`;
  const worker = `w: { replicas: 2, serviceTime: 100ms, calls: db }, ${store("db")}`;

  it.each([[[1, 0, 1]], [[1, 1, 1]], [[1, null, 1, null, 0, 1]]])(
    "are valid if each is applied once: %j",
    (values) => {
      expect(outcome(`${queue()}, ${worker}`, writes(values))).toMatchObject({
        verdicts: VALID,
        counts: NONE,
      });
    },
  );

  it("are valid if they come through different systems", () => {
    const { verdicts, counts } = outcome(
      `${queue()}, ${worker}`,
      `${writes([1, 0])}, ${writes([1, 0], "db", "d")}`,
    );
    expect([verdicts, counts[3]]).toEqual([VALID, 0]);
  });

  it("do not hide a loss", () => {
    const found = outcome(
      `${queue(", delivery: at-most-once")}, ${worker}`,
      writes([1, 0, 1]),
      "{ at: 3050ms, crash: w }",
    );
    expect(found).toMatchObject({ verdicts: ["invalid", "valid", "valid"], counts: [1, 0, 0, 1, 1] });
  });

  it("do not hide a duplicate", () => {
    // The acknowledgment of the last message has not reached the disk yet.
    const found = outcome(`${queue()}, ${worker}`, writes([1, 0, 1]), "{ at: 3500ms, crash: q, for: 1s }");
    expect(found).toMatchObject({ verdicts: ["valid", "invalid", "valid"], counts: [0, 1, 0, 0, 0] });
  });

  it("do not hide a reordering", () => {
    // The store applies 1, 1, 0.
    const found = outcome(`${queue()}, ${worker}`, writes([1, 0, 1]), "{ at: 2010ms, pause: w2, for: 2s }");
    expect([found.verdicts, found.counts[2]]).toEqual([["valid", "valid", "invalid"], 1]);
  });

  it("do not hide a duplicate while an equal update is pending", () => {
    const faults = "{ at: 1500ms, crash: q, for: 100ms }, { at: 2500ms, crash: w }";
    expect(outcome(`${queue()}, ${worker}`, writes([1, 0, 1]), faults).verdicts).toEqual([
      "valid",
      "invalid",
      "valid",
    ]);
  });

  it("do not hide a stale read", () => {
    const steps = ["write: [x, 1]", "read: x", "write: [x, 0]", "read: x", "write: [x, 1]", "read: x"];
    const script = steps.map((step, index) => `{ at: ${index + 1}s, client: p1, ${step} }`).join(", ");
    const services = `q: { program: cache, writePolicy: write-around, calls: db }, ${store("db")}`;
    expect(outcome(services, `p: { calls: q, script: [${script}] }`).metrics["stale-reads"]).toBe(1);
  });
});

describe("counts of messages and of updates", () => {
  const metricsOf = (services: string, faults: string, metrics: string) =>
    Object.values(
      resultOf(
        open(`lightcone: 2
title: T
services: { ${services}, db: { program: single-node, nodes: 1 } }
clients: { p: { calls: q, rate: 20/s, keys: 100, mix: { write: 1 } } }
faults: [${faults}]
metrics: [${metrics}]
run: { until: 8s }`),
      ).metrics,
    );
  const LOSSES = "updates-undelivered, messages-lost";
  const QUEUE = "q: { program: queue, consumer: w, delivery: at-most-once }";

  it("agree if a message expires while a stream retransmits it", () => {
    const stream =
      "q: { program: stream, partitions: 4, retention: 2s, consumerGroups: { g: { consumer: w } } }";
    const [updates, messages] = metricsOf(
      `${stream}, w: { replicas: 2, serviceTime: 5ms, calls: db }`,
      "{ at: 1s, crash: w1 }",
      LOSSES,
    );
    expect(updates).toBeGreaterThan(0);
    expect(messages).toBe(updates);
  });

  it.each(["sessionTimeout: 2s", "maxPollInterval: 500ms"])(
    "agree if a consumer processes an expired message after it has left its group: %s",
    (limit) => {
      const stream = `q: { program: stream, partitions: 2, retention: 1s, consumerGroups: { g: { consumer: w, ${limit} } } }`;
      const fault = limit.startsWith("session") ? "pause: w" : "slow-node: w, factor: 700";
      const [updates, messages] = metricsOf(
        `${stream}, w: { serviceTime: 5ms, concurrency: 2, calls: db }`,
        `{ at: 1s, ${fault}, for: 4s }`,
        LOSSES,
      );
      expect(updates).toBeGreaterThan(0);
      expect(messages).toBe(updates);
    },
  );

  it("include the at-most-once deliveries of a restarted consumer before the stream notices", () => {
    const stream =
      "q: { program: stream, partitions: 2, consumerGroups: { g: { consumer: w, commit: before } } }";
    const services = `${stream}, w: { serviceTime: 5s, concurrency: 2, calls: db }`;
    // The consumer holds one message from each partition, and the next heartbeat is at 9 s.
    expect(metricsOf(services, "{ at: 6500ms, crash: w, for: 500ms }", "updates-undelivered")).toEqual([2]);
  });

  it.each(["1s", "7.5s"])(
    "leave lost messages unknown until the visibility timeout of a delivery dropped at %s expires",
    (at) => {
      const fault = `{ at: ${at}, cut: [q, w] }`;
      expect(metricsOf(`${QUEUE}, w: { serviceTime: 1ms, calls: db }`, fault, LOSSES)).toEqual([1, null]);
    },
  );

  it.each(["[q, w]", "[w, q]"])("are 0 while an at-most-once delivery is in flight on %s", (link) => {
    const fault = `{ at: 7s, slow-link: ${link}, add: 3s }`;
    expect(metricsOf(`${QUEUE}, w: { serviceTime: 1ms, calls: db }`, fault, LOSSES)).toEqual([0, 0]);
  });

  it("are 0 while a slow consumer holds an at-most-once delivery", () => {
    expect(metricsOf(`${QUEUE}, w: { serviceTime: 5s, calls: db }`, "", LOSSES)).toEqual([0, 0]);
  });

  it("include late responses to an outbox", () => {
    const outbox =
      "q: { program: single-node, nodes: 1, options: { cdc: w } }, w: { serviceTime: 1ms, calls: db }";
    expect(metricsOf(outbox, "", "late-responses")).toEqual([0]);
    expect(metricsOf(outbox, "{ at: 1s, pause: w, for: 5s }", "late-responses")[0]).toBeGreaterThan(0);
  });
});
