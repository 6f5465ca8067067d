import { expect, test } from "vitest";
import {
  estimateCapacity,
  exportTrace,
  findThreshold,
  fuzz,
  modelCheck,
  optimize,
  shrink,
  simulate,
  sweep,
} from "../../src/index.ts";
import { createCliSandbox } from "./command.ts";

// Each library function must reach the same conclusions as its command.
const { run } = createCliSandbox();

const ELECTION = "consensus/first-election";
const LOST_WRITE = "known-bad/quorum-ack-before-write";

async function json(...args: string[]): Promise<Record<string, unknown>> {
  return JSON.parse((await run(...args, "--json")).out) as Record<string, unknown>;
}

/** Drops undefined properties, as the command's JSON does. */
function asJson(value: unknown): unknown {
  return JSON.parse(JSON.stringify(value));
}

test.each([
  [ELECTION, { latency: "1ms" }],
  [LOST_WRITE, {}],
  ["overload/retry-storm", {}],
  ["replication/async-failover", {}],
  ["overload/retry-storm", { "run.record": "metrics" }],
])("simulate returns what run prints for %s with %o", async (name, set) => {
  const flags = Object.entries(set).flatMap(([path, value]) => ["--set", `${path}=${value}`]);
  const printed = await json("run", name, "--seed", "5", ...flags);
  for (const field of ["wallMs", "file", "scenario", "set", "seeds", "rerun", "digest"])
    delete printed[field];
  expect(asJson(await simulate(name, { seed: 5, set }))).toEqual(printed);
});

test("sweep returns the rows that sweep prints", async () => {
  const { runs, combinations } = await sweep(ELECTION, { vary: { latency: ["1ms", "20ms"] }, seeds: 3 });
  const { out } = await run("sweep", ELECTION, "--vary", "latency=1ms,20ms", "--seeds", "3", "--rows");
  const [header = [], ...rows] = out
    .trim()
    .split("\n")
    .map((line) => line.split(","));
  expect(runs.map(({ parameters, seed, fingerprint }) => [parameters["latency"], seed, fingerprint])).toEqual(
    rows.map((row) => ["latency", "seed", "fingerprint"].map((column) => row[header.indexOf(column)])),
  );
  const times = runs.slice(3).map(({ metrics }) => metrics["time-to-leader"]!);
  expect(combinations[1]).toMatchObject({
    parameters: { latency: "20ms" },
    runs: 3,
    metrics: { "time-to-leader": { value: expect.closeTo((times[0]! + times[1]! + times[2]!) / 3) } },
  });
});

test("findThreshold finds the value that threshold prints", async () => {
  const condition = "metric(time-to-leader) < 250ms";
  const { kind, point, low, high, runs } = await findThreshold(ELECTION, {
    vary: { latency: "1ms..100ms" },
    condition,
    maxRuns: 150,
  });
  expect(kind).toBe("found");
  const printed = await json(
    "threshold",
    ELECTION,
    "--vary",
    "latency=1ms..100ms",
    "--condition",
    condition,
    "--max-runs",
    "150",
  );
  expect(printed).toMatchObject(asJson({ kind, point, low, high, runs }) as object);
});

test("optimize finds the combination that optimize prints", async () => {
  const constraint = "metric(messages) > 90";
  const { kind, best, runs } = await optimize(ELECTION, {
    vary: { "cluster.nodes": [3, 5, 7] },
    constraint,
    minimize: "cluster.nodes",
    probability: 0.5,
  });
  expect([kind, best?.parameters]).toEqual(["found", { "cluster.nodes": "5" }]);
  const printed = await json(
    "optimize",
    ELECTION,
    "--vary",
    "cluster.nodes=3,5,7",
    "--constraint",
    constraint,
    "--minimize",
    "cluster.nodes",
    "--probability",
    "50%",
  );
  expect(printed).toMatchObject({ kind, runs, best: asJson(best) });
});

test("fuzz finds the failure that fuzz prints, and it replays", async () => {
  const { verdict, runs, failures } = await fuzz(LOST_WRITE, {
    set: { checks: ["linearizable"] },
    maxRuns: 500,
  });
  expect(verdict).toBe("invalid");
  const { why, atUs, scenario } = failures[0]!;
  expect(await json("fuzz", LOST_WRITE, "--set", "checks=[linearizable]", "--max-runs", "500")).toMatchObject(
    {
      runs,
      failures: [{ properties: ["linearizable"], why, atUs }],
    },
  );
  expect((await simulate(scenario)).checks).toMatchObject([{ name: "linearizable", verdict: "invalid" }]);
});

test("shrink returns the scenario that shrink prints", async () => {
  const { scenario, properties } = await shrink(LOST_WRITE);
  expect(properties).toContain("linearizable");
  expect((await run("shrink", LOST_WRITE)).out).toContain(scenario);
});

test("modelCheck finds the counterexample that model-check prints", async () => {
  const name = "transactions/two-phase-commit-blocking";
  const { verdict, counterexample, ...result } = await modelCheck(name);
  expect(verdict).toBe("invalid");
  const printed = await json("model-check", name);
  expect(printed).toMatchObject(result);
  expect(Object.values(printed)).toContain(counterexample);
  expect(await modelCheck(name, { maxStates: 10 })).toMatchObject({ verdict: "unknown", ended: "states" });
});

test("exportTrace returns what export prints", async () => {
  const { out } = await run("export", ELECTION, "--format", "shiviz", "--seed", "2");
  expect(await exportTrace(ELECTION, { format: "shiviz", seed: 2 })).toBe(out);
});

test("estimateCapacity returns what capacity prints", async () => {
  const name = "overload/retry-storm";
  const result = await estimateCapacity(name, { simulate: true, seed: 2 });
  expect(result.simulated).toEqual({ untilUs: 10e6, isComplete: true });
  expect(await json("capacity", name, "--simulate", "--seed", "2")).toMatchObject(result);
  await expect(estimateCapacity(name, { seed: 2 })).rejects.toThrow("requires simulate");
});
