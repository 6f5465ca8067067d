import { describe, expect, it } from "vitest";
import { checkTransactions } from "../../../src/checkers/transactions/index.ts";
import { inferRegisters } from "../../../src/checkers/transactions/infer-registers.ts";
import { toOperations } from "../../../src/history/index.ts";
import { createDraw } from "../random-history.ts";
import { concurrently, sequentially } from "./histories.ts";
import { randomTransactions } from "./random-transactions.ts";
import { scaledRuns } from "../../thorough.ts";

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

const cases = Array.from({ length: scaledRuns(500) }, (_, seed) => {
  const draw = createDraw(seed + 5000);
  return {
    seed,
    operations: toOperations(
      randomTransactions({ ...SHAPE, transactions: 3 + draw(3), keys: 1 + draw(3) }, draw),
    ),
  };
}).filter(({ operations }) => inferRegisters(operations).findings.length === 0);

describe("a witness", () => {
  it("violates the level on its own", () => {
    const levels = [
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
    for (const { seed, operations } of cases) {
      for (const level of levels) {
        const { verdict, witness } = checkTransactions(operations, "rw-register", [level]).results[level]!;
        if (verdict !== "invalid") continue;
        const alone = checkTransactions(witness!.operations, "rw-register", [level]).results[level]!;
        expect(`seed ${seed}, ${level}: ${alone.verdict}`).toBe(`seed ${seed}, ${level}: invalid`);
        // For small histories, inference must find a cycle, so that the witness explains why no order exists.
        expect(`seed ${seed}, ${level}: ${witness!.pattern}`).not.toContain("no-order");
        const endpoints = witness!.relations.flatMap(({ from, to }) => [from, to]);
        expect(endpoints.every((place) => place < witness!.operations.length)).toBe(true);
      }
    }
  });

  it("infers write order from a reader that sees one writer and the other's value", () => {
    const fractured = concurrently("[:w :x 1] [:w :y 1]\n[:w :x 2] [:w :y 2]\n[:r :x 2] [:r :y 1]");
    const { results } = checkTransactions(fractured, "rw-register", ["serializable"]);
    expect(results["serializable"]!.witness!.pattern).toBe("G-single");
    expect(results["serializable"]!.why).toMatch(
      /T\d saw T\d but still read T\d's write of :[xy]|in any case/,
    );
  });

  it("explains in sentences why each transaction precedes the next", () => {
    const [skew] = cases.flatMap(({ operations }) => {
      const { results } = checkTransactions(operations, "rw-register", ["serializable"]);
      return results["serializable"]!.witness?.pattern === "G2-item" ? [results["serializable"]!] : [];
    });
    expect(skew!.why).toMatch(
      /^T\d comes before T\d: T\d read .*; but T\d comes before T\d: .* \(G2-item\)\. T1 is by process \d/,
    );
  });

  it("follows the session order of transactions", () => {
    const fork = sequentially(`p0 [:w :x 0] [:w :y 0]
p1 [:w :x 1]
p2 [:w :y 1]
p1 [:r :x 1] [:r :y 0]
p2 [:r :y 1] [:r :x 0]`);
    const { results } = checkTransactions(fork, "rw-register", ["strong-session-serializable"]);
    expect(results["strong-session-serializable"]!.witness!.pattern).toBe("G-nonadjacent");
  });

  it("includes two cycles if the order of two writers determines which one occurs", () => {
    const undecided = concurrently(`[:r :d nil] [:w :g 1] [:r :f nil]
[:r :g 1] [:w :c 2]
[:w :b 3] [:r :d nil] [:r :a 4]
[:r :b nil] [:r :c nil] [:w :a 4] [:w :f 5]
[:r :c nil] [:w :b 8] [:r :a nil]
[:w :e 13] [:r :g nil] [:w :c 14] [:r :a nil]
[:w :a 16] [:r :b 8] [:w :c 17]
[:w :f 18] [:w :b 19] [:r :c 14] [:w :g 20]
[:w :a 21] [:w :e 22] [:r :g 23] [:r :a 21]
[:w :g 23] [:w :f 24] [:r :g 23] [:r :c 14]`);
    const { results } = checkTransactions(undecided, "rw-register", ["snapshot-isolation"]);
    const { why, witness } = results["snapshot-isolation"]!;
    expect(why).toMatch(
      /^Whichever of (T\d+) and (T\d+) wrote :\w first, there is a cycle\. If \1 did: .*\. If \2 did: /,
    );
    expect(witness!.relations.length).toBeGreaterThan(4);
  });
});
