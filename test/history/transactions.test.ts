import { describe, expect, it } from "vitest";
import { readHistory, toOperations, writeEdn, type Operation } from "../../src/history/index.ts";

function operationsOf(text: string): Operation[] {
  const result = readHistory(text, "h");
  if (!result.ok) throw new Error(JSON.stringify(result.error));
  return toOperations(result.value);
}

describe("Elle histories", () => {
  it("are parsed from one map per line, dropping the colon from micro-operation names but not from keys", () => {
    const text = `{:index 0 :type :invoke, :f :txn, :value [[:append 3 1] [:r :y nil]], :process 0, :time 123000}
{:index 1 :type :ok, :f :txn, :value [[:append 3 1] [:r :y [1 2]]], :process 0, :time 124000}`;
    expect(operationsOf(text)).toMatchObject([
      {
        f: "txn",
        type: "ok",
        input: [
          ["append", 3, 1],
          ["r", ":y", null],
        ],
        output: [
          ["append", 3, 1],
          ["r", ":y", [1, 2]],
        ],
        completeUs: 124,
      },
    ]);
  });

  it("are parsed from a vector of maps, with f and process optional for a single process", () => {
    const text = `[{:index 0 :type :invoke :value [[:append 253 1]]} {:index 1 :type :ok :value [[:append 253 1]]}
{:type :invoke :f nil :process nil :value [[:r 253]]} {:type :ok :value [[:r 253 [1]]]}]`;
    expect(operationsOf(text).map(({ f, process, output }) => [f, process, output])).toEqual([
      ["txn", 0, [["append", 253, 1]]],
      ["txn", 0, [["r", 253, [1]]]],
    ]);
  });

  it("can use :read and :write instead of :r and :w", () => {
    const [written] = operationsOf(`{:type :invoke :process 0 :f :txn :value [[:write :x 1] [:read :y]]}
{:type :ok :process 0 :f :txn :value [[:write :x 1] [:read :y 2]]}`);
    expect(written!.output).toEqual([
      ["w", ":x", 1],
      ["r", ":y", 2],
    ]);
  });

  it("are parsed from JSON lines", () => {
    const text = `{"type":"invoke","process":1,"f":"txn","value":[["w","x",1],["r","y",null]]}
{"type":"fail","process":1,"f":"txn","value":[["w","x",1],["r","y",null]]}`;
    expect(operationsOf(text)).toMatchObject([
      {
        type: "fail",
        input: [
          ["w", "x", 1],
          ["r", "y", null],
        ],
      },
    ]);
  });

  it("have session order but no real-time order if they contain only completions", () => {
    const text = `{:type :ok :f :txn :process 0 :value [[:append :x 1]]}
{:type :fail :f :txn :process 0 :value [[:append :x 2]]}
{:type :ok :f :txn :process 0 :value [[:r :x [1]]]}`;
    const operations = operationsOf(text);
    expect(operations.map(({ process, type, invokeEntry }) => [process, type, invokeEntry])).toEqual([
      [0, "ok", 0],
      [0, "fail", 1],
      [0, "ok", 2],
    ]);
    expect(operations.every(({ completeEntry }) => completeEntry >= 3)).toBe(true);
  });

  it("are rejected if only some completions have an invocation", () => {
    const text = `{:type :invoke :f :txn :process 0 :value [[:append :x 1]]}
{:type :ok :f :txn :process 0 :value [[:append :x 1]]}
{:type :ok :f :txn :process 0 :value [[:append :x 2]]}`;
    const result = readHistory(text, "h");
    expect(!result.ok && result.error[0]?.line).toBe(3);
  });

  it("round-trip through the EDN format that Elle reads", () => {
    const text = `{:process 0, :type :invoke, :f :txn, :value [[:append "x" 1] [:r 4 nil]]}
{:process 0, :type :ok, :f :txn, :value [[:append "x" 1] [:r 4 [1 2]]]}
`;
    const read = readHistory(text, "h");
    expect(read.ok && writeEdn(read.value)).toBe(text);
  });
});
