import { expect, test } from "vitest";
import { formatClientOperation, type Operation } from "../../../../src/session/analysis/trace/operations.ts";

test.each([
  ["write", 7, 7, "write x 7"],
  ["write", null, null, "delete x"],
  ["read", null, 3, "read x = 3"],
  ["read", null, null, "read x = null"],
  ["read", null, ["a", 2], "read x = a, 2"],
  ["read", null, { siblings: [2, 3] }, "read x = 2 and 3"],
  ["read", null, [], "read x = []"],
  ["cas", [3, 4], [3, 4], "cas x 3 to 4"],
  ["cas", [null, 5], [null, 5], "cas x null to 5"],
  ["add", 3, 3, "add x 3"],
  ["remove", "milk", "milk", "remove x milk"],
  ["insert", [5, " my"], [5, " my"], 'insert x " my" at 5'],
  ["delete", [0, 2], "He", 'delete x 2 at 0 = "He"'],
] as const)("formats %s with input %j and output %j as %s", (f, input, output, words) => {
  expect(formatClientOperation({ f, key: "x", input, output } as unknown as Operation, "ok")).toBe(words);
});

test("formats a transaction as its steps, with read values once it has completed", () => {
  const input = [
    ["r", "x", null],
    ["append", "y", 3],
  ];
  const output = [
    ["r", "x", [1, 2]],
    ["append", "y", 3],
  ];
  const operation = { f: "txn", key: "", input, output } as unknown as Operation;
  expect(formatClientOperation(operation, "open")).toBe("r x, append y 3");
  expect(formatClientOperation(operation, "ok")).toBe("r x = 1 2, append y 3");
});
