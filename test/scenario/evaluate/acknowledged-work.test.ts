import { describe, expect, it } from "vitest";
import { createRun, parseScenario, type RunResult } from "../../../src/scenario/index.ts";

/** Runs one client that writes three keys in the first second. The consumer "w" has no store behind it. */
function run(front: string, faults: string, worker = "serviceTime: 5ms", rest = ""): RunResult {
  const text = `lightcone: 2
title: Test
network: { latency: 1ms }
services: { q: { ${front} }, w: { ${worker} } }
clients: { c: { calls: q, script: [${["a", "b", "c"].map((key, index) => `{ at: ${10 + 20 * index}ms, client: c1, write: [${key}, 1] }`).join(", ")}] } }
faults: [${faults}]
checks: []
run: { until: 20s }
${rest}`;
  const scenario = parseScenario(text, "test.yaml");
  if (!scenario.ok) throw new Error(JSON.stringify(scenario.error));
  const simulation = createRun(scenario.value);
  simulation.advance({});
  return simulation.result({ countsDiscarded: true });
}

const QUEUE = "program: queue, consumer: w";
const cache = (delay: string): string =>
  `program: cache, calls: w, writePolicy: write-behind, flushInterval: ${delay}`;
const stream = (group = ""): string =>
  `program: stream, partitions: 1, consumerGroups: { g: { consumer: w, ${group} } }`;
const PUBLISHER = "program: single-node, nodes: 1, options: { cdc: { to: w } }";
const CLEAN = { status: "ok", title: "3 of 3 requests succeeded", others: [] };

describe("a write-behind cache in front of a plain service", () => {
  it.each([
    ["stays down", "{ at: 2s, crash: q }"],
    ["restarts", "{ at: 2s, crash: q, for: 1s }"],
    ["crashes twice", "{ at: 2s, crash: q, for: 1s }, { at: 5s, crash: q, for: 1s }"],
  ])("loses its unflushed writes if it %s", (_, faults) => {
    expect(run(cache("5s"), faults).summary).toMatchObject({
      status: "failed",
      title: "At least 3 acknowledged writes lost",
    });
  });

  it("loses nothing in a crash after the flush", () => {
    expect(run(cache("1s"), "{ at: 5s, crash: q }").summary).toMatchObject(CLEAN);
  });
});

describe("acknowledged work without a store behind it", () => {
  it.each([
    ["a cache crashes during a flush", cache("100ms"), "{ at: 2s, crash: q, for: 1s }"],
    ["a volatile queue crashes", `${QUEUE}, durable: false, prefetch: 3`, "{ at: 2s, crash: q, for: 1s }"],
    [
      "a lease expires",
      `${QUEUE}, delivery: at-most-once, prefetch: 3, visibilityTimeout: 2s`,
      "{ at: 2s, crash: w }",
    ],
    [
      "a session expires",
      stream("commit: before, maxPollRecords: 3, sessionTimeout: 3s"),
      "{ at: 2s, crash: w }",
    ],
    ["a stream crashes", stream("commit: before, maxPollRecords: 3"), "{ at: 2s, crash: q, for: 10s }"],
  ])("is unconfirmed if %s", (_, front, faults) => {
    expect(run(front, faults, "serviceTime: 3s, concurrency: 3").summary).toMatchObject({
      status: "unknown",
      title: "3 deliveries unconfirmed",
    });
  });

  describe.each([
    ["queue", QUEUE],
    ["stream", stream()],
    ["write-behind cache", cache("1s")],
    ["publishing store", PUBLISHER],
  ])("in a %s", (_, front) => {
    const pending = { status: "degraded", title: "3 messages pending at the end" };

    it("is reported if the consumer is down", () => {
      expect(run(front, "{ at: 0s, crash: w }").summary).toMatchObject(
        front.includes("cache") ? { title: "Backlog is still growing at the end" } : pending,
      );
    });

    it("is pending if the node that holds it is paused", () => {
      expect(run(front, "{ at: 900ms, pause: q }", "serviceTime: 3s").summary).toMatchObject(pending);
    });

    it("is not reported once it is delivered", () => {
      expect(run(front, "{ at: 0s, pause: w, for: 3s }").summary).toMatchObject(CLEAN);
    });
  });

  it.each([QUEUE, stream(), PUBLISHER])("is pending on the disk of a crashed node: %s", (front) => {
    expect(run(front, "{ at: 2s, crash: q }", "serviceTime: 3s").summary.title).toBe(
      "3 messages pending at the end",
    );
  });

  it("is not pending before its delay has elapsed", () => {
    expect(run(`${QUEUE}, deliveryDelay: 1h`, "").summary).toMatchObject(CLEAN);
    expect(run(cache("1h"), "").summary).toMatchObject(CLEAN);
  });
});

describe("a consumer with `commit: before` whose session expires", () => {
  it.each([
    ["loses nothing if it was only paused", "pause: w, for: 8s", 0],
    ["loses its messages if it restarts", "crash: w, for: 8s", 3],
    ["may still process its messages while it is silent", "pause: w", null],
  ])("%s", (_, fault, lost) => {
    const front = stream("commit: before, maxPollRecords: 3, sessionTimeout: 3s");
    const result = run(
      front,
      `{ at: 2s, ${fault} }`,
      "serviceTime: 3s, concurrency: 3",
      "metrics: [messages-lost]",
    );
    expect(result.metrics["messages-lost"]).toBe(lost);
  });
});
