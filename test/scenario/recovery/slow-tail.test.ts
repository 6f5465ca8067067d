import { describe, expect, it } from "vitest";
import type { Recovery } from "../../../src/metrics/index.ts";
import { createRun } from "../../../src/scenario/index.ts";
import { open } from "../open.ts";

const HEAVY_TAIL = 's: { concurrency: 100, serviceTime: "lognormal(50ms, 1.5)" }';
const SLOW_DEPENDENCY =
  "s: { concurrency: 50, serviceTime: 10ms, calls: [{ to: t, probability: 1% }], policy: {} }, t: { concurrency: 50, serviceTime: 3s }";
const CLOSED_LOOP = "count: 10, thinkTime: exponential(100ms)";
const PAUSE = "{ at: 10s, pause: s1, for: 500ms }";
const SHORT_PAUSE = "{ at: 10s, pause: s1, for: 200ms }";
const READS = "mix: { read: 100 }, policy: {}";

function recoveryOf(services: string, clients: string, faults: string, seed: number, seconds = 40): Recovery {
  const text = `lightcone: 2
title: T
services: { ${services} }
clients: { p: { calls: s, ${clients} } }
faults: [${faults}]
checks: []
run: { until: ${seconds}s }`;
  return analyze(text, seed);
}

function analyze(text: string, seed: number): Recovery {
  const run = createRun(open(text), { seed: String(seed), record: "least", analyzesRecovery: true });
  run.advance();
  return run.result().recovery!;
}

function recoveryTimeUs(...args: Parameters<typeof recoveryOf>): number | string {
  const recovery = recoveryOf(...args);
  return recovery.kind === "recovered" ? recovery.recoveryTimeUs : recovery.reason;
}

describe("a system with a long latency tail", () => {
  // These systems have spare concurrency, so a pause leaves no backlog.
  it.each([
    ["closed-loop clients and heavy-tailed work", HEAVY_TAIL, CLOSED_LOOP, PAUSE, [2, 3, 4, 13]],
    ["a pause that blocks every client", HEAVY_TAIL, CLOSED_LOOP, "{ at: 10s, pause: s1, for: 5s }", [2, 10]],
    [
      "overdue requests",
      's: { concurrency: 100, serviceTime: "lognormal(50ms, 2)" }',
      "rate: 40/s",
      PAUSE,
      [1, 3, 4],
    ],
    ["a slow dependency", SLOW_DEPENDENCY, "rate: 25/s", PAUSE, [1, 4, 9]],
    ["a slow dependency at a low rate", SLOW_DEPENDENCY, "rate: 5/s", PAUSE, [2, 9]],
    ["two faults", SLOW_DEPENDENCY, "rate: 25/s", `${PAUSE}, { at: 18s, pause: s1, for: 300ms }`, [4, 10]],
  ])("recovers immediately with %s", (_, services, load, faults, seeds) => {
    expect(seeds.map((seed) => recoveryTimeUs(services, `${load}, policy: {}`, faults, seed))).toEqual(
      seeds.map(() => 0),
    );
  });

  it.each([
    ["a tail that outlasts the baseline", "95% 10ms, 5% 12s", SHORT_PAUSE, [4, 16]],
    [
      "slow requests between two faults",
      "99% 10ms, 1% 3s",
      `${SHORT_PAUSE}, { at: 20s, pause: s1, for: 200ms }`,
      [18, 21],
    ],
  ])("recovers immediately with %s", (_, work, faults, seeds) => {
    for (const seed of seeds)
      expect(
        recoveryTimeUs(
          `s: { concurrency: 500, serviceTime: "mix(${work})" }`,
          `rate: 10/s, ${READS}`,
          faults,
          seed,
        ),
      ).toBe(0);
  });

  it.each([
    [
      "very heavy-tailed work",
      's: { concurrency: 100, serviceTime: "lognormal(50ms, 2)" }',
      `${CLOSED_LOOP}, policy: {}`,
    ],
    [
      "many attempts at a full queue",
      "s: { concurrency: 1, serviceTime: 10ms, maxInFlight: 5 }",
      "count: 20, thinkTime: exponential(10ms), policy: { retry: { maxAttempts: 100 } }",
    ],
  ])(
    "does not attribute blocked closed-loop clients to a pause if the cause is %s",
    (_, services, clients) => {
      for (const seed of [1, 2, 4, 14])
        expect(recoveryOf(services, clients, PAUSE, seed, 30).kind).not.toBe("not-recovered");
    },
  );

  it("does not count a slow request from early in the baseline that blocks a client", () => {
    const services = 's: { concurrency: 500, serviceTime: "mix(99% 10ms, 1% 10s)" }';
    for (const seed of [10, 14])
      expect(
        recoveryTimeUs(services, "count: 2, thinkTime: exponential(200ms), policy: {}", SHORT_PAUSE, seed),
      ).toBe(0);
  });

  it("reports no slowdown after a change to unused concurrency", () => {
    const services = 's: { concurrency: 500, serviceTime: "mix(99% 10ms, 1% 3s)" }';
    for (const seed of [2, 5]) {
      const recovery = recoveryOf(
        services,
        `rate: 50/s, ${READS}`,
        "{ at: 10s, reconfigure: s, to: { concurrency: 600 } }",
        seed,
        60,
      );
      expect(recovery.kind).toBe("recovered");
      expect(recovery).not.toHaveProperty("slowdown");
    }
  });

  describe("whose slow requests block its only slot", () => {
    const services = 's: { concurrency: 1, serviceTime: "mix(99.8% 2ms, 0.2% 2s)" }';

    it("ignores a later stall that also occurs without the fault", () => {
      // The pause leaves about 4 requests of 2 ms each.
      expect(recoveryTimeUs(services, `rate: 20/s, ${READS}`, SHORT_PAUSE, 1, 60)).toBeLessThanOrEqual(
        100_000,
      );
    });

    it("reports a range if the fault-free run stalls at different times", () => {
      expect(
        recoveryOf(services, "count: 4, thinkTime: exponential(200ms), policy: {}", SHORT_PAUSE, 1),
      ).toMatchObject({
        kind: "recovered",
        busyPeriod: { fromUs: 10_200_000 },
      });
    });
  });

  it("does not mistake requests that hang after packet loss for a latency tail", () => {
    const text = `lightcone: 2
title: T
network: { loss: 0.5% }
services: { ${HEAVY_TAIL} }
clients: { p: { calls: s, ${CLOSED_LOOP}, policy: {} } }
faults: [${PAUSE}]
checks: []
run: { until: 40s }`;
    for (const seed of [1, 2, 3]) expect(analyze(text, seed).kind).not.toBe("recovered");
  });

  it("does not count the remaining time of a slow message that a consumer was already processing", () => {
    const services =
      's: { program: queue, consumer: w, visibilityTimeout: 60s, prefetch: 50 }, w: { concurrency: 50, serviceTime: "mix(99.5% 10ms, 0.5% 10s)" }';
    const fault = "{ at: 60s, pause: w1, for: 1ms }";
    for (const seed of [1, 5, 7, 8])
      expect(recoveryTimeUs(services, "rate: 50/s, mix: { write: 100 }", fault, seed, 120)).toBe(0);
  });

  it("reports the median if a change slows down the requests outside the tail", () => {
    const fault = '{ at: 20s, reconfigure: s, to: { serviceTime: "mix(99% 100ms, 1% 5s)" } }';
    const services = 's: { concurrency: 500, serviceTime: "mix(99% 10ms, 1% 5s)" }';
    // Each latency includes 2 ms in the network.
    expect(recoveryTimeUs(services, `rate: 50/s, ${READS}`, fault, 1, 120)).toContain(
      "the p50 latency is about 102 ms, against about 12 ms",
    );
  });

  it("counts the time for which a crash blocks its clients", () => {
    // The requests lost in the crash time out at about 15 s, which is 4 s after the restart.
    const clients = `${CLOSED_LOOP}, policy: { timeout: 5s, retry: { maxAttempts: 5 } }`;
    for (const seed of [1, 4, 5]) {
      const timeUs = recoveryTimeUs(HEAVY_TAIL, clients, "{ at: 10s, crash: s1, for: 1s }", seed);
      expect(timeUs).toBeGreaterThanOrEqual(4_000_000);
      expect(timeUs).toBeLessThanOrEqual(4_500_000);
    }
  });

  it.each([
    ["lose their requests in a crash", HEAVY_TAIL, "{ at: 10s, crash: s1, for: 20ms }"],
    ["hang one by one at a dependency that is down", SLOW_DEPENDENCY, "{ at: 10s, crash: t1 }"],
  ])("does not recover if clients without a timeout %s", (_, services, fault) => {
    for (const seed of [1, 2, 3])
      expect(recoveryOf(services, `${CLOSED_LOOP}, policy: {}`, fault, seed).kind).toBe("not-recovered");
  });

  it("does not attribute requests in a long backoff to a pause", () => {
    const clients = `${CLOSED_LOOP}, policy: { retry: { maxAttempts: 10 } }`;
    for (const seed of [1, 2])
      expect(
        recoveryTimeUs("s: { concurrency: 4, serviceTime: 10ms, rateLimit: 50/s }", clients, PAUSE, seed),
      ).toBeLessThanOrEqual(100_000);
  });
});

describe("a random busy period soon after a short pause", () => {
  const timeOf = (policy: string, seed: number) =>
    analyze(
      `lightcone: 2
title: T
services: { s: { concurrency: 2, serviceTime: "lognormal(20ms, 1.5)" } }
clients: { c: { calls: s, rate: 10/s, ${policy} } }
faults: [{ at: 5s, pause: s1, for: 500ms }]
run: { until: 30s }`,
      seed,
    );

  // The last events that differ from the run without the pause are at 5.586 s, 6.056 s and 8.740 s.
  it.each([
    [87, 100_000],
    [125, 600_000],
    [116, 3_300_000],
  ])("does not extend the recovery (seed %i)", (seed, timeUs) => {
    expect(timeOf("policy: {}", seed)).toMatchObject({ kind: "recovered", recoveryTimeUs: timeUs });
  });

  it("yields a range if a request fails during it", () => {
    // The last event that differs is at 5.613 s.
    expect(timeOf("", 74)).toMatchObject({ busyPeriod: { fromUs: 5_600_000, toUs: 10_500_000 } });
  });
});
