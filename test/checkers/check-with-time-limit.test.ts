import { expect, it } from "vitest";
import { checkLevels, checkLevelsWithTimeLimit, models } from "../../src/checkers/index.ts";
import { toOperations } from "../../src/history/index.ts";
import { createDraw } from "./random-history.ts";
import { randomTransactions } from "./transactions/random-transactions.ts";

const SHAPE = { style: "rw-register", transactions: 200, processes: 5, keys: 5, length: 3 } as const;
const SOUND = { stale: 0, torn: 0, wild: 0, info: 0, fail: 0 } as const;

it("a time-limited check may exceed the step budget, and is unknown if time runs out", () => {
  const operations = toOperations(randomTransactions({ ...SHAPE, ...SOUND }, createDraw(1)));
  const model = models["rw-register"]!;
  const names = ["snapshot-isolation"];
  const verdictOf = ({ results }: ReturnType<typeof checkLevels>): string =>
    results["snapshot-isolation"]!.verdict;
  const few = { maxSteps: 100 };
  expect(verdictOf(checkLevels(operations, model, names, few))).toBe("unknown");
  expect(
    verdictOf(checkLevelsWithTimeLimit(operations, model, names, { ...few, shouldStop: () => false })),
  ).toBe("valid");
  expect(
    verdictOf(checkLevelsWithTimeLimit(operations, model, names, { ...few, shouldStop: () => true })),
  ).toBe("unknown");
});

it("stops at any point of a check without reporting an unidentified anomaly", () => {
  // One session writes and reads 1 to 150 in turn, and then reads 1 again.
  const steps = Array.from({ length: 150 }, (_, index) => [
    ["w", 1, index + 1],
    ["r", 1, index + 1],
  ]).flat();
  const lines = [...steps, ["r", 1, 1]].flatMap((step) =>
    (["invoke", "ok"] as const).map((type) => ({ process: 0, type, f: "txn", value: [step] })),
  );
  const operations = toOperations(lines.map((line, index) => ({ ...line, index, time: index })));
  const level = "strong-session-serializable";
  const verdicts = new Set<string>();
  for (let allowed = 0, polls = Infinity; polls > allowed; allowed = 2 * allowed + 1) {
    polls = 0;
    const { results, anomalies } = checkLevelsWithTimeLimit(operations, models["rw-register"]!, [level], {
      shouldStop: () => ++polls > allowed,
    });
    verdicts.add(results[level]!.verdict);
    expect(anomalies).not.toContain("no-order");
    // Each nested budget polls at most once more.
    expect(polls - allowed).toBeLessThanOrEqual(4);
  }
  expect([...verdicts].filter((verdict) => verdict !== "unknown")).toEqual(["invalid"]);
});
