import { expect, it } from "vitest";
import { isSame, valuesOf } from "../../src/base/index.ts";
import { createRun, warningsOf } from "../../src/scenario/index.ts";
import { open, resultOf } from "./open.ts";

const SOURCE = `lightcone: 1
title: T
cluster: { program: raft, nodes: 3 }
workload: { clients: 1, rate: 10/s }
faults:
FAULTS
run: { until: 3s }
metrics: [missed-faults, missed-faults from 2s]
`;

function missed(...faults: string[]): (string | number)[][] {
  const result = resultOf(open(SOURCE.replace("FAULTS", faults.map((one) => `  - ${one}`).join("\n"))));
  return result.missedFaults.map(({ line, text, why, count }) => [line, text, why, count]);
}

it.each([
  ["{ at: 1ms, crash: leader, for: 3s }", "crash leader for 3s", "nobody leads"],
  ["{ at: 1ms, isolate: leader }", "isolate leader", "nobody leads"],
  ["{ at: 1ms, partition: [[leader], [rest]] }", "partition leader | rest", "nobody leads"],
  ["{ at: 1ms, cut: [leader, n2] }", "cut leader to n2", "nobody leads"],
  ["{ at: 2s, restart: n1 }", "restart n1", "n1 is up"],
  ["{ at: 2s, resume: n1 }", "resume n1", "n1 is up"],
  [
    "{ at: 1s, drop-message: [n1, n2], sent: 1us }",
    "drop-message n1 to n2 sent at 1us",
    "no such message is on its way",
  ],
])("%s has no effect", (fault, text, why) => {
  expect(missed(fault)).toEqual([[6, text, why, 1]]);
});

it("what a node that is down cannot do is told with its line", () => {
  const down = "{ at: 1s, crash: n2 }";
  expect(missed(down, "{ at: 2s, pause: n2 }")).toEqual([[7, "pause n2", "n2 is down", 1]]);
  expect(missed(down, "{ at: 2s, ask: n2, to: transfer-leadership }")).toEqual([
    [7, "ask n2 to transfer-leadership", "n2 is down", 1],
  ]);
});

it("explains that a link fault on `all` does not reach clients", () => {
  const scenario = (link: string) =>
    open(
      `lightcone: 1\ntitle: T\nservices: { s: {} }\nclients: { p: { calls: s, rate: 10/s } }\nfaults: [{ at: 1s, lossy: ${link}, probability: 15% }]\nmetrics: [comes-back]\nrun: { until: 2s }`,
    );
  const hint: unknown = expect.stringContaining("`all` does not include clients");
  expect(warningsOf(scenario("all"))).toContainEqual(hint);
  expect(resultOf(scenario("all"))).toMatchObject({
    missedFaults: [{ why: hint }],
    whyUnknown: { "comes-back": "no fault or load change took effect" },
  });
  expect(resultOf(scenario("[p, all]")).missedFaults).toEqual([]);
});

it("reports a heal that finds only a crashed node", () => {
  expect(missed("{ at: 1s, crash: leader }", "{ at: 2s, heal: all }")).toEqual([
    [7, "heal all", expect.stringContaining("nothing to heal"), 1],
  ]);
});

it("reports a second crash only if it does not prolong the outage", () => {
  expect(missed("{ at: 1s, crash: n1 }", "{ at: 2s, crash: n1 }")).toEqual([
    [7, "crash n1", "the node was already down", 1],
  ]);
  expect(missed("{ at: 1s, crash: n1, for: 1500ms }", "{ at: 2s, crash: n1 }")).toEqual([]);
});

it("reports a fault whose drawn time is after the end of the run", () => {
  for (const repeat of ["", ", every: 1s"])
    expect(missed(`{ at: 2s + exponential(1000h), crash: n1${repeat} }`)).toEqual([
      [6, "crash n1", "the drawn time is after the end of the run", 1],
    ]);
});

it("does not report a link fault that another one made redundant", () => {
  expect(missed("{ at: 1s, isolate: n1 }", "{ at: 2s, isolate: n1 }")).toEqual([]);
});

it("an entry that repeats is listed once, and the metric counts every time", () => {
  const source = SOURCE.replace("FAULTS", "  - { at: 1s, every: 500ms, restart: n1 }");
  const { missedFaults, metrics } = resultOf(open(source));
  expect(missedFaults).toMatchObject([{ timeUs: 1_000_000, count: 4 }]);
  expect(metrics).toEqual({ "missed-faults": 4, "missed-faults from 2s": 2 });
});

it.each([
  ["raft", "", 1],
  ["raft", "checkQuorum: true, preVote: true", 1],
  ["raft", "reads: lease", 0],
  ["primary-backup", "", 1],
  ["primary-backup", "unreachable: skip", 0],
  ["abd", "", 1],
  ["redis", "", 1],
  ["redis", "minReplicas: 2", 0],
  ["multi-leader", "clock: lamport", 1],
  ["multi-leader", "clock: physical", 0],
  ["quorum", "versions: lamport", 1],
])("reports a clock step on %s { %s } only if the history is the same", (program, options, count) => {
  const source = SOURCE.replace("raft,", `${program}, options: { ${options} },`).replace(
    "clients: 1, rate: 10/s",
    "clients: 3, rate: 200/s, keys: 1, mix: { read: 1, write: 1 }",
  );
  const [plain, stepped] = ["muted: true", "muted: false"].map((muted) => {
    const run = createRun(
      open(source.replace("FAULTS", `  - { at: 2100ms, clock-step: [n1, n2], by: 1h, ${muted} }`)),
    );
    run.advance();
    // The fault shifts the numbers of later events.
    const history = valuesOf(run.cluster.history).map((entry) => ({ ...entry, event: 0 }));
    return { history, missed: run.result().missedFaults };
  });
  expect(stepped!.missed).toHaveLength(count);
  expect(isSame(stepped!.history, plain!.history)).toBe(count === 1);
});

it.each([
  ["operations: 2", 1],
  ["until: 1s", 1],
  ["operations: 100", 0],
])("reports a load on clients with %s only if they have finished", (limit, count) => {
  const source = SOURCE.replace("10/s", `10/s, ${limit}`);
  const [plain, loaded] = ["  []", "  - { at: 2s, load: c1, to: 100/s }"].map((faults) =>
    resultOf(open(source.replace("FAULTS", faults))),
  );
  expect(loaded!.missedFaults).toHaveLength(count);
  expect(isSame(loaded!.operations, plain!.operations)).toBe(count === 1);
});

it.each([
  ["pause", "paused"],
  ["crash", "down"],
])("names a %s as a reason why a slowdown had no effect", (fault, status) => {
  expect(missed(`{ at: 1s, ${fault}: n1 }`, "{ at: 2s, slow-node: n1, add: 1ms, for: 500ms }")).toEqual([
    [7, expect.stringContaining("slow-node"), expect.stringContaining(status), 1],
  ]);
});

it.each([
  ["isolate: s1", null],
  ["lossy: all, probability: 50%", null],
  ["disk-stall: s1", 1],
])("has a recovery verdict only if a fault without effect can be injected: %s", (fault, comesBack) => {
  const { metrics, missedFaults, recovery } = resultOf(
    open(
      `lightcone: 1\ntitle: T\nservices: { s: {} }\nclients: { p: { calls: s, rate: 10/s } }\nfaults: [{ at: 5s, ${fault}, for: 1s }]\nmetrics: [comes-back]\nrun: { until: 12s }`,
    ),
  );
  expect(missedFaults).toHaveLength(1);
  expect([metrics["comes-back"], recovery !== undefined]).toEqual([comesBack, comesBack !== null]);
});
