import { describe, expect, it } from "vitest";
import { readHistory } from "../../src/history/index.ts";

function keysAndValues(text: string, options = {}): unknown {
  const result = readHistory(text, "h.edn", options);
  return result.ok ? result.value.map(({ key, value }) => [key, value]) : result.error[0]!.problem;
}

const entry = (process: number, type: string, f: string, value: string): string =>
  `{:process ${process} :type :${type} :f :${f} :value ${value}}\n`;

describe("key-value pairs (jepsen.independent)", () => {
  it("are detected, for a cas by its second element", () => {
    const text =
      entry(0, "invoke", "read", "[x nil]") +
      entry(1, "invoke", "cas", "[7 [1 2]]") +
      entry(0, "ok", "read", "[x 3]") +
      entry(1, "info", "cas", ":timeout");
    expect(keysAndValues(text)).toEqual([
      ["x", null],
      ["7", [1, 2]],
      ["x", 3],
      [undefined, ":timeout"],
    ]);
  });

  it("are not detected in a register with plain values", () => {
    const text =
      entry(0, "invoke", "cas", "[1 2]") + entry(1, "invoke", "read", "nil") + entry(0, "ok", "cas", "[1 2]");
    expect(keysAndValues(text)).toEqual([
      [undefined, [1, 2]],
      [undefined, null],
      [undefined, [1, 2]],
    ]);
    expect(keysAndValues(entry(0, "invoke", "cas", "[1 2]"))).toEqual([[undefined, [1, 2]]]);
  });

  it("are not detected if entries have explicit keys", () => {
    expect(keysAndValues("{:process 0 :type :invoke :f :append :key 1 :value [1 2]}")).toEqual([
      ["1", [1, 2]],
    ]);
  });

  it("separate the keys of transactions on different objects", () => {
    const write = "[[:w x 1]]";
    const steps = [undefined, [["w", ["7", "x"], 1]]];
    expect(keysAndValues(entry(0, "invoke", "txn", `[7 ${write}]`))).toEqual([steps]);
    expect(keysAndValues(`{:process 0 :type :invoke :f :txn :key 7 :value ${write}}`)).toEqual([steps]);
  });

  it("can be required or disabled", () => {
    expect(keysAndValues(entry(0, "invoke", "read", "nil"), { independent: true })).toMatch(
      /value of this read must be a \[key value\] pair, not null/,
    );
    expect(keysAndValues(entry(0, "invoke", "append", "[1 2]"), { independent: false })).toEqual([
      [undefined, [1, 2]],
    ]);
  });
});
