import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { createRun, type Run } from "../../../src/scenario/index.ts";
import { evaluate, open } from "../../scenario/open.ts";
import { scaledRuns } from "../../thorough.ts";
import { contentsOf } from "../store-cluster.ts";
import { operationsOf, readsOf, scriptOf, type ScriptedTransaction } from "../transaction-scripts.ts";

/** Runs three nodes with 1 ms network latency and 10 ms per micro-operation. */
function runOf(options: object, workload: object, more: object = {}): Run {
  const document = {
    lightcone: 2,
    title: "T",
    cluster: {
      nodes: 3,
      program: "certification",
      options: { operationTime: "10ms", suspectTimeout: "200ms", ...options },
    },
    network: { latency: "1ms" },
    workload: { kind: "transactions", clients: 3, ...workload },
    run: { until: "3s" },
    checks: ["certification/*"],
    ...more,
  };
  const run = createRun(open(JSON.stringify(document)));
  run.advance();
  return run;
}

/** Returns the reads or the error of each transaction. The client c1 calls n1, and so on. */
function outcomesOf(
  options: object,
  transactions: readonly ScriptedTransaction[],
  more?: object,
  c2 = "n2",
): unknown[] {
  const overrides = { c1: { target: "n1" }, c2: { target: c2 }, c3: { target: "n3" } };
  const workload = {
    style: "rw-register",
    overrides,
    policy: { timeout: "1s" },
    script: scriptOf(transactions),
  };
  return operationsOf(runOf(options, workload, more)).map(readsOf);
}

describe("two concurrent updates of a key", () => {
  // c2 commits at about 125 ms, after c1 has read x and before it writes x at 140 ms.
  const readThenWrite: ScriptedTransaction[] = [
    [100, "c1", ["r", "x"], ["r", "y"], ["r", "z"], ["w", "x", 1]],
    [101, "c2", ["r", "x"], ["w", "x", 2]],
    [500, "c3", ["r", "x"]],
  ];

  it("let the first committer win", () => {
    expect(outcomesOf({}, readThenWrite)).toEqual(["aborted", [null], [2]]);
  });

  it("lose an update without `firstCommitterWins`", () => {
    expect(outcomesOf({ firstCommitterWins: false }, readThenWrite)).toEqual([
      [null, null, null],
      [null],
      [1],
    ]);
  });

  it("conflict even without `firstCommitterWins` if they run on one node", () => {
    expect(outcomesOf({ firstCommitterWins: false }, readThenWrite, {}, "n1")).toEqual([
      "aborted",
      [null],
      [2],
    ]);
  });

  it("conflict even without `firstCommitterWins` if the loser has already written the key", () => {
    const writeFirst = readThenWrite.with(0, [100, "c1", ["w", "x", 1], ["r", "y"], ["r", "z"], ["r", "z"]]);
    expect(outcomesOf({ firstCommitterWins: false }, writeFirst)).toEqual(["aborted", [null], [2]]);
  });
});

it("allows write skew, because reads are not certified", () => {
  const transactions: ScriptedTransaction[] = [
    [100, "c1", ["r", "x"], ["w", "y", 1]],
    [101, "c2", ["r", "y"], ["w", "x", 2]],
  ];
  expect(outcomesOf({}, transactions)).toEqual([[null], [null]]);
});

it("commits only on the side of a partition that has a majority", () => {
  const transactions: ScriptedTransaction[] = [
    [200, "c1", ["w", "x", 1]],
    [201, "c2", ["w", "y", 2]],
    [1_500, "c3", ["r", "x"], ["r", "y"]],
  ];
  const faults = [{ at: "100ms", partition: [["n1"], ["n2", "n3"]] }];
  expect(outcomesOf({}, transactions, { faults })).toEqual(["timeout", [], [null, 2]]);
});

it("provides snapshot isolation and converges despite faults, retries and duplicates", async () => {
  const trouble = fc.record({
    seed: fc.nat(1_000),
    network: fc.record({
      latency: fc.constantFrom("1ms", "lognormal(5ms, 0.6)"),
      loss: fc.constantFrom(0, 0.05),
      duplicate: fc.constantFrom(0, 0.1),
    }),
    nemesis: fc.constant({
      kinds: ["crash", "pause", "partition"],
      every: "exponential(300ms)",
      quietPeriod: "3s",
    }),
  });
  const workload = {
    style: "list-append",
    clients: 5,
    thinkTime: "exponential(3ms)",
    keys: 3,
    target: "random",
    policy: { preset: "failover", timeout: "60ms", deadline: "600ms" },
    until: "2s",
  };
  await fc.assert(
    fc.property(trouble, (more) => {
      const checks = ["snapshot-isolation", "certification/*"];
      const run = runOf({ operationTime: "exponential(2ms)" }, workload, {
        ...more,
        checks,
        run: { until: "5s" },
      });
      expect(evaluate(run).checks.map(({ verdict }) => verdict)).toEqual(["valid", "valid", "valid"]);
      const [first, ...others] = contentsOf(run.cluster).values();
      expect(others).toEqual([first, first]);
    }),
    { numRuns: scaledRuns(100) },
  );
});
