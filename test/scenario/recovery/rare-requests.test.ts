import { describe, expect, it } from "vitest";
import { createRun } from "../../../src/scenario/index.ts";
import { open } from "../open.ts";
import { verdictOf } from "./verdict.ts";
import { isThorough } from "../../thorough.ts";

const SERVICE = "s: { serviceTime: 10ms }";
const steady = (rate: number): string => `calls: s, rate: ${rate}/s, arrivals: constant, mix: { read: 1 }`;
const CLIENTS = `p: { ${steady(10)} }, z: { ${steady(0.1)} }`;
const CUT = "{ at: 31s, cut: [z1, s1] }";
const PAUSE = "{ at: 31s, pause: s1, for: 1s }";

it("looks ahead if a low-rate client has not yet encountered a persistent cut", () => {
  expect(verdictOf(SERVICE, CLIENTS, `${CUT}, ${PAUSE}`, 39)).toMatch(
    /^Recovery inconclusive.*if the run continues.*requests of "z"/,
  );
  expect(verdictOf(SERVICE, CLIENTS, PAUSE, 39)).toMatch(/^Recovered/);
});

it("does not count the gaps between failing requests as healthy", () => {
  expect(verdictOf(SERVICE, CLIENTS, CUT, 200)).toMatch(/^No recovery.*100% of the requests of "z"/);
});

it("reports all hanging requests", () => {
  const verdict = verdictOf(SERVICE, `p: { ${steady(20)}, policy: {} }`, "{ at: 5s, crash: s1 }", 55);
  // 20 requests per second for 50 s, plus possibly one that was in flight at the crash.
  expect(verdict).toMatch(/\(1,00[01] in flight\)/);
});

it.runIf(isThorough)("does not report all in-flight requests as hanging because a few are slow", () => {
  const verdict = verdictOf(
    "s: { concurrency: 10000, serviceTime: exponential(5s) }",
    "web: { calls: s, rate: 1000/s, policy: { preset: failover, timeout: 200s, deadline: 200s } }",
    "{ at: 40s, pause: s1, for: 10s }",
    120,
  );
  // About 5,000 requests are in flight, and a fraction e^-6.7 of them are older than 34 s.
  expect(verdict).toMatch(
    /^Recovery inconclusive.*very slow or hang.*\(\d of the \d,\d{3} in flight started before 86/,
  );
});

it("does not attribute a collapse to a fault that had no effect", () => {
  const clients = `p: { ${steady(10)} }, q: { ${steady(300)}, from: 11s }`;
  const verdict = verdictOf(
    "s: { serviceTime: 10ms, concurrency: 1 }",
    clients,
    "{ at: 10s, clock-step: s1, by: -1h }",
    25,
  );
  expect(verdict).toMatch(/^Recovery inconclusive.*no fault had an effect/);
});

it("does not report a small sample for one operation if another operation decides the verdict", () => {
  const verdict = verdictOf(
    "s: { serviceTime: 10ms }",
    "p: { calls: s, rate: 1/s, policy: { timeout: 1s } }, cron: { calls: s, rate: 1/min, arrivals: constant, policy: { timeout: 1s } }",
    "{ at: 130s, cut: [cron1, s1] }",
    800,
  );
  expect(verdict).toMatch(
    /^No recovery within 670 s: 100% of the requests of "cron" from 465 s to 800 s failed$/,
  );
});

describe("a baseline of a few requests", () => {
  function recoveryOf(body: string, seed: number, seconds: number) {
    const text = `lightcone: 2\ntitle: T\nseed: ${seed}\nchecks: []\nrun: { until: ${seconds}s }\n${body}`;
    const run = createRun(open(text), { record: "least", analyzesRecovery: true });
    run.advance();
    return run.result().recovery!;
  }

  const cut = (seconds: number): string => `services: { s: { concurrency: 4, serviceTime: constant(10ms) } }
network: { latency: 1ms, connections: {} }
clients: { p: { calls: s, count: 5, rate: 1/s, mix: { read: 70, write: 30 }, policy: { timeout: 10s } } }
faults: [{ at: 10s, cut: [p, s], for: ${seconds}s }]`;

  it.each([35, 350])("counts a request that waits for a retransmission, in a run of %i s", (seconds) => {
    // The last slow request starts between 16.9 s and 17 s.
    expect(recoveryOf(cut(5), 1, seconds)).toMatchObject({ kind: "recovered", recoveryTimeUs: 2_000_000 });
  });

  it.each([
    [35, 4_300_000],
    [350, 4_400_000],
  ])("counts a series of retransmitted requests, in a run of %i s", (seconds, recoveryTimeUs) => {
    // The last slow request starts between 21.3 s and 21.4 s.
    expect(recoveryOf(cut(7), 1, seconds)).toMatchObject({ recoveryTimeUs });
  });

  it("reports a range if a longer run classifies another slow request as abnormal", () => {
    const body = `services: { s: { serviceTime: exponential(500ms), concurrency: 20 } }
network: { latency: 1ms, connections: {} }
clients: { p: { calls: s, count: 5, rate: 1/s, mix: { read: 70, write: 30 }, policy: { timeout: 10s, retry: {} } } }
faults: [{ at: 10s, crash: s, for: 3s }]`;
    expect(recoveryOf(body, 51, 350)).toMatchObject({ recoveryTimeUs: 800_000 });
    expect(recoveryOf(body, 51, 35)).toMatchObject({
      recoveryTimeUs: 0,
      lookahead: { recoveryTimeUs: 800_000 },
    });
  });

  it.each([1, 3, 4])(
    "reports no recovery from a total outage even if the backlog is small, with seed %i",
    (seed) => {
      const body = `services:
  a: { replicas: 2, concurrency: 2, serviceTime: exponential(20ms), calls: b, policy: { timeout: 1s } }
  b: { concurrency: 1, serviceTime: 10ms }
network: { latency: 1ms }
clients:
  p: { calls: a, count: 5, keys: 3, rate: 1/s, mix: { read: 70, write: 30 }, policy: { timeout: 300ms, retry: { maxAttempts: 3 } } }
faults: [{ at: 10s, cut: [a, b] }]`;
      expect(recoveryOf(body, seed, 35).kind).toBe("not-recovered");
    },
  );
});

describe("a warm-up that follows a small baseline", () => {
  const service = (work: string, warmUp: string): string =>
    `s: { serviceTime: ${work}, warmUp: { ${warmUp} }, concurrency: 20 }`;
  const clients = (rate: number): string => `c: { calls: s, rate: ${rate}/s, policy: { timeout: 60s } }`;
  const CRASH = "{ at: 20s, crash: s1, for: 1s }";

  it("does not count as recovered while it lasts", () => {
    expect(verdictOf(service("1s", "duration: 1h, initialSpeed: 10%"), clients(0.3), CRASH, 100)).toMatch(
      /^Recovery inconclusive: .* against 1 s without the faults/,
    );
  });

  it.each([
    ["count: 1, thinkTime: 2s", "duration: 1h, initialSpeed: 2%", 20],
    ["count: 1, thinkTime: 2s", "duration: 1000s, initialSpeed: 2%", 20],
    ["count: 1, thinkTime: 2s", "duration: 120s, initialSpeed: 2%", 20],
    ["rate: 0.3/s", "duration: 600s, initialSpeed: 10%", 20],
  ])("does not count as recovered if only a few requests observe it: %s, %s", (load, warmUp, seconds) => {
    const crash = "{ at: 9s, crash: s1, for: 100ms }";
    expect(verdictOf(service("20ms", warmUp), `c: { calls: s, ${load} }`, crash, seconds)).toMatch(
      /^Recovery inconclusive: .*Increase run.until$/,
    );
  });

  // The speed rises linearly, so requests take at least 3 times as long as usual until it reaches one third.
  it.each([
    ["20ms", 300, 0.3, 400],
    ["100ms", 100, 1, 200],
  ])("lasts until requests of %s take less than 3 times as long", (work, warmUpS, rate, seconds) => {
    const verdict = verdictOf(
      service(work, `duration: ${warmUpS}s, initialSpeed: 2%`),
      clients(rate),
      CRASH,
      seconds,
    );
    const recoveryS = Number(/^Recovered after ([\d.]+) s/.exec(verdict)?.[1]);
    const expectedS = (warmUpS * (1 / 3 - 0.02)) / 0.98;
    expect(recoveryS / expectedS, verdict).toBeGreaterThan(0.8);
    expect(recoveryS / expectedS, verdict).toBeLessThan(1.05);
  });
});

describe("a single closed-loop client", () => {
  it.each([
    ["{ timeout: 60s }", "{ at: 19500ms, crash: s1, for: 1s }", "58.5"],
    ["{ timeout: 60s }", "{ at: 19500ms, crash: s1, for: 1ms }", "59.5"],
    ["{ timeout: 1500ms, retry: { maxAttempts: 1000 } }", "{ at: 20500ms, pause: s1, for: 5s }", "5"],
  ])("recovers when its blocked request completes: %s, %s", (policy, fault, seconds) => {
    const client = `c: { calls: s, count: 1, thinkTime: 3s, policy: ${policy} }`;
    expect(verdictOf("s: { serviceTime: 1s, concurrency: 1 }", client, fault, 200)).toContain(
      `Recovered after ${seconds} s`,
    );
  });
});
