import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { createCliSandbox } from "./command.ts";
import { small } from "./scenarios.ts";

const { run, write, path } = createCliSandbox();

it("distinguishes influential settings from those with no effect", async () => {
  write("small.yaml", small);
  const vary = ["--vary", "workload.rate=10/s..100/s", "--vary", "run.limits.events=1000000..2000000"];
  const { code, out } = await run(
    "sensitivity",
    "small.yaml",
    ...vary,
    "--metric",
    "operations",
    "--trajectories",
    "8",
    "--samples",
    "0",
    "--json",
  );
  const { factors, metrics } = JSON.parse(out) as {
    factors: object[];
    metrics: { operations: { effects: { size: { value: number } }[] } };
  };
  const [rate, budget] = metrics.operations.effects;
  expect(code).toBe(0);
  expect(factors).toMatchObject([{ isInteger: false }, { isInteger: true }]);
  // Each run lasts two seconds, at up to 100 operations per second.
  expect(rate!.size.value).toBeGreaterThan(140);
  expect(budget!.size.value).toBe(0);
});

it("finds the cheapest setting that meets a constraint", async () => {
  write("small.yaml", small);
  const vary = ["--vary", "workload.rate=linear(10/s..100/s, 10)", "--minimize", "workload.rate"];
  const keep = ["--constraint", "metric(operations) > 100", "--probability", "80%"];
  const { code, out } = await run("optimize", "small.yaml", ...vary, ...keep);
  expect(code).toBe(0);
  expect(out).toMatch(/The cheapest for runs of \w+: workload\.rate=[67]0\/s/);
});

it.each([
  [12, false],
  [20, true],
])("prints a full table for %i combinations, and notes any omitted rows", async (count, isAbridged) => {
  write("small.yaml", small);
  // Only the most expensive combination meets the constraint, so all of them are tried.
  const rates = [...Array.from({ length: count - 1 }, (_, index) => `${index + 1}/s`), "100/s"];
  const vary = ["--vary", `workload.rate=${rates.join(",")}`, "--minimize", "workload.rate"];
  const { out } = await run(
    "optimize",
    "small.yaml",
    ...vary,
    "--constraint",
    "metric(operations) > 100",
    "--probability",
    "80%",
  );
  expect(out.match(/^\W+workload\.rate=/gm)).toHaveLength(12);
  expect(out.includes(`The table shows 12 of the ${count} combinations tried`)).toBe(isAbridged);
});

it("distinguishes an infeasible constraint from running out of time", async () => {
  write("small.yaml", small);
  const flags = ["--vary", "loss=0,0.1", "--minimize", "loss", "--constraint", "metric(operations) > 1000"];
  const none = await run("optimize", "small.yaml", ...flags);
  expect([none.code, none.out]).toEqual([1, expect.stringContaining("No combination meets the constraint")]);
  const many = ["--vary", "workload.rate=linear(10/s..100/s, 200)", ...flags];
  const cut = await run("optimize", "small.yaml", ...many, "--time-limit", "1ms");
  expect([cut.code, cut.err]).toEqual([2, expect.stringContaining("Stopped during startup")]);
});

it.each([
  [["sensitivity", "small.yaml", "--vary", "los=0..1"], 'unknown parameter or scenario path "los"'],
  [
    [
      "optimize",
      "small.yaml",
      "--vary",
      "n=2,3",
      "--minimize",
      "n",
      "--constraint",
      "metric(operations) > 1",
    ],
    "--vary n=2: ",
  ],
  [
    [
      "optimize",
      "small.yaml",
      "--vary",
      "loss=0,7",
      "--minimize",
      "loss",
      "--constraint",
      "metric(operations) > 1",
    ],
    "--vary network.loss=7: ",
  ],
  [["sensitivity", "small.yaml", "--vary", "loss=0"], "name=log(1ms..1s)"],
  [
    [
      "optimize",
      "small.yaml",
      "--vary",
      "loss=0,1",
      "--minimize",
      "los",
      "--constraint",
      "metric(operations) > 1",
    ],
    '"los"',
  ],
  [
    ["optimize", "small.yaml", "--vary", "loss=0,1", "--minimize", "loss", "--constraint", "operations"],
    "is a metric, not a condition",
  ],
  [
    ["optimize", "small.yaml", "--vary", "loss=0,1", "--minimize", "loss + los", "--constraint", "elected"],
    '--minimize:1:8: "los" is not a varied parameter\n  did you mean "loss"?',
  ],
])("rejects %j", async (args, problem) => {
  write("small.yaml", small);
  const { code, err } = await run(...args);
  expect(code).toBe(3);
  expect(err).toContain(problem);
});

it.each([
  "params: { n: 3 }",
  "parameters: { n: { path: seed } }",
  "params: { n: { path: services.t.concurrency } }",
])("reports the errors of a scenario with %s as validate does", async (params) => {
  write(
    "broken.yaml",
    `lightcone: 2\ntitle: T\n${params}\nservices: { s: {} }\nclients: { c: { calls: s, rate: 1/s } }\nrun: { until: 1s }`,
  );
  const { err } = await run("validate", "broken.yaml");
  expect(err).toContain("broken.yaml:3:");
  for (const [command, ...flags] of [
    ["run", "--set", "n=2"],
    ["sweep", "--vary", "n=2,3"],
    ["optimize", "--vary", "n=2,3", "--minimize", "n", "--constraint", "metric(operations) > 0"],
  ])
    expect(await run(command!, "broken.yaml", ...flags)).toMatchObject({ code: 3, err });
});

it("estimates the mean time until a queue reaches a rare length", async () => {
  const queue = `lightcone: 2
title: A queue
services: { s: { serviceTime: exponential(1s) } }
clients: { people: { calls: s, rate: 0.001/s, policy: {} } }
run: { until: 100s }
metrics: [latency mean from 99s]
claims: [{ description: Only the original run is this long., expect: "metric(operations, from=99s) >= 0" }]
`;
  write("queue.yaml", queue);
  const level = [
    "--gauge",
    "queue-length + active",
    "--threshold",
    "6",
    "--splits",
    "30",
    "--precision",
    "50%",
  ];
  const { code, out, err } = await run(
    "rare-event",
    "queue.yaml",
    ...level,
    "--set",
    "clients.people.rate=0.5/s",
    "--out",
    "rare.yaml",
  );
  expect([code, err]).toEqual([0, ""]);
  // Expect about 63 busy periods, with one starting every four seconds.
  expect(out).toMatch(/first reaches 6 after about [\d.]+ minutes/);
  expect(out).toMatch(/the event occurs at \d+(\.\d{1,3})? s\n/);
  const again = await run("run", "rare.yaml", "--json");
  expect([again.code, JSON.parse(again.out)]).toMatchObject([0, { claims: [] }]);
  expect(readFileSync(join(path(), "rare.yaml"), "utf8")).toContain("rate: 0.5/s");
});
