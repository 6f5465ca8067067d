import { describe, expect, it } from "vitest";
import { open, resultOf } from "../open.ts";

const run = (text: string, metrics: readonly string[], checks = "") =>
  resultOf(
    open(
      `lightcone: 2\ntitle: T\n${text}\nchecks: [${checks}]\nmetrics: [${metrics.join(", ")}]\nrun: { until: 1s }`,
    ),
  );

const store = (program: string, kind: string, options = ""): string =>
  `cluster: { program: ${program}, options: { ${options} } }\nworkload: { kind: ${kind}, rate: 50/s }`;

const READS = ["stale-reads", "fresh-reads", "staleness max", "resurrected-keys"];

it.each<[name: string, scenario: string, metrics: string[]]>([
  ["Spanner's transactions", store("spanner", "transactions"), ["lost-updates", "max-term", ...READS]],
  ["local transactions", store("transactional", "transactions"), ["lost-updates", ...READS]],
  ["counters", store("multi-leader", "counter", "crdt: g-counter"), ["discarded-writes", ...READS]],
  ["sets", store("multi-leader", "set", "crdt: or-set"), ["discarded-writes", ...READS]],
  ["last arrival wins", store("causal", "key-value", "conflicts: arrival"), ["discarded-writes", "max-term"]],
  ["siblings", store("quorum", "key-value", "versions: vector, conflicts: siblings"), ["discarded-writes"]],
  [
    "a cache without a store",
    "services: { s: { program: cache, calls: b }, b: {} }\nclients: { p: { calls: s, rate: 50/s, mix: { read: 1, write: 1 } } }",
    ["discarded-writes", "lost-updates", "max-term", ...READS],
  ],
])("gives no value for metrics that do not apply to %s", (_, scenario, metrics) => {
  expect(run(scenario, metrics).metrics).toEqual(Object.fromEntries(metrics.map((name) => [name, null])));
});

describe("writes that a service need not forward", () => {
  const LOSSES = ["lost-updates", "discarded-writes", "updates-undelivered"];
  const all = (value: number | null) => Object.fromEntries(LOSSES.map((name) => [name, value]));
  const behind = (calls: string, clients = "", program = "single-node"): string => `
services: { s: { calls: ${calls} }, db: { program: ${program}, nodes: 1 }${calls.includes("copy") ? ", copy: { program: single-node, nodes: 1 }" : ""} }
clients: { p: { calls: s, rate: 50/s, until: 400ms, keys: 20, mix: { read: 1, write: 1 } }, ${clients} }`;

  it.each(["{ to: db, only: reads }", "{ to: db, probability: 30% }"])("are not checked with %s", (calls) => {
    const { metrics, checks } = run(behind(calls), LOSSES, "at-least-once");
    expect(metrics).toEqual(all(null));
    expect(checks.map(({ verdict }) => verdict)).toEqual(["unknown"]);
  });

  it("are not counted as lost in a store that receives only reads", () => {
    const scenario = behind("[db, { to: copy, only: reads }]");
    const { metrics, checks } = run(scenario, LOSSES, "at-least-once");
    expect(metrics).toEqual(all(0));
    expect(checks.map(({ verdict }) => verdict)).toEqual(["valid"]);
    const down = run(`${scenario}\nfaults: [{ at: 900ms, crash: db }]`, ["lost-updates"]);
    expect(down.metrics).toEqual({ "lost-updates": null });
  });

  it("do not hide or inflate the losses of other clients", () => {
    const direct = "q: { calls: db, script: [{ at: 500ms, client: q1, write: [x, 1] }] }";
    const scenario = behind("{ to: db, probability: 30% }", direct, "redis");
    const lost = (faults: string) =>
      run(`${scenario}\nfaults: ${faults}`, ["updates-undelivered"]).metrics["updates-undelivered"];
    expect(lost("[]")).toBe(0);
    // Redis restarts empty.
    expect(lost("[{ at: 700ms, crash: db, for: 50ms }]")).toBe(1);
  });
});
