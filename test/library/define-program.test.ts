import { expect, test } from "vitest";
import {
  createSimulation,
  defineProgram,
  fuzz,
  InvalidInputError,
  loadScenario,
  simulate,
  sweep,
  type CustomProgram,
} from "../../src/index.ts";
import { type ClientRequest, type Context } from "../../src/runtime/index.ts";

/** Each node adds `increment` to its count at every tick. The first node leads from its second tick on. */
function counter(increment: number): CustomProgram {
  return defineProgram({
    name: "counter",
    options: {
      interval: { type: "duration", default: "100ms" },
      limit: { type: "integer", min: 1, default: 1_000 },
    },
    messages: [],
    timers: ["tick"],
    init({ interval, limit }, ctx) {
      ctx.setTimer("tick", interval);
      return { intervalUs: interval, limit, index: ctx.index, count: 0 };
    },
    onMessage() {},
    onTimer(state, _name, ctx) {
      state.count += increment;
      ctx.setTimer("tick", state.intervalUs);
    },
    roles: ["follower", "leader"],
    roleOf: ({ index, count }) => ({
      role: index === 0 && count >= 2 * increment ? "leader" : "follower",
      term: 1,
    }),
    metrics: [
      { name: "ticks", description: "Ticks.", kind: "counter", value: ({ count }) => count },
      // The cache has a measure with this name.
      { name: "misses", description: "The highest count.", kind: "max", value: ({ count }) => count },
      {
        name: "uptime",
        description: "Time up to the last tick.",
        kind: "counter",
        unit: "ms",
        value: ({ count, intervalUs }) => count * intervalUs,
      },
    ],
    invariants: [
      {
        name: "bounded",
        description: "The count stays within the limit.",
        check: ({ count, limit }, _ghost, node) => (count > limit ? `${node} reached ${count}` : undefined),
      },
    ],
  });
}

const programs = [counter(1)];
const scenario = {
  lightcone: 2,
  title: "Counter",
  cluster: { nodes: 2, program: "counter" },
  run: { until: "1050ms" },
  metrics: ["time-to-leader"],
};

test("runs a custom program with its options, roles and invariants", async () => {
  expect(await simulate(scenario, { programs })).toMatchObject({
    verdict: "valid",
    metrics: { "time-to-leader": 200 },
  });
  const { checks } = await simulate(scenario, {
    programs: { counter: counter(1) },
    set: { "cluster.options.limit": 3 },
  });
  expect(checks).toMatchObject([
    { name: "counter/bounded", verdict: "invalid", why: expect.stringContaining("n1 reached 4") },
  ]);
});

test("sweeps and fuzzes a custom program", async () => {
  const { runs } = await sweep(scenario, {
    programs,
    vary: { "cluster.options.interval": ["10ms", "30ms"] },
    seeds: 1,
  });
  expect(runs.map(({ metrics }) => metrics["time-to-leader"])).toEqual([20, 60]);
  const { failures } = await fuzz(scenario, { programs, set: { "cluster.options.limit": 3 }, maxRuns: 16 });
  expect(failures).toMatchObject([{ properties: ["counter/bounded"] }]);
});

test("interleaved simulations keep their own programs, and later calls see none", async () => {
  const faults = [{ at: "550ms", crash: "n2", for: "250ms" }];
  const simulations = await Promise.all(
    [1, 10].map((increment) => createSimulation({ ...scenario, faults }, { programs: [counter(increment)] })),
  );
  while (!simulations[0]!.isDone) for (const simulation of simulations) simulation.step();
  // By default, a restart calls `init` again.
  expect(simulations.map((simulation) => simulation.nodes().map(({ state }) => state))).toMatchObject([
    [{ count: 10 }, { count: 2 }],
    [{ count: 100 }, { count: 20 }],
  ]);
  expect(simulations[1]!.result().verdict).toBe("valid");
  await expect(simulate(scenario)).rejects.toThrow(/unknown program "counter".*`programs` option/);
});

test("validates a scenario against the program's options", async () => {
  await expect(loadScenario(scenario, { programs, set: { "cluster.options.limit": 0 } })).rejects.toThrow(
    "at least 1",
  );
  const cluster = { program: "counter", options: { intervall: "1s" } };
  await expect(loadScenario({ ...scenario, cluster }, { programs })).rejects.toThrow(
    'did you mean "interval"',
  );
});

const minimal = { name: "counter", messages: [], init: () => ({}), onMessage() {} };

test.each<[string, unknown]>([
  ['programs: a program named "raft" already exists', [defineProgram({ ...minimal, name: "raft" })]],
  ['programs: a program named "counter" already exists', [counter(1), counter(2)]],
  ["programs.0: expected the result of defineProgram()", [minimal]],
  ["programs: expected a list of programs", counter(1)],
])("rejects with %s", async (message, given) => {
  await expect(simulate(scenario, { programs: given as never })).rejects.toThrow(message);
});

test.each<[string, unknown]>([
  ["definition: expected an object, found undefined", undefined],
  ["name: expected lowercase letters", { ...minimal, name: "My/Program" }],
  ["init: expected a function", { ...minimal, init: undefined }],
  ['unknown member "onTimmer"\n  did you mean "onTimer"?', { ...minimal, onTimmer() {} }],
  ["onTimer: a program with timers requires this handler", { ...minimal, timers: ["tick"] }],
  ["contents: a program that serves clients", { ...minimal, messages: ["Request", "Response"] }],
  ["roles and roleOf must be defined together", { ...minimal, roles: ["leader"] }],
  ["options.x.type: expected a type: duration", { ...minimal, options: { x: { type: "time" } } }],
  ["options.x.default: ", { ...minimal, options: { x: { type: "duration", default: "soon" } } }],
])("defineProgram throws %s", (message, definition) => {
  expect(() => defineProgram(definition as never)).toThrow(message);
  expect(() => defineProgram(definition as never)).toThrow(InvalidInputError);
});

test("an exception in a handler is the cause of the rejection", async () => {
  const cause = new Error("broken");
  const broken = defineProgram({
    ...minimal,
    init() {
      throw cause;
    },
  });
  await expect(simulate(scenario, { programs: [broken] })).rejects.toMatchObject({ cause, seed: "1" });
});

test("an exception in a handler is reported with the options that reproduce it", async () => {
  const broken = defineProgram({
    ...minimal,
    timers: ["tick"],
    init(_, ctx) {
      ctx.setTimer("tick", 1_000);
      return {};
    },
    onTimer() {
      throw new Error("broken");
    },
  });
  const options = { programs: [broken] };
  const replay = "replay: call simulate() with the same scenario and programs, and ";
  await expect(simulate(scenario, { ...options, seed: 7, set: { "run.until": "2s" } })).rejects.toThrow(
    `${replay}{ seed: "7", set: {"run.until":"2s"} }`,
  );
  await expect(sweep(scenario, { ...options, vary: { "run.until": ["3s"] } })).rejects.toThrow(
    `${replay}{ seed: "1", set: {"run.until":"3s"} }`,
  );
  await expect(simulate(scenario, options)).rejects.toMatchObject({
    name: "ProgramError",
    cause: { message: "broken" },
  });
  const simulation = await createSimulation(scenario, options);
  expect(() => simulation.runUntil()).toThrow(`${replay}{ seed: "1" }`);
});

test.each<[string, (ctx: Context) => unknown]>([
  [
    'the delay of the timer "tick" must be a number of microseconds, not 5s',
    (ctx) => ctx.setTimer("tick", "5s" as never),
  ],
  [
    'the delay of the timer "tick" must be a number of microseconds, not NaN',
    (ctx) => ctx.setTimer("tick", Number.NaN),
  ],
  [
    "must be one of ok, fail, info, redirect, not OK",
    (ctx) => ctx.respond(0, { session: 0, id: 0, outcome: "OK" as never }),
  ],
  ["onTimer returned a promise", () => Promise.resolve()],
])("a handler that misuses its context fails with: %s", async (message, misuse) => {
  const program = defineProgram({
    ...minimal,
    timers: ["tick"],
    init(_, ctx) {
      ctx.setTimer("tick", 1);
      return {};
    },
    onTimer: (_state, _name, ctx) => misuse(ctx),
  });
  await expect(simulate(scenario, { programs: [program] })).rejects.toThrow(message);
});

test("a read that fails without an error is rejected instead of counting as a success", async () => {
  const failing = defineProgram<object, ClientRequest>({
    ...minimal,
    messages: ["Request", "Response"],
    contents: () => new Map(),
    onMessage: (_, from, { session, id }, ctx) => ctx.respond(from, { session, id, outcome: "fail" }),
  });
  const reads = {
    lightcone: 2,
    title: "Reads",
    cluster: { program: "counter" },
    workload: { rate: "100/s", mix: { read: 1 } },
    run: { until: "1s" },
  };
  await expect(simulate(reads, { programs: [failing] })).rejects.toThrow(
    'a "fail" response to a read requires an `error`',
  );
});

test("computes custom metrics across a crash, for nodes and time spans, and in claims", async () => {
  // n1 ticks 10 times. n2 ticks 3 times before its crash and 5 times after its restart at 520 ms.
  const metrics = {
    ticks: 18,
    "ticks of n2": 8,
    "ticks from 500ms": 11,
    misses: 10,
    "misses of n2": 5,
    uptime: 1_800,
    "cache-misses": null,
  };
  const result = await simulate(
    {
      ...scenario,
      faults: [{ at: "350ms", crash: "n2", for: "170ms" }],
      metrics: Object.keys(metrics),
      claims: [{ description: "It counts.", expect: "metric(ticks) == 18 and metric(uptime) == 1.8s" }],
    },
    { programs },
  );
  expect(result).toMatchObject({ verdict: "valid", metrics, claims: [{ verdict: "valid" }] });
});

test("requesting a custom metric does not change the run", async () => {
  const { fingerprint } = await simulate(scenario, { programs });
  expect(await simulate({ ...scenario, metrics: ["ticks", "misses"] }, { programs })).toMatchObject({
    fingerprint,
  });
});

test("sweeps a custom metric", async () => {
  const result = await sweep(
    { ...scenario, metrics: ["ticks"] },
    { programs, seeds: 2, vary: { "cluster.nodes": [1, 3] } },
  );
  expect(result.runs.map(({ metrics }) => metrics["ticks"])).toEqual([10, 10, 30, 30]);
});

test("knows a custom metric only in calls that pass its program", async () => {
  const raft = { ...scenario, cluster: { program: "raft" }, metrics: ["ticks"] };
  expect((await simulate(raft, { programs })).metrics).toEqual({ ticks: null });
  await expect(simulate({ ...raft, metrics: ["tikcs"] }, { programs })).rejects.toThrow(
    'did you mean "ticks"?',
  );
  await expect(simulate(raft)).rejects.toThrow('unknown metric "ticks"');
});

test.each([
  ["availability", 0, 'declares the metric "availability", which already exists'],
  ["hit-ratio", 0, 'declares the metric "hit-ratio", which already exists'],
  ["ticks", 0, 'declares the metric "ticks", which already exists'],
  ["latency", 0, "already exists"],
  ["queue-length", 0, "already exists"],
  ["from", 0, "reserved"],
  ["mine", NaN, 'the metric "mine" of the program "other" on n1 must return a finite number'],
])("rejects a custom metric named %s with the value %d", async (name, value, problem) => {
  const run = async () => {
    const other = defineProgram({
      name: "other",
      messages: [],
      init: () => ({}),
      onMessage() {},
      metrics: [{ name, description: "", kind: "counter", value: () => value }],
    });
    return simulate(
      { ...scenario, cluster: { program: "other" }, metrics: [name] },
      { programs: [...programs, other] },
    );
  };
  await expect(run()).rejects.toThrow(problem);
});

test.each<[string, (count: number) => number]>([
  ["n1 starts at 5", () => 5],
  ["n2 starts at 7", (count) => count],
  ["n1 decreased from 1 to 0", (count) => count % 2],
  ["n1 threw SyntaxError", (count) => (count === 0 ? 0 : (JSON.parse("{") as number))],
])("rejects a counter that on %s", async (problem, value) => {
  const program = defineProgram({
    name: "counter",
    messages: [],
    timers: ["tick"],
    init(_, ctx) {
      if (ctx.index === 0) ctx.setTimer("tick", 1_000);
      return { count: 0 };
    },
    onMessage() {},
    onTimer(state, _name, ctx) {
      state.count++;
      ctx.setTimer("tick", 1_000);
    },
    onRestart: () => ({ count: 7 }),
    metrics: [{ name: "mine", description: "", kind: "counter", value: ({ count }) => value(count) }],
  });
  const faults = [{ at: "100ms", crash: "n2", for: "100ms" }];
  await expect(simulate({ ...scenario, faults }, { programs: [program] })).rejects.toMatchObject({
    name: "ProgramError",
    message: expect.stringContaining(`the metric "mine" of the program "counter" on ${problem}`) as string,
  });
});
