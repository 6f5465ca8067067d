import { describe, expect, it } from "vitest";
import { verdictOf } from "./verdict.ts";

const SERVICE = "s: { serviceTime: 5ms, concurrency: 10 }";
const CRASH = "{ at: 10s, crash: s, for: 5s }";
const group = (name: string, load: string): string =>
  `${name}: { calls: s, ${load}, policy: { timeout: 50ms } }`;
const USERS = group("p", "rate: 50/s");

// A stateless service serves every request as soon as it restarts.
describe("lowering the load of a stateless service does not lengthen its recovery", () => {
  const changes = ["14s", "15s", "15500ms", "17s"].flatMap((at) =>
    ["to: 0.2/s", "to: 0/s, for: 20s", "to: 1/s, ramp: 10s", "to: 25/s"].map((to) => [at, to]),
  );

  it.each(changes)("with a load change at %s %s", (at, to) => {
    expect(verdictOf(SERVICE, USERS, `${CRASH}, { at: ${at}, load: p, ${to} }`, 200)).toMatch(
      /^Recovered immediately/,
    );
  });

  it.each([
    ["a rate curve", group("p", "rate: [[0s, 50/s], [15s, 50/s], [25s, 1/s]]")],
    [
      "a group that starts late",
      `${group("p", "rate: 50/s, until: 14s")}, ${group("q", "rate: 50/s, from: 30s")}`,
    ],
    ["a rare group that remains", `${group("p", "rate: 50/s, until: 14s")}, ${group("q", "rate: 0.1/s")}`],
    [
      "a long think time",
      `${group("p", "rate: 50/s, until: 14s")}, ${group("q", "count: 2, thinkTime: 20s")}`,
    ],
  ])("with %s", (_, clients) => {
    expect(verdictOf(SERVICE, clients, CRASH, 200)).toMatch(/^Recovered immediately/);
  });
});

describe("a period without requests", () => {
  const idle = "{ at: 14s, load: p, to: 0/s, for: 20s }";

  it("is reported as untested", () => {
    expect(verdictOf(SERVICE, USERS, `${CRASH}, ${idle}`, 60)).toContain(
      "no request started between 15 s and 34 s",
    );
  });

  it("does not merge two faults into one incident", () => {
    const faults = `${CRASH}, ${idle}, { at: 33s, crash: s, for: 5s }`;
    expect(verdictOf(SERVICE, USERS, faults, 60)).toMatch(/^Recovered immediately/);
  });

  it("counts toward the recovery time if requests still fail after it", () => {
    // The speed rises linearly from 15 s. A service time of 50 ms meets the 100 ms timeout only from half speed, at 45
    // s.
    const service = "s: { serviceTime: 50ms, concurrency: 100, warmUp: { duration: 60s, initialSpeed: 1% } }";
    const users = "p: { calls: s, rate: 10/s, policy: { timeout: 100ms } }";
    const verdict = verdictOf(service, users, `${CRASH}, ${idle}`, 120);
    expect(verdict).toMatch(/^Recovered after 3[01](\.\d)? s: counted from 15 s/);
  });
});

describe("a fault that repeats until the end of the run", () => {
  it("needs an end, not a longer run", () => {
    const pause = "at: 10s, pause: s, for: 200ms, every: 3s";
    expect(verdictOf(SERVICE, USERS, `{ ${pause} }`, 30)).toMatch(/every 3 s: set its "until"/);
    expect(verdictOf(SERVICE, USERS, `{ ${pause}, until: 40s }`, 30)).toMatch(/Increase run.until$/);
    expect(verdictOf(SERVICE, USERS, `{ ${pause}, until: 20s }`, 30)).toMatch(/^Recovered(?!.*repeating)/);
  });

  it("qualifies a recovery between two repetitions", () => {
    expect(verdictOf(SERVICE, USERS, "{ at: 10s, crash: s, for: 7s, every: 10s }", 29.9)).toContain(
      '"crash s for 7s" keeps repeating every 10 s',
    );
  });
});

it("does not report a slow tail as normal just because the load has changed", () => {
  const verdict = verdictOf(
    "lb: { program: load-balancer, calls: s }, s: { replicas: 25, serviceTime: 5ms, concurrency: 10 }",
    "p: { calls: lb, rate: 100/s, mix: { read: 100 } }",
    "{ at: 5s, slow-node: s1, factor: 40 }, { at: 5s, load: p, to: 101/s }",
    12,
  );
  expect(verdict).toMatch(/^Recovery inconclusive: in a run of .* p99 .* the baseline has a different load/);
});

it.each([1, 20, 200].flatMap((clients) => [300, 1000, 3000].map((timeoutMs) => [clients, timeoutMs])))(
  "counts the time for which %d closed-loop clients in lockstep wait for a timeout of %d ms",
  (clients, timeoutMs) => {
    // Every client loses a request within 25 ms before 5 s, and another after each timeout. The last one times out just before 8 s.
    const verdict = verdictOf(
      "s: { concurrency: 200, serviceTime: constant(20ms) }",
      `c: { calls: s, count: ${clients}, thinkTime: 0ms, mix: { read: 1 }, policy: { timeout: ${timeoutMs}ms } }`,
      "{ at: 5s, crash: s1, for: 2720ms }",
      11,
    );
    const timeMs = Number(/^Recovered after (\d+) ms/.exec(verdict)?.[1]);
    expect(timeMs).toBeGreaterThanOrEqual(255);
    expect(timeMs).toBeLessThanOrEqual(280);
  },
);

it("gives a range up to the next request if the traffic stops during a failover", () => {
  // The backup takes over 20 s after the crash, when no request tests it.
  const store =
    "s: { program: primary-backup, nodes: 2, options: { mode: async, fencing: false, failoverTimeout: 20s } }";
  const faults = "{ at: 10s, crash: s1 }, { at: 15s, load: p, to: 0/s, for: 25s }";
  expect(
    verdictOf(
      store,
      "p: { calls: s, rate: 100/s, policy: { preset: failover, timeout: 50ms, deadline: 200ms } }",
      faults,
      60,
    ),
  ).toMatch(/^Recovered after 5 s to 30\.1 s/);
});
