import { describe, expect, it } from "vitest";
import { verdictOf } from "./verdict.ts";

const reads = (name: string, calls: string, settings: string): string =>
  `${name}: { calls: ${calls}, mix: { read: 1 }, ${settings} }`;
const CACHED = "c: { program: cache, calls: s }, s: { serviceTime: 10ms }";

describe("a down system that is not the cause", () => {
  // The backlog of 800 requests drains at 20 per second, which takes 40 s.
  it.each([
    ["that other clients reach", "u: { serviceTime: 10ms }", `, ${reads("g", "c", "rate: 10/s, keys: 3")}`],
    ["behind a warm cache", "u: { serviceTime: 10ms, calls: c, blocking: false }", ""],
  ])("does not hide a draining backlog: one %s", (_, front, others) => {
    const verdict = verdictOf(
      `${CACHED}, ${front}`,
      reads("p", "u", "rate: 80/s, keys: 3, policy: {}") + others,
      "{ at: 10s, crash: s1 }, { at: 10s, pause: u1, for: 10s }",
      30,
    );
    expect(verdict).toMatch(/^Recovery inconclusive: .*backlog of "u"/);
  });

  it("does not hide a pending session timeout", () => {
    const verdict = verdictOf(
      "q: { program: stream, partitions: 4, consumerGroups: { g: { consumer: w } } }, w: { replicas: 2, serviceTime: 10ms }, s: { serviceTime: 10ms }",
      `g: { calls: q, rate: 20/s, keys: 100, mix: { write: 1 } }, ${reads("p", "s", "rate: 10/s, until: 5s")}`,
      "{ at: 10s, crash: [w1, s1] }",
      30,
    );
    expect(verdict).toMatch(/^Recovery inconclusive/);
  });

  it("does not hide a pending health check, or the recovery after it", () => {
    const parts = [
      "b: { program: load-balancer, calls: s, healthCheck: { interval: 30s } }, s: { replicas: 2, serviceTime: 10ms }, m: { program: load-balancer, calls: t }, t: { serviceTime: 1ms }",
      reads("p", "b", "rate: 20/s, policy: { timeout: 1s }"),
      "{ at: 10s, crash: [s1, t1] }",
    ] as const;
    expect(verdictOf(...parts, 25)).toMatch(/^Recovery inconclusive/);
    expect(verdictOf(...parts, 200)).toMatch(/^Recovered after/);
  });

  it("is checked by the lookahead if the clients need it only rarely", () => {
    const verdict = verdictOf(
      "u: { serviceTime: 10ms, blocking: false, calls: [{ to: s, probability: 0.01% }], policy: { timeout: 100ms } }, s: { serviceTime: 1ms }",
      reads("p", "u", "rate: 80/s, policy: {}"),
      "{ at: 10s, crash: s1 }, { at: 10s, pause: u1, for: 10s }",
      30,
    );
    expect(verdict).toMatch(/^Recovery inconclusive/);
  });

  it.each(["probability: 0.1%", "only: writes"])(
    "does not hide an open circuit breaker if its call has %s",
    (setting) => {
      const verdict = verdictOf(
        `u: { serviceTime: 10ms, calls: [{ to: s, ${setting} }] }, s: { serviceTime: 1ms }`,
        reads(
          "p",
          "u",
          "rate: 20/s, policy: { timeout: 1s, circuitBreaker: { consecutiveFailures: 3, openDuration: 400s } }",
        ),
        "{ at: 10s, crash: s1 }, { at: 10s, pause: u1, for: 3s }",
        30,
      );
      expect(verdict).toMatch(/^Recovery inconclusive: .*open circuit breaker of p1 lasts 400s/);
    },
  );

  it("is not blamed for the failures of clients that cannot reach it", () => {
    const verdict = verdictOf(
      `${CACHED}, u: { serviceTime: 10ms }`,
      `${reads("p", "u", "rate: 10/s, policy: { timeout: 1s }")}, ${reads("g", "c", "rate: 10/s, keys: 3")}`,
      "{ at: 10s, crash: [s1, u1] }",
      20,
    );
    expect(verdict).toMatch(/^No recovery within 10 s: "u" is down or paused; 100% .* of "p"/);
  });
});

it.each(["policy: { timeout: 1s }", "policy: { timeout: 1s }, until: 40s"])(
  "finds no recovery if the clients need a system that stays down, with %s",
  (settings) => {
    const services = "u: { serviceTime: 1ms, calls: s, policy: { timeout: 100ms } }, s: { serviceTime: 1ms }";
    expect(
      verdictOf(services, reads("p", "u", `rate: 10/s, ${settings}`), "{ at: 10s, crash: s1 }", 20),
    ).toMatch(/^No recovery within 10 s: "s" is down or paused/);
  },
);

it("finds no recovery behind an open circuit breaker if every read needs a system that stays down", () => {
  const verdict = verdictOf(
    "u: { serviceTime: 10ms, calls: [{ to: s, only: reads }] }, s: { serviceTime: 1ms }",
    reads(
      "p",
      "u",
      "rate: 20/s, policy: { timeout: 1s, circuitBreaker: { consecutiveFailures: 3, openDuration: 400s } }",
    ),
    "{ at: 10s, crash: s1 }",
    30,
  );
  expect(verdict).toMatch(/^No recovery within 20 s: "s" is down or paused/);
});

it.each([
  ["read: 1", "writes", /^Keeping up/],
  ["write: 1", "reads", /^Keeping up/],
  ["read: 100000, write: 1", "writes", /^Recovery inconclusive: "s" is still down/],
])("evaluates clients with mix { %s } by whether they reach a down system for %s", (mix, only, verdict) => {
  const services = `u: { serviceTime: 10ms, calls: [{ to: s, only: ${only} }] }, s: { serviceTime: 1ms }`;
  const clients = `p: { calls: u, rate: 20/s, mix: { ${mix} } }`;
  expect(verdictOf(services, clients, "{ at: 5s, crash: s1 }", 15)).toMatch(verdict);
});

describe("the reason for a verdict", () => {
  it("does not advise a longer run if a cache without a TTL hides a down system", () => {
    expect(verdictOf(CACHED, reads("g", "c", "rate: 10/s, keys: 3"), "{ at: 10s, crash: s1 }", 30)).toMatch(
      /never expire\. Give the cache a ttl, or send requests that miss it$/,
    );
  });

  it("names a log replay rather than the TTL of the messages that wait for it", () => {
    const verdict = verdictOf(
      "q: { program: queue, consumer: w, ttl: 60s }, w: { serviceTime: 10ms, calls: d, policy: { timeout: 50ms } }, d: { program: single-node, nodes: 1, options: { replayTime: 100ms } }",
      "p: { calls: q, rate: 20/s, keys: 100, mix: { write: 1 } }",
      "{ at: 20s, crash: d1, for: 1s }",
      35,
    );
    expect(verdict).toContain("but the log replay of d1 lasts");
  });

  it("names a cold start", () => {
    // Overlapping requests keep the service from scaling to zero.
    const clients = reads("p", "s", "rate: 2/s, arrivals: constant, policy: { timeout: 2s }");
    expect(
      verdictOf(
        "s: { serviceTime: 1s, concurrency: 100, coldStart: 40s }",
        clients,
        "{ at: 100s, crash: s1, for: 1s }",
        115,
      ),
    ).toContain("but the cold start of s1 lasts 40s");
  });

  it("names a filling cache without claiming a latency trend", () => {
    const verdict = verdictOf(
      "c: { program: cache, calls: s }, s: { concurrency: 10, serviceTime: 100ms }",
      reads("p", "c", "rate: 20/s, keys: 200"),
      "{ at: 100s, admin: c, command: purge }",
      110,
    );
    expect(verdict).toMatch(/up from 2 ms for [^,]+, but "c" is still filling/);
  });
});
