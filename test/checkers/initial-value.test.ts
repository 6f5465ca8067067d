import { describe, expect, it } from "vitest";
import {
  checkLevels,
  resolveInitialValue,
  models,
  withInitialValue,
  suggestInitial,
  type AnyModel,
} from "../../src/checkers/index.ts";
import { readHistory, toOperations, type Operation, type Value } from "../../src/history/index.ts";

const named = (key: string): object => (key === "" ? {} : { key });

function operationsOf(...lines: readonly (readonly [f: string, key: string, value: Value])[]): Operation[] {
  const text = lines.flatMap(([f, key, value], process) => [
    JSON.stringify({ type: "invoke", process, f, ...named(key), value: f === "read" ? null : value }),
    JSON.stringify({ type: "ok", process, f, ...named(key), value }),
  ]);
  const read = readHistory(text.join("\n"), "h");
  if (!read.ok) throw new Error(JSON.stringify(read.error));
  return toOperations(read.value);
}

function modelWith(name: string, value: Value, operations: readonly Operation[]): AnyModel {
  const initial = resolveInitialValue(value, operations, models[name]!);
  const started = initial.ok ? withInitialValue(models[name]!, initial.value) : undefined;
  if (started?.ok !== true) throw new Error("this is no initial value");
  return started.value;
}

describe("a per-key initial value", () => {
  const registers = operationsOf(
    ["read", "x", 1],
    ["read", "y", 2],
    ["write", "x", 5],
    ["read", "x", 5],
    ["read", "z", 0],
  );

  it.each(["linearizable", "sequential", "causal", "pram"])("applies to registers under %s", (level) => {
    const verdict = (value: Value): string =>
      checkLevels(registers, modelWith("register", value, registers), [level]).results[level]!.verdict;
    expect(verdict({ x: 1, y: 2, "*": 0 })).toBe("valid");
    expect(verdict({ x: 1, y: 1, "*": 0 })).toBe("invalid");
    expect(verdict({ x: 1, y: 2 })).toBe("invalid");
  });

  it("applies to registers in transactions", () => {
    const transactions = operationsOf(
      [
        "txn",
        "",
        [
          ["r", "x", 1],
          ["r", "y", 2],
        ],
      ],
      [
        "txn",
        "",
        [
          ["w", "x", 5],
          ["r", "y", 2],
        ],
      ],
    );
    const verdict = (value: Value): string =>
      checkLevels(transactions, modelWith("rw-register", value, transactions), ["serializable"]).results[
        "serializable"
      ]!.verdict;
    expect(verdict({ x: 1, y: 2 })).toBe("valid");
    expect(verdict({ x: 2, y: 2 })).toBe("invalid");
    expect(suggestInitial(transactions)).toEqual({ x: 1, y: 2 });
  });

  it("is a single value for all keys if none of its names is a key, and an error if only some are", () => {
    const whole = resolveInitialValue({ a: 1 }, registers, models["register"]!);
    expect(whole).toEqual({ ok: true, value: { a: 1 } });
    const strange = resolveInitialValue({ x: 1, u: 1 }, registers, models["register"]!);
    expect(!strange.ok && strange.error).toMatchObject({
      file: "--initial",
      found: "u",
      accepted: ["x", "y", "z"],
    });
  });

  it("is suggested if each key has exactly one value that was read but never written", () => {
    expect(suggestInitial(registers)).toEqual({ x: 1, y: 2, z: 0 });
    expect(suggestInitial(operationsOf(["read", "x", 0], ["read", "y", 0]))).toBe(0);
    expect(suggestInitial(operationsOf(["read", "x", 0], ["read", "x", 1]))).toBeUndefined();
  });
});
