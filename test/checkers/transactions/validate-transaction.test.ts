import { describe, expect, it } from "vitest";
import { formatInputError } from "../../../src/base/index.ts";
import { validateHistoryForModel, models } from "../../../src/checkers/index.ts";
import { readHistory, toOperations } from "../../../src/history/index.ts";

/**
 * Validates a history of one transaction and optional further lines. Returns the first error, or undefined if there is
 * none.
 */
function misfit(model: string, value: string, output = value, more = ""): string | undefined {
  const text = `{:process 0 :type :invoke :f :txn :value ${value}}
{:process 0 :type :ok :f :txn :value ${output}}
${more}`;
  const entries = readHistory(text, "h.edn");
  if (!entries.ok) throw new Error(JSON.stringify(entries.error));
  const errors = validateHistoryForModel("h.edn", entries.value, toOperations(entries.value), models[model]!);
  return errors[0] === undefined ? undefined : formatInputError(errors[0]);
}

describe("transaction validation", () => {
  it("accepts Elle's format", () => {
    expect(
      misfit("list-append", "[[:append 1 2] [:r :x nil]]", "[[:append 1 2] [:r :x [1 2]]]"),
    ).toBeUndefined();
    expect(misfit("rw-register", "[[:w 1 2] [:r :x nil]]", "[[:w 1 2] [:r :x 3]]")).toBeUndefined();
    expect(misfit("list-append", "[]")).toBeUndefined();
  });

  it.each([
    ["list-append", "7", "h.edn:1:1: a transaction must be a list of micro-operations, not 7"],
    [
      "list-append",
      "[[:append 1 2] 3]",
      "h.edn:1:1: micro-operation 2 of this transaction: expected a list of three items (operation, key, value), not 3",
    ],
    [
      "list-append",
      "[[:append 1]]",
      "h.edn:1:1: micro-operation 1 of this transaction: expected a list of three",
    ],
    ["rw-register", "[[:w :x nil]]", "so a write requires a non-nil value"],
    ["list-append", "[[:w :x 1]]", 'in a list-append history, it must be a read or a write, not "w"'],
    ["list-append", "[[:apend :x 1]]", 'not "apend"\n  did you mean "append"?\n  expected: r, append'],
  ])("%s: %s", (model, value, report) => {
    expect(misfit(model, value)).toContain(report);
  });

  it("reports the location of a malformed result", () => {
    const report = misfit("list-append", "[[:r :x nil]]", "[[:r :x 3]]");
    expect(report).toContain(
      "h.edn:2:1: micro-operation 1 of this transaction: a read must return a list, not 3",
    );
  });

  it("rejects transactions mixed with single operations, or under a model without transactions", () => {
    const more = "{:process 0 :type :invoke :f :read :value nil}";
    expect(misfit("list-append", "[]", "[]", more)).toContain("h.edn:3:1: read is not a transaction");
    expect(misfit("register", "[]")).toContain("txn is not an operation of the model register");
  });
});
