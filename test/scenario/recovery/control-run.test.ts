import { expect, it } from "vitest";
import { open, resultOf } from "../open.ts";
import { verdictOf } from "./verdict.ts";

const steady = (rate: number): string => `calls: s, rate: ${rate}/s, arrivals: constant, mix: { read: 1 }`;

it("does not blame an overload on an unrelated fault", () => {
  const services = "s: { serviceTime: 10ms, concurrency: 1 }, t: { serviceTime: 10ms }";
  const clients = `p: { ${steady(20)} }, q: { ${steady(150)}, from: 6s }, z: { calls: t, rate: 5/s }`;
  expect(verdictOf(services, clients, "{ at: 5s, pause: t1, for: 1s }", 20)).toMatch(
    /^Recovery inconclusive.*the backlog of "s" .* also grows without the fault/,
  );
});

it("finds a lasting slowdown that a baseline of few requests hides", () => {
  const verdict = (work: string): string =>
    verdictOf(
      "s: { serviceTime: 100ms, concurrency: 4 }",
      `p: { ${steady(1)}, policy: {} }`,
      `{ at: 3500ms, reconfigure: s, to: { serviceTime: ${work} } }`,
      40,
    );
  expect(verdict("600ms")).toMatch(
    /^Recovery inconclusive.* is 6\d\d ms, against 1\d\d ms without the faults/,
  );
  expect(verdict("200ms")).toMatch(/^Keeping up/);
});

it("finds closed-loop clients that are slower than without the fault", () => {
  // A request and its think time take 1 s before the change, and 2.5 s after it.
  const clients = "p: { calls: s, count: 1, thinkTime: 100ms, mix: { read: 1 }, policy: {} }";
  expect(
    verdictOf(
      "s: { serviceTime: 900ms }",
      clients,
      "{ at: 3500ms, reconfigure: s, to: { serviceTime: 2400ms } }",
      70,
    ),
  ).toMatch(/^Recovery inconclusive.*succeed, against [\d,]+ without the faults/);
});

it("does not blame a fault that only lengthens the queue of an overloaded service", () => {
  // From 9 s on, 120 requests per second arrive at a service with a capacity of 100, so all of them time out from about
  // 14 s on.
  const policy = "policy: { timeout: 1s }";
  const clients = `p: { ${steady(10)}, ${policy} }, q: { ${steady(110)}, from: 9s, ${policy} }`;
  expect(verdictOf("s: { serviceTime: 10ms }", clients, "{ at: 10s, pause: s, for: 5s }", 30)).toMatch(
    /^Recovery inconclusive.*without the fault; 100% .* failed without it, and 100% with it/,
  );
});

it("blames a total outage on its fault, although most requests fail without it", () => {
  // The service can handle 30 of the 100 requests per second.
  const clients = `p: { ${steady(100)}, policy: { timeout: 1s } }`;
  expect(verdictOf("s: { serviceTime: 33ms, maxInFlight: 2 }", clients, "{ at: 4s, crash: s }", 12)).toMatch(
    /^No recovery/,
  );
});

it.each([
  ["q: { program: queue, consumer: s }", "q"],
  ["", "s"],
])("bounds the recovery time of a system that never keeps up (%s)", (queue, target) => {
  // The service can handle about 10 of the 30 requests per second, and the observation lasts 18 s.
  const { recovery, claims } = resultOf(
    open(`lightcone: 2
title: T
services: { s: { serviceTime: 100ms }, ${queue} }
clients: { p: { calls: ${target}, rate: 30/s, arrivals: constant, mix: { write: 1 }, policy: {} } }
faults: [{ at: 10s, pause: s, for: 2s }]
checks: []
claims:
  - { description: Within the observation, expect: metric(recovery-time) < 15s }
  - { description: Beyond it, expect: metric(recovery-time) < 25s }
run: { until: 30s }`),
  );
  expect(recovery).toMatchObject({
    kind: "inconclusive",
    overloadedForUs: 18_000_000,
    reason: expect.stringContaining("Remove the overload") as string,
  });
  expect(claims.map(({ verdict }) => verdict)).toEqual(["invalid", "unknown"]);
});

it("advises a later fault if cache entries begin to expire after the baseline", () => {
  const verdict = (seconds: number): string =>
    verdictOf(
      "c: { program: cache, calls: s, ttl: 15s, ttlJitter: 20% }, s: { concurrency: 50, serviceTime: 50ms }",
      "p: { calls: c, rate: 200/s, keys: 200, mix: { read: 1 }, policy: {} }",
      `{ at: ${seconds}s, pause: c, for: 100ms }`,
      seconds + 60,
    );
  expect(verdict(11)).toMatch(/without the fault\. .* after the system has reached its steady state/);
  expect(verdict(60)).toMatch(/^Recovered/);
});

it.each([
  [
    8,
    /^Recovery inconclusive: all signals are normal or show no clear trend yet; if the run continues to \d+s, the backlog of "s" grew/,
  ],
  [60, /: the backlog of "s" grew/],
])(
  "does not diagnose an overload if a later pause triggers a retry storm (run of %d s)",
  (seconds, start) => {
    // The utilization is 50%.
    const verdict = verdictOf(
      "s: { serviceTime: 20ms, pauses: { interval: 30s, duration: 3s } }",
      `p: { ${steady(25)}, policy: { timeout: 300ms, retry: { maxAttempts: 4, initialBackoff: 10ms } } }`,
      "{ at: 2s, reconfigure: s, to: { serviceTime: 21ms } }",
      seconds,
    );
    expect(verdict).toMatch(start);
    expect(verdict).toMatch(/also grows without the fault.*Remove the cause of this growth/);
    expect(verdict).not.toMatch(/keep up|overload/);
  },
);

it("blames a growing replication backlog on the fault although an operation always fails", () => {
  // This store does not support the compare-and-set operations of the default mix.
  expect(
    verdictOf(
      "db: { program: multi-leader, nodes: 3 }",
      "c: { calls: db, rate: 20/s, keys: 20 }",
      "{ at: 10s, isolate: db3 }",
      40,
    ),
  ).toMatch(/^No recovery within 30 s: .*replication backlog of "db" grew/);
});
