import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { Cluster, type Program } from "../../src/runtime/index.ts";
import type { TraceLevel } from "../../src/kernel/index.ts";
import { compile, ENGINE } from "../../src/scenario/index.ts";
import { open } from "../scenario/open.ts";

const USUAL = {
  state: "count",
  message: "round",
  value: "a",
  kind: "Tick",
  timers: ["tick"],
  step: 1,
  delayUs: 1_000,
};
const spec = compile(
  open("lightcone: 2\ntitle: t\ncluster: { nodes: 2, program: ping }\nrun: { until: 50ms }"),
  "1",
);

/**
 * Runs two nodes that exchange and record a counter. `changes` overrides the names and parameters that the program
 * uses.
 */
function run(changes: Partial<typeof USUAL> = {}, level: TraceLevel = "off"): Cluster {
  const names = { ...USUAL, ...changes };
  const program: Program<Record<string, number>> = {
    name: "counter",
    messages: { [names.kind]: { family: "other" } },
    timers: names.timers,
    init(_options, ctx) {
      ctx.setTimer(names.timers.at(-1)!, names.delayUs);
      return { [names.state]: 0 };
    },
    onTimer(state, name, ctx) {
      state[names.state]! += names.step;
      ctx.send(ctx.peers[0]!, { kind: names.kind, [names.message]: state[names.state] });
      ctx.setTimer(name, names.delayUs);
    },
    onMessage(_state, _from, message, ctx) {
      const count = Reflect.get(message, names.message) as number;
      ctx.record({ type: "invoke", process: ctx.self, f: "write", value: [{ [names.value]: count, m: 0 }] });
    },
    onRestart: () => ({}),
    display: { describe: () => ({ rows: [] }) },
  };
  const cluster = Cluster.create(
    { ...spec, nodes: spec.nodes.map((node) => ({ ...node, program })) },
    "1",
    level,
  );
  cluster.run(Infinity);
  return cluster;
}

it.each([
  ["a state field", { state: "total" }],
  ["a message field", { message: "epoch" }],
  ["a field of a history value", { value: "z" }],
  ["a message", { kind: "Tock" }],
  ["a timer, and declaring another", { timers: ["unused", "tock"] }],
])("keeps the fingerprint after renaming %s", (_what, changes) => {
  expect(run(changes).fingerprint()).toBe(run().fingerprint());
});

it("keeps the fingerprint at every trace level", () => {
  expect([run({}, "summary").fingerprint(), run({}, "full").fingerprint()]).toEqual([
    run().fingerprint(),
    run().fingerprint(),
  ]);
});

it("changes the fingerprint if event times or history values change", () => {
  expect(
    new Set([run(), run({ delayUs: 1_001 }), run({ step: 2 })].map((one) => one.fingerprint())).size,
  ).toBe(3);
});

it("includes field names in the state hash", () => {
  expect(run({ state: "total" }).stateHash()).not.toBe(run().stateHash());
});

it("uses the package version as the engine version", () => {
  const { version } = JSON.parse(readFileSync("package.json", "utf8")) as { version: string };
  expect(ENGINE).toBe(`lightcone/${version}`);
});
