import { describe, expect, it } from "vitest";
import { createRun } from "../../../src/scenario/index.ts";
import { open } from "../open.ts";
import { verdictOf } from "./verdict.ts";

const SERVICE = "s: { concurrency: 20, serviceTime: 10ms }";
const clients = (settings: string): string => `p: { calls: s, mix: { read: 1 }, ${settings} }`;
const TEN = clients("count: 10, rate: 50/s");
const SLOW_LINK = "at: 10s, slow-link: [p1, s1], add: 50ms";

describe("a slow minority", () => {
  // A request takes 10 ms of service time and 1 ms each way. One in ten takes 50 ms longer, so the mean rises only from
  // 12 ms to 17 ms.
  it.each([
    ["client", SERVICE, SLOW_LINK],
    [
      "replica",
      "s: { replicas: 10, concurrency: 20, serviceTime: 10ms }",
      "at: 10s, slow-node: s1, factor: 6",
    ],
  ])("prevents recovery if one %s of ten stays slow", (_, services, fault) => {
    expect(verdictOf(services, TEN, `{ ${fault} }`, 30)).toMatch(
      /^No recovery within 20 s: .* p99 latency is about 62 ms, up from about 12 ms for those completed from \S+ s to \S+ s$/,
    );
  });

  it.each([
    [`${SLOW_LINK}, for: 5s`, /^Recovered/],
    ["at: 10s, slow-link: [p1, s1], add: 20ms", /^Keeping up/],
  ])("recovers from %s", (fault, title) => {
    expect(verdictOf(SERVICE, TEN, `{ ${fault} }`, 30)).toMatch(title);
  });

  it("shows in the p95 if the p99 was already high", () => {
    // Before the fault, the p95 is 2 + 10 ln 20 = 32 ms and the p99 is 48 ms. After it, they are 112 + 10 ln 2 = 119 ms
    // and 135 ms.
    const fault = "{ at: 30s, slow-link: [p1, s1], add: 110ms }";
    expect(verdictOf("s: { concurrency: 20, serviceTime: exponential(10ms) }", TEN, fault, 50)).toMatch(
      /^No recovery.* p95 latency is about 1[12]\d ms/,
    );
  });

  it("is compared with a control run if the load has changed too", () => {
    expect(verdictOf(SERVICE, TEN, `{ ${SLOW_LINK} }, { at: 12s, load: p, to: 60/s }`, 20)).toMatch(
      /^Recovery inconclusive.* p99 latency is about 62 ms, against about 12 ms without the faults/,
    );
  });
});

it.each(["slow-link: [p, s1], add: 200ms", "slow-link: [[p1, p2], s1], add: 50ms"])(
  "does not report a recovery if clients stop during %s",
  (fault) => {
    const both = `${clients("count: 10, rate: 100/s, until: 18s")}, z: { calls: t, rate: 10/s }`;
    expect(verdictOf(`${SERVICE}, t: { serviceTime: 1ms }`, both, `{ at: 10s, ${fault} }`, 40)).toMatch(
      /^Recovery inconclusive.*slow.*no more were sent/,
    );
  },
);

it("does not report a recovery if one client of 50 stays partitioned", () => {
  const fifty = clients("count: 50, rate: 50/s, policy: { timeout: 1s }");
  expect(verdictOf(SERVICE, fifty, "{ at: 10s, cut: [p1, s1] }", 200)).toMatch(
    /^Recovery inconclusive: [12][.\d]*% of the requests of "p" from \S+ s to \S+ s failed, and none failed before/,
  );
});

it("does not report the growing backlog of one replica as intermittent", () => {
  // Each replica receives 1 request per second, and the slow one completes a third of them.
  const services =
    "lb: { program: load-balancer, calls: s, algorithm: round-robin }, s: { replicas: 120, concurrency: 1, serviceTime: 500ms }";
  const people = "p: { calls: lb, rate: 120/s, mix: { read: 1 }, policy: { timeout: 5s } }";
  expect(verdictOf(services, people, "{ at: 5s, reconfigure: s70, to: { serviceTime: 3s } }", 25)).toMatch(
    /^No recovery.*the backlog of "s" grew by 0\.[67]/,
  );
});

it("ignores the requests at a paused consumer whose partitions have moved", () => {
  const services =
    "q: { program: stream, partitions: 10, consumerGroups: { g: { consumer: w } } }, w: { replicas: 10, serviceTime: 5ms }";
  const writers = "p: { calls: q, rate: 20/s, mix: { write: 1 }, keys: 200 }";
  // The session times out after 45 s.
  expect(verdictOf(services, writers, "{ at: 10s, pause: w1 }", 100)).toMatch(/^Caught up after 4[4-9]/);
});

describe("a cache that misses about 5% of the time", () => {
  // Ten keys expire every 2 s, so about 5 requests per second miss, and the p95 is randomly a hit or a miss.
  const CACHE = "c: { program: cache, calls: d, ttl: 2s }, d: { serviceTime: 20ms, concurrency: 50 }";
  const readers = (rate: number): string => `p: { calls: c, rate: ${rate}/s, keys: 10, mix: { read: 1 } }`;

  it.each([96, 98, 100, 102])("is not degraded after a harmless fault at %i requests per second", (rate) => {
    const fault = "{ at: 10s, slow-link: [p1, c1], add: 1ms, for: 1s }";
    expect(verdictOf(CACHE, readers(rate), fault, 75)).toMatch(/^Recovered immediately/);
  });

  it("does not hide a slow client", () => {
    const ten = "p: { calls: c, count: 10, rate: 100/s, keys: 10, mix: { read: 1 } }";
    expect(verdictOf(CACHE, ten, "{ at: 10s, slow-link: [p1, c1], add: 20ms }", 75)).not.toMatch(
      /^(Recovered|Keeping up)/,
    );
  });
});

it("has no recovery time if no fault had an effect", () => {
  // The second group's burst is still draining at the time of the fault. The service has no disk.
  const text = `lightcone: 2
title: T
services: { s: { serviceTime: 10ms } }
clients: { p: { calls: s, rate: 20/s, policy: {} }, q: { calls: s, rate: 400/s, until: 3s, policy: {} } }
faults: [{ at: 10.5s, disk-stall: s1, for: 100ms }]
run: { until: 40s }`;
  const run = createRun(open(text), { record: "least", analyzesRecovery: true });
  run.advance();
  expect(run.result().recovery).toMatchObject({ isWithoutEffect: true, recoveryTimeUs: 0 });
});
