import { expect, it } from "vitest";
import { metricsOf, runOf, script } from "../../services/harness.ts";
import { evaluate, open, resultOf } from "../open.ts";

const FAILING = "calls: s, rate: 10/s, arrivals: constant, policy: { timeout: 1ms }";
const MONTH_S = 30 * 86_400;

it.each([
  ["", 0.001],
  [", slo: 90%", 0.01],
])("reports the worst group, including the default: 99%% and {%s }", (other, allowed) => {
  const clients = `p: { ${FAILING}, slo: 99% }\nq: { ${FAILING}${other} }`;
  const [budget] = metricsOf(
    ["error-budget"],
    "s: { concurrency: 9, serviceTime: 5ms }",
    clients,
    "",
    "1050ms",
  );
  expect(budget).toBeCloseTo(1 / (MONTH_S - 0.05) / allowed, 12);
});

it.each(["0/s", "10/s"])("ignores the SLO of a group without failures: %s", (rate) => {
  const clients = `p: { ${FAILING}, slo: 99% }\nq: { calls: t, rate: ${rate}, slo: 99.999% }`;
  const metrics = ["error-budget", "time-to-detect 1h"];
  const faults = "faults: [{ at: 500ms, crash: s }]";
  const [budget, time] = metricsOf(
    metrics,
    "s: { concurrency: 9, serviceTime: 5ms }\nt: { serviceTime: 5ms }",
    clients,
    faults,
    "2050ms",
  );
  expect(budget).toBeCloseTo(2 / (MONTH_S - 0.05) / 0.01, 12);
  expect(time).toBeNull();
});

it.each([
  "{ at: 1s, clock-step: s1, by: 1s }",
  "{ at: 1s, pause: s1, for: 100ms }",
  "{ at: 1s, crash: t }",
  "{ at: 10500ms, crash: t }",
])("measures the time to detect from the outage, not from %s", (other) => {
  const clients =
    "p: { calls: s, rate: 50/s, slo: 99.99%, policy: { timeout: 1s } }\nq: { calls: t, rate: 0/s }";
  const services = "s: { concurrency: 9, serviceTime: 5ms }\nt: { serviceTime: 5ms }";
  const timeWith = (faults: string) =>
    metricsOf(["time-to-detect 1h"], services, clients, `faults: [${faults}]`, "20s")[0];
  const outage = "{ at: 10s, pause: s1, for: 9s }";
  // 14.4 × 0.01% of an hour is 5.2 s of failures.
  expect(timeWith(outage)).toBeGreaterThan(5000);
  expect(timeWith(`${other}, ${outage}`)).toBe(timeWith(outage));
});

it.each([
  ["an earlier fault that fails a few requests", "{ at: 2s, crash: s, for: 100ms }, { at: 10s, crash: s }"],
  ["a lasting fault just before it", "{ at: 9900ms, slow-node: s, factor: 1.001 }, { at: 10s, crash: s }"],
  ["a later fault", "{ at: 10s, crash: s }, { at: 12s, load: p, to: 51/s }"],
  [
    "repeated harmless faults",
    "{ at: 1s, every: 1s, slow-node: s, factor: 1.001, for: 100ms }, { at: 10s, crash: s }",
  ],
])("measures the time to detect from the fault that triggers the alert, not from %s", (_, faults) => {
  const clients = "p: { calls: s, rate: 50/s, arrivals: constant, slo: 99.99%, policy: { timeout: 50ms } }";
  const [ms] = metricsOf(
    ["time-to-detect 1h"],
    "s: { serviceTime: 5ms }",
    clients,
    `faults: [${faults}]`,
    "20s",
  );
  // 14.4 × 0.01% of an hour is 5.2 s of failures.
  expect(Math.abs(ms! - 5184)).toBeLessThan(250);
});

// The alert needs 14.4 × 0.01% of an hour's requests to fail, which is 259 at 50/s. `failures` is the failure rate
// after 10 s.
it.each([
  ["a surge", "rate: 50/s", ", { at: 10s, load: p, to: 150/s }", 50, 150],
  ["a load drop", "rate: 50/s", ", { at: 10s, load: p, to: 20/s }", 50, 20],
  ["a surge in a curve", "rate: [[0s, 50/s], [10s, 50/s], [10s, 150/s]]", "", 50, 150],
  ["a warm-up ramp", "rate: [[0s, 0/s], [8s, 50/s]]", "", 50, 50],
  ["a warm-up from a lower rate", "rate: [[0s, 5/s], [4s, 8/s], [8s, 50/s]]", "", 50, 50],
  ["a warm-up from zero in two ramps", "rate: [[0s, 0/s], [4s, 8/s], [8s, 50/s]]", "", 50, 50],
  ["a warm-up by a load fault", "rate: 1/s", ", { at: 0s, load: p, to: 50/s, ramp: 5s }", 50, 50],
  ["an initial rate that a load fault replaces", "rate: 1/s", ", { at: 0s, load: p, to: 50/s }", 50, 50],
  [
    "a warm-up by two load faults",
    "rate: 1/s",
    ", { at: 1s, load: p, to: 9/s }, { at: 2s, load: p, to: 50/s }",
    50,
    50,
  ],
  [
    "a load fault after a warm-up",
    "rate: 1/s",
    ", { at: 0s, load: p, to: 50/s }, { at: 5s, load: p, to: 150/s }",
    50,
    150,
  ],
  ["a surge before the fault", "rate: [[0s, 50/s], [4s, 50/s], [5s, 150/s]]", "", 50, 150],
  ["a surge after a warm-up", "rate: [[0s, 5/s], [2s, 50/s], [5s, 50/s], [5s, 150/s]]", "", 50, 150],
  ["a ramp that ends with the fault", "rate: [[0s, 50/s], [10s, 150/s]]", "", 50, 150],
  ["a late start", "rate: 50/s, from: 8s", "", 50, 50],
  ["a start with the outage", "rate: 50/s, from: 10s", "", 50, 50],
  ["a late start after another fault", "rate: 50/s, from: 8s", ", { at: 1s, pause: s, for: 1ms }", 50, 50],
  [
    "a late warm-up after another fault",
    "rate: [[0s, 0/s], [3s, 0/s], [7s, 50/s]], from: 3s",
    ", { at: 1s, pause: s, for: 1ms }",
    50,
    50,
  ],
  [
    "a fault at the start of a closed loop",
    "count: 1, thinkTime: 15ms",
    ", { at: 1ms, slow-node: s, factor: 1.001 }",
    50,
    1000 / 65,
  ],
  ["a stall of a closed loop", "count: 1, thinkTime: 15ms", "", 50, 1000 / 65],
])("assumes normal traffic before the run, despite %s", (_, load, more, prior, failures) => {
  const arrivals = load.startsWith("rate") ? ", arrivals: constant" : "";
  const clients = `p: { calls: s, ${load}${arrivals}, mix: { read: 100 }, slo: 99.99%, policy: { timeout: 50ms } }`;
  const names = ["time-to-detect 1h", "error-budget", "operations-fail", "operations-ok"];
  const faults = `faults: [{ at: 10s, pause: s }${more}]`;
  const [ms, budget, failed, ok] = metricsOf(
    names,
    "s: { concurrency: 9, serviceTime: 5ms }",
    clients,
    faults,
    "30s",
  );
  const expectedMs = (1000 * 0.00144 * 3600 * prior) / failures;
  // The tolerance covers a timeout, a sampling interval, and 1% for the requests missing during warm-up.
  expect(Math.abs(ms! - expectedMs)).toBeLessThan(150 + 0.01 * expectedMs);
  expect(budget! / (failed! / (0.0001 * (prior * (MONTH_S - 30) + failed! + ok!)))).toBeCloseTo(1, 2);
});

it.each([
  ["a later crash", "{ at: 5s, crash: s }", "5ms", 50],
  ["no failure", "", "5ms", 50],
  ["an overload by the ramp", "", "100ms", 5],
  ["an overload by the ramp and a later fault", "{ at: 5s, slow-node: s, factor: 1.001 }", "100ms", 5],
])("states the rate that it assumes before a ramp from 5/s to 50/s, given %s", (_, faults, work, rate) => {
  const clients = "p: { calls: s, rate: [[0s, 5/s], [2s, 50/s]], policy: { timeout: 200ms } }";
  const run = runOf(
    `s: { serviceTime: ${work} }`,
    clients,
    `faults: [${faults}]\nmetrics: [error-budget]`,
    "6s",
  );
  expect(evaluate(run).metricNotes).toEqual({ "error-budget": `assumes ${rate}/s from "p" before the run` });
});

it.each([
  "rate: [[0s, 0/s], [3s, 0/s], [7s, 50/s]]",
  "rate: [[0s, 1/s], [5s, 50/s]]",
  "rate: 50/s, from: 3s, until: 25s",
  "count: 5, thinkTime: exponential(100ms)",
  "count: 5, thinkTime: exponential(100ms), until: 25s",
])("gives the same alert and error budget with an unrelated fault: %s", (load) => {
  const clients = `p: { calls: s, ${load}, slo: 99.99%, policy: { timeout: 50ms } }\nq: { calls: t, rate: 1/s }`;
  const [without, ...others] = ["", "100ms", "1s", "9s", "28s"].map((at) =>
    metricsOf(
      ["time-to-detect 1h", "error-budget"],
      "s: { concurrency: 9, serviceTime: 5ms }\nt: { serviceTime: 5ms }",
      clients,
      `faults: [{ at: 12s, crash: s }${at && `, { at: ${at}, slow-node: t, factor: 1.001, for: 1s }`}]`,
      "30s",
    ),
  );
  expect(without![0]).toBeGreaterThan(4500);
  expect(others).toEqual(others.map(() => without));
});

it("states the measured rate that the alert used if the outage leaves no healthy period to measure", () => {
  const clients = "p: { calls: s, count: 1, thinkTime: 15ms, slo: 99.99%, policy: { timeout: 85ms } }";
  const rest = "faults: [{ at: 1ms, pause: s, for: 10s }]\nmetrics: [time-to-detect 1h]";
  const { metricNotes } = evaluate(runOf("s: { serviceTime: 5ms }", clients, rest, "60s"));
  // One request fails every 100 ms until the alert fires. Later, 50 succeed per second.
  expect(metricNotes?.["time-to-detect 1h"]).toMatch(/^assumes (9\.[89]\d?|10)\/s/);
});

it("has no time to detect if the alert is already firing at the fault", () => {
  const rest = `faults: [{ at: 8s, crash: s }]
claims: [{ description: S, expect: "metric(time-to-detect 1h) > 1s" }]`;
  // 14.4 × 0.01% of an hour is 5.2 s of failures.
  const run = runOf("s: { serviceTime: 5ms }", `p: { ${FAILING}, slo: 99.99% }`, rest, "12s");
  expect(evaluate(run).claims[0]!.verdict).toBe("unknown");
});

it.each([
  ["1s", 1500],
  ["100ms", null],
])("has a completion time only if every operation got a response: timeout %s", (timeout, expected) => {
  const clients = script(["read: x"], `policy: { timeout: ${timeout} }`);
  expect(metricsOf(["completion-time"], "s: { serviceTime: 500ms }", clients)).toEqual([expected]);
});

it.each([101, 6101, 60_101])(
  "detects an outage at %i s after the same delay, regardless of the sampling interval",
  (atS) => {
    const { metrics } = resultOf(
      open(`lightcone: 2
title: T
services: { s: { concurrency: 4, serviceTime: 10ms } }
clients: { c: { calls: s, rate: 1/s, arrivals: constant, from: ${Math.max(0, atS - 4101)}s, policy: { timeout: 100ms } } }
faults: [{ at: ${atS}s, crash: s1, for: 120s }]
checks: []
metrics: [time-to-detect 1h]
run: { until: ${atS + 500}s }`),
    );
    // The alert needs 14.4 × 0.1% × 3600 = 51.84 failures. The first request fails within a second.
    expect(metrics["time-to-detect 1h"]).toBeGreaterThan(51_000);
    expect(metrics["time-to-detect 1h"]).toBeLessThanOrEqual(52_200);
  },
);

it.each([
  ["the run ends before the next sample", "", 60_121],
  ["a harmless fault follows", ", { at: 60100s, slow-node: t1, factor: 2, for: 5s }", 60_500],
])("detects a late outage if %s", (_, other, untilS) => {
  const client = "rate: 1/s, arrivals: constant, from: 56000s, policy: { timeout: 100ms }";
  const { metrics } = resultOf(
    open(`lightcone: 2
title: T
services: { s: { serviceTime: 10ms }, t: { serviceTime: 10ms } }
clients: { c: { calls: s, ${client} }, d: { calls: t, ${client} } }
faults: [{ at: 60060s, crash: s1, for: 120s }${other}]
checks: []
metrics: [time-to-detect 1h]
run: { until: ${untilS}s }`),
  );
  expect(metrics["time-to-detect 1h"]).toBeCloseTo(51_600, -3.1);
});

const alertScenario = (clients: string, faults: string, until: string): string => `lightcone: 2
title: T
services: { s: { concurrency: 1, maxInFlight: 5, serviceTime: 100ms } }
clients: { ${clients} }
faults: [${faults}]
checks: []
metrics: [time-to-detect 1h]
claims: [{ description: No alert fires., expect: "metric(time-to-detect 1h) == none" }]
run: { until: ${until} }`;

it("detects a surge at the same time, however it is written", () => {
  const steady = "c: { calls: s, rate: 2/s, arrivals: constant, policy: {} }";
  const timesMs = [
    [steady, "{ at: 50s, load: c, to: 40/s, for: 30s }"],
    [steady.replace("2/s", "[[0s, 2/s], [50s, 2/s], [50001ms, 40/s], [80s, 40/s], [80001ms, 2/s]]"), ""],
  ].map(
    ([clients, faults]) =>
      resultOf(open(alertScenario(clients!, faults!, "150s"))).metrics["time-to-detect 1h"],
  );
  // The alert needs 1.44% of 7,200 requests to fail, and 30 are rejected per second.
  for (const timeMs of timesMs) expect(timeMs).toBeCloseTo(3700, -2.7);
});

it("does not confirm that no alert fires if one fires without a fault", () => {
  const { claims, whyUnknown } = resultOf(
    open(alertScenario("c: { calls: s, rate: 40/s, policy: {} }", "", "150s")),
  );
  expect(claims[0]!.verdict).toBe("unknown");
  expect(whyUnknown?.["time-to-detect 1h"]).toBe("the alert fires without a fault or load change");
});

const STEADY = "c: { calls: s, rate: 5/s, arrivals: constant, policy: { timeout: 200ms } }";

it("does not measure from a small client group that starts during the outage and alerts first", () => {
  const late =
    "d: { calls: s, rate: 1/s, arrivals: constant, from: 60s, until: 65s, slo: 99.999%, policy: { timeout: 200ms } }";
  const { metrics } = resultOf(open(alertScenario(`${STEADY}, ${late}`, "{ at: 20s, crash: s1 }", "120s")));
  expect(metrics["time-to-detect 1h"]).toBeCloseTo(40_700, -3.1);
});

it("names the crash of a flapping service that the time is measured from", () => {
  const text = alertScenario(STEADY, "{ at: 20s, crash: s1, for: 2s, every: 10s, until: 420s }", "500s");
  const { metrics, metricNotes } = resultOf(open(text));
  // The alert needs 1.44% of 18,000 requests to fail. Each crash fails 10 or 11, so it takes 24 to 26 crashes.
  expect(metrics["time-to-detect 1h"]).toBeLessThanOrEqual(2300);
  expect(metricNotes?.["time-to-detect 1h"]).toMatch(
    /^counted from the fault at 2[5-7]0 s, not from an earlier fault or load change/,
  );
});

it.each(["slow-node: s, factor: 20, for: 15s", "pause: s, for: 15s"])(
  "measures a closed loop only up to %s",
  (fault) => {
    const clients = "p: { calls: s, count: 1, thinkTime: 15ms, policy: { timeout: 20s } }";
    const { metricNotes } = evaluate(
      runOf(
        "s: { serviceTime: 5ms }",
        clients,
        `faults: [{ at: 5s, ${fault} }]\nmetrics: [error-budget]`,
        "30s",
      ),
    );
    expect(Number(/assumes ([\d.]+)/.exec(metricNotes!["error-budget"]!)![1])).toBeCloseTo(50, -0.3);
  },
);

it("does not mistake failures during a cold start for the first outage", () => {
  const clients = "p: { calls: s, rate: [[0s, 20/s], [3s, 50/s]], policy: { timeout: 50ms } }";
  const rest = "faults: [{ at: 0s, pause: s, for: 1s }]\nmetrics: [error-budget]";
  expect(
    evaluate(runOf("s: { serviceTime: 1ms }", clients, rest, "10s")).metricNotes?.["error-budget"],
  ).toMatch(/^assumes 50\/s/);
});

it("detects a surge from a separate client group", () => {
  const steady = "c: { calls: s, rate: 2/s, arrivals: constant, policy: {} }";
  const surge = "d: { calls: s, rate: 38/s, arrivals: constant, from: 50s, until: 80s, policy: {} }";
  const { metrics } = resultOf(open(alertScenario(`${steady}, ${surge}`, "", "150s")));
  // As with a `load` fault, 1.44% of 7,200 requests must fail. About 29 of the second group's requests are rejected per
  // second.
  expect(metrics["time-to-detect 1h"]).toBeCloseTo(3800, -2.8);
});

it.each([
  ["from: 3s", "60s", 100],
  ["from: 3s, until: 25s", "60s", 100],
  ["from: 8s, until: 35s", "30s", 100],
  ["from: 8s, until: 35s", "60s", 100],
  ["from: 19s", "60s", 2],
  ["from: 11s", "60s", 2],
])(
  "assumes the rate of a late group with %s in a run of %s to be %i/s, given a crash at 20 s",
  (span, until, rate) => {
    const clients = `p: { calls: s, rate: 100/s, ${span} }\nq: { calls: s, rate: 2/s }\nr: { calls: s, rate: 5/s, until: 2s }`;
    const rest = "faults: [{ at: 20s, crash: s, for: 5s }]\nmetrics: [error-budget]";
    const { metricNotes } = evaluate(runOf("s: { serviceTime: 1ms }", clients, rest, until));
    expect(metricNotes?.["error-budget"]).toContain(`${rate}/s from "p"`);
  },
);

it("assumes the rate of a late group that was healthy for over 10 s", () => {
  const clients = "p: { calls: s, rate: 100/s, from: 20s }\nq: { calls: s, rate: 2/s }";
  const rest = "faults: [{ at: 31s, crash: s, for: 5s }]\nmetrics: [error-budget]";
  const { metricNotes } = evaluate(runOf("s: { serviceTime: 1ms }", clients, rest, "40s"));
  expect(metricNotes?.["error-budget"]).toContain('100/s from "p"');
});

it("assumes the rate of a late group that was healthy for longer than it had waited", () => {
  const clients = "p: { calls: s, rate: 100/s, from: 3s }\nq: { calls: s, rate: 2/s }";
  const rest = "faults: [{ at: 8s, crash: s, for: 5s }]\nmetrics: [error-budget]";
  const { metricNotes } = evaluate(runOf("s: { serviceTime: 1ms }", clients, rest, "20s"));
  expect(metricNotes?.["error-budget"]).toContain('100/s from "p"');
});

it.each([
  ["an open loop", "rate: 10/s, arrivals: constant"],
  ["three clients", "count: 3, rate: 10/s, arrivals: constant"],
  ["a ramp", "rate: [[0s, 1/s], [5s, 100/s]]"],
  ["a closed loop", "count: 2, thinkTime: 50ms"],
])("computes the error budget of %s from the `priorRate` of the whole group", (_, load) => {
  const clients = `p: { calls: s, ${load}, priorRate: 400/s, policy: { timeout: 1ms } }`;
  const metrics = ["error-budget", "operations"];
  const [budget, requests] = metricsOf(
    metrics,
    "s: { concurrency: 9, serviceTime: 5ms }",
    clients,
    "",
    "5050ms",
  );
  // Every request fails.
  expect((budget! * 0.001 * 400 * MONTH_S) / requests!).toBeCloseTo(1, 4);
});

it.each([5, 20])("computes the time to detect from a `priorRate` of %i/s", (rate) => {
  const clients = `p: { calls: s, rate: 100/s, arrivals: constant, priorRate: ${rate}/s, policy: { timeout: 10ms } }`;
  const faults = "faults: [{ at: 1s, crash: s }]";
  const [ms] = metricsOf(["time-to-detect 1h"], "s: { serviceTime: 1ms }", clients, faults, "15s");
  // After t seconds, 100 t requests have failed, out of 100 (1 + t) in the run and rate × (3,599 − t) before it.
  const seconds = (0.0144 * (100 + 3599 * rate)) / (100 - 0.0144 * (100 - rate));
  expect(ms).toBeGreaterThanOrEqual(1000 * seconds);
  expect(ms).toBeLessThan(1000 * seconds + 120);
});

it.each([
  ["a harmless pause", "{ at: 2s, pause: s1, for: 1ms }", null],
  ["two harmless pauses", "{ at: 2s, pause: s1, for: 1ms }, { at: 4s, pause: s1, for: 2ms }", null],
  // The alert fires at 26 failures, and about 10 have occurred by 2 s.
  ["an outage", "{ at: 2s, crash: s }", expect.closeTo(300, -2.5)],
])("attributes an alert to %s only if it would not fire as early without faults", (_, faults, expected) => {
  const clients = "p: { calls: s, rate: 50/s, priorRate: 0.5/s, policy: { timeout: 25ms } }";
  const rest = `faults: [${faults}]\nmetrics: [time-to-detect 1h]`;
  const { metrics, whyUnknown } = evaluate(
    runOf("s: { concurrency: 9, serviceTime: exponential(10ms) }", clients, rest, "20s"),
  );
  expect(metrics["time-to-detect 1h"]).toEqual(expected);
  expect(whyUnknown?.["time-to-detect 1h"]).toBe(
    expected === null ? "the alert fires without a fault or load change" : undefined,
  );
});

it.each(["full", "metrics"])("spends error budget on slow successes with record: %s", (record) => {
  const resultWith = (slo: string) =>
    resultOf(
      open(`lightcone: 2
title: Latency SLO
network: { latency: 0 }
services:
  s: { program: service, concurrency: 9, serviceTime: 5ms }
clients:
  p: { calls: s, count: 1, rate: 10/s, arrivals: constant, slo: ${slo} }
faults: [{ at: 10050ms, reconfigure: s, to: { serviceTime: 20ms } }]
run: { until: 20050ms, record: ${record} }
metrics: [availability, error-budget, time-to-detect 1h]`),
    ).metrics;
  // The 100 requests from 10.1 s to 20 s are slow. The alert needs 14.4 × 0.01% × 36,000 = 51.8 of them. The 52nd
  // completes at 15.22 s, and the alert is next evaluated at 15.3 s.
  const slow = resultWith("{ target: 99.99%, latency: 10ms }");
  expect(slow["availability"]).toBe(1);
  expect(slow["error-budget"]).toBeCloseTo(100 / (10 * (MONTH_S - 0.05)) / 0.0001, 9);
  expect(slow["time-to-detect 1h"]).toBe(5250);
  for (const slo of ["99.99%", "{ target: 99.99%, latency: 20ms }"])
    expect(resultWith(slo)).toEqual({ availability: 1, "error-budget": 0, "time-to-detect 1h": null });
});
