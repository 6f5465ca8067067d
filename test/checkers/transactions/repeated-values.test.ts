import { describe, expect, it } from "vitest";
import { TRANSACTION_LEVELS, type LevelsReport } from "../../../src/checkers/index.ts";
import { checkTransactions, type TransactionStyle } from "../../../src/checkers/transactions/index.ts";
import {
  toKeyString,
  microOperationsOf,
  toOperations,
  type Operation,
  type Value,
} from "../../../src/history/index.ts";
import { scaledRuns } from "../../thorough.ts";
import { createDraw } from "../random-history.ts";
import { allows, type Axiomatic } from "./axioms.ts";
import { concurrently, sequentially } from "./histories.ts";
import { randomTransactions, type Shape } from "./random-transactions.ts";

const NAMES = TRANSACTION_LEVELS.map(({ name }) => name);
const AXIOMATIC = NAMES.filter((name) => name !== "read-uncommitted") as Axiomatic[];
/** The axioms of these levels require internal consistency, which Adya's definitions do not. */
const BELOW_ATOMIC = ["read-committed", "cursor-stability"];
const HEALTHY = { processes: 3, keys: 2, length: 3, stale: 0, torn: 0, wild: 0, info: 0, fail: 0, values: 2 };

/** The level that each anomaly rules out (Adya 1999; Cerone et al. 2015). */
const RULES_OUT: Readonly<Record<string, Axiomatic>> = {
  "lost-update": "snapshot-isolation",
  "G-single": "snapshot-isolation",
  "G-nonadjacent": "snapshot-isolation",
  "long-fork": "snapshot-isolation",
  "G2-item": "serializable",
  internal: "read-atomic",
  "no-order": "strict-serializable",
};

function ruledOutBy(anomaly: string): Axiomatic {
  if (anomaly.endsWith("-realtime")) return "strict-serializable";
  if (anomaly.endsWith("-process")) return "strong-session-serializable";
  return RULES_OUT[anomaly] ?? "read-committed";
}

const stepsOf = ({ type, input, output }: Operation) => microOperationsOf(type === "ok" ? output : input)!;

function withSteps(operation: Operation, steps: Value): Operation {
  return { ...operation, input: steps, output: operation.type === "ok" ? steps : null };
}

function generate(shape: Shape, seed: number, initial: Value = null): Operation[] {
  return toOperations(randomTransactions(shape, createDraw(seed))).map((operation) =>
    withSteps(
      operation,
      stepsOf(operation).map(([f, key, value]) => [f, key, value ?? initial]),
    ),
  );
}

/**
 * Lists, for each value that `reader` read, the transactions that may have written it. Undefined stands for the initial
 * value. For a register, an aborted or intermediate write from the future counts only if there is no earlier committed
 * source.
 */
function sourcesOfReads(
  reader: Operation,
  history: readonly Operation[],
  initial: Value,
): (Operation | undefined)[][] {
  return stepsOf(reader).flatMap(([f, key, read]) => {
    if (f !== "r") return [];
    const writesOf = (one: Operation): Value[] =>
      stepsOf(one).flatMap((step) =>
        step[0] !== "r" && toKeyString(step[1]) === toKeyString(key) ? [step[2]] : [],
      );
    const writersOf = (value: Value) =>
      history.filter((one) => one !== reader && writesOf(one).includes(value));
    if (Array.isArray(read)) return (read as Value[]).map(writersOf);
    const isCommitted = (one: Operation): boolean => one.type !== "fail" && writesOf(one).at(-1) === read;
    const isEarlier = (one: Operation): boolean => one.invokeEntry < reader.completeEntry;
    const writers = writersOf(read);
    const hasEarlier = read === initial || writers.some((one) => isCommitted(one) && isEarlier(one));
    const possible = writers.filter((one) => !hasEarlier || isCommitted(one) || isEarlier(one));
    return [read === initial ? [undefined, ...possible] : possible];
  });
}

/** Returns whether a transaction read its own append, which also identifies that element for every other reader. */
function readsOwnAppend(operation: Operation): boolean {
  return stepsOf(operation).some(
    ([f, key], at, steps) =>
      f === "r" &&
      steps.slice(0, at).some((step) => step[0] === "append" && toKeyString(step[1]) === toKeyString(key)),
  );
}

function violated({ results }: LevelsReport): string[] {
  return NAMES.filter((name) => results[name]!.verdict !== "valid");
}

describe.each<[TransactionStyle, Value]>([
  ["list-append", null],
  ["rw-register", null],
  ["rw-register", 1],
])("random %s histories with repeated values and the initial value %s", (style, initial) => {
  const cases = Array.from({ length: scaledRuns(700) }, (_, seed) => {
    const draw = createDraw(seed + 1_000_000);
    const faults = { stale: 20, torn: 20, wild: draw(3) * 10, info: 12, fail: 10 };
    const size = { transactions: 3 + draw(3), keys: 1 + draw(2), length: 4, values: 1 + draw(3) };
    const operations = generate({ ...HEALTHY, ...faults, ...size, style }, seed, initial);
    return { seed, operations, report: checkTransactions(operations, style, NAMES, {}, initial) };
  });

  it.each(AXIOMATIC)("agree with a brute-force search over all executions under %s", (level) => {
    const counts = { valid: 0, invalid: 0 };
    for (const { seed, operations, report } of cases) {
      if (BELOW_ATOMIC.includes(level) && report.anomalies!.includes("internal")) continue;
      const expected = allows(level, operations, style, initial) ? "valid" : "invalid";
      expect(`seed ${seed}: ${report.results[level]!.verdict}`).toBe(`seed ${seed}: ${expected}`);
      counts[expected]++;
    }
    expect(Math.min(counts.valid, counts.invalid)).toBeGreaterThan(0);
  });

  it("list an anomaly only if no execution avoids it, and at least one for every violation", () => {
    for (const { seed, operations, report } of cases) {
      const avoidable = report.anomalies!.filter((name) =>
        allows(ruledOutBy(name), operations, style, initial),
      );
      expect(avoidable, `seed ${seed}`).toEqual([]);
      expect(report.anomalies!.length > 0, `seed ${seed}`).toBe(violated(report).length > 0);
    }
  });

  it("explain a violation only with a listed anomaly and with dependencies common to every assignment", () => {
    // Short transactions with many aborts and arbitrary reads often have both a dirty and a committed source for one read.
    const dirtyCases = Array.from({ length: scaledRuns(3000) }, (_, seed) => {
      const shape = { style, transactions: 4, length: 2, values: 3, stale: 20, wild: 50, info: 10, fail: 25 };
      const operations = generate({ ...HEALTHY, ...shape }, seed, initial);
      const levels = ["strict-serializable", NAMES[seed % NAMES.length]!];
      return { seed, operations, report: checkTransactions(operations, style, levels, {}, initial) };
    });
    let checked = 0;
    for (const { seed, operations, report } of [...cases, ...dirtyCases]) {
      for (const [level, { why, witness }] of Object.entries(report.results)) {
        if (witness === undefined) continue;
        const { pattern, relations, operations: members } = witness;
        const context = `seed ${seed}, ${level}: ${why}`;
        const listed = report.anomalies!.flatMap((name) => [name, name.replace("-process", "-realtime")]);
        expect(pattern === "no-order" ? [pattern] : listed, context).toContain(pattern);
        if (relations.length === 0) expect(why, context).not.toMatch(/comes before|which T\d+ wrote/);
        for (const { from, to, kind } of relations) {
          // The reader of a wr edge must have observed the writer. The reader of an rw edge must have observed one known version.
          const reader = members[kind === "wr" ? to : from]!;
          if (kind === "wr" ? readsOwnAppend(members[from]!) : kind !== "rw" || style === "list-append")
            continue;
          const known = sourcesOfReads(reader, operations, initial).filter(({ length }) => length <= 1);
          if (kind === "wr") expect(known.flat(), context).toContain(members[from]);
          else if (pattern !== "internal") expect(known, context).not.toEqual([]);
          checked++;
        }
      }
    }
    expect(checked).toBeGreaterThan(0);
  });

  it("get the same verdict when a level is checked alone, with a witness from the history", () => {
    for (const { seed, operations, report } of cases) {
      const level = NAMES[seed % NAMES.length]!;
      const { verdict, witness } = checkTransactions(operations, style, [level], {}, initial).results[level]!;
      expect(verdict, `seed ${seed}`).toBe(report.results[level]!.verdict);
      expect(verdict).toBe(witness === undefined ? "valid" : "invalid");
      for (const operation of witness?.operations ?? []) expect(operations).toContain(operation);
    }
  });
});

describe("handwritten histories", () => {
  it("finds a lost update whichever increment the last read observed", () => {
    const operations = concurrently("[:r :x 10] [:w :x 11]\n[:r :x 10] [:w :x 11]\n[:r :x 11]");
    const { results, anomalies } = checkTransactions(operations, "rw-register", NAMES, {}, 10);
    expect(results["snapshot-isolation"]).toMatchObject({
      verdict: "invalid",
      why: expect.stringContaining("T1 read :x = 10, and T2 overwrote it with 11"),
      witness: { operations: operations.slice(0, 2), pattern: "lost-update" },
    });
    expect(results["read-committed"]!.verdict).toBe("valid");
    expect(anomalies).toContain("lost-update");
  });

  it("accepts a serial history in which a register returns to its initial value", () => {
    const operations = sequentially("[:r :x 10] [:w :x 11]\n[:r :x 11] [:w :x 10]\n[:r :x 10] [:w :x 12]");
    const report = checkTransactions(operations, "rw-register", NAMES, {}, 10);
    expect([violated(report), report.anomalies]).toEqual([[], []]);
  });

  it("finds a lost update when three increments read a value that only two writes produced", () => {
    const operations = concurrently(`[:w :x 1]\n[:w :x 1]\n${"[:r :x 1] [:w :x 2]\n".repeat(3)}[:w :y 1]`);
    const { results, anomalies } = checkTransactions(operations, "rw-register", NAMES);
    expect(results["snapshot-isolation"]!.witness!.operations).toEqual(operations.slice(0, 5));
    expect(results["causal"]!.verdict).toBe("valid");
    expect(anomalies).toContain("lost-update");
  });

  it("does not list a lost update if one of the reads may have been an aborted read", () => {
    const operations = concurrently("fail [:w :x 1]\n[:w :x 1]\n[:r :x 1] [:w :x 2]\n[:r :x 1] [:w :x 3]");
    const { results, anomalies } = checkTransactions(operations, "rw-register", NAMES);
    expect([results["snapshot-isolation"]!.verdict, anomalies]).toEqual(["invalid", ["no-order"]]);
  });

  it.each([
    ["an aborted write", "fail [:w :x 2]\n[:r :x 2]\n[:w :x 2]"],
    ["an intermediate write", "[:w :x 2] [:w :x 3]\n[:r :x 2]\n[:w :x 2]"],
    ["a later aborted write", "[:r :x 2]\nfail [:w :x 2]\n[:w :x 2]"],
  ])("does not attribute a read to a later commit if %s has the same value", (_, text) => {
    const operations = sequentially(text);
    const { results, anomalies } = checkTransactions(operations, "rw-register", NAMES, {}, 1);
    expect([results["serializable"]!.verdict, anomalies]).toEqual(["valid", ["no-order"]]);
    expect(results["strict-serializable"]).toMatchObject({
      verdict: "invalid",
      why: expect.stringMatching(/Either .* \(G1a or G1b\), or the anomaly is G1c-realtime\.$/),
      witness: { operations, relations: [], pattern: "no-order" },
    });
  });

  it("does not choose among several aborted writers", () => {
    const operations = sequentially("fail [:w :x 2]\nfail [:w :x 2]\n[:r :x 2]");
    const { results } = checkTransactions(operations, "rw-register", ["read-committed"]);
    expect(results["read-committed"]!.witness).toEqual({ operations, relations: [], pattern: "G1a" });
  });

  it("reports the lost-update pattern at every level that forbids it", () => {
    const operations = concurrently("[:r :x 1] [:w :x 2]\n[:r :x 1] [:w :x 2]");
    const report = checkTransactions(operations, "rw-register", NAMES, {}, 1);
    const patterns = violated(report).map((level) => report.results[level]!.witness!.pattern);
    expect(new Set(patterns)).toEqual(new Set(["lost-update"]));
  });

  const CROSSED = "[:append :x 1] [:append :y 1]\n[:append :x 2] [:append :y 2]\n[:r :x [1 2]] [:r :y [2 1]]";
  it.each([
    ["a write cycle that a committed append explains", `${CROSSED}\n[:append :x 1]`, "valid", "valid"],
    ["a write cycle that an aborted append explains", `${CROSSED}\nfail [:append :x 1]`, "valid", "invalid"],
    [
      "a write cycle that no other append explains",
      `${CROSSED}\n[:append :z 1] [:append :z 1]`,
      "invalid",
      "invalid",
    ],
    [
      "an element read as often as it was appended",
      "[:append :x 1]\n[:append :x 1]\n[:r :x [1 1]]",
      "valid",
      "valid",
    ],
    ["an aborted duplicate", "[:append :x 1]\nfail [:append :x 1]\n[:r :x [1 1]]", "valid", "invalid"],
    ["a read of the reader's own later append", "[:r :x [1]] [:r :x []] [:append :x 1]", "valid", "invalid"],
    ["one element too many", "[:append :x 1]\n[:append :x 1]\n[:r :x [1 1 1]]", "invalid", "invalid"],
  ])("distinguishes read uncommitted from read committed for %s", (_, text, uncommitted, committed) => {
    const { results } = checkTransactions(concurrently(text), "list-append", NAMES);
    expect([results["read-uncommitted"]!.verdict, results["read-committed"]!.verdict]).toEqual([
      uncommitted,
      committed,
    ]);
  });
});

describe.each<TransactionStyle>(["list-append", "rw-register"])("larger %s histories", (style) => {
  it("are decided at every level with ten transactions", () => {
    for (let seed = 0; seed < scaledRuns(100); seed++) {
      const operations = generate(
        { ...HEALTHY, style, transactions: 10, stale: 20, torn: 10, info: 10 },
        seed,
      );
      const { results } = checkTransactions(operations, style, NAMES);
      expect(
        NAMES.filter((name) => results[name]!.verdict === "unknown"),
        `seed ${seed}`,
      ).toEqual([]);
    }
  });

  it("are valid with 10,000 serial transactions", () => {
    const operations = generate({ ...HEALTHY, style, transactions: 10_000, processes: 1, keys: 500 }, 1);
    const { results } = checkTransactions(operations, style, ["strict-serializable"]);
    expect(results["strict-serializable"]!.verdict).toBe("valid");
  });

  it("are unknown, with the reason and no anomaly, with 1,000 concurrent transactions", () => {
    const operations = generate({ ...HEALTHY, style, transactions: 1000, processes: 20, keys: 20 }, 1);
    const { results, anomalies } = checkTransactions(operations, style, ["strict-serializable"]);
    expect([results["strict-serializable"], anomalies]).toEqual([
      { verdict: "unknown", why: expect.stringContaining("Write each value only once per key") },
      [],
    ]);
  });
});
