import { expect, it } from "vitest";
import { prepareSweep, parseCombination } from "../../src/experiments/index.ts";
import { replayCommand } from "../../src/scenario/run/run.ts";
import { createCliSandbox } from "./command.ts";

const { run, write } = createCliSandbox();

const text = `lightcone: 2
title: One service
services: { s: { concurrency: 9, serviceTime: 10ms } }
clients: { p: { calls: s, rate: 10/s, policy: {} } }
run: { until: 1s }
params: { work: { path: services.s.serviceTime } }
metrics: [latency mean]
`;

const condition = "metric(latency mean) < 1s";
const COMMANDS: Record<string, readonly string[]> = {
  run: ["run"],
  repeat: ["run", "--seeds", "2"],
  compare: ["compare"],
  "check-determinism": ["check-determinism"],
  fuzz: ["fuzz", "--max-runs", "1"],
  sweep: ["sweep"],
  mitigate: ["mitigate", "--seeds", "1"],
  sensitivity: ["sensitivity", "--vary", "network.loss=0..0.1"],
  optimize: [
    "optimize",
    "--vary",
    "network.loss=0,0.1",
    "--minimize",
    "network.loss",
    "--constraint",
    condition,
  ],
  threshold: ["threshold", "--vary", "network.loss=0..0.1", "--condition", condition],
  "rare-event": ["rare-event", "--gauge", "queue-length", "--threshold", "3"],
};

async function expectInputError(command: string, flags: readonly string[], problem: string): Promise<void> {
  const { code, err } = await run(...COMMANDS[command]!, write("a.yaml", text), ...flags);
  expect([code, err]).toEqual([3, expect.stringContaining(problem)]);
}

it.each(Object.keys(COMMANDS))("%s rejects a setting that a later one overrides", async (command) => {
  await expectInputError(
    command,
    ["--set", "services.s.serviceTime=1ms", "--set", "work=2ms"],
    "--set work overrides it",
  );
  await expectInputError(
    command,
    ["--set", "work=1ms", "--set", "services.s={ concurrency: 2 }"],
    "given twice",
  );
});

it.each(["repeat", "fuzz", "sweep", "sensitivity", "optimize", "threshold", "rare-event"])(
  "%s rejects a seed that it would ignore",
  (command) => expectInputError(command, ["--set", "seed=42"], "--set seed: this would have no effect"),
);

it("rejects the old and the new name of one setting", async () => {
  const vary = ["--vary", "services.s.concurrency=1,8"];
  await expectInputError("sweep", ["--vary", "services.s.slots=1,8", ...vary], "varied twice");
  await expectInputError("sweep", ["--set", "services.s.slots=2", ...vary], "given twice");
  await expectInputError("run", ["--set", "work=1ms", "--set", "services.s.work=2ms"], "given twice");
});

it.each(["sweep", "sensitivity", "optimize"])("%s rejects overlapping varied settings", async (command) => {
  const [part, whole] = ["work=1ms,20ms", "services.s={ serviceTime: 3ms },{ serviceTime: 4ms }"];
  await expectInputError(
    command,
    ["--vary", part, "--vary", "services.s.serviceTime=2ms,3ms"],
    "varied twice",
  );
  await expectInputError(command, ["--vary", part, "--vary", whole], "varied twice");
  await expectInputError(command, ["--vary", whole, "--vary", part], "varied twice");
  await expectInputError(command, ["--vary", "seed=1,2,3"], "no effect");
  await expectInputError(
    command,
    ["--vary", part, "--set", "services.s.serviceTime=5ms"],
    "--vary work overrides it",
  );
});

it("rejects settings that a flag or the search replaces", async () => {
  await expectInputError("run", ["--seed", "1", "--set", "seed=2"], "--seed overrides it");
  await expectInputError("threshold", ["--set", "network.loss=0.05"], "--vary network.loss overrides it");
  await expectInputError("threshold", ["--set", "checks=[linearizable]"], "only the condition");
  await expectInputError("rare-event", ["--set", "run.until=5s"], "no effect");
});

it("lets a later setting refine a map only if part of the map survives", async () => {
  const flags = ["--vary", "work=1ms,2ms", "--seeds", "1"];
  await expectInputError("sweep", ["--set", "services.s={ serviceTime: 3ms }", ...flags], "given twice");
  expect(
    (await run("sweep", "a.yaml", "--set", "services.s={ concurrency: 2, serviceTime: 3ms }", ...flags)).code,
  ).toBe(0);
});

it("rejects overlapping varied settings in the web app, too", () => {
  const prepared = prepareSweep({ file: "a.yaml", text, set: [] }, [
    ["work", ["1ms"]],
    ["services.s.serviceTime", ["2ms"]],
  ]);
  expect(prepared).toMatchObject({ error: { errors: [{ file: "--vary work" }] } });
});

it("omits overridden settings from a replay command", () => {
  const scenario = parseCombination({ file: "a.yaml", text, set: [["work", "1ms"]] }, [
    ["services.s.serviceTime", "2ms"],
  ]);
  expect(scenario.ok && replayCommand(scenario.value, "7")).toBe(
    "npx lightcone run a.yaml --seed 7 --set services.s.serviceTime=2ms",
  );
});

it("warns about the parts of a map that the command replaces", async () => {
  const set = ["--set", "run={ until: 1s, limits: { events: 100000 } }"];
  const fuzz = await run("fuzz", "consensus/first-election", "--max-runs", "1", ...set);
  expect(fuzz.err).toContain(
    "Warning: run.limits in --set run has no effect: fuzz trials ignore this setting",
  );
  expect(fuzz.err).not.toMatch(/run\.(until|record) in/);
  const rare = await run(...COMMANDS["rare-event"]!, write("a.yaml", text), ...set, "--time-limit", "1ms");
  expect(rare.err).toContain("Warning: run.until in --set run has no effect");
  expect((await run("run", "a.yaml", ...set)).err).toBe("");
});
