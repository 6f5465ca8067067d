import { describe, expect, it } from "vitest";
import { Budget } from "../../../../src/checkers/budget.ts";
import { splitLayout, wholeLayout } from "../../../../src/checkers/transactions/dependencies.ts";
import { inferRegisters } from "../../../../src/checkers/transactions/infer-registers.ts";
import { findCore, restrict } from "../../../../src/checkers/transactions/order/core.ts";
import { findOrder } from "../../../../src/checkers/transactions/order/find-order.ts";
import { toOperations } from "../../../../src/history/index.ts";
import { createDraw } from "../../random-history.ts";
import { allows } from "../axioms.ts";
import { randomTransactions } from "../random-transactions.ts";
import { scaledRuns } from "../../../thorough.ts";

const SHAPE = {
  style: "rw-register",
  processes: 3,
  length: 3,
  stale: 20,
  torn: 15,
  wild: 0,
  info: 5,
  fail: 5,
} as const;

const cases = Array.from({ length: Math.max(30, scaledRuns(150)) }, (_, seed) => {
  const draw = createDraw(seed + 5000);
  const shape = { ...SHAPE, transactions: 3 + draw(3), keys: 1 + draw(3) };
  return { seed, operations: toOperations(randomTransactions(shape, draw)) };
}).filter(({ operations }) => inferRegisters(operations).findings.length === 0);

describe("an order of register transactions", () => {
  it.each([
    ["serializable", wholeLayout, false, "none"],
    ["strong-session-serializable", wholeLayout, false, "sessions"],
    ["strict-serializable", wholeLayout, false, "real-time"],
    ["prefix", splitLayout, false, "sessions"],
    ["snapshot-isolation", splitLayout, true, "none"],
    ["strong-session-snapshot-isolation", splitLayout, true, "sessions"],
    ["strong-snapshot-isolation", splitLayout, true, "real-time"],
  ] as const)(
    "that is %s is found exactly when one exists, and a minimal core is reported otherwise",
    (level, layout, isExclusive, time) => {
      const counts = { found: 0, impossible: 0 };
      for (const { seed, operations } of cases) {
        const inference = inferRegisters(operations);
        const form = (transactions: number) => ({ layout: layout(transactions), isExclusive, time });
        const found = findOrder(inference, form(inference.transactions.length), new Budget({}));
        const outcome = typeof found === "string" ? found : "impossible";
        const expected = allows(level, operations, "rw-register") ? "found" : "impossible";
        expect(`seed ${seed}: ${outcome}`).toBe(`seed ${seed}: ${expected}`);
        counts[expected]++;
        if (typeof found === "string") continue;
        const core = findCore(inference, form, found, new Budget({}));
        const all = [...core.transactions.keys()];
        const hasOrder = (some: readonly number[]): boolean =>
          findOrder(restrict(core, some), form(some.length), new Budget({})) === "found";
        expect(`seed ${seed}, its core: ${hasOrder(all)}`).toBe(`seed ${seed}, its core: false`);
        for (const left of all) expect(hasOrder(all.filter((one) => one !== left))).toBe(true);
      }
      expect(Math.min(counts.found, counts.impossible)).toBeGreaterThan(0);
    },
  );
});
