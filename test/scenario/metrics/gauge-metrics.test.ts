import { describe, expect, it } from "vitest";
import { dispatchNextEvent } from "../../../src/runtime/dispatch.ts";
import { measureNode, type Node } from "../../../src/runtime/index.ts";
import { createRun, divergeUs, parseScenario, type Scenario } from "../../../src/scenario/index.ts";
import { evaluate } from "../open.ts";

function scenarioOf(body: string, metrics: readonly string[], until = "1s"): Scenario {
  const text = `lightcone: 2\ntitle: Levels\n${body}\nrun: { until: ${until} }\nmetrics: ${JSON.stringify(metrics)}`;
  const scenario = parseScenario(text, "test.yaml");
  if (!scenario.ok) throw new Error(JSON.stringify(scenario.error));
  return scenario.value;
}

function resultOf(scenario: Scenario) {
  const run = createRun(scenario);
  run.advance();
  return evaluate(run);
}

describe("a pause between two samples", () => {
  const paused = (at: string) => `
services: { s: { concurrency: 1, serviceTime: 100us } }
clients: { p: { calls: s, rate: 1000/s, arrivals: constant, policy: { timeout: 10s } } }
faults: [{ at: ${at}, pause: s1, for: 70ms }]
claims: [{ description: The queue is short., expect: "metric(queue-length max) < 20" }]`;

  it.each([200, 205, 229, 260])("queues one request per millisecond from %i ms", (atMs) => {
    const crossing = "time-until queue-length >= 20";
    const { metrics, claims } = resultOf(scenarioOf(paused(`${atMs}ms`), ["queue-length max", crossing]));
    expect(metrics["queue-length max"]).toBe(70);
    expect(Math.floor(metrics[crossing]!)).toBeOneOf([atMs + 19, atMs + 20]);
    expect(claims.map(({ verdict }) => verdict)).toEqual(["invalid"]);
  });

  it("explains why there is no time for a threshold that is never reached", () => {
    const name = "time-until queue-length >= 71 from 100ms";
    const { metrics, whyUnknown } = resultOf(scenarioOf(paused("200ms"), [name]));
    expect(metrics[name]).toBeNull();
    expect(whyUnknown?.[name]).toBe("did not happen within 900 ms");
  });

  it("is recomputed in a branch that requests a different threshold", () => {
    const [one, other] = [20, 30].map((level) => ({
      scenario: scenarioOf(paused("200ms"), [`time-until queue-length >= ${level}`]),
      seed: "1",
    }));
    expect(divergeUs(one!, other!)).toBe(0);
  });

  it("does not empty the queue instantly when the node resumes", () => {
    // From 350 ms, 70 requests take 0.1 ms each, and one more arrives every millisecond.
    const name = "time-until queue-length <= 5 from 300ms";
    const timeMs = resultOf(scenarioOf(paused("280ms"), [name])).metrics[name]!;
    expect(Math.abs(timeMs - (50 + 64 / 9))).toBeLessThan(0.2);
  });
});

/**
 * Step size of the oracle, which advances a run without gauge tracking by one event or one tick and measures the node
 * after each step.
 */
const TICK_US = 500;
const UNTIL_US = 1_000_000;

interface Observation {
  readonly timeUs: number;
  readonly levels: Readonly<Record<string, number>>;
  /** When the observation was taken: `before` or `after` all events at its time, or after one `event`. */
  readonly when: "before" | "event" | "after";
  readonly isDown: boolean;
}

function levelsOf(node: Node, timeUs: number): Record<string, number> {
  const values = measureNode(node, timeUs);
  const levels = Object.fromEntries(
    Object.keys(node.program.metrics?.measures ?? {}).map((name, at) => [name, values[at]!]),
  );
  const forCpu = node.status === "paused" ? node.cpuRequests : Math.max(0, node.cpuRequests - 1);
  return { ...levels, queued: (levels["queue-length"] ?? node.held?.count ?? 0) + forCpu };
}

function observe(body: string): Observation[] {
  const { cluster } = createRun(scenarioOf(body, []));
  const node = cluster.nodeNamed("s1")!;
  const seen: Observation[] = [];
  const look = (timeUs: number, when: Observation["when"]): void =>
    void seen.push({ timeUs, when, levels: levelsOf(node, timeUs), isDown: node.status === "down" });
  for (let timeUs = 0; timeUs <= UNTIL_US;) {
    look(timeUs, "before");
    while (dispatchNextEvent(cluster, timeUs)) look(timeUs, "event");
    look(timeUs, "after");
    timeUs = Math.min(cluster.kernel.queue.earliestUs(), timeUs - (timeUs % TICK_US) + TICK_US);
  }
  return seen;
}

const MAXIMA = {
  "queue-length max": "queued",
  "dead-letters": "dead-letters",
  "queue-age max": "age",
  "consumer-lag max": "consumer-lag",
};
const CROSSINGS = {
  "time-until queue-length": "queued",
  "time-until active": "active",
  "time-until consumer-lag": "consumer-lag",
};
const RANGES = { ">= 2": [2, Infinity], ">= 9": [9, Infinity], "<= 3": [0, 3], ">= 4 <= 6": [4, 6] } as const;
const SPANS = {
  "": [0, Infinity],
  " from 300ms": [300_000, Infinity],
  " to 400ms": [0, 400_000],
  " from 700ms to 900ms": [700_000, 900_000],
} as const;

const WORKER = "w: { concurrency: 1, serviceTime: exponential(2ms) }";
const SYSTEMS = {
  service: "s: { replicas: 2, concurrency: 3, serviceTime: exponential(12ms) }",
  "service with a CPU": "s: { concurrency: 2, serviceTime: exponential(3ms), cpuPerEvent: 600us }",
  balancer: `s: { program: load-balancer, calls: w, cpuPerEvent: 500us }, ${WORKER}`,
  cache: `s: { program: cache, calls: w, cpuPerEvent: 500us }, ${WORKER}`,
  queue: `s: { program: queue, consumer: w }, ${WORKER}`,
  "queue with a TTL": `s: { program: queue, consumer: w, ttl: 45ms, visibilityTimeout: 10ms, maxDeliveries: 1 }, ${WORKER}`,
  stream: `s: { program: stream, partitions: 2, consumerGroups: { g: { consumer: w } } }, ${WORKER}`,
};

describe.each(Object.entries(SYSTEMS))("the gauges of a %s", (_, services) => {
  const body = `
services: { ${services} }
clients: { p: { calls: s, rate: 300/s, mix: { write: 100 }, policy: { timeout: 10s } } }
faults:
  - { at: 110ms, pause: s1, for: 60ms }
  - { at: 270ms, pause: s1, for: 30ms }
  - { at: 450ms, pause: ${services.includes("w:") ? "w1" : "s1"}, for: 130ms }
  - { at: 560ms, crash: s1, for: 170ms }
  - { at: 960ms, pause: s1, for: 1s }`;

  it("match a brute-force measurement, even after a checkpoint", () => {
    const seen = observe(body);
    const expected: Record<string, number | null> = {};
    for (const [span, [fromUs, toUs]] of Object.entries(SPANS)) {
      const inSpan = seen.filter(({ timeUs, when }) =>
        when === "before" ? timeUs > fromUs && timeUs <= toUs : timeUs >= fromUs && timeUs < toUs,
      );
      for (const [name, level] of Object.entries(MAXIMA)) {
        const max = inSpan.reduce((most, { levels }) => Math.max(most, levels[level] ?? NaN), 0);
        expected[`${name} of s1${span}`] = Number.isNaN(max) ? null : level === "age" ? max / 1000 : max;
      }
      for (const [name, level] of Object.entries(CROSSINGS))
        for (const [range, [low, high]] of Object.entries(RANGES)) {
          const first = inSpan.find(
            ({ levels, when, isDown }) =>
              (high === Infinity ? when !== "before" : when === "after" && !isDown) &&
              levels[level]! >= low &&
              levels[level]! <= high,
          );
          expected[`${name} ${range} of s1${span}`] =
            first === undefined ? null : (first.timeUs - fromUs) / 1000;
        }
    }
    const scenario = scenarioOf(body, Object.keys(expected));
    const run = createRun(scenario);
    run.advance({ untilUs: 165_000 });
    const from = run.cluster.checkpoint();
    for (const one of [run, createRun(scenario, { from })]) {
      one.advance();
      expect(evaluate(one).metrics).toEqual(expected);
    }
    expect(run.cluster.fingerprint()).toBe(resultOf(scenarioOf(body, [])).fingerprint);
  });
});

it("tracks stream messages that expire between events", () => {
  const body = `
network: { latency: 1ms }
services: { s: { program: stream, retention: { duration: 130ms }, consumerGroups: { g: { consumer: w } } }, w: { serviceTime: 10s } }
clients: { p: { calls: s, count: [c], maxOperations: 0, script: [{ at: 90ms, client: c, write: [x, 1] }] } }`;
  const names = ["message-age max", "time-until consumer-lag", "time-until consumer-lag <= 0 from 100ms"];
  const { metrics } = resultOf(scenarioOf(body, names));
  // The message is stored at 91 ms and retained through 221 ms.
  expect(names.map((name) => metrics[name])).toEqual([130, 91, 121.001]);
});
