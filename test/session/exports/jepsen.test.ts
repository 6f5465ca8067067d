import { describe, expect, it } from "vitest";
import { valuesOf } from "../../../src/base/index.ts";
import { checkLinearizable, models } from "../../../src/checkers/index.ts";
import { readHistory, toOperations, writeJsonLines, type LocatedEntry } from "../../../src/history/index.ts";
import { checkHistory } from "../../../src/checkers/report/index.ts";
import { createRun, parseScenario } from "../../../src/scenario/index.ts";
import { type ExportInput } from "../../../src/session/exports/index.ts";
import { exportText, createExportInput, smallScenario } from "./export-input.ts";

const transactionsScenario = `lightcone: 2
title: Transactions
cluster: { nodes: 2, program: transactional }
workload: { kind: transactions, clients: 3, thinkTime: 5ms, keys: 3 }
run: { until: 1s }
`;

const twoStores = `lightcone: 2
title: Two stores and a service
services: { store: { program: raft }, cache: { program: single-node, nodes: 1 }, web: { program: service } }
clients:
  shop: { calls: store, rate: 40/s }
  reader: { calls: cache, rate: 40/s }
  visitor: { calls: web, rate: 40/s }
run: { until: 2s }
checks: [linearizable]
`;

function readBack(facts: ExportInput): LocatedEntry[] {
  const read = readHistory(exportText("jepsen", facts), "run.edn");
  if (!read.ok) throw new Error(read.error.map(({ problem }) => problem).join());
  return read.value;
}

function verdictOf(entries: readonly LocatedEntry[]): string {
  return checkLinearizable(toOperations(entries), models["cas-register"]!).verdict;
}

describe("the Jepsen export", () => {
  it("round-trips the run's history, except for nemesis entries", () => {
    const facts = createExportInput();
    const own = valuesOf(facts.cluster.history).map(
      ({ event: _event, spent: _spent, node: _node, ...entry }) => entry,
    );
    const read = readBack(facts).map(({ line: _line, column: _column, ...entry }) => entry);
    expect(read).toEqual(own);
  });

  it("writes transactions in Elle's format and round-trips them", () => {
    const facts = createExportInput("1", transactionsScenario);
    expect(exportText("jepsen", facts)).toMatch(/:f :txn, :value \[\[:(append|r) "[xyz]" /);
    const own = valuesOf(facts.cluster.history).map(({ event: _event, node: _node, ...entry }) => entry);
    const read = readBack(facts).map(({ line: _line, column: _column, ...entry }) => entry);
    expect(own.length).toBeGreaterThan(100);
    expect(read).toEqual(own);
    const lines = readHistory(writeJsonLines(own), "run.jsonl");
    if (!lines.ok) throw new Error(lines.error.map(({ problem }) => problem).join());
    expect(lines.value.map(({ line: _line, column: _column, ...entry }) => entry)).toEqual(own);
  });

  it.each([
    ["valid", smallScenario],
    ["invalid", smallScenario.replace("program: raft", "program: raft, options: { reads: local }")],
  ])("gets the same verdict from the checker as the run: %s", (verdict, text) => {
    const stale = text.replace("keys: 2", "keys: 1, target: random");
    const parsed = parseScenario(stale, "small.yaml");
    if (!parsed.ok) throw new Error(parsed.error[0]!.problem);
    const run = createRun(parsed.value, { seed: "7" });
    run.advance();
    expect(run.result().checks[0]).toMatchObject({ name: "linearizable", verdict });
    expect(verdictOf(readBack(createExportInput("7", stale)))).toBe(verdict);
  });

  it("prefixes keys with their store and omits stateless services in a multi-system run", () => {
    const entries = readBack(createExportInput("1", twoStores));
    expect(new Set(entries.map(({ key }) => key))).toEqual(new Set(["store/x", "cache/x"]));
    expect(verdictOf(entries)).toBe("valid");
  });

  it.each([
    ["", "valid"],
    ["{ at: 0.5s, partition: [[d1], [v1]], for: 6s }", "invalid"],
  ])(
    "repeats the updates that an outbox forwards under the receiving store's keys, with faults [%s]",
    (faults, verdict) => {
      const text = `lightcone: 2
title: An outbox
services: { d: { program: single-node, nodes: 1, options: { cdc: v } }, v: { program: single-node, nodes: 1 } }
clients:
  w: { calls: d, script: [{ at: 1s, client: w1, write: [x, 1] }] }
  r: { calls: v, script: [{ at: 5s, client: r1, read: x }] }
faults: [${faults}]
run: { until: 10s }
`;
      const entries = readBack(createExportInput("1", text));
      expect(toOperations(entries).map(({ f, key }) => `${f} ${key}`)).toEqual([
        "write d/x",
        "write v/x",
        "read v/x",
      ]);
      expect(verdictOf(entries)).toBe(verdict);
    },
  );

  it("keeps the keys of two transactional stores apart", () => {
    const text = `lightcone: 2
title: Two transactional stores
services: { a: { program: transactional, nodes: 1 }, b: { program: transactional, nodes: 1 } }
clients:
  p: { calls: a, kind: transactions, rate: 20/s }
  q: { calls: b, kind: transactions, rate: 20/s }
run: { until: 1s }
`;
    // A single node that serializes its transactions is strictly serializable.
    expect(checkHistory(exportText("jepsen", createExportInput("1", text))).verdict).toBe("valid");
  });

  it("has no operations if no system stores data", () => {
    const text = `lightcone: 2
title: A service
services: { web: { program: service } }
clients: { visitor: { calls: web, rate: 40/s } }
run: { until: 1s }
`;
    expect(exportText("jepsen", createExportInput("1", text))).not.toContain(":invoke");
  });

  it("starts with single-line comments for any title and seed", () => {
    const facts = createExportInput("7", smallScenario.replace("A small cluster", '"Two\\nlines"'));
    expect(facts.scenario.title).toBe("Two\nlines");
    expect(
      exportText("jepsen", { ...facts, seed: "a\n{:b 1}" })
        .split("\n")
        .slice(0, 3),
    ).toEqual([
      expect.stringMatching(/^; Two lines; seed a \{:b 1\}; /),
      expect.stringMatching(/^; lightcone\.run=/),
      expect.stringMatching(/^\{:/),
    ]);
  });

  it("has two nemesis entries per fault, in time order", () => {
    const lines = exportText("jepsen", createExportInput()).split("\n");
    const times = lines.flatMap((line) => /:time (\d+)\}/.exec(line)?.[1] ?? []).map(Number);
    expect(times).toEqual(times.toSorted((a, b) => a - b));
    const nemesis = lines.filter((line) => line.startsWith("{:process :nemesis, :type :info, :f :crash, "));
    expect(nemesis).toHaveLength(2);
    expect(nemesis[0]).toContain(':value "crash n1 for 300ms", :time 1000000000}');
  });
});
