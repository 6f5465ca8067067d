import { describe, expect, it } from "vitest";
import { formatInputError } from "../../../src/base/index.ts";
import { readRecording } from "../../../src/history/index.ts";
import { bytesOf, recordingOf, formatRecordedTransactions } from "./recordings.ts";

function problemOf(source: string | Uint8Array): string {
  const read = readRecording(source, "h");
  if (read.ok) throw new Error("this was read");
  return formatInputError(read.error[0]!);
}

describe("the text format of PolySI, Plume, IsoVista and AWDIT", () => {
  it("has one read or write per line, with transaction -1 for all aborted transactions", () => {
    const recording = recordingOf(`w(1,101,1,1)
r(2,0,2,2)
W( 1 , 102 , 1 , 3 )
w(2,103,2,2)
w(9,104,0,-1)
`);
    expect(formatRecordedTransactions(recording)).toEqual([
      "0 fail: w 9 104",
      "1 ok: w 1 101",
      "1 ok: w 1 102",
      "2 ok: r 2 = 0, w 2 103",
    ]);
    expect(recording).toMatchObject({ format: "plume", hasClock: false, initial: 0 });
  });

  it("can contain an initial transaction, which is omitted", () => {
    const recording = recordingOf("w(1,0,-1,-1)\nw(2,0,-1,-1)\nr(1,0,1,1)\nw(2,5,1,1)\n");
    expect(formatRecordedTransactions(recording)).toEqual(["1 ok: r 1 = 0, w 2 5"]);
    expect(recording.notes).toContain("Session -1 gives every key its initial value 0, and is left out.");
  });

  it("has the initial value 0 even if 0 is written", () => {
    const recording = recordingOf("w(1,0,1,1)\nr(1,0,2,2)\nr(2,0,2,2)\n");
    expect(formatRecordedTransactions(recording)).toEqual(["1 ok: w 1 0", "2 ok: r 1 = 0, r 2 = 0"]);
    expect(recording.initial).toBe(0);
  });

  it("has the initial value null if a key is read as nil and 0 is written to it", () => {
    const recording = recordingOf("w(1,0,1,1)\nr(1,nil,2,2)\nr(2,0,2,2)\n");
    expect(formatRecordedTransactions(recording)).toEqual(["1 ok: w 1 0", "2 ok: r 1 = null, r 2 = null"]);
    expect(recording.initial).toBe(null);
  });

  it("keeps a client session that only writes 0", () => {
    const recording = recordingOf("w(1,0,1,1)\nw(1,5,2,2)\nr(1,0,2,3)\n");
    expect(formatRecordedTransactions(recording)).toContain("1 ok: w 1 0");
  });

  it("is rejected at the first invalid line", () => {
    expect(problemOf("w(1,101,1,1)\nr(1,10")).toMatch(
      /^h:2:1: this line is neither a read nor a write\n {2}found: r\(1,10/,
    );
  });
});

it("parses AWDIT's test format", () => {
  const recording = recordingOf("w 0 0\nw 1 0\n=====\nw 0 1\n-----\nr 0 1\nr 1 0\n");
  expect(formatRecordedTransactions(recording)).toEqual([
    "1 ok: w 0 0, w 1 0",
    "2 ok: w 0 1",
    "2 ok: r 0 = 1, r 1 = 0",
  ]);
  expect(recording).toMatchObject({ format: "awdit-test", initial: null });
});

describe("dbcop histories", () => {
  it("are parsed from text", () => {
    const recording = recordingOf(
      "// first\n[x:=1 y:=1] [z==2 z:=3]\n\n[y:=3]!\n---\n// second\n[x==? y==1]\n",
    );
    expect(formatRecordedTransactions(recording)).toEqual([
      "1 ok: w x 1, w y 1",
      "1 ok: r z = 2, w z 3",
      "1 fail: w y 3",
      "2 ok: r x = 0, r y = 1",
    ]);
    expect(problemOf("[x:=1]\n[x=2]\n")).toMatch(/^h:2:2: x=2 is neither a read nor a write/);
    expect(problemOf("[x:=1]\n[x:=2\n")).toMatch(/^h:2:1: a transaction must be enclosed in square brackets/);
  });

  it("are parsed from each JSON variant", () => {
    const sessions = `[[{"events":[{"Write":{"variable":0,"version":1}},["r",1,2]],"committed":true}],
[{"events":[{"Read":{"variable":0,"version":null}}],"committed":false}]]`;
    const expected = ["1 ok: w 0 1, r 1 = 2", "2 fail: r 0 = 0"];
    expect(formatRecordedTransactions(recordingOf(sessions))).toEqual(expected);
    const whole = `{"params":{"id":0},"info":"generated","data":${sessions}}`;
    expect(formatRecordedTransactions(recordingOf(whole))).toEqual(expected);
    const event = (write: boolean, success: boolean): string =>
      JSON.stringify({ write, variable: 3, value: 4, success });
    const first = `{"data":[[{"events":[${event(true, true)},${event(false, false)}],"success":true}]]}`;
    expect(formatRecordedTransactions(recordingOf(first))).toEqual(["1 ok: w 3 4"]);
    expect(problemOf(sessions.slice(0, -20))).toMatch(/^h:2:\d+: the file ends inside/);
    expect(problemOf('[[{"events":[17],"committed":true}]]')).toMatch(/17 is neither a read nor a write/);
  });

  const date = "2020-01-02T03:04:05+00:00";
  const head = [0, 2, 2, 2, 2, 4, "info", date.length, date, date.length, date] as const;
  const binary = bytesOf(
    "little",
    ...head,
    2,
    1,
    2,
    true,
    7,
    2 ** 60,
    true,
    false,
    8,
    0,
    true,
    true,
    1,
    1,
    true,
    7,
    5,
    false,
    false,
  );

  it("are parsed from bincode", () => {
    const recording = recordingOf(binary, "history.bincode");
    expect(formatRecordedTransactions(recording)).toEqual([
      "1 ok: w 7 1152921504606846976, r 8 = 0",
      "2 fail: ",
    ]);
    expect(recording).toMatchObject({ format: "dbcop-binary", initial: 0, hasClock: false });
  });

  it("are rejected with a byte offset if truncated at any point", () => {
    expect(problemOf(binary.subarray(0, -3))).toMatch(/^h: byte \d+: the file ends inside/);
    const cut = Array.from(binary, (_, length) => readRecording(binary.subarray(0, length), "h"));
    expect(cut.filter((read) => read.ok).length).toBe(1);
  });
});

describe("a Cobra log", () => {
  const log = bytesOf(
    "big",
    "S",
    11,
    "W",
    1,
    500,
    77,
    "R",
    0xbebeebee,
    0xdeadbeef,
    501,
    0,
    "C",
    11,
    "S",
    12,
    "R",
    11,
    1,
    500,
    77,
  );

  it("has one session, whose last transaction can be incomplete", () => {
    const recording = recordingOf(log, "logs/T3.log");
    expect(formatRecordedTransactions(recording)).toEqual([
      "T3 ok: w 500 1, r 501 = null",
      "T3 info: r 500 = 1",
    ]);
    expect(recording).toMatchObject({ format: "cobra", initial: null, hasClock: false });
  });

  it("can have timestamps", () => {
    const timed = bytesOf("big", "S", 11, 99, "W", 1, 500, 77, "C", 11, 100);
    expect(formatRecordedTransactions(recordingOf(timed))).toEqual(["h ok: w 500 1"]);
  });

  it("is rejected if it is truncated or a commit record has the wrong ID", () => {
    expect(problemOf(log.subarray(0, 20))).toMatch(/^h: byte \d+: the file ends inside transaction 1/);
    const wrong = bytesOf("big", "S", 11, "W", 1, 500, 77, "C", 12);
    expect(problemOf(wrong)).toMatch(/transaction 1 has ID 11, but its commit record has ID 12/);
  });
});
