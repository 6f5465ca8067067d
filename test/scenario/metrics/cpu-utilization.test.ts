import { expect, it } from "vitest";
import { createRun, warningsOf } from "../../../src/scenario/index.ts";
import { runOf } from "../../services/harness.ts";
import { evaluate, open } from "../open.ts";

const SERVICE = "concurrency: 100, cores: 2, serviceTime: 10ms";

/** Runs 10 s of requests that arrive every 10 ms and are never retried. */
function resultOf(service: string, more: string, others = "") {
  const clients = "p: { calls: s, mix: { read: 1 }, rate: 100/s, arrivals: constant, policy: {} }";
  return evaluate(runOf(`s: { ${service} }${others}`, clients, more, "10s"));
}

function measure(service: string, faults = "", span = "", others = "") {
  const name = `cpu-utilization of s ${span}`.trim();
  return resultOf(service, `metrics: [${name}]\nfaults: [${faults}]`, others).metrics[name];
}

// The expected values are rate × service time / cores. At most two requests, at the ends of the interval, are counted
// partially.
it.each([
  ["shared cores", SERVICE, "", "", 0.5],
  ["one core per slot", "concurrency: 4, serviceTime: 10ms", "", "", 0.25],
  ["more cores than slots", "concurrency: 2, cores: 5, serviceTime: 10ms", "", "", 0.2],
  ["overload", "concurrency: 100, cores: 2, serviceTime: 30ms", "", "from 1s", 1],
  ["the time that a replica is up", SERVICE, "{ at: 2s, crash: s, for: 5s }", "", 0.5],
  ["a pause whose backlog is served later", SERVICE, "{ at: 2005ms, pause: s, for: 2s }", "", 0.5],
  ["the time of a pause", SERVICE, "{ at: 2005ms, pause: s, for: 2s }", "from 2100ms to 4s", 0],
  ["the backlog of a pause", SERVICE, "{ at: 2005ms, pause: s, for: 2s }", "from 4100ms to 5s", 1],
  ["a pause until the end", SERVICE, "{ at: 5005ms, pause: s }", "", 0.25],
  ["a crash during a pause", SERVICE, "{ at: 4005ms, pause: s }, { at: 8s, crash: s }", "", 0.25],
  ["a slow node", SERVICE, "{ at: 5s, slow-node: s, factor: 1.5 }", "from 6s", 0.75],
  ["changed work", SERVICE, "{ at: 5s, reconfigure: s, to: { serviceTime: 4ms } }", "", 0.35],
  [
    "the time before a change",
    SERVICE,
    "{ at: 5s, reconfigure: s, to: { serviceTime: 4ms } }",
    "from 1s to 5s",
    0.5,
  ],
  [
    "changed slots",
    "concurrency: 2, serviceTime: 10ms",
    "{ at: 5s, reconfigure: s, to: { concurrency: 8 } }",
    "",
    0.2,
  ],
])("measures the CPU utilization for %s", (_, service, faults, span, expected) => {
  expect(measure(service, faults, span)).toBeCloseTo(expected, 2);
});

it("does not count the time that a request waits for a call", () => {
  expect(
    measure(`${SERVICE}, calls: db`, "", "", "\ndb: { concurrency: 100, serviceTime: 200ms }"),
  ).toBeCloseTo(0.5, 2);
});

it("stops counting a canceled request", () => {
  const { metrics } = evaluate(
    runOf(
      "s: { concurrency: 100, cores: 2, serviceTime: 1s, cancellable: true }",
      "p: { calls: s, mix: { read: 1 }, rate: 100/s, arrivals: constant, policy: { timeout: 4ms, propagateCancellation: true } }",
      "metrics: [cpu-utilization]",
      "10s",
    ),
  );
  expect(metrics["cpu-utilization"]).toBeCloseTo(0.2, 2);
});

it("is unknown for a node that spends CPU time on each event", () => {
  const { metrics, whyUnknown } = resultOf(`${SERVICE}, cpuPerEvent: 1ms`, "metrics: [cpu-utilization]");
  expect(metrics["cpu-utilization"]).toBeNull();
  expect(whyUnknown?.["cpu-utilization"]).toContain("`cpuPerEvent`");
});

it.each([
  [SERVICE, true],
  ["concurrency: 2, cores: 2, serviceTime: 10ms", false],
  ["concurrency: 100, serviceTime: 10ms", false],
])(
  "suggests `cpu-utilization` instead of `utilization` only if the cores of { %s } are the tighter limit",
  (service, isTold) => {
    const { claims } = resultOf(service, 'claims: [{ description: S, expect: "metric(utilization) < 0.6" }]');
    expect(JSON.stringify(claims).includes("cpu-utilization")).toBe(isTold);
    const scenario = open(`lightcone: 2
title: T
services: { s: { ${service} } }
clients: { p: { calls: s, rate: 1/s } }
metrics: [utilization of s]
run: { until: 1s }`);
    expect(warningsOf(scenario).join().includes("cpu-utilization")).toBe(isTold);
  },
);

it.each([
  ["cores", "cpu-utilization", false],
  ["cores", "utilization", true],
  ["concurrency", "utilization", false],
  ["concurrency", "cpu-utilization", false],
  ["concurrency", "availability", true],
])("decides whether an unused `%s` has no effect on a claim about %s", (option, metric, isWarned) => {
  const scenario = open(`lightcone: 2
title: T
services: { s: { ${option}: 16, serviceTime: 10ms } }
clients: { p: { calls: s, count: 1, thinkTime: exponential(10ms) } }
claims: [{ description: S, expect: "metric(${metric}) < 0.3" }]
run: { until: 1s }`);
  expect(warningsOf(scenario).join().includes(`\`services.s.${option}\` has no effect`)).toBe(isWarned);
});

it("explains that it has no value while all replicas are down", () => {
  const name = "cpu-utilization from 3s to 5s";
  const { whyUnknown } = resultOf(SERVICE, `metrics: [${name}]\nfaults: [{ at: 2s, crash: s, for: 5s }]`);
  expect(whyUnknown?.[name]).toContain("were down");
});

it("explains that a time span has no value if the run stops before it", () => {
  const name = "cpu-utilization from 8s";
  const text = `lightcone: 2\ntitle: T\nservices: { s: { ${SERVICE}, initiallyDown: [] } }\nclients: { p: { calls: s, rate: 1/s } }\nmetrics: [${name}]\nrun: { until: 10s }`;
  const run = createRun(open(text), { untilUs: 5e6 });
  run.advance();
  expect(evaluate(run).whyUnknown?.[name]).toBe("the run only reached 5s");
});
