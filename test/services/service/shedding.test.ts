import { describe, expect, it } from "vitest";
import { valuesOf } from "../../../src/base/index.ts";
import {
  updateAdaptiveLimit,
  createAdaptiveLimit,
  type AdaptiveLimitPolicy,
} from "../../../src/services/service/adaptive-limit.ts";
import { runOf } from "../harness.ts";
import { problemsOf } from "../validation-errors.ts";

/** A load of five times the service's capacity. */
const flood =
  "people: { calls: s, rate: 5000/s, policy: { preset: failover, retry: { maxAttempts: 1 } }, mix: { read: 100 } }";

/** Returns the sorted latencies, in milliseconds, of the requests that succeeded after `fromS` seconds. */
function timesInside(service: string, clients = flood, fromS = 1, untilS = 3): number[] {
  const begun = new Map<number, number>();
  const times: number[] = [];
  for (const { process, type, timeUs } of valuesOf(
    runOf(service, clients, "", `${untilS}s`).cluster.history,
  )) {
    if (type === "invoke") begun.set(process, timeUs);
    else if (type === "ok" && timeUs > fromS * 1_000_000) times.push((timeUs - begun.get(process)!) / 1_000);
  }
  return times.sort((a, b) => a - b);
}

describe("load shedding with CoDel", () => {
  it("keeps the queueing delay near the target at 5% overload instead of growing to 500 ms", () => {
    const clients =
      "people: { calls: s, rate: 1050/s, arrivals: constant, policy: { preset: failover, retry: { maxAttempts: 1 } }, mix: { read: 100 } }";
    const times = timesInside("s: { serviceTime: 1ms, loadShedding: codel }", clients, 5, 10);
    expect(times.length).toBeGreaterThan(4_990);
    expect(times.at(-1)).toBeLessThan(15);
  });
});

describe("load shedding by timeout", () => {
  it("serves only requests that waited at most the target, and is never idle", () => {
    const times = timesInside("s: { serviceTime: 1ms, loadShedding: timeout }");
    expect(times.length).toBeGreaterThan(1_990);
    expect(times.at(-1)).toBeLessThanOrEqual(6);
    expect(times[0]).toBeGreaterThan(4);
  });

  it("serves the newest request first with adaptiveLifo", () => {
    const times = timesInside(
      "s: { serviceTime: 1ms, loadShedding: { algorithm: timeout, adaptiveLifo: true } }",
    );
    expect(times.length).toBeGreaterThan(1_990);
    expect(times[Math.floor(times.length * 0.99)]).toBeLessThan(3);
  });

  it("lets a short burst queue", () => {
    const steps = Array.from({ length: 50 }, () => "{ at: 1s, client: c, read: x }").join(", ");
    const burst = `people: { calls: s, count: [c], policy: { preset: failover, retry: { maxAttempts: 1 } }, script: [${steps}] }`;
    expect(timesInside("s: { serviceTime: 1ms, loadShedding: timeout }", burst).at(-1)).toBe(50);
  });
});

describe("an adaptive concurrency limit", () => {
  const netflix: AdaptiveLimitPolicy = {
    algorithm: "gradient",
    initialLimit: 20,
    minLimit: 20,
    maxLimit: 200,
    latencyThresholdUs: 5_000_000,
  };

  it("with aimd keeps latency near twice the latency threshold and is never idle", () => {
    const times = timesInside(
      "s: { serviceTime: 1ms, maxInFlight: { algorithm: aimd, latencyThreshold: 20ms, initialLimit: 1, minLimit: 1 } }",
    );
    expect(times.length).toBeGreaterThan(1_990);
    // By the time the first slow request completes, the limit has already doubled again.
    expect(times.at(-1)! / 40).toBeCloseTo(1, 0);
  });

  it("with gradient grows by 0.8 per request and shrinks when latency exceeds the recent mean", () => {
    const limiter = createAdaptiveLimit(netflix);
    const sizes = [10, 10, 10, 100, 10].map((ms) => {
      updateAdaptiveLimit(limiter, netflix, ms * 1_000, 20, false);
      return Math.round(limiter.size * 100) / 100;
    });
    // After the fourth request, the mean is 32.5 ms and the gradient 1.5 × 32.5 / 100 is clamped to 0.5: 22.4 × (0.8 +
    // 0.2 × 0.5) + 0.8.
    expect(sizes).toEqual([20.8, 21.6, 22.4, 20.96, 21.76]);
  });

  it("does not grow while less than half used, and stays within its bounds", () => {
    const limiter = createAdaptiveLimit(netflix);
    updateAdaptiveLimit(limiter, netflix, 10_000, 9, false);
    expect(limiter.size).toBe(20);
    for (let request = 0; request < 500; request++) updateAdaptiveLimit(limiter, netflix, 10_000, 200, false);
    expect(limiter.size).toBe(200);
    const aimd = { ...netflix, algorithm: "aimd" } as const;
    updateAdaptiveLimit(limiter, aimd, 10_000, 200, true);
    expect(limiter.size).toBe(180);
    for (let request = 0; request < 50; request++) updateAdaptiveLimit(limiter, aimd, 6_000_000, 200, false);
    expect(limiter.size).toBe(20);
  });
});

it.each([
  ["loadShedding: codell", "codel"],
  ["loadShedding: { algorithm: codel, target: 1s }", "`target` must not exceed `interval`"],
  ["loadShedding: { algorithm: codel, adaptiveLifo: true }", "requires `algorithm: timeout`"],
  [
    "queueDiscipline: fair, loadShedding: { algorithm: timeout, adaptiveLifo: true }",
    "`adaptiveLifo` requires `queueDiscipline: fifo`",
  ],
  ["maxInFlight: 0", "expected a whole number of at least 1, found 0"],
  ["maxInFlight: { algorithm: aimd, initialLimit: 5 }", "`initialLimit` (5) must be between"],
  ["maxInFlight: { algorithm: aimd, initialLimit: 50, maxLimit: 40 }", "`initialLimit` (50) must be between"],
])("rejects %s", (options, problem) => {
  const [found] = problemsOf(`s: { ${options} }`);
  expect(found).toContain(problem);
  expect(found).toMatch(/^4:/);
});
