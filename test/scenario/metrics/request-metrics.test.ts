import { describe, expect, it } from "vitest";
import { formatCoverage, type RunResult } from "../../../src/scenario/index.ts";
import { open, resultOf } from "../open.ts";

describe.each(["full", "metrics"])("with record: %s", (record) => {
  const run = (service: string, clients: string, metrics: string, rest = ""): RunResult =>
    resultOf(
      open(
        `lightcone: 2\ntitle: T\nservices: { s: { ${service} } }\nclients: { p: { calls: s, ${clients} } }\nnetwork: { latency: 1ms }\n` +
          `run: { until: 20050ms, record: ${record} }\nchecks: []\nmetrics: [${metrics}]\n${rest}`,
      ),
    );
  const STEADY = "rate: 10/s, arrivals: constant, mix: { read: 1 }";

  it("counts a request toward goodput when it completes", () => {
    const spans = "goodput from 6s to 10s, goodput from 10s to 11s";
    const { metrics } = run(
      "concurrency: 100, serviceTime: 5ms",
      `${STEADY}, policy: {}`,
      spans,
      "faults: [{ at: 5050ms, pause: s, for: 5s }]",
    );
    // The 50 requests sent during the pause, and the 9 that start from 10.1 s to 10.9 s.
    expect(Object.values(metrics)).toEqual([0, 59]);
  });

  it.each([
    [STEADY, "5050ms"],
    [STEADY, "19050ms"],
    ["count: 2, thinkTime: 10ms", "5050ms"],
  ])("leaves an outage without timeouts undecided: %s, from %s", (load, at) => {
    const claims = [
      "metric(error-budget) < 0.000001",
      "metric(availability) > 0.99",
      "metric(availability, to=4s) > 0.99",
    ];
    const rest = `faults: [{ at: ${at}, pause: s }]\nclaims: ${JSON.stringify(claims.map((claim) => ({ description: "S", expect: claim })))}`;
    const result = run("serviceTime: 5ms", `${load}, policy: {}`, "error-budget", rest);
    expect(result.metrics["error-budget"]).toBeNull();
    expect(result.claims.map(({ verdict }) => verdict)).toEqual(["unknown", "unknown", "valid"]);
  });

  it("reports the error budget if no in-flight request is overdue", () => {
    const budget = (faults: string): number | null | undefined =>
      run(
        "concurrency: 100, serviceTime: 700ms",
        `${STEADY}, policy: { timeout: 1s }`,
        "error-budget",
        faults,
      ).metrics["error-budget"];
    expect(budget("")).toBe(0);
    // About 147 of 190 completed requests fail in 20 s, and the budget is 0.1% of 30 days.
    expect(budget("faults: [{ at: 5050ms, pause: s }]")! / (((147 / 190) * 20) / 2592)).toBeCloseTo(1, 1);
  });

  it("censors requests in flight at the end", () => {
    const names = "availability, operations-info, operations-in-flight, latency p99";
    const { metrics, coverage } = run(
      "concurrency: 100, serviceTime: 3s",
      `${STEADY}, policy: { timeout: 10s }`,
      names,
    );
    expect(metrics).toMatchObject({ availability: 1, "operations-info": 30, "operations-in-flight": 30 });
    const covered = { requests: 200, covered: 170, inFlight: 30 };
    expect(coverage).toEqual({ availability: covered, "latency p99": covered });
    expect(formatCoverage(covered)).toBe("covers 85% of 200 requests; 30 in flight");
  });

  it("reports 100% coverage only if every request is covered", () => {
    expect(formatCoverage({ requests: 10_000, covered: 9999, inFlight: 0 })).toMatch(/^covers 99\.9% /);
    expect(formatCoverage({ requests: 10_000, covered: 10_000, inFlight: 0 })).toMatch(/^covers 100% /);
  });

  it("reports that a latency excludes failed requests, including in a claim", () => {
    const claim = 'claims: [{ description: S, expect: "metric(latency max) < 1s" }]';
    const { metrics, coverage, claims } = run(
      "serviceTime: 150ms, maxInFlight: 1",
      `${STEADY}, until: 10050ms, policy: {}`,
      "availability, read-latency p50",
      claim,
    );
    expect(metrics["availability"]).toBe(0.5);
    expect(coverage["read-latency p50"]).toEqual({ requests: 100, covered: 50, inFlight: 0 });
    expect(claims[0]!.found).toBe("metric(latency max) is 152ms (covers 50% of 100 requests)");
  });

  it("counts an update as one request, from its read to its compare-and-set", () => {
    const clients = "count: 1, rate: 10/s, arrivals: constant, until: 10050ms, mix: { update: 1 }";
    const store = "program: single-node, nodes: 1, disk: { fsyncLatency: 0 }";
    const { metrics } = run(
      store,
      clients,
      "operations, goodput from 1s to 5s, latency max, read-latency max, store-time",
    );
    expect(Object.values(metrics)).toEqual([200, 10, 4, 2, 4]);
  });

  it("counts an update that aborts after a conflict as failed", () => {
    const clients = "count: 5, rate: 500/s, until: 2s, keys: 1, mix: { update: 1 }, policy: {}";
    const { metrics } = run("program: single-node, nodes: 1", clients, "availability, cas-ok, cas");
    expect(metrics["cas-ok"]).toBeLessThan(0.9 * metrics["cas"]!);
    expect(metrics["availability"]).toBe(metrics["cas-ok"]! / metrics["cas"]!);
  });

  it("alerts on a store exactly as on a service", () => {
    const [store, service] = ["program: single-node, nodes: 1", "serviceTime: 0"].map(
      (system) =>
        run(
          system,
          `${STEADY}, slo: 99.99%, policy: { timeout: 1s }`,
          "time-to-detect 1h, error-budget, attempts",
          "faults: [{ at: 5050ms, crash: s }]",
        ).metrics,
    );
    // 14.4 × 0.01% of an hour is 5.2 s of failures, and a failure takes up to one timeout to be observed.
    expect(store!["time-to-detect 1h"]).toBeGreaterThan(5184);
    expect(store!["time-to-detect 1h"]).toBeLessThan(6184);
    expect(store).toEqual(service);
  });
});
