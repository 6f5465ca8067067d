import { describe, expect, it } from "vitest";
import { checkLevels, models, OBJECT_LEVELS, weakerThan } from "../../src/checkers/index.ts";
import { toCanonicalJson } from "../../src/history/index.ts";
import {
  createExperimentWorker,
  findHistory,
  type HistorySearchResult,
} from "../../src/experiments/index.ts";
import { toCausalOrder, shapesOf, type Shape } from "../../src/experiments/find-history/history-shapes.ts";
import { isThorough, sample } from "../thorough.ts";

const find = (holds: string, broken: string, maxOperations = 5): HistorySearchResult =>
  findHistory({ family: "objects", holds, broken }, { maxOperations });

/** Formats the operations in time order, such as `c1 write x 1`. */
function words(found: HistorySearchResult): string[] {
  if (found.kind !== "found") return [found.kind];
  return found.operations.map(
    ({ process, f, key, output }) => `c${process + 1} ${f} ${key!} ${toCanonicalJson(output)}`,
  );
}

describe("the smallest history that satisfies one model and violates another", () => {
  it("is a stale read for sequential but not linearizable", () => {
    expect(words(find("sequential", "linearizable"))).toEqual(["c1 write x 1", "c2 read x null"]);
  });

  it("is a process that misses its own write for monotonic reads but not read-your-writes", () => {
    expect(words(find("monotonic-reads", "read-your-writes"))).toEqual(["c1 write x 1", "c1 read x null"]);
  });

  it.runIf(isThorough)("involves three processes for PRAM but not writes-follow-reads", () => {
    const found = find("pram", "writes-follow-reads");
    expect(found.kind === "found" ? new Set(found.operations.map(({ process }) => process)).size : 0).toBe(3);
  });

  it("has two writers that each see the other's write last for causal memory but not causal convergence", () => {
    const found = find("causal-memory", "causal-convergence");
    expect(found.kind).toBe("found");
    expect(words(found)).toHaveLength(4);
  });

  it("is write skew for snapshot isolation but not serializable, and a lost update for prefix but not snapshot isolation", () => {
    const steps = (holds: string, broken: string): unknown[] => {
      const found = findHistory({ family: "transactions", holds, broken }, { maxOperations: 4 });
      return found.kind === "found" ? found.operations.map(({ output }) => output) : [found.kind];
    };
    expect(steps("snapshot-isolation", "serializable")).toEqual([
      [
        ["r", "x", null],
        ["w", "y", 1],
      ],
      [
        ["r", "y", null],
        ["w", "x", 2],
      ],
    ]);
    expect(steps("prefix", "snapshot-isolation")).toEqual([
      [
        ["r", "x", null],
        ["w", "x", 1],
      ],
      [
        ["r", "x", null],
        ["w", "x", 2],
      ],
    ]);
    expect(steps("serializable", "strict-serializable")).toEqual([[["w", "x", 1]], [["r", "x", null]]]);
  });

  it("is a process that reads its own later write when session order separates transactional models", () => {
    const wanted = { family: "transactions", holds: "repeatable-read", broken: "causal" } as const;
    const found = findHistory(wanted, { maxOperations: 3 });
    if (found.kind !== "found") throw new Error(found.kind);
    expect(found.operations.map(({ process, output }) => [process, output])).toEqual([
      [0, [["r", "x", 1]]],
      [0, [["w", "x", 1]]],
    ]);
  });

  it("does not exist if the first model implies the second", () => {
    for (const { name } of OBJECT_LEVELS) {
      for (const weaker of weakerThan(OBJECT_LEVELS, name)) expect(find(name, weaker).kind).toBe("implied");
    }
  });

  it("gets the expected verdicts from the checker for every pair of models", () => {
    for (const holds of sample(["causal", "pram", "monotonic-writes", "causal-convergence"])) {
      for (const broken of ["sequential", "monotonic-reads", "causal-memory"]) {
        const found = findHistory(
          { family: "objects", holds, broken },
          { maxOperations: 4, maxHistories: isThorough ? 20_000 : 5_000 },
        );
        if (found.kind !== "found") continue;
        const { results } = checkLevels(found.operations, models["key-value"]!, [holds, broken]);
        expect(results[holds]!.verdict).toBe("valid");
        expect(results[broken]!.verdict).toBe("invalid");
      }
    }
  });

  it("is reported as stopped when time runs out", () => {
    const found = findHistory(
      { family: "objects", holds: "causal-convergence", broken: "causal-memory" },
      { shouldStop: () => true },
    );
    expect(found).toMatchObject({ kind: "stopped" });
  });
});

describe("shapes of small histories", () => {
  const all = (size: number, byClock: boolean): Shape[] => Array.from(shapesOf(size, byClock));

  it("are enumerated without duplicates, with canonical process and key names", () => {
    // The only shape with one operation is a read of null.
    expect(all(1, true)).toEqual([[{ process: 0, f: "read", key: "x", value: null }]]);
    const texts = all(3, true).map((shape) => JSON.stringify(shape));
    expect(new Set(texts).size).toBe(texts.length);
    for (const shape of all(3, true)) {
      expect(shape[0]!.process).toBe(0);
      expect(shape[0]!.key).toBe("x");
    }
  });

  it("are ordered in time so that every read follows the write that it observes", () => {
    const write = { process: 1, f: "write", key: "x", value: 1 } as const;
    const read = { process: 0, f: "read", key: "x", value: 1 } as const;
    expect(toCausalOrder([read, write])).toEqual([write, read]);
    expect(toCausalOrder([read, { ...write, process: 0 }])).toBeUndefined();
  });
});

it.each([
  [0, "stopped"],
  [1e9, "found"],
])("a worker with a time limit of %d ms ends the search as %s", (budgetMs, kind) => {
  let nowMs = 0;
  const worker = createExperimentWorker(() => nowMs++);
  const query = { family: "objects", holds: "pram", broken: "writes-follow-reads" } as const;
  expect(worker.findHistory(query, budgetMs, () => {}).kind).toBe(kind);
});
