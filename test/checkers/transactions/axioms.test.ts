import { describe, expect, it } from "vitest";
import { TRANSACTION_LEVELS, weakerThan } from "../../../src/checkers/index.ts";
import { checkTransactions, type TransactionStyle } from "../../../src/checkers/transactions/index.ts";
import { toOperations } from "../../../src/history/index.ts";
import { createDraw } from "../random-history.ts";
import { allows, type Axiomatic } from "./axioms.ts";
import { randomTransactions } from "./random-transactions.ts";
import { isThorough, scaledRuns } from "../../thorough.ts";

const LEVELS: readonly Axiomatic[] = [
  "read-committed",
  "monotonic-atomic-view",
  "cursor-stability",
  "read-atomic",
  "causal",
  "prefix",
  "snapshot-isolation",
  "strong-session-snapshot-isolation",
  "strong-snapshot-isolation",
  "repeatable-read",
  "serializable",
  "strong-session-serializable",
  "strict-serializable",
];
/** For internally inconsistent transactions, the axioms of these levels differ from their original definitions. */
const BELOW_ATOMIC: readonly Axiomatic[] = ["read-committed", "cursor-stability"];
const NAMES = TRANSACTION_LEVELS.map(({ name }) => name);
const CASES = scaledRuns(700);

describe.each<TransactionStyle>(["list-append", "rw-register"])("random small %s histories", (style) => {
  const cases = Array.from({ length: CASES }, (_, seed) => {
    const draw = createDraw(seed);
    const shape = {
      style,
      transactions: 2 + draw(4),
      processes: 3,
      keys: 1 + draw(3),
      length: 3,
      stale: 15,
      torn: 15,
      wild: draw(3) * 12,
      info: 8,
      fail: 5,
    };
    const operations = toOperations(randomTransactions(shape, draw));
    return { seed, operations, report: checkTransactions(operations, style, NAMES) };
  });

  it.each(LEVELS)("are %s exactly when its axioms allow them", (level) => {
    const counts = { valid: 0, invalid: 0 };
    for (const { seed, operations, report } of cases) {
      if (BELOW_ATOMIC.includes(level) && report.anomalies!.includes("internal")) continue;
      const expected = allows(level, operations, style) ? "valid" : "invalid";
      expect(`seed ${seed}: ${report.results[level]!.verdict}`).toBe(`seed ${seed}: ${expected}`);
      counts[expected]++;
    }
    expect(Math.min(counts.valid, counts.invalid)).toBeGreaterThan(CASES / 100);
  });

  it("respect the implications between levels, and have an anomaly for every violated level", () => {
    const broken = cases.flatMap(({ seed, report: { results, anomalies } }) =>
      NAMES.flatMap((name) => {
        const { verdict } = results[name]!;
        if (verdict === "invalid" && anomalies!.length === 0)
          return [`seed ${seed}: ${name} without anomaly`];
        const weaker = verdict === "valid" ? weakerThan(TRANSACTION_LEVELS, name) : [];
        return weaker
          .filter((one) => results[one]!.verdict !== "valid")
          .map((one) => `seed ${seed}: ${name} without ${one}`);
      }),
    );
    expect(broken).toEqual([]);
  });

  it("get the same verdicts whether levels are checked separately or together", () => {
    for (const { seed, operations, report } of cases.slice(0, isThorough ? 200 : 15)) {
      for (const name of NAMES) {
        const alone = checkTransactions(operations, style, [name]).results[name]!.verdict;
        expect(`seed ${seed} ${name}: ${alone}`).toBe(
          `seed ${seed} ${name}: ${report.results[name]!.verdict}`,
        );
      }
    }
  });
});
