import { expect, it } from "vitest";
import { validateHistoryForModel, findModel } from "../../../src/checkers/index.ts";
import { readHistory, toOperations } from "../../../src/history/index.ts";
import { guessModel } from "../../../src/checkers/report/check-options.ts";

it.each([
  ["register", ["write", 1], ["read", 1]],
  ["cas-register", ["cas", [0, 1]], ["read", 1]],
  ["set", ["add", 1], ["read", [1]]],
  ["queue", ["enqueue", 1], ["dequeue", 1]],
  ["unordered-queue", ["enqueue", 1], ["drain", [1]]],
  ["counter", ["add", 1], ["read", 1]],
  ["mutex", ["acquire", null], ["release", null]],
  ["bank", ["transfer", { from: 0, to: 1, amount: 5 }], ["read", { 0: 5, 1: 15 }]],
  ["list-append", ["append", 1], ["read", [1]]],
  ["kv", ["append", "a"], ["get", "a"]],
  ["list-append", ["txn", [["append", "x", 1]]], ["txn", [["r", "x", [1]]]]],
  ["rw-register", ["txn", [["w", "x", 1]]], ["txn", [["r", "x", 1]]]],
] as const)("infers %s", (name, ...answers) => {
  const lines = answers.flatMap(([f, value], process) =>
    ["invoke", "ok"].map((type) => JSON.stringify({ process, type, f, value })),
  );
  const entries = readHistory(lines.join("\n"), "h");
  if (!entries.ok) throw new Error(JSON.stringify(entries.error));
  const operations = toOperations(entries.value);
  expect(guessModel(operations).name).toBe(name);
  const model = findModel(name);
  expect(model.ok && validateHistoryForModel("h", entries.value, operations, model.value)).toEqual([]);
});
