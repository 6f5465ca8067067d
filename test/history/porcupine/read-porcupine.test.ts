import { describe, expect, it } from "vitest";
import { formatInputError } from "../../../src/base/index.ts";
import { readRecording, toOperations, toCanonicalJson, type Recording } from "../../../src/history/index.ts";
import { recordingOf } from "../sessions/recordings.ts";

/** Formats each operation, in invocation order, such as `0 ok: write a 1 = 1`. */
function tell({ entries }: Recording): string[] {
  return toOperations(entries).map(({ process, type, f, key, input, output }) => {
    const suffix = type === "ok" ? ` = ${toCanonicalJson(output)}` : "";
    return `${process} ${type}: ${f} ${key ?? ""} ${toCanonicalJson(input)}${suffix}`;
  });
}

function problemOf(text: string): string {
  const read = readRecording(text, "h");
  if (read.ok) throw new Error("this was read");
  return formatInputError(read.error[0]!);
}

const operation = (
  client: number,
  call: number,
  end: number | null,
  input: unknown,
  output: unknown,
): string => JSON.stringify({ ClientId: client, Input: input, Call: call, Output: output, Return: end });

describe("Porcupine operations", () => {
  it("are sorted by time, and are concurrent if a return and a call have the same timestamp", () => {
    const recording = recordingOf(
      [
        operation(1, 2000, 4000, { f: "read", key: "a" }, { value: 1 }),
        operation(0, 1000, 2000, { f: "write", key: "a", value: 1 }, null),
      ].join("\n"),
    );
    expect(recording).toMatchObject({ format: "porcupine-operations", hasClock: true, notes: [] });
    expect(recording.entries.map(({ process, type, timeUs }) => [process, type, timeUs])).toEqual([
      [0, "invoke", 1],
      [1, "invoke", 2],
      [0, "ok", 2],
      [1, "ok", 4],
    ]);
  });

  it.each([
    [{ Op: "CompareAndSwap", Key: "x", Old: 1, New: 2 }, { ok: false }, "fail: cas x [1,2]"],
    [{ op: "cas", from: 1, to: 2 }, true, "ok: cas  [1,2] = [1,2]"],
    [{ Op: 2, Key: "x", Value: "b" }, { Value: "" }, 'ok: append x "b" = "b"'],
    [{ Op: 0, Key: "x", Value: "" }, { Value: "ab" }, 'ok: get x null = "ab"'],
    [{ type: "get", key: "x" }, { exists: false }, "ok: get x null = null"],
    [{ type: "get", key: "x" }, 7, "ok: get x null = 7"],
    [{ type: "get", key: "x" }, { err: "timeout" }, "fail: get x null"],
    [{ type: "put", key: "x", value: 1 }, { err: "timeout" }, "info: put x 1"],
    [{ type: "delete", key: "x" }, {}, "ok: write x null = null"],
    [{ op: "cas", key: "x", args: [1, 2] }, false, "fail: cas x [1,2]"],
  ])("are interpreted from the input %j", (input, output, expected) => {
    expect(tell(recordingOf(operation(3, 1, 2, input, output)))).toEqual([`3 ${expected}`]);
  });

  it("can omit the return and use Unix timestamps", () => {
    const text = `{"ClientId":0,"Input":{"f":"write","value":1},"Call":1700000000000000001,"Output":null,"Return":9223372036854775807}
{"ClientId":1,"Input":{"f":"read"},"Call":1700000000000001001,"Output":1,"Return":1700000000000002001}`;
    const recording = recordingOf(text);
    expect(tell(recording)).toEqual(["0 info: write  1", "1 ok: read  null = 1"]);
    expect(recording.entries.map(({ timeUs }) => timeUs)).toEqual([0, 1, 2]);
  });

  it("are rejected if a write has no value", () => {
    const result = readRecording(operation(3, 1, 2, { op: "write", key: "x", payload: 1 }, null), "h");
    expect(!result.ok && result.error[0]!.problem).toMatch(/is missing its request/);
    const untold = readRecording('{"client":"a","op":"read","got":1,"start":1,"end":2}', "h");
    expect(!untold.ok && untold.error[0]!.problem).toMatch(/is missing its request/);
  });

  it.each([
    ["start", "end", undefined],
    ["sts", "cts", undefined],
    ["Call", "Return", 0.003],
    ["call_ns", "return_ns", 0.003],
    ["start_ms", "end_ms", 3000],
  ])("have a duration between %s and %s only if the unit is known", (start, end, durationUs) => {
    const { entries } = recordingOf(
      JSON.stringify({ op: "write", key: "x", value: 1, [start]: 0, [end]: 3 }),
    );
    expect(entries.at(-1)!.timeUs).toBe(durationUs);
  });

  it.each(["1700000000003", 1_700_000_000_003])("apply the unit to a quoted time that ends at %j", (end) => {
    const write = { op: "write", key: "x", value: 1, start_ms: "1700000000000", end_ms: end };
    const { entries } = recordingOf(JSON.stringify(write));
    expect(entries.at(-1)!.timeUs).toBe(3_000);
  });

  it("can be flat objects with start and end times in an unknown unit", () => {
    const text = [
      { client: "a", op: "write", key: "x", value: 1, start: 0.5, end: 1.5 },
      { client: "b", op: "read", key: "x", result: 1, start: 1.25, end: 2.5 },
      { client: "b", op: "cas", key: "x", old: 1, new: 2, ok: false, start: 3, end: 4 },
      { client: "a", op: "write", key: "x", value: 3, status: "timeout", start: 3, end: 4 },
      { client: "b", op: "write", key: "x", value: 5, error: "timed out", start: 5, end: 6 },
    ];
    const recording = recordingOf(text.map((one) => JSON.stringify(one)).join("\n"));
    expect(tell(recording)).toEqual([
      "0 ok: write x 1 = 1",
      "1 ok: read x null = 1",
      "0 info: write x 3",
      "1 fail: cas x [1,2]",
      "1 info: write x 5",
    ]);
    expect(recording.entries.some(({ timeUs }) => timeUs !== undefined)).toBe(false);
  });

  it("are not detected in entries that have a type in addition to start and end times", () => {
    const entry = (type: string): string =>
      JSON.stringify({ type, process: 0, f: "read", value: null, start: 1, end: 2 });
    expect(recordingOf(`${entry("invoke")}\n${entry("ok")}`)).toMatchObject({ format: "json-lines" });
  });

  it("are assigned to separate processes if a client runs several concurrently", () => {
    const text = [operation(0, 1, 9, { f: "read" }, 1), operation(0, 2, 3, { f: "read" }, 1)].join("\n");
    const recording = recordingOf(text);
    expect(tell(recording)).toEqual(["0 ok: read  null = 1", "1 ok: read  null = 1"]);
    expect(recording.notes).toEqual([
      "Client 0 has concurrent operations, so each is assigned to a separate process.",
    ]);
  });

  it("are rejected with the line number of a missing or invalid field", () => {
    const good = operation(0, 1, 2, { f: "read" }, 1);
    expect(problemOf(`${good}\n${operation(0, 5, 4, { f: "read" }, 1)}`)).toMatch(
      /^h:2:\d+: this operation returned before/,
    );
    expect(problemOf(`${good}\n${operation(0, 5, 6, { x: 3 }, 1)}`)).toMatch(
      /^h:2:1: this operation is missing its request/,
    );
    expect(problemOf(`${good}\n{"ClientId":0}`)).toMatch(/^h:2:1: this operation has no call time/);
    expect(problemOf(`${good}\n${good.slice(0, 40)}`)).toMatch(/^h:2:/);
  });
});

describe("Porcupine events", () => {
  const event = (kind: unknown, id: number, value: unknown): string =>
    JSON.stringify({ ClientId: id, Kind: kind, Value: value, Id: id });

  it("are paired by ID, in file order", () => {
    const lines = [
      event(false, 4, { f: "write", value: 1 }),
      event(false, 5, { f: "read" }),
      event(true, 4, null),
      event(true, 5, 1),
    ];
    const recording = recordingOf(`[${lines.join(",")}]`);
    expect(recording).toMatchObject({ format: "porcupine-events", hasClock: true });
    expect(tell(recording)).toEqual(["4 ok: write  1 = 1", "5 ok: read  null = 1"]);
    expect(recording.entries.every(({ timeUs }) => timeUs === undefined)).toBe(true);
  });

  it("are rejected if a return has no call or the kind is invalid", () => {
    expect(problemOf(event(true, 4, null))).toMatch(/^h:1:1: operation 4 returns without a matching call/);
    expect(problemOf(event("done", 4, null))).toMatch(/kind of an event must be false for a call/);
  });
});

describe("requests from etcd's robustness tests", () => {
  let time = 0;
  const etcd = (input: object, output: object): string => {
    time += 10;
    return operation(1, time, time + 5, input, { Revision: 0, Error: "", ...output });
  };
  const put = (key: string, value: string, lease = 0): object => ({
    Type: "put-operation",
    Put: { Key: key, Value: { Value: value, Hash: 0 }, LeaseID: lease },
  });
  const txn = (
    conditions: object[] | null,
    onSuccess: object[],
    onFailure: object[] | null = null,
  ): object => ({
    Type: "txn",
    Txn: { Conditions: conditions, OperationsOnSuccess: onSuccess, OperationsOnFailure: onFailure },
  });
  const range = (key: string, end = ""): object => ({
    Type: "range",
    Range: { Start: key, End: end, Revision: 0 },
  });
  const held = (key: string, value: string, revision: number): object => ({
    KVs: [{ Key: key, Value: { Value: value }, ModRevision: revision }],
    Count: 1,
  });

  it("become single-key read, write and cas operations", () => {
    const recording = recordingOf(
      [
        etcd(txn(null, [put("a", "7")]), { Txn: { Failure: false, Results: [{}] }, Revision: 4 }),
        etcd(range("a"), { Range: held("a", "7", 4), Revision: 4 }),
        etcd(range("b"), { Range: { KVs: [], Count: 0 }, Revision: 4 }),
        etcd({ Type: "range", Range: { Start: "a", End: "", Revision: 3 } }, { Range: held("a", "6", 3) }),
        etcd(txn([{ Key: "a", ExpectedRevision: 4 }], [put("a", "8")]), {
          Txn: { Failure: false },
          Revision: 5,
        }),
        etcd(txn([{ Key: "a", ExpectedRevision: 4 }], [put("a", "9")]), {
          Txn: { Failure: true },
          Revision: 5,
        }),
        etcd(txn(null, [put("a", "10")]), { Error: "context deadline exceeded" }),
        etcd(txn(null, [{ Type: "delete-operation", Delete: { Key: "a" } }]), {
          Txn: { Failure: false },
          Revision: 7,
        }),
      ].join("\n"),
    );
    expect(tell(recording)).toEqual([
      '1 ok: write a "7" = "7"',
      '1 ok: read a null = "7"',
      "1 ok: read b null = null",
      '1 ok: cas a ["7","8"] = ["7","8"]',
      '1 fail: cas a ["7","9"]',
      '1 info: write a "10"',
      "1 ok: write a null = null",
    ]);
    expect(recording.notes[0]).toMatch(/^1 requests are omitted/);
  });

  it("treat a lease revocation as a possible deletion of the lease's keys", () => {
    const recording = recordingOf(
      [
        etcd(txn(null, [put("a", "7", 99)]), { Txn: { Failure: false }, Revision: 4 }),
        etcd({ Type: "leaseRevoke", Range: null, LeaseRevoke: { LeaseID: 99 } }, { Revision: 5 }),
        etcd(range("a"), { Range: { KVs: [] }, Revision: 5 }),
      ].join("\n"),
    );
    expect(tell(recording)).toEqual([
      '1 ok: write a "7" = "7"',
      '2 info: cas a ["7",null]',
      "1 ok: read a null = null",
    ]);
  });

  it("are checked per key if they span several keys", () => {
    const deleted = (key: string): object => ({ Type: "delete-operation", Delete: { Key: key } });
    const ranged = (key: string, end = ""): object => ({
      Type: "range-operation",
      Range: { Start: key, End: end },
    });
    const recording = recordingOf(
      [
        etcd(txn([], [put("a", "1"), deleted("b"), ranged("c"), put("d", "2")]), {
          Txn: { Failure: false, Results: [{}, { Deleted: 0 }, { KVs: [], Count: 0 }, {}] },
          Revision: 2,
        }),
        etcd(range("a", "c"), { Range: held("a", "1", 2) }),
        etcd(range("a", "z"), { Range: { ...held("a", "1", 2), Count: 2 } }),
        etcd(txn([], [put("a", "3"), ranged("b"), deleted("d")]), { Error: "timed out" }),
      ].join("\n"),
    );
    expect(tell(recording)).toEqual([
      '1 ok: write a "1" = "1"',
      "2 ok: read b null = null",
      "3 ok: read c null = null",
      '4 ok: write d "2" = "2"',
      '1 ok: read a null = "1"',
      "2 ok: read b null = null",
      '1 ok: read a null = "1"',
      '1 info: write a "3"',
      "2 info: write d null",
    ]);
    expect(recording.notes).toEqual([
      "3 requests span several keys and are checked per key; their atomicity is not checked.",
    ]);
  });
});
