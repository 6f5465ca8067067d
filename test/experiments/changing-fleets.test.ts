/** Experiments on scenarios whose nodes, versions and routes change during a run. */
import { assert, describe, expect, it } from "vitest";
import { planSweep, runJobs, steadyLatencies } from "../../src/experiments/index.ts";
import { planLoadSearch } from "../../src/experiments/load-search.ts";
import { findRareBranch } from "../../src/experiments/rare-event/rare-branch.ts";
import { findRareGauges } from "../../src/experiments/rare-event/rare-job.ts";
import { createStressRun } from "../../src/experiments/steady-state/stress-run.ts";
import { parseCombination } from "../../src/experiments/sweep/sweep.ts";
import { clientGroupsOf, createRun, findFeedback, type Run } from "../../src/scenario/index.ts";
import { open } from "../scenario/open.ts";

function textOf(shop: string, rest = "", users = "rate: 300/s", seconds = 40): string {
  return `lightcone: 2
title: A shop
services: { shop: { ${shop} } }
clients: { users: { calls: shop, mix: { read: 1 }, policy: {}, ${users} } }
run: { until: ${seconds}s }
${rest}`;
}

function runOf(text: string): Run {
  const run = createRun(open(text), { record: "full" });
  run.advance();
  return run;
}

const SHOP = "replicas: 4, serviceTime: exponential(2ms)";
const VERSIONED = `${SHOP}, versions: { v2: { errorRate: 10% } }`;
const CANARY = "faults: [{ at: 0s, deploy: shop, version: v2, canary: { steps: [5%], pause: 10min } }]";

describe("a steady-state estimate", () => {
  const estimate = async (shop: string, rest?: string) =>
    (await steadyLatencies(runOf(textOf(shop, rest)), 0.95, (run) => run.advance()))["users"];

  it.each([
    // The utilization is 15%, so one replica is left after the stabilization window of 5 minutes.
    [`${SHOP}, maxReplicas: 4, autoscale: { target: 70%, minReplicas: 1 }`, "", "stabilization window"],
    [`${SHOP}, versions: { v2: { serviceTime: 5ms } }`, CANARY, 'the rollout of v2 to "shop" is in progress'],
    [
      `${SHOP}, maxReplicas: 4`,
      "controllers: { thrift: { when: metric(utilization) < 50%, for: 5min, do: { scale: shop, to: 1 } } }",
      "a rule is waiting to trigger",
    ],
  ])("is inconclusive while a controller is about to change { %s }", async (shop, rest, reason) => {
    expect(await estimate(shop, rest)).toEqual({
      kind: "inconclusive",
      reason: expect.stringContaining(reason),
    });
  });

  it("is found if the controllers are at rest", async () => {
    const mean = await estimate(
      `${SHOP}, maxReplicas: 8, autoscale: { target: 70%, minReplicas: 4 }`,
      "controllers: { spare: { when: metric(utilization) > 90%, do: { scale: shop, to: 8 } } }",
    );
    expect(mean).toMatchObject({ kind: "found" });
  });

  it.each([
    ["shop: { livenessProbe: {} }", "", ['the liveness probes of "shop-controller"']],
    ["shop: { readinessProbe: {} }", "", []],
    ["shop: { memory: { limit: 1GiB, perRequest: 1MiB } }", "", ['OOM kills in "shop"']],
    [
      "shop: {}, dns: { program: registry, records: { shop: shop }, serviceTime: 1ms }",
      "discovery: dns",
      ['repeated lookups at "dns"'],
    ],
  ])("knows the feedback loops of { %s }", (services, users, expected) => {
    const scenario = open(
      `lightcone: 2\ntitle: T\nservices: { ${services} }\nclients: { users: { calls: shop, rate: 1/s, policy: {}, ${users} } }\nrun: { until: 1s }`,
    );
    expect(findFeedback(scenario, clientGroupsOf(scenario.document))).toEqual([expected]);
  });

  it("stalls the replicas but not their probes", () => {
    const probe = "livenessProbe: { interval: 100ms, timeout: 50ms, failureThreshold: 1 }";
    const run = runOf(textOf(`serviceTime: 1ms, ${probe}`, "", "rate: 10/s", 2));
    const { faults } = createStressRun(run, run).run.cluster.spec;
    const paused = faults.flatMap(({ fault }) => ("nodes" in fault ? fault.nodes : []));
    expect([paused.includes("shop1"), paused.includes("shop-controller1")]).toEqual([true, false]);
  });
});

describe("the rarest event of a run", () => {
  const rarest = (shop: string, rest = ""): string | undefined =>
    findRareBranch(runOf(textOf(shop, rest, "rate: 20/s", 20)), "mean");

  it("does not count the pauses of reserved nodes", () => {
    const shop =
      'serviceTime: constant(1ms), pauses: { interval: constant(1s), duration: "mix(95% 1ms, 5% 200ms)" }';
    expect(rarest(shop)).toContain("the pauses of");
    expect(rarest(`${shop}, maxReplicas: 50`)).toBe(rarest(shop));
  });

  it.each(["shop.v1", "zone.a"])("includes an initial change to %s", (selector) => {
    const after = (target: string): string | undefined =>
      rarest(
        "serviceTime: constant(1ms), zones: [a]",
        `faults: [{ at: 0s, reconfigure: ${target}, to: { serviceTime: "mix(99.9% constant(1ms), 0.1% constant(1s))" } }]`,
      );
    expect(after("shop")).toContain("the tail of a distribution");
    expect(after(selector)).toBe(after("shop"));
  });
});

it("does not search for a rare event during a rollout that starts at time 0", () => {
  expect(findRareGauges(open(textOf(VERSIONED))).ok).toBe(true);
  expect(findRareGauges(open(textOf(VERSIONED, CANARY)))).toMatchObject({
    error: expect.stringContaining("`faults[0]` changes the system gradually"),
  });
});

it("gives the rows of separate runs when a sweep varies the condition of a canary", () => {
  const faults = `metrics: [operations-fail]
faults: [{ at: 10s, deploy: shop, version: v2, canary: { steps: [50%], pause: 1s, rollbackIf: metric(calls) > 1 } }]`;
  const source = { file: "shop.yaml", text: textOf(VERSIONED, faults, "rate: 100/s", 13), set: [] };
  const conditions = ["10%", "20%", "100%"].map((limit) => `metric(availability) < ${limit}`);
  const jobs = planSweep([["faults[0].canary.rollbackIf", conditions]], ["1"]);
  const rowsOf = (some: typeof jobs) => {
    const rows = runJobs(source, some);
    return rows.ok ? rows.value : expect.fail(rows.error[0]!.problem);
  };
  expect(rowsOf(jobs)).toEqual(jobs.flatMap((job) => rowsOf([job])));
});

it.each([
  ["replicas: 2, maxReplicas: 9", ["shop: initially 2 × 1 slots"]],
  ["shards: { count: 2, maxCount: 4 }", ["shop-a: 1 × 1 slots", "shop-b: 1 × 1 slots"]],
])("describes the capacity of { %s } in a load search", (shop, expected) => {
  const text = textOf(shop, "faults: [{ at: 1s, pause: shop, for: 1s }]");
  const plan = planLoadSearch({ file: "shop.yaml", text, set: [] });
  expect(plan.ok && plan.value.constants.slice(1).map((row) => row.join(": "))).toEqual(expected);
});

it("measures the fault-free capacity without the actions of timed rules", () => {
  const rest = `faults: [{ at: 1s, pause: shop, for: 1s }]
controllers: { outage: { at: 1s, do: [{ crash: shop }, { wait: 1s }] } }
metrics: [availability]`;
  const source = { file: "shop.yaml", text: textOf(SHOP, rest, "rate: 10/s", 4), set: [] };
  const plan = planLoadSearch(source);
  assert(plan.ok);
  const scenario = parseCombination(source, plan.value.faultFreeSettings!);
  assert(scenario.ok);
  const run = createRun(scenario.value);
  run.advance();
  expect(run.result().metrics["availability"]).toBe(1);
});
