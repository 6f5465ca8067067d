import { describe, expect, it } from "vitest";
import { readRecording, toOperations, toCanonicalJson } from "../../../src/history/index.ts";
import { recordingOf } from "../sessions/recordings.ts";

function tell(text: string): string[] {
  return toOperations(recordingOf(text).entries).map(
    ({ type, f, key, input, output }) =>
      `${type} ${f} ${key ?? ""} ${toCanonicalJson(f === "get" || f === "read" ? output : input)}`,
  );
}

function lines(...objects: readonly object[]): string {
  return objects.map((one) => JSON.stringify(one)).join("\n");
}

describe("operations recorded as one object each", () => {
  it("can have the operation name next to the input and output, and omit false fields", () => {
    const op = (at: number, name: string, more: object): object => ({
      client: 0,
      op: name,
      key: "x",
      call_ns: at,
      return_ns: at + 1,
      outcome: "ok",
      ...more,
    });
    const text = lines(
      op(1, "put", { input: { value: "a" }, output: {} }),
      op(3, "cas", { input: { expected: "a", value: "b" }, output: { swapped: true } }),
      op(5, "cas", { input: { expected: "a", value: "c" }, output: {} }),
      op(7, "put", { input: { value: "d" }, outcome: "indeterminate", error: "timeout" }),
      op(9, "get", { output: { value: "b", found: true } }),
      op(11, "get", { key: "y", output: {} }),
    );
    expect(tell(text)).toEqual([
      'ok put x "a"',
      'ok cas x ["a","b"]',
      'fail cas x ["a","c"]',
      'info put x "d"',
      'ok get x "b"',
      "ok get y null",
    ]);
  });

  it("can have the outcome in the result field", () => {
    const op = (at: number, kind: string, value: number, result: string): object => ({
      kind,
      value,
      result,
      start_ms: at,
      end_ms: at + 0.5,
    });
    const text = lines(op(1, "write", 1, "ok"), op(2, "write", 2, "unknown"), op(3, "read", 1, "ok"));
    expect(tell(text)).toEqual(["ok write  1", "info write  2", "ok read  1"]);
    expect(recordingOf(text).entries.map(({ timeUs }) => timeUs)).toEqual([
      1000, 1500, 2000, 2500, 3000, 3500,
    ]);
  });

  it("can use custom names for value fields and a status for a missing key", () => {
    const date = (second: number): string => `2031-02-03T04:05:0${second}Z`;
    const op = (at: number, op_type: string, more: object): object => ({
      client_id: at,
      op_type,
      call_time: date(at),
      ...more,
    });
    const text = lines(
      op(1, "put", { key: "x", input_value: "YQ==", return_time: date(2), status: "OK" }),
      op(2, "put", { key: "x", input_value: "Yg==", status: "TIMEOUT" }),
      op(3, "get", { key: "x", output_value: "YQ==", return_time: date(4), status: "FOUND" }),
      op(5, "get", { key: "y", return_time: date(6), status: "NOT_FOUND" }),
    );
    expect(tell(text)).toEqual(['ok put x "YQ=="', 'info put x "Yg=="', 'ok get x "YQ=="', "ok get y null"]);
  });

  it("can be arrays, or have scalar values next to the operation name", () => {
    const listed = lines(
      { start: 1, end: 2, value: ["PUT", "x", 1] },
      { start: 3, end: 4, value: ["GET", "x", 1] },
    );
    expect(tell(listed)).toEqual(["ok put x 1", "ok get x 1"]);
    const bare = (at: number, operation: string, input: string, output: string): object => ({
      type: "operation",
      operation,
      input,
      output,
      invoke_ns: at,
      complete_ns: at + 1,
      status: "ok",
    });
    expect(tell(lines(bare(1, "write", "a", ""), bare(3, "read", "", "a")))).toEqual([
      'ok write  "a"',
      'ok read  "a"',
    ]);
  });

  it("can be nested in an object with other fields", () => {
    const ops = [
      { input: { client_id: "ann", kind: "put", key: "x", value: 1 }, call_ns: 1, return_ns: 2, output: {} },
      { input: { client_id: "bob", kind: "put", key: "x", value: 2 }, call_ns: 1, return_ns: null },
    ];
    const text = JSON.stringify({ version: 1, seed: "7", operations: ops, faults: [{ at: 1 }] }, null, 1);
    expect(recordingOf(text).entries).toMatchObject([
      { type: "invoke", processName: "ann", line: 5 },
      { type: "invoke", processName: "bob" },
      { type: "ok", processName: "ann" },
    ]);
    const cut = readRecording(text.slice(0, 200), "h");
    expect(!cut.ok && cut.error[0]!.problem).toMatch(/ends inside/);
  });
});

it("does not mistake entries with an array field for a wrapper object", () => {
  const entry = (type: string): object => ({ operations: [{ a: 1 }], type, process: 0, f: "read", value: 1 });
  expect(recordingOf(lines(entry("invoke"), entry("ok"))).entries).toHaveLength(2);
});
