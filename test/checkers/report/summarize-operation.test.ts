import { expect, it } from "vitest";
import type { Operation, Value } from "../../../src/history/index.ts";
import { summarizeOperation } from "../../../src/checkers/report/locate-operation.ts";

function transaction(...steps: readonly Value[]): Operation {
  const indices = { index: 0, process: 0, invokeEntry: 0, completeEntry: 1 };
  return { ...indices, f: "txn", type: "ok", input: steps, output: steps };
}

it("summarizes a long transaction by its steps on the relevant keys", () => {
  const steps = Array.from({ length: 15 }, (_, key) => ["w", key, key * 10]);
  expect(summarizeOperation(transaction(...steps), new Set(["3", "7"]))).toBe(
    "w 3 30, w 7 70 and 13 steps elsewhere",
  );
  expect(summarizeOperation(transaction(...steps.slice(0, 3)), new Set(["1"]))).toBe("w 0 0, w 1 10, w 2 20");
});

it("elides the middle of a long summary", () => {
  const summary = summarizeOperation(transaction(["w", "k".repeat(500), 1]), new Set());
  expect(summary.length).toBeLessThanOrEqual(160);
  expect(summary).toMatch(/^w k+ … k+ 1$/);
});
