import { describe, expect, it } from "vitest";
import {
  isReadOnlyTransaction,
  microOperationsOf,
  formatTransactionSteps,
  type Value,
} from "../../src/history/index.ts";

const requested: Value = [
  ["r", "x", null],
  ["append", "y", 3],
];

describe("a transaction", () => {
  it("is a list of three-element steps, each a read, write or append", () => {
    expect(microOperationsOf(requested)).toBe(requested);
    expect(microOperationsOf([])).toEqual([]);
    for (const other of [null, 7, "r", [["r", "x"]], [["cas", "x", 1]], [1, 2, 3]])
      expect(microOperationsOf(other as Value)).toBeUndefined();
  });

  it("is read-only if all its steps are reads", () => {
    expect(isReadOnlyTransaction([["r", "x", null]])).toBe(true);
    expect(isReadOnlyTransaction(requested)).toBe(false);
    expect(isReadOnlyTransaction(null)).toBe(false);
  });

  it("is formatted with read results only once they are known", () => {
    expect(formatTransactionSteps(requested, false)).toBe("r x, append y 3");
    expect(
      formatTransactionSteps(
        [
          ["r", "x", [1, 2]],
          ["w", 7, "in"],
        ],
        true,
      ),
    ).toBe("r x = 1 2, w 7 in");
    expect(
      formatTransactionSteps(
        [
          ["r", "x", null],
          ["r", "y", []],
        ],
        true,
      ),
    ).toBe("r x = null, r y = []");
  });

  it("is formatted with only the newest elements of a long list", () => {
    const list = Array.from({ length: 20 }, (_, index) => index);
    expect(formatTransactionSteps([["r", "x", list]], true)).toBe("r x = … 14 15 16 17 18 19");
  });

  it("is formatted as JSON if it is malformed", () => {
    expect(formatTransactionSteps([1, "a"], true)).toBe('[1,"a"]');
  });
});
