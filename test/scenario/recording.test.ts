import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { createRun, allMetrics, parseScenario, type Scenario } from "../../src/scenario/index.ts";
import { isThorough } from "../thorough.ts";
import { open, resultOf } from "./open.ts";

const GALLERY = [
  "consensus/leader-partition",
  "overload/retry-storm",
  "replication/async-failover",
  "transactions/lost-update",
  ...(isThorough ? ["consensus/random-nemesis", "consistency/ap-partition"] : []),
];

const COUNTED: SettingTexts = [["run.record", "metrics"]];
type SettingTexts = readonly (readonly [string, string])[];

/**
 * Opens a gallery scenario with every metric that needs no history, including its variants for a node and a time span.
 */
function openWithMetrics(name: string, set: SettingTexts = []): Scenario {
  const path = `scenarios/${name}.yaml`;
  const text = readFileSync(path, "utf8");
  const { clients, replicas, untilUs } = open(text);
  const names = allMetrics().flatMap(({ name: metric, scope, hasWindow, needsHistory }) => {
    if (needsHistory) return [];
    // Some metrics are sampled every 100 ms.
    const tenth = (us: number): number => Math.floor(us / 100_000) * 100;
    const span = ` from ${tenth(untilUs / 4)}ms to ${tenth(untilUs / 2)}ms`;
    const node = scope === "clients" ? clients[0] : scope === "replicas" ? replicas[0] : undefined;
    return [
      metric,
      ...(hasWindow ? [`${metric}${span}`] : []),
      ...(node === undefined ? [] : [`${metric} of ${node}`]),
      ...(node === undefined || !hasWindow ? [] : [`${metric} of ${node}${span}`]),
    ];
  });
  return open(
    text,
    [["prices", "{ replicaHour: 1, millionRequests: 1 }"], ["metrics", JSON.stringify(names)], ...set],
    path,
  );
}

describe.each(GALLERY)("%s with record: full and record: metrics", (name) => {
  const full = resultOf(openWithMetrics(name));
  const counted = resultOf(openWithMetrics(name, COUNTED));

  it("gives the same run", () => {
    expect(counted.fingerprint).toBe(full.fingerprint);
    expect(counted.events).toBe(full.events);
    expect(counted.operations).toEqual(full.operations);
    expect(counted.skippedFaults).toEqual(full.skippedFaults);
  });

  it("gives the same metrics, with quantiles within 1/128", () => {
    expect(full.operations.ok).toBeGreaterThan(0);
    for (const [metric, value] of Object.entries(full.metrics)) {
      const other = counted.metrics[metric]!;
      const isEstimated = allMetrics().some((one) => one.isEstimated && metric.startsWith(one.name));
      if (value === null || !isEstimated) expect([metric, other]).toEqual([metric, value]);
      else expect(Math.abs(other - value), metric).toBeLessThanOrEqual(value / 128 + 1e-9);
    }
  });

  it("gives the same verdicts, or explains that they need a history", () => {
    for (const check of counted.checks) {
      const inFull = full.checks.find((one) => one.name === check.name)!;
      if (check.verdict === "inapplicable" && inFull.verdict !== "inapplicable")
        expect(check.why).toContain("run.record: metrics");
      else expect(check).toEqual(inFull);
    }
    for (const [index, claim] of counted.claims.entries())
      if (claim.verdict !== full.claims[index]!.verdict)
        expect([claim.verdict, claim.found]).toEqual([
          "unknown",
          expect.stringContaining("run.record: metrics"),
        ]);
  });
});

const SMALL = `lightcone: 2
title: T
cluster: { program: raft, nodes: 3 }
workload: { clients: 2, rate: 50/s }
run: { until: 2s }
`;

describe("run.record: metrics", () => {
  it("rejects a metric that needs a history", () => {
    const parsed = parseScenario(`${SMALL}metrics: [goodput, staleness p99]\n`, "a.yaml", {
      set: COUNTED,
    });
    expect(parsed).toMatchObject({
      ok: false,
      error: [{ line: 6, accepted: ["run.record: full"], problem: expect.stringContaining("staleness p99") }],
    });
  });

  it("does not fail on an expected violation that it cannot check", () => {
    const scenario = open(`${SMALL}checks: [linearizable: invalid]\n`, COUNTED);
    expect(resultOf(scenario)).toMatchObject({
      verdict: "valid",
      checks: [{ name: "linearizable", verdict: "inapplicable" }],
    });
  });
});

describe("several systems in one run", () => {
  const source = `lightcone: 2
title: T
services:
  store: { program: raft, nodes: 3 }
  backup: { program: primary-backup, nodes: 2 }
clients:
  people: { calls: store, count: 2, rate: 50/s, keys: 2 }
  robots: { calls: backup, rate: 50/s, keys: 2 }
run: { until: 3s }
`;

  it("give the same run with record: metrics, without consistency checks", () => {
    const full = resultOf(open(source));
    const counted = resultOf(open(source, COUNTED));
    expect(counted.fingerprint).toBe(full.fingerprint);
    expect(counted.operations).toEqual(full.operations);
    expect(counted.checks).toContainEqual(
      expect.objectContaining({
        name: "linearizable",
        verdict: "inapplicable",
        why: expect.stringContaining("run.record: metrics"),
      }),
    );
    expect(counted.verdict).toBe("valid");
  });

  it("keep their history for the convergence check, which needs each system's last update", () => {
    const run = createRun(open(`${source}checks: [convergence]\n`), { record: "least" });
    run.advance();
    expect(run.cluster.history.length).toBeGreaterThan(0);
  });
});

describe("a run with record: least", () => {
  const run = (more: string): { readonly length: number; readonly result: unknown } => {
    const scenario = open(SMALL + more);
    const sparing = createRun(scenario, { record: "least" });
    sparing.advance();
    expect(sparing.result()).toEqual(resultOf(scenario));
    return { length: sparing.cluster.history.length, result: sparing.result() };
  };

  it("keeps no history if counters give the same result", () => {
    expect(run("checks: [raft/*, convergence]\nmetrics: [goodput, elections, latency max]\n").length).toBe(0);
  });

  it("samples nodes only if a metric needs the samples", () => {
    const source = `lightcone: 2
title: T
services: { s: {} }
clients: { people: { calls: s, rate: 50/s } }
run: { until: 2s }
`;
    const samplesOf = (more: string): number => {
      const sparing = createRun(open(source + more), { record: "least" });
      sparing.advance();
      expect(sparing.result()).toEqual(resultOf(open(source + more)));
      return sparing.cluster.samples.taken.length;
    };
    expect(samplesOf("metrics: [latency mean]\n")).toBe(0);
    expect(samplesOf("metrics: [requests-queued]\n")).toBeGreaterThan(0);
    expect(samplesOf("claims: [{ description: a, expect: 'metric(utilization) < 1' }]\n")).toBeGreaterThan(0);
  });

  it.each([
    "",
    "checks: []\nmetrics: [latency p50]\n",
    "checks: []\nmetrics: [latency mean of c1]\n",
    "checks: []\nclaims: [{ description: a, expect: 'outcome(c1, 1) == ok' }]\n",
    "checks: []\nclaims: [{ description: a, expect: 'check(sequential) == valid' }]\n",
    "checks: []\nclaims: [{ description: a, expect: 'metric(stale-reads) == 0' }]\n",
  ])("keeps the history for %s", (more) => {
    expect(run(more).length).toBeGreaterThan(0);
  });
});
