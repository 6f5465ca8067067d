import { expect, test } from "vitest";
import { checkHistory, InvalidInputError, type HistoryEntry } from "../../src/index.ts";

function operation(process: number, f: string, value: number): HistoryEntry[] {
  return [
    { process, type: "invoke", f, value: f === "read" ? null : value },
    { process, type: "ok", f, value },
  ];
}

/** A history whose read is two versions stale. */
const stale = [...[1, 2, 3].flatMap((value) => operation(0, "write", value)), ...operation(1, "read", 1)];

test("names the option instead of the flag in a hint", () => {
  expect(checkHistory(operation(0, "read", 7)).hints).toEqual([
    expect.stringContaining("With `initial: 7` the history is valid"),
  ]);
});

test("applies each option", () => {
  expect(checkHistory(stale, { timeLimit: "1min" }).verdict).toBe("invalid");
  expect(checkHistory(stale, { model: "register", consistency: "sequential" }).verdict).toBe("valid");
  expect(checkHistory(stale, { consistency: "sequential", maxStaleness: 1 }).verdict).toBe("invalid");
  expect(checkHistory(stale, { consistency: "sequential", maxStaleness: 2 }).verdict).toBe("valid");
  expect(checkHistory(operation(0, "read", 7)).verdict).toBe("invalid");
  expect(checkHistory(operation(0, "read", 7), { initial: 7 }).verdict).toBe("valid");
});

const circular: Record<string, unknown> = { process: 0, type: "invoke", f: "write" };
circular["value"] = circular;

test.each<[string, unknown, unknown?]>([
  ["history: expected an array of entries", undefined],
  ["history: expected an array of entries", { entries: [] }],
  ["history:2:1: expected an entry", [stale[0], null]],
  ["history:1:1: expected an entry", ["read"]],
  ["history:1:1: an entry must be plain data", [circular]],
  ['options: expected an object, found "register"', stale, "register"],
  ["model: expected a string, found 1", stale, { model: 1 }],
  ["consistency: unknown", stale, { consistency: "casual" }],
  ["maxStaleness: ", stale, { maxStaleness: "soon" }],
  ["timeLimit: the duration must be greater than 0", stale, { timeLimit: "0s" }],
])("throws %s", (message, history, options) => {
  const call = (): unknown => checkHistory(history as never, options as never);
  expect(call).toThrow(message);
  expect(call).toThrow(InvalidInputError);
});
