// The time that a request waits for a paused node or a busy CPU counts toward `queueTimeout`, `loadShedding` and its
// propagated deadline.
import { describe, expect, it } from "vitest";
import { warningsOf } from "../../../src/scenario/index.ts";
import { open } from "../../scenario/open.ts";
import { collectResponses, metricsOf } from "../harness.ts";

/** Returns one client per key, which reads the key at the given time in milliseconds. */
function reads(times: Readonly<Record<string, number>>, policy = "{}"): string {
  const steps = Object.entries(times).map(([key, ms]) => `{ at: ${ms}ms, client: ${key}, read: ${key} }`);
  return `p: { calls: s, count: [${Object.keys(times).join(", ")}], policy: ${policy}, script: [${steps.join(", ")}] }`;
}

const PAUSE = "faults: [{ at: 1s, pause: s, for: 5s }]";

describe.each([
  ["queueTimeout: 100ms", "requests-expired"],
  ["loadShedding: timeout", "requests-shed"],
  ["queueTimeout: 100ms, loadShedding: { algorithm: timeout, interval: 200ms }", "requests-expired"],
  ["queueTimeout: 200ms, loadShedding: timeout", "requests-shed"],
])("after a pause, a service with %s", (limit, metric) => {
  it("rejects requests that waited too long, even if slots are free", () => {
    const setup = [
      `s: { concurrency: 9, serviceTime: 10ms, ${limit} }`,
      reads({ a: 2000, b: 5899, c: 5901 }),
      PAUSE,
    ] as const;
    expect(collectResponses(...setup)).toEqual([
      ["a", 6000, "rejected"],
      ["b", 6000, "rejected"],
      ["c", 6010],
    ]);
    expect(metricsOf([metric, "requests", "queue-time"], ...setup)).toEqual([2, 3, 99]);
  });

  it("queues a request only for the remainder of its time limit", () => {
    expect(collectResponses(`s: { serviceTime: 1s, ${limit} }`, reads({ a: 5950, b: 5970 }), PAUSE)).toEqual([
      ["b", 6070, "rejected"],
      ["a", 7000],
    ]);
  });

  it("does not start a queued request whose timer expired during the pause", () => {
    const services = `s: { serviceTime: 0, calls: db, ${limit} }\ndb: { serviceTime: 20ms }`;
    expect(collectResponses(services, reads({ a: 990, b: 995 }), PAUSE)).toEqual([
      ["a", 6000],
      ["b", 6000, "rejected"],
    ]);
  });
});

it("counts the wait during a pause toward a reconfigured queueTimeout", () => {
  const faults =
    "faults: [{ at: 1s, pause: s, for: 5s }, { at: 6100ms, reconfigure: s, to: { queueTimeout: 1s } }]";
  expect(collectResponses("s: { serviceTime: 2s }", reads({ a: 5000, b: 5500 }), faults)).toEqual([
    ["b", 6500, "rejected"],
    ["a", 8000],
  ]);
});

describe("a propagated deadline of 1 s", () => {
  const policy = "{ deadline: 1s, propagateDeadline: true }";
  const counts = ["requests-expired of db", "requests-served of db"];

  it("expires during a pause of the service", () => {
    const clients = reads({ a: 2000, b: 4999, c: 5001 }, policy);
    const metrics = ["requests-expired", "requests-served"];
    expect(metricsOf(metrics, "s: { concurrency: 9, serviceTime: 0 }", clients, PAUSE)).toEqual([2, 1]);
  });

  it.each(["concurrency: 9, policy: { propagateDeadline: true }", "program: load-balancer"])(
    "is reduced by the wait at a paused node with %s",
    (options) => {
      // The first request occupies `db` until 6.3 s. The others expire 10 ms before and after that.
      const services = `s: { serviceTime: 0, calls: db, ${options} }\ndb: { serviceTime: 300ms }`;
      expect(metricsOf(counts, services, reads({ a: 5100, b: 5290, c: 5310 }, policy), PAUSE)).toEqual([
        1, 2,
      ]);
    },
  );
});

describe("a busy CPU", () => {
  it.each([
    ["99ms", 1],
    ["101ms", 0],
  ])("with a queueTimeout of %s expires %i requests that waited 100 ms for it", (patience, expired) => {
    const services = `s: { concurrency: 9, serviceTime: 1s, cpuPerEvent: 110ms, queueTimeout: ${patience} }`;
    expect(metricsOf(["requests-expired"], services, reads({ a: 1000, b: 1010 }))).toEqual([expired]);
  });

  it.each([
    [400, false],
    [600, true],
  ])("with a capacity of 500 requests per second and a load of %i triggers CoDel: %s", (rate, sheds) => {
    const services = "s: { concurrency: 1000, serviceTime: 0, cpuPerEvent: 1ms, loadShedding: codel }";
    const clients = `p: { calls: s, rate: ${rate}/s, arrivals: constant, policy: {} }`;
    expect(metricsOf(["requests-shed"], services, clients, "", "1s")[0]! > 0).toBe(sheds);
  });

  it.each([5, 50])(
    "with a standing backlog sheds the requests that waited longer than a target of %i ms",
    (target) => {
      const services = `s: { concurrency: 1000, serviceTime: 0, cpuPerEvent: 1ms, loadShedding: { algorithm: timeout, target: ${target}ms } }`;
      const clients = "p: { calls: s, rate: 600/s, arrivals: constant, policy: {} }";
      const [waitMs] = metricsOf(["queue-time from 500ms"], services, clients, "", "1s");
      expect(waitMs).toBeGreaterThan(target / 2);
      expect(waitMs).toBeLessThanOrEqual(target);
    },
  );

  it("allows the full interval for each of several bursts that drain", () => {
    const services = "s: { concurrency: 9, serviceTime: 0, cpuPerEvent: 10ms, loadShedding: timeout }";
    const clients = reads({ a: 1000, b: 1001, c: 1002, d: 1200, e: 1201, f: 1202 });
    expect(metricsOf(["requests-shed"], services, clients)).toEqual([0]);
  });

  it("does not make CoDel shed the last requests that wait for a slot after its backlog has drained", () => {
    const services = "s: { serviceTime: 200ms, cpuPerEvent: 10us, loadShedding: codel }";
    expect(metricsOf(["requests-shed"], services, reads({ a: 1000, b: 1000, c: 1000 }))).toEqual([0]);
  });

  it.each([
    ["99ms", 1],
    ["101ms", 0],
  ])("that takes 100 ms to read a request with a deadline of %s expires %i", (deadline, expired) => {
    const clients = reads({ a: 1000 }, `{ deadline: ${deadline}, propagateDeadline: true }`);
    expect(metricsOf(["requests-expired"], "s: { serviceTime: 0, cpuPerEvent: 100ms }", clients)).toEqual([
      expired,
    ]);
  });
});

it.each([
  ["", 1],
  [PAUSE, 0],
])(
  "warns about an unusable queueTimeout without queue capacity, with faults %j: %i warnings",
  (faults, count) => {
    const scenario = open(`lightcone: 2
title: T
services: { s: { concurrency: 4, maxInFlight: 4, serviceTime: 10ms, queueTimeout: 100ms } }
clients: { p: { calls: s, rate: 10/s } }
run: { until: 8s }
${faults}`);
    expect(warningsOf(scenario).filter((warning) => warning.includes("queueTimeout"))).toHaveLength(count);
  },
);

it("does not treat the requests that arrived during a pause as a standing queue", () => {
  const clients = reads({ a: 5850, b: 5920, c: 5950 });
  expect(
    metricsOf(
      ["requests-shed"],
      "s: { concurrency: 9, serviceTime: 0, loadShedding: timeout }",
      clients,
      PAUSE,
    ),
  ).toEqual([1]);
});
