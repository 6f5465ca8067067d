import { describe, expect, it } from "vitest";
import { isObservedMismatch, toOperations, type HistoryEntry } from "../../src/history/index.ts";

const entry = (
  process: number,
  type: HistoryEntry["type"],
  f: string,
  value: HistoryEntry["value"] = null,
  more = {},
): HistoryEntry => ({ process, type, f, value, ...more });

describe("toOperations", () => {
  it("pairs invocations with completions, in invocation order", () => {
    const operations = toOperations([
      entry(0, "invoke", "write", 1, { key: "x", timeUs: 5 }),
      entry(1, "invoke", "read", null, { key: "x" }),
      entry(1, "ok", "read", 1),
      entry(0, "ok", "write", 1, { timeUs: 9 }),
    ]);
    expect(operations).toEqual([
      {
        index: 0,
        process: 0,
        f: "write",
        key: "x",
        type: "ok",
        input: 1,
        output: 1,
        invokeEntry: 0,
        completeEntry: 3,
        invokeUs: 5,
        completeUs: 9,
      },
      {
        index: 1,
        process: 1,
        f: "read",
        key: "x",
        type: "ok",
        input: null,
        output: 1,
        invokeEntry: 1,
        completeEntry: 2,
      },
    ]);
  });

  it("treats indeterminate and incomplete operations as info", () => {
    const operations = toOperations([
      entry(0, "invoke", "write", 1),
      entry(0, "info", "write", 1, { error: "timed-out" }),
      entry(1, "invoke", "write", 2),
    ]);
    expect(
      operations.map(({ type, output, completeEntry, error }) => ({ type, output, completeEntry, error })),
    ).toEqual([
      { type: "info", output: null, completeEntry: 1, error: "timed-out" },
      { type: "info", output: null, completeEntry: -1, error: undefined },
    ]);
  });

  it("distinguishes a cas mismatch from a cas that failed with an error", () => {
    const failed = (f: string, more = {}): boolean =>
      isObservedMismatch(
        toOperations([entry(0, "invoke", f, [1, 2]), entry(0, "fail", f, [1, 2], more)])[0]!,
      );
    expect([failed("cas"), failed("cas", { error: "no-leader" }), failed("write")]).toEqual([
      true,
      false,
      false,
    ]);
  });

  it("throws if internally generated entries cannot be paired", () => {
    expect(() => toOperations([entry(0, "ok", "read")])).toThrow(/has no operation to complete/);
    expect(() => toOperations([entry(0, "invoke", "read"), entry(0, "invoke", "read")])).toThrow(
      /already has an operation in progress/,
    );
  });
});
