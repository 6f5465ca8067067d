import { readdirSync, readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { parse } from "yaml";
import * as lightcone from "../../src/index.ts";

const {
  createSimulation,
  exportTrace,
  findThreshold,
  fuzz,
  InvalidInputError,
  listScenarios,
  loadScenario,
  shrink,
  simulate,
  sweep,
} = lightcone;

const NAME = "consensus/first-election";
const text = readFileSync(`scenarios/${NAME}.yaml`, "utf8");
const data = parse(text) as { readonly cluster: object };

test("docs/library.md has a section for every export", () => {
  const headings = [...readFileSync("docs/library.md", "utf8").matchAll(/^### `(\w+)`$/gm)];
  expect(headings.map(([, name]) => name!).sort()).toEqual(Object.keys(lightcone).sort());
});

test("a name, text, bytes and an object give the same run", async () => {
  const expected = await simulate(NAME);
  expect(expected).toMatchObject({ verdict: "valid", seed: "3", metrics: { elections: 1 } });
  for (const input of [text, new TextEncoder().encode(text), data, JSON.stringify(data)])
    expect(await simulate(input)).toEqual(expected);
});

test("lists every bundled scenario", async () => {
  const files = readdirSync("scenarios", { recursive: true, encoding: "utf8" }).filter((file) =>
    file.endsWith(".yaml"),
  );
  expect(await listScenarios()).toEqual(files.map((file) => file.replace(".yaml", "")).sort());
});

test("loadScenario applies settings of any type", async () => {
  const loaded = await loadScenario(NAME, {
    set: { "cluster.nodes": 3, network: { latency: "2ms" }, metrics: ["elections"] },
  });
  expect(parse(loaded.text)).toMatchObject({ cluster: { nodes: 3 }, network: { latency: "2ms" } });
  expect(loaded.metrics).toEqual(["elections"]);
  expect(loaded.params[1]).toMatchObject({ name: "latency", value: "2ms" });
});

test("a simulation advances in steps and ends with the result of simulate", async () => {
  const simulation = await createSimulation(NAME);
  const leaders = (): number => simulation.nodes().filter(({ role }) => role === "leader").length;
  simulation.runUntil("100ms");
  expect([leaders(), simulation.isDone, simulation.result().verdict]).toEqual([0, false, "unknown"]);
  const eventsBefore = simulation.result().events;
  simulation.step();
  expect(simulation.result().events).toBe(eventsBefore + 1);
  while (leaders() === 0) simulation.step();
  const expected = await simulate(NAME);
  expect(simulation.nowUs / 1000).toBe(expected.metrics["time-to-leader"]);
  // Mutating the returned state must not affect the simulation.
  for (const { state } of simulation.nodes()) Object.assign(state as object, { currentTerm: 99 });
  expect(() => simulation.runUntil(5 as never)).toThrow(
    'time: expected a duration with a unit, such as "2s"',
  );
  simulation.runUntil();
  expect(simulation.isDone).toBe(true);
  expect(simulation.result()).toEqual(expected);
});

test.each(["[]", "[{ at: 9s, crash: s }]"])(
  "an idle simulation is measured up to the requested time (faults: %s)",
  async (faults) => {
    const simulation = await createSimulation(`lightcone: 2
title: Idle after 2 s
services: { s: { serviceTime: 10ms } }
clients: { users: { calls: s, thinkTime: 10ms, maxOperations: 80, mix: { read: 1 } } }
faults: ${faults}
metrics: [goodput, utilization]
run: { until: 10s }
`);
    simulation.runUntil("8s");
    expect(simulation.result()).toMatchObject({
      verdict: "unknown",
      virtualTimeUs: 8_000_000,
      metrics: { goodput: 10, utilization: expect.closeTo(0.1) as number },
    });
  },
);

test("an experiment reports its progress", async () => {
  const reports: unknown[] = [];
  await sweep(NAME, { seeds: 3, onProgress: (progress) => reports.push(progress) });
  expect(reports).toEqual([1, 2, 3].map((runs) => ({ runs, expected: 3 })));
});

test("a signal cancels a long experiment", async () => {
  const controller = new AbortController();
  setTimeout(() => controller.abort(new Error("canceled")));
  await expect(sweep(NAME, { seeds: 1_000_000, signal: controller.signal })).rejects.toThrow("canceled");
});

describe("rejects invalid input", () => {
  const circular: Record<string, unknown> = {};
  circular["self"] = circular;
  const range = { latency: "1ms..9ms" };

  test.each<[string | RegExp, () => Promise<unknown>]>([
    ["scenario: expected the name of a bundled scenario", () => simulate(undefined as never)],
    ["scenario: expected the name of a bundled scenario", () => simulate([])],
    [`did you mean "${NAME}"`, () => simulate("first-election")],
    [
      'no bundled scenario is named "./shop.yaml"; to run a file, pass its contents',
      () => simulate("./shop.yaml"),
    ],
    ["scenario: the object must be plain data", () => simulate(circular)],
    ["scenario: the object must be plain data", () => simulate({ title: () => "" })],
    [/^scenario:\d+:12: .*"rafts"/, () => simulate(text.replace("program: raft", "program: rafts"))],
    [/^scenario\.cluster\.program: .*"rafts"/, () => simulate({ ...data, cluster: { program: "rafts" } })],
    [/^scenario\.checks\[1\]: unknown check "nope"/, () => simulate({ ...data, checks: ["raft/*", "nope"] })],
    ['options: unknown option "sead"\n  did you mean "seed"?', () => simulate(NAME, { sead: 1 } as never)],
    ["options: expected an object, found null", () => simulate(NAME, null as never)],
    ["seed: expected a string or a number", () => simulate(NAME, { seed: {} as never })],
    ["seed: the seed must not be empty", () => simulate(NAME, { seed: "" })],
    ["set.latency: expected a string, a finite number", () => simulate(NAME, { set: { latency: NaN } })],
    [/^set latensy=1ms: [^]*did you mean "latency"/, () => simulate(NAME, { set: { latensy: "1ms" } })],
    ["the seed option overrides it", () => simulate(NAME, { seed: 1, set: { seed: 2 } })],
    [
      /^set latency: the same setting is given twice: `vary` latency overrides it/,
      () => sweep(NAME, { set: { latency: "1ms" }, vary: { latency: ["2ms"] } }),
    ],
    [/^metrics: .*"--set"/, () => sweep(NAME, { metrics: ["--set"] })],
    [
      /^metrics: `metrics` has no effect, because `vary` replaces/,
      () => sweep(NAME, { metrics: ["elections"], vary: { metrics: [["messages"]] } }),
    ],
    ["seeds: must be at least 1, found 0", () => sweep(NAME, { seeds: 0 })],
    ["confidence: must be at most 0.9999, found 95", () => sweep(NAME, { confidence: 95 })],
    ["vary.latency: must not be empty", () => sweep(NAME, { vary: { latency: [] } })],
    [
      "set: expected a plain object, found an instance of Map",
      () => simulate(NAME, { set: new Map() as never }),
    ],
    [/^vary network.latency=fast: /, () => sweep(NAME, { vary: { latency: ["1ms", "fast"] } })],
    [/^vary.latency: .*needs a range/, () => sweep(NAME, { vary: { latency: "linear(1ms)" } })],
    ["vary: expected one parameter", () => findThreshold(NAME, { vary: {}, condition: "recovered" })],
    [
      /^condition: "elections" is a metric/,
      () => findThreshold(NAME, { vary: range, condition: "elections" }),
    ],
    ["there is no property to check", () => fuzz(NAME, { set: { checks: [] } })],
    ["there is nothing to shrink", () => shrink(NAME)],
    [/^format: expected one of perfetto, shiviz/, () => exportTrace(NAME, { format: "pdf" as never })],
  ])("%s", async (message, call) => {
    const rejection = call();
    await expect(rejection).rejects.toThrow(message);
    await expect(rejection).rejects.toBeInstanceOf(InvalidInputError);
  });
});
