import { describe, expect, it } from "vitest";
import { isDeepEqual, valuesOf } from "../../../src/base/index.ts";
import { createRun, warningsOf } from "../../../src/scenario/index.ts";
import { disturbancesOf } from "../../../src/scenario/metrics/recovery/disturbances.ts";
import { evaluate, open, resultOf } from "../open.ts";

const SOURCE = `lightcone: 2
title: T
cluster: { program: raft, nodes: 3 }
workload: { clients: 1, rate: 10/s }
faults:
FAULTS
run: { until: 3s }
metrics: [skipped-faults, skipped-faults from 2s]
`;

function missed(...faults: string[]): (string | number)[][] {
  const result = resultOf(open(SOURCE.replace("FAULTS", faults.map((one) => `  - ${one}`).join("\n"))));
  return result.skippedFaults.map(({ line, text, why, count }) => [line, text, why, count]);
}

it.each([
  ["{ at: 1ms, crash: leader, for: 3s }", "crash leader for 3s", "there is no leader"],
  ["{ at: 1ms, isolate: leader }", "isolate leader", "there is no leader"],
  ["{ at: 1ms, partition: [[leader], [rest]] }", "partition leader | rest", "there is no leader"],
  ["{ at: 1ms, cut: [leader, n2] }", "cut leader to n2", "there is no leader"],
  ["{ at: 2s, restart: n1 }", "restart n1", "n1 is up"],
  ["{ at: 2s, resume: n1 }", "resume n1", "n1 is up"],
  [
    "{ at: 1s, drop-message: [n1, n2], sent: 1us }",
    "drop-message n1 to n2 sent at 1us",
    "no such message is in flight",
  ],
])("%s has no effect", (fault, text, why) => {
  expect(missed(fault)).toEqual([[6, text, why, 1]]);
});

it("reports a fault on a crashed node with its line number", () => {
  const down = "{ at: 1s, crash: n2 }";
  expect(missed(down, "{ at: 2s, pause: n2 }")).toEqual([[7, "pause n2", "n2 is down", 1]]);
  expect(missed(down, "{ at: 2s, admin: n2, command: transfer-leadership }")).toEqual([
    [7, "admin n2 transfer-leadership", "n2 is down", 1],
  ]);
});

it("explains that a link fault on `all` does not reach clients", () => {
  const scenario = (link: string) =>
    open(
      `lightcone: 2\ntitle: T\nservices: { s: {} }\nclients: { p: { calls: s, rate: 10/s } }\nfaults: [{ at: 1s, packet-loss: ${link}, probability: 15% }]\nmetrics: [recovered]\nrun: { until: 2s }`,
    );
  const hint: unknown = expect.stringContaining("`all` does not include clients");
  expect(warningsOf(scenario("all"))).toContainEqual(hint);
  expect(resultOf(scenario("all"))).toMatchObject({
    skippedFaults: [{ why: hint }],
    whyUnknown: { recovered: "no fault or load change took effect" },
  });
  expect(resultOf(scenario("[p, all]")).skippedFaults).toEqual([]);
});

it("reports a heal that finds only a crashed node", () => {
  expect(missed("{ at: 1s, crash: leader }", "{ at: 2s, heal: all }")).toEqual([
    [7, "heal all", expect.stringContaining("nothing to heal"), 1],
  ]);
});

it("reports a second crash only if it does not prolong the outage", () => {
  expect(missed("{ at: 1s, crash: n1 }", "{ at: 2s, crash: n1 }")).toEqual([
    [7, "crash n1", "the node was already down, but a longer run may differ", 1],
  ]);
  expect(missed("{ at: 1s, crash: n1, for: 1500ms }", "{ at: 2s, crash: n1 }")).toEqual([]);
});

it.each([
  ["", "no message crossed these links, but a longer run may differ"],
  [", for: 500ms", "no message crossed these links"],
])("limits the claim to the run only if the fault outlasts it: partition%s", (end, why) => {
  const text = `lightcone: 2
title: T
services: { s: {}, a: {} }
clients: { p: { calls: s, rate: 10/s }, q: { calls: a, rate: 10/s } }
faults: [{ at: 1s, partition: [[s], [a]]${end} }]
run: { until: 2s }`;
  expect(resultOf(open(text)).skippedFaults).toMatchObject([{ why }]);
});

it("reports a fault whose sampled time is after the end of the run", () => {
  for (const repeat of ["", ", every: 1s"])
    expect(missed(`{ at: 2s + exponential(1000h), crash: n1${repeat} }`)).toEqual([
      [6, "crash n1", "the sampled time is after the end of the run", 1],
    ]);
});

it("reports a link fault that another one made redundant", () => {
  expect(missed("{ at: 1s, isolate: n1 }", "{ at: 2s, isolate: n1 }")).toEqual([
    [7, "isolate n1", expect.stringContaining("another fault blocked them"), 1],
  ]);
});

it("lists a repeated fault once, but counts every occurrence in the metric", () => {
  const source = SOURCE.replace("FAULTS", "  - { at: 1s, every: 500ms, restart: n1 }");
  const { skippedFaults, metrics } = resultOf(open(source));
  expect(skippedFaults).toMatchObject([{ timeUs: 1_000_000, count: 4 }]);
  expect(metrics).toEqual({ "skipped-faults": 4, "skipped-faults from 2s": 2 });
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
  const [plain, stepped] = ["disabled: true", "disabled: false"].map((muted) => {
    const run = createRun(
      open(source.replace("FAULTS", `  - { at: 2100ms, clock-step: [n1, n2], by: 1h, ${muted} }`)),
    );
    run.advance();
    // The fault shifts the numbers of later events.
    const history = valuesOf(run.cluster.history).map((entry) => ({ ...entry, event: 0 }));
    return { history, missed: evaluate(run).skippedFaults };
  });
  expect(stepped!.missed).toHaveLength(count);
  expect(isDeepEqual(stepped!.history, plain!.history)).toBe(count === 1);
});

it.each([
  ["maxOperations: 2", 1],
  ["until: 1s", 1],
  ["maxOperations: 100", 0],
])("reports a load on clients with %s only if they have finished", (limit, count) => {
  const source = SOURCE.replace("10/s", `10/s, ${limit}`);
  const [plain, loaded] = ["  []", "  - { at: 2s, load: c1, to: 100/s }"].map((faults) =>
    resultOf(open(source.replace("FAULTS", faults))),
  );
  expect(loaded!.skippedFaults).toHaveLength(count);
  expect(isDeepEqual(loaded!.operations, plain!.operations)).toBe(count === 1);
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
  ["packet-loss: all, probability: 50%", null],
  ["disk-stall: s1", 1],
])("has a recovery verdict only if the ineffective fault could be injected: %s", (fault, comesBack) => {
  const { metrics, skippedFaults, recovery } = resultOf(
    open(
      `lightcone: 2\ntitle: T\nservices: { s: {} }\nclients: { p: { calls: s, rate: 10/s } }\nfaults: [{ at: 5s, ${fault}, for: 1s }]\nmetrics: [recovered]\nrun: { until: 12s }`,
    ),
  );
  expect(skippedFaults).toHaveLength(1);
  expect([metrics["recovered"], recovery !== undefined]).toEqual([comesBack, comesBack !== null]);
});

describe("faults on a node that is down or paused", () => {
  const scenario = (faults: string[]) =>
    open(`lightcone: 2
title: T
services:
  b: { program: load-balancer, calls: s, policy: { timeout: 200ms }, healthCheck: {} }
  s: { serviceTime: 10ms, concurrency: 4, replicas: 2 }
clients:
  c: { calls: b, rate: 10/s, policy: { timeout: 1s } }
  d: { calls: b, rate: 5/s, policy: { timeout: 1s } }
faults: [${faults.map((one) => `{ ${one} }`).join(", ")}]
run: { until: 60s }
metrics: [recovery-time, recovered]`);
  const run = (faults: string[]) => resultOf(scenario(faults));
  const CRASH = "at: 10s, crash: s1";
  const change = (at: string, nodes: string, work = "1s") =>
    `at: ${at}, reconfigure: ${nodes}, to: { serviceTime: ${work} }`;

  // The oracle is the same run without the faults in question.
  it.each([
    ["a change of a crashed node", [CRASH], [change("58s", "s1")]],
    ["a change of a paused node", ["at: 10s, pause: s1"], [change("58s", "s1")]],
    ["a change of a crashed group", ["at: 10s, crash: [s1, s2]"], [change("58s", "[s1, s2]")]],
    [
      "a change that is new only to the crashed node",
      [CRASH, change("12s", "s2", "9ms")],
      [change("58s", "[s1, s2]", "9ms")],
    ],
    ["a change and its reversal", [CRASH], [change("50s", "s1"), change("58s", "s1", "10ms")]],
    ["the reversal of an applied change", [change("9s", "s1", "9ms"), CRASH], [change("58s", "s1", "10ms")]],
    [
      "a change that is replaced before the restart",
      [`${CRASH}, for: 20s`, change("20s", "s1", "9ms")],
      [change("15s", "s1")],
    ],
    ["a load on a paused client", ["at: 10s, pause: d1"], ["at: 58s, load: d1, to: 900/s"]],
    [
      "a load that ends during a pause",
      ["at: 10s, pause: d1, for: 20s"],
      ["at: 15s, load: d1, to: 900/s, for: 5s"],
    ],
    ["a clock step", [CRASH], ["at: 58s, clock-step: s1, by: 1h"]],
    [
      "a drift and its inverse",
      [CRASH],
      ["at: 50s, clock-drift: s1, by: 10%", "at: 58s, clock-drift: s1, by: 0%"],
    ],
    [
      "a slowdown and its inverse",
      [CRASH],
      ["at: 50s, slow-node: s1, factor: 2", "at: 58s, slow-node: s1, factor: 0.5"],
    ],
    [
      "a stalled and slow disk",
      [CRASH],
      ["at: 50s, disk-stall: s1, for: 8s", "at: 58s, disk-slow: s1, add: 1s"],
    ],
    [
      "overlapping disk losses",
      [CRASH],
      ["at: 50s, disk-lose-writes: s1, for: 8s", "at: 55s, disk-lose-writes: s1"],
    ],
  ])("reports %s without changing the verdict", (_, effective, unapplied) => {
    const [plain, result] = [run(effective), run([...effective, ...unapplied])];
    expect(plain.skippedFaults).toEqual([]);
    expect(result.skippedFaults).toHaveLength(unapplied.length);
    expect(result.metrics).toEqual(plain.metrics);
    expect(result.recovery?.kind).toBe(plain.recovery!.kind);
  });

  it("counts a reconfiguration of a group only on the nodes that apply it", () => {
    const [plain, result] = ["s2", "[s1, s2]"].map((nodes) =>
      run([CRASH, change("20s", nodes), change("25s", "s2", "10ms")]),
    );
    expect(result!.skippedFaults).toEqual([]);
    expect(result!.recovery).toEqual(plain!.recovery);
  });

  it.each([
    ["crash: [s1, s2]", change("15s", "[s1, s2]")],
    ["pause: [s1, s2]", change("15s", "[s1, s2]")],
    ["pause: d1", "at: 15s, load: d1, to: 20/s"],
  ])("counts a fault that applies after %s ends", (outage, fault) => {
    const applied = createRun(scenario([`at: 10s, ${outage}, for: 10s`, fault]));
    applied.advance();
    expect(evaluate(applied).skippedFaults).toEqual([]);
    expect(disturbancesOf(applied.cluster, 60_000_000).at(-1)).toMatchObject({
      fromUs: 15_000_000,
      isLasting: true,
      hadEffect: true,
    });
  });

  it("finds that no fault had an effect if a reconfigured spare never starts", () => {
    const { skippedFaults, recovery } = resultOf(
      open(`lightcone: 2
title: T
services: { s: { serviceTime: 10ms, replicas: 2, initiallyDown: [s2] } }
clients: { c: { calls: s, rate: 50/s, target: s1 } }
faults: [{ ${change("20s", "s2")} }]
run: { until: 60s }`),
    );
    expect(skippedFaults).toHaveLength(1);
    expect(recovery).toMatchObject({ kind: "recovered", isWithoutEffect: true });
  });
});

it("reports a load at the clients' own rate, unless it ends another load", () => {
  const same = "{ at: 2s, load: c1, to: 10/s }";
  const [entry] = missed(same);
  expect(entry?.slice(2)).toEqual(["these clients already have this `rate`", 1]);
  expect(resultOf(open(SOURCE.replace("FAULTS", `  - ${same}`))).metrics["skipped-faults"]).toBe(1);
  expect(missed("{ at: 1s, load: c1, to: 30/s }", same)).toEqual([]);
});

it.each([
  "{ at: 2s + exponential(1000h), crash: n1 }",
  "{ at: 2s + exponential(1000h), every: 1s, crash: n1 }",
  "{ at: 1s..2s, every: 100ms, until: 1001ms, crash: n1 }",
])("counts a fault whose sampled time is too late: %s", (fault) => {
  const { metrics, skippedFaults } = resultOf(open(SOURCE.replace("FAULTS", `  - ${fault}`)));
  expect(skippedFaults).toHaveLength(1);
  expect(metrics["skipped-faults"]).toBe(1);
});

it.each([
  ["nothing", "", ["pause c1 for 2s"]],
  ["a load", ", { at: 13s, load: c, to: 100/s }", []],
  ["an operation", ", { at: 13s, operation: c1, do: { read: x } }", ["operation c1 read x"]],
])("reports the pause of an idle client according to whether it delays %s", (_, other, expected) => {
  const { skippedFaults } = resultOf(
    open(`lightcone: 2
title: T
services: { s: { concurrency: 4, serviceTime: 10ms } }
clients: { c: { calls: s, rate: 0.1/s, arrivals: constant } }
faults: [{ at: 12s, pause: c1, for: 2s }${other}]
run: { until: 16s }`),
  );
  expect(skippedFaults.map(({ text }) => text)).toEqual(expected);
});

it("attributes equal faults at the same time to their own entries", () => {
  const counts = (...faults: string[]) => missed(...faults).map(([line, , , count]) => [line, count]);
  expect(counts("{ at: 1ms, crash: leader }", "{ at: 1ms, crash: leader, disabled: true }")).toEqual([
    [6, 1],
  ]);
  expect(counts("{ at: 1s, crash: n1 }", "{ at: 1s, crash: n1 }")).toEqual([[7, 1]]);
  expect(counts("{ at: 1s, every: 1s, resume: n1 }", "{ at: 2s, resume: n1 }")).toEqual([
    [6, 2],
    [7, 1],
  ]);
});

it.each(["packet-loss: [c1, [n1, n2, n3]], probability: 50%", "slow-link: [c1, [n1, n2, n3]], add: 100ms"])(
  "reports a link fault only if a partition hides it throughout: %s",
  (fault) => {
    const lines = (duration: string) =>
      missed(
        "{ at: 1s, partition: [[c1], [n1], [n2], [n3]], for: 1s }",
        `{ at: 1200ms, ${fault}, for: ${duration} }`,
      ).map(([line]) => line);
    expect(lines("500ms")).toEqual([7]);
    expect(lines("1500ms")).toEqual([]);
  },
);

it.each(
  ["fifo: true", "connections: {}"].flatMap((network) =>
    ["packet-loss", "duplicate", "reorder", "slow-link"].map((kind) => [kind, network]),
  ),
)("reports that %s inside a cut has no effect with %s", (kind, network) => {
  const fault = `${kind}: [c1, s1], ${kind === "slow-link" ? "add: 10s" : "probability: 50%"}`;
  const [withFault, without] = [false, true].map((muted) =>
    resultOf(
      open(`lightcone: 2
title: T
services: { s: { concurrency: 10, serviceTime: 10ms } }
clients: { c: { calls: s, rate: 20/s, policy: { timeout: 100s } } }
network: { latency: 1ms, ${network} }
faults: [{ at: 10s, cut: [c1, s1], for: 2s }, { at: 10.5s, ${fault}, for: 1s, disabled: ${muted} }]
run: { until: 30s }
metrics: [latency mean]`),
    ),
  );
  expect(withFault!.skippedFaults.map(({ why }) => why)).toEqual([
    expect.stringContaining("another fault blocked them"),
  ]);
  expect(withFault!.metrics["latency mean"]).toBe(without!.metrics["latency mean"]);
});

it.each([
  ["pause: n1", "pause: n1"],
  ["cut: [c1, [n1, n2, n3]]", "cut: [c1, [n1, n2, n3]]"],
  ["isolate: n1", "cut: [[n1, n2], [n1, n2]]"],
  ["packet-loss: [c1, [n1, n2, n3]], probability: 100%", "slow-link: [c1, [n1, n2, n3]], add: 10ms"],
])("reports a fault only if an earlier one has its effect throughout: %s, then %s", (first, second) => {
  const lines = (duration: string) =>
    missed(`{ at: 100ms, ${first}, for: 1900ms }`, `{ at: 500ms, ${second}, for: ${duration} }`).map(
      ([line]) => line,
    );
  expect(lines("1s")).toEqual([7]);
  expect(lines("2400ms")).toEqual([]);
});

describe("two outages that overlap", () => {
  const OUTAGES = ["cut: [c1, s1]", "packet-loss: [c1, s1], probability: 100%", "pause: s1", "crash: s1"];
  const SPANS = ["at: 5s, for: 3s", "at: 6s, for: 2s", "at: 5010ms, for: 1s"];

  function simulate(faults: readonly string[]) {
    const run = createRun(
      open(`lightcone: 2
title: T
services: { s: { concurrency: 100, serviceTime: 10ms } }
clients: { c: { calls: s, rate: 50/s, arrivals: constant, policy: { timeout: 1s } } }
network: { latency: 100ms }
faults: [${faults.join(", ")}]
run: { until: 20s }`),
    );
    run.advance();
    const history = valuesOf(run.cluster.history).map(({ timeUs, type }) => `${timeUs} ${type}`);
    return { ...run.result(), history };
  }

  it.each(OUTAGES.flatMap((first) => OUTAGES.map((second) => [first, second])))(
    "are one outage, and a fault without an effect can be removed: %s, then %s",
    (first, second) => {
      for (const span of SPANS) {
        const faults = [`{ at: 5s, for: 3s, ${first} }`, `{ ${span}, ${second} }`];
        const { skippedFaults, recovery, history } = simulate(faults);
        // A crash ends a pause.
        const isCutShort = first === "pause: s1" && second === "crash: s1" && span === SPANS[2];
        expect(recovery).toMatchObject({ kind: "recovered", faultEndUs: isCutShort ? 6_010_000 : 8e6 });
        expect(recovery).not.toHaveProperty("isWithoutEffect");
        if (first === second) expect(skippedFaults).toHaveLength(1);
        if (skippedFaults.length === 0) continue;
        const kept = first === second || !skippedFaults[0]!.text.startsWith(first.split(":")[0]!) ? 0 : 1;
        expect(history).toEqual(simulate([faults[kept]!]).history);
      }
    },
  );
});
