import { describe, expect, it } from "vitest";
import { createRun, parseScenario } from "../../src/scenario/index.ts";
import { evaluate } from "../scenario/open.ts";

/** Runs 10 writes per second against `front` for 100 s, and checks each metric to within `tolerance`. */
function expectMetrics(
  services: string,
  faults: string,
  expected: Record<string, number>,
  tolerance: number,
): void {
  const text = `lightcone: 2
title: Outage
services: { ${services} }
clients:
  api: { calls: front, rate: 10/s, arrivals: constant, mix: { write: 100 }, policy: { timeout: 60s } }
faults: [${faults}]
run: { until: 100s }
metrics: [${Object.keys(expected).join(", ")}]`;
  const scenario = parseScenario(text, "test.yaml");
  if (!scenario.ok) throw new Error(JSON.stringify(scenario.error));
  const run = createRun(scenario.value);
  run.advance();
  const { metrics } = evaluate(run);
  for (const [name, value] of Object.entries(expected))
    expect(Math.abs((metrics[name] ?? NaN) - value), `${name} is ${metrics[name]}`).toBeLessThanOrEqual(
      tolerance,
    );
}

const workers = "workers: { serviceTime: 5ms }";
const stream = (retention: string): string =>
  `front: { program: stream, retention: ${retention}, consumerGroups: { g: { consumer: workers } } }, ${workers}`;
const queue = `front: { program: queue, ttl: 10s, consumer: workers }, ${workers}`;
const crash = "{ at: 10s, crash: workers }";

// The tolerance of 2 is one message at each end of an interval.
describe("messages that expire while consumers are down", () => {
  it("count as lost in a stream when they expire, and no longer count as lag", () => {
    const expected = {
      "messages-lost": 800,
      "messages-lost to 85s": 650,
      "consumer-lag max": 100,
      "queue-length max": 100,
    };
    expectMetrics(stream("10s"), crash, expected, 2);
  });

  it("expire without new writes", () => {
    const faults = `${crash}, { at: 30s, load: api, to: 0/s }`;
    expectMetrics(
      stream("10s"),
      faults,
      { "messages-lost to 35s": 150, "messages-lost": 200, "consumer-lag max from 41s": 0 },
      2,
    );
  });

  it("are counted once when the consumers return", () => {
    const faults = "{ at: 10s, crash: workers, for: 70s }, { at: 30s, load: api, to: 0/s }";
    expectMetrics(stream("10s"), faults, { "messages-lost to 70s": 200, "messages-lost": 200 }, 2);
  });

  it("are counted once when the stream restarts", () => {
    const faults = `${crash}, { at: 30s, load: api, to: 0/s }, { at: 35s, crash: front, for: 1s }`;
    expectMetrics(stream("10s"), faults, { "messages-lost": 200 }, 2);
  });

  it("are dropped by a queue when their TTL passes", () => {
    expectMetrics(queue, crash, { "messages-dropped": 800, "queue-length max": 100 }, 2);
  });
});

describe("requests that wait for a paused node", () => {
  const pause = "{ at: 10s, pause: front, for: 10s }";

  it.each([
    ["service", "front: { serviceTime: 1ms }"],
    ["balancer", `front: { program: load-balancer, calls: workers }, ${workers}`],
    ["queue", queue],
    ["stream", stream("60s")],
  ])("count toward the queue length of a %s", (_, services) => {
    expectMetrics(
      services,
      pause,
      { "queue-length max from 10s to 19s": 90, "queue-length max from 30s": 0 },
      2,
    );
  });

  it("count toward the in-flight mean, even after a resume or a crash", () => {
    // 100 requests wait 5 s on average: 500 request-seconds.
    const services = "front: { serviceTime: 1ms, concurrency: 100 }";
    expectMetrics(services, pause, { "in-flight mean": 5, "in-flight mean from 30s": 0 }, 0.1);
    expectMetrics(
      services,
      "{ at: 10s, pause: front }, { at: 20s, crash: front }",
      { "in-flight mean": 5 },
      0.1,
    );
  });
});
