import { describe, expect, it } from "vitest";
import { valuesOf } from "../../src/base/index.ts";
import { collectResponses, metricsOf, runOf } from "./harness.ts";

const ONE_READ = "p: { calls: s, count: [c], policy: {}, script: [{ at: 1s, client: c, read: x }] }";

/** Systems whose entry `s` has a service time of 1 s. */
const WITH_SERVICE_TIME = [
  "s: { serviceTime: 1s }",
  "s: { serviceTime: 1s, concurrency: 2, cores: 1 }",
  "s: { program: cache, serviceTime: 1s, calls: db }\ndb: { serviceTime: 0 }",
  "s: { program: load-balancer, serviceTime: 1s, calls: db }\ndb: { serviceTime: 0 }",
];

describe.each(WITH_SERVICE_TIME)("service time of %s", (services) => {
  it.each([
    ["stops during a pause", "{ at: 1100ms, pause: s, for: 800ms }", 2800],
    ["stops during a pause that outlasts it", "{ at: 1100ms, pause: s, for: 3s }", 5000],
    ["is multiplied by slow-node", "{ at: 0s, slow-node: s, factor: 10 }", 11_000],
    ["slows down for work in progress", "{ at: 1500ms, slow-node: s, factor: 4 }", 3500],
    ["speeds up when slow-node ends", "{ at: 0s, slow-node: s, factor: 4, for: 3s }", 3500],
    [
      "combines a pause with a slowdown that begins during it",
      "{ at: 1250ms, pause: s, for: 1s }, { at: 2s, slow-node: s, factor: 2 }",
      3750,
    ],
    ["does not drift with the clock", "{ at: 0s, clock-drift: s, by: 20% }", 2000],
    ["ignores a clock step", "{ at: 1500ms, clock-step: s, by: -60s }", 2000],
  ])("%s", (_, faults, doneMs) => {
    expect(collectResponses(services, ONE_READ, `faults: [${faults}]`)).toEqual([["x", doneMs]]);
  });

  it("excludes the wait for a paused node, which is queue time", () => {
    const parts = ["queue-time", "service-time", "network-time"];
    const faults = "faults: [{ at: 500ms, pause: s, for: 800ms }]";
    expect(metricsOf(parts, services, ONE_READ, faults)).toEqual([300, 1000, 0]);
  });
});

/** The entry `s` of each kind of component, without its closing brace. */
const COMPONENTS = [
  "s: { serviceTime: 10ms, concurrency: 4, cores: 1, rateLimit: 70/s, loadShedding: codel, calls: db, policy: { timeout: 15ms }",
  "s: { program: cache, serviceTime: 1ms, ttl: 300ms, eviction: memcached, calls: db",
  "s: { program: load-balancer, serviceTime: 1ms, rateLimit: 70/s, calls: db",
  "s: { program: queue, deliveryDelay: 20ms, consumer: db",
  "s: { program: stream, consumerGroups: { g: { consumer: db } }",
];

function simulate(entry: string, faults: string) {
  const clients = "p: { calls: s, rate: 80/s, mix: { write: 1 }, policy: { timeout: 200ms } }";
  const { cluster } = runOf(
    `${entry} }\ndb: { serviceTime: exponential(5ms) }`,
    clients,
    `faults: [${faults}]`,
    "3s",
  );
  const samples = valuesOf(cluster.samples.taken).map(({ values }) => Array.from(values));
  return { cluster, samples, history: valuesOf(cluster.history).map((line) => ({ ...line, event: 0 })) };
}

describe.each(COMPONENTS)("%s }", (entry) => {
  it("has the same history and measures under clock offset, steps and drift", () => {
    const expected = simulate(entry, "");
    const { history, samples } = simulate(
      `${entry}, clocks: { s1: { offset: -5500ms } }`,
      "{ at: 1s, clock-step: [s, p], by: 60s }, { at: 1500ms, clock-drift: [s, p], by: -100000ppm }",
    );
    expect(history).toEqual(expected.history);
    expect(samples).toEqual(expected.samples);
  });

  it("counts each request once across crashes", () => {
    const { cluster, samples, history } = simulate(entry, "{ at: 190ms, crash: s, for: 20ms, every: 200ms }");
    const { columns } = cluster.samples;
    const isDown = (timeUs: number): boolean => timeUs >= 190_000 && (timeUs + 10_000) % 200_000 < 20_000;
    const sent = history.filter(({ type, timeUs }) => type === "invoke" && !isDown(timeUs));
    const arrived = columns.findIndex(({ node, name }) => node === 0 && ["arrived", "writes"].includes(name));
    // The cache counts a write after its service time, so a crash can occur before an arrived write is counted.
    const counted = sent.filter(({ timeUs }) => !entry.includes("cache") || !isDown(timeUs + 1000));
    expect(samples.at(-1)![arrived]).toBe(counted.length);
    columns.forEach(({ node, name }, column) => {
      if (name === "queued" || cluster.nodes[node]!.program.metrics?.measures?.[name]?.kind === "gauge")
        return;
      const series = samples.map((values) => values[column]!);
      expect(series, name).toEqual(series.toSorted((a, b) => a - b));
    });
  });
});

it("applies a load change to a paused client once, when it resumes", () => {
  const faults = "faults: [{ at: 1s, pause: p, for: 1s }, { at: 1500ms, load: p, to: 20/s }]";
  const clients = "p: { calls: s, rate: 10/s, arrivals: constant, mix: { read: 1 } }";
  const times = collectResponses("s: { serviceTime: 0 }", clients, faults, "4s").map(([, ms]) => ms);
  expect(times.filter((ms) => ms > 3000)).toHaveLength(20);
});

describe("Little's law holds when sums exceed 2^53 µs:", () => {
  it.each([
    ["of the arrival times", "rate: 1000/s, from: 700h, maxOperations: 5000", "serviceTime: 10ms"],
    ["of the times in the system", "rate: 1000/s, maxOperations: 9000", "serviceTime: exponential(280s)"],
  ])("%s", (_, load, work) => {
    const run = runOf(`s: { ${work} }`, `p: { calls: s, ${load}, mix: { read: 1 }, policy: {} }`, "", "720h");
    expect(run.result().checks).toContainEqual(
      expect.objectContaining({ name: "service/littles-law", verdict: "valid" }),
    );
  });
});

it("does not count the time of a pause toward the warm-up", () => {
  const faults = "faults: [{ at: 0s, crash: s, for: 100ms }, { at: 100001us, pause: s, for: 899ms }]";
  // The process has run for 1 ms of its 1 s warm-up. The remaining 999 ms complete 749.5 ms of the work.
  const [[, doneMs]] = collectResponses(
    "s: { serviceTime: 1s, warmUp: { duration: 1s, initialSpeed: 50% } }",
    ONE_READ,
    faults,
  ) as [[string, number]];
  expect(doneMs).toBe(Math.round(1000 + 999 + 250.5));
});

describe("the latency breakdown at a node with CPU time", () => {
  const PARTS = ["queue-time", "service-time", "network-time", "store-time"];
  const readsAt = (...times: string[]): string => {
    const steps = times.map((at, index) => `{ at: ${at}, client: p${index + 1}, read: k${index} }`);
    return `p: { calls: s, count: ${times.length}, policy: {}, script: [${steps.join(", ")}] }`;
  };

  it.each([
    ["load-balancer", "db: { concurrency: 2, serviceTime: 300ms }", [50, 500, 0, 0]],
    ["cache", "db: { concurrency: 2, serviceTime: 300ms }", [50, 500, 0, 0]],
    ["cache", "db: { program: single-node, nodes: 1 }", [150, 200, 0, 0]],
  ])("counts the wait of requests and responses at a %s in front of %s", (program, db, expected) => {
    // Two requests arrive together, so one waits 100 ms. Responses that return immediately wait another 100 ms each.
    const services = `s: { program: ${program}, cpuPerEvent: 100ms, calls: db }\n${db}`;
    expect(metricsOf(PARTS, services, readsAt("1s", "1s"))).toEqual(expected);
  });

  it("counts the wait of a response at a paused client", () => {
    const faults = "faults: [{ at: 1500ms, pause: p, for: 800ms }]";
    expect(metricsOf(PARTS, "s: { serviceTime: 1s }", readsAt("1s"), faults)).toEqual([300, 1000, 0, 0]);
  });

  it("counts a request once if a pause begins while it is using the CPU", () => {
    const faults = "faults: [{ at: 1050ms, pause: s, for: 1s }]";
    const names = ["requests", "network-time"];
    expect(metricsOf(names, "s: { serviceTime: 1s, cpuPerEvent: 100ms }", readsAt("1s"), faults)).toEqual([
      1, 0,
    ]);
  });

  it("attributes waits at a store to store-time", () => {
    const store = "s: { program: single-node, nodes: 1, cpuPerEvent: 100ms }";
    expect(metricsOf(PARTS, store, readsAt("1s", "1s"))).toEqual([0, 0, 0, 150]);
  });
});

/** Returns separate clients that read the keys `a`, `b`, … at the given times in milliseconds. */
function readsAtMs(...times: number[]): string {
  const steps = times.map((at, index) => `{ at: ${at}ms, client: p${index + 1}, read: ${"abcd"[index]} }`);
  return `p: { calls: s, count: ${times.length}, policy: {}, script: [${steps.join(", ")}] }`;
}

function doneMsOf(services: string, clients: string, faults: string): number[] {
  const responses = collectResponses(services, clients, `faults: [${faults}]`, "20s");
  return responses.toSorted(([a], [b]) => a.localeCompare(b)).map(([, ms]) => ms);
}

const PAUSE = "{ at: 1150ms, pause: s, for: 1s }";

describe.each([
  "s: { program: single-node, nodes: 1, cpuPerEvent: 100ms }",
  "s: { concurrency: 1, serviceTime: 100ms }",
  "s: { concurrency: 1, serviceTime: 100ms, queueDiscipline: fair }",
])("a backlog at %s", (services) => {
  // Without a fault, the requests complete at 1100, 1200 and 1300 ms. At 1150 ms, the second one is half done.
  it.each([
    ["stops during a pause", PAUSE, [1100, 2200, 2300]],
    ["stops during a short pause", "{ at: 1150ms, pause: s, for: 20ms }", [1100, 1220, 1320]],
    ["stops during each pause", `${PAUSE}, { at: 2250ms, pause: s, for: 1s }`, [1100, 2200, 3300]],
    ["slows down", "{ at: 1150ms, slow-node: s, factor: 4 }", [1100, 1350, 1750]],
    ["speeds up", "{ at: 0s, slow-node: s, factor: 10, for: 1500ms }", [1550, 1650, 1750]],
    ["slows down after a pause", `${PAUSE}, { at: 2s, slow-node: s, factor: 2 }`, [1100, 2250, 2450]],
    ["ignores a clock step", "{ at: 1150ms, clock-step: s, by: 60s }", [1100, 1200, 1300]],
    ["is lost in a crash during a pause", `${PAUSE}, { at: 1160ms, crash: s, for: 10ms }`, [1100]],
  ])("%s", (_, faults, doneMs) => {
    expect(doneMsOf(services, readsAtMs(1000, 1001, 1002), faults)).toEqual(doneMs);
  });

  it("is served before the requests that arrive during a pause", () => {
    expect(doneMsOf(services, readsAtMs(1000, 1001, 1002, 1160), PAUSE)).toEqual([1100, 2200, 2300, 2400]);
  });
});

describe("a CPU backlog", () => {
  it("drains when the added CPU time ends, so later requests do not overtake it", () => {
    const faults = "{ at: 0s, slow-node: s, add: 1s, for: 2500ms }";
    expect(
      doneMsOf("s: { program: single-node, nodes: 1 }", readsAtMs(1000, 1001, 1002, 2600), faults),
    ).toEqual([2000, 2500, 2500, 2600]);
  });

  it.each([
    // The CPU handles both requests and then both completions, at 1100, 2200, 2300 and 2400 ms. The second request
    // waits 1100 ms.
    [PAUSE, [550, 800, 0]],
    // The same events complete at 1250, 1650, 2050 and 2450 ms. The second request waits 250 ms.
    ["{ at: 1050ms, slow-node: s, factor: 4 }", [125, 1125, 0]],
  ])("is attributed to the right latency components under %s", (fault, expected) => {
    const parts = ["queue-time", "service-time", "network-time"];
    const services = "s: { serviceTime: 0, concurrency: 2, cpuPerEvent: 100ms }";
    expect(metricsOf(parts, services, readsAtMs(1000, 1000), `faults: [${fault}]`)).toEqual(expected);
  });
});

describe.each([
  // Two requests share one core, so they take 2 s without a fault.
  ["processor sharing", "s: { serviceTime: 1s, concurrency: 2, cores: 1 }", [1000, 1000], 3000],
  ["a cold start", "s: { serviceTime: 1s, coldStart: 1s }", [1000], 3000],
  // The request runs until 1400 ms, and again from 1900 ms to 2500 ms.
  ["`pauses`", "s: { serviceTime: 1s, pauses: { interval: 1400ms, duration: 500ms } }", [1000], 2500],
])("%s", (_name, services, times, healthyMs) => {
  it.each([
    ["is delayed by the length of a pause", "{ at: 1200ms, pause: s, for: 3s }", healthyMs + 3000],
    ["is delayed by a pause in its middle", "{ at: 1500ms, pause: s, for: 3s }", healthyMs + 3000],
    [
      "loses 9 s in 10 s at a tenth of the speed",
      "{ at: 1200ms, slow-node: s, factor: 10, for: 10s }",
      healthyMs + 9000,
    ],
    ["runs after a pause from the start", "{ at: 0s, pause: s, for: 1us }", healthyMs],
  ])("%s", (_, faults, doneMs) => {
    expect(doneMsOf(services, readsAtMs(...times), faults)).toEqual(times.map(() => doneMs));
  });
});

it.each([
  "policy: { preset: failover, timeout: 200ms }",
  "policy: { timeout: 200ms, hedging: { delay: 10s, maxAttempts: 2 } }",
  "policy: { hedging: { delay: 200ms, maxAttempts: 2 } }",
])("attributes a store's response to the attempt that was sent before it arrived, with %s", (repeats) => {
  // The response arrives at 1300 ms. When the client resumes at 2050 ms, it first handles the timer that expired at
  // 1200 ms and sends another attempt.
  const parts = ["store-time", "queue-time", "retry-time"];
  const store = "s: { program: single-node, nodes: 1, cpuPerEvent: 300ms }";
  const client = `p: { calls: s, count: [c], ${repeats}, script: [{ at: 1s, client: c, read: x }] }`;
  expect(metricsOf(parts, store, client, "faults: [{ at: 1050ms, pause: c, for: 1s }]")).toEqual([
    300, 750, 0,
  ]);
});
