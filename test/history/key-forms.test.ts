import { describe, expect, it } from "vitest";
import { checkHistory } from "../../src/checkers/report/index.ts";

const both = (entry: object): string[] =>
  ["invoke", "ok"].map((type) => JSON.stringify({ process: 0, type, ...entry }));

describe("a quoted key", () => {
  it.each([
    [
      "of an operation",
      [
        ...both({ f: "write", key: 7, value: 1 }),
        ...both({ f: "read", key: "7", value: 1 }),
        ...both({ f: "read", key: "8", value: null }),
      ],
    ],
    [
      "in a transaction",
      [...both({ f: "txn", value: [["w", 7, 1]] }), ...both({ f: "txn", value: [["r", "7", 1]] })],
    ],
  ])("equals the numeric key %s and produces a note", (_, lines) => {
    const { verdict, read } = checkHistory(lines.join("\n"));
    expect(verdict).toBe("valid");
    expect(read.notes).toContain(
      'The keys 7 and "7" are treated as the same key, as is every number and its quoted form.',
    );
  });

  it("produces no note if each key has only one form", () => {
    const lines = [...both({ f: "write", key: 7, value: 1 }), ...both({ f: "write", key: "x", value: 1 })];
    expect(checkHistory(lines.join("\n")).read.notes.join(" ")).not.toContain("quoted");
  });
});
