import { describe, expect, it } from "vitest";
import { readRecording } from "../../src/history/index.ts";
import { normalizeTransactionSteps } from "../../src/history/normalize/normalize-steps.ts";
import { checkHistory } from "../../src/checkers/report/index.ts";

const WRITE = { op: "write", key: "x", value: 1 };
const READ = { op: "read", key: "x", value: 1 };

/**
 * Returns the read-atomic verdict for two transactions from two clients. The second reads the first one's write to `x`
 * and reads null from `y`. If `wrote` is false, the first also writes `y`, which makes the read fractured.
 */
function checkRecorded(record: (steps: readonly object[], client: number) => object, wrote = true): string {
  const first = [WRITE, ...(wrote ? [] : [{ ...WRITE, key: "y" }])];
  const lines = [first, [READ, { op: "read", key: "y", value: null }]].map(record);
  const whole = checkHistory(JSON.stringify(lines), undefined, "read-atomic").verdict;
  expect(
    checkHistory(lines.map((line) => JSON.stringify(line)).join("\n"), undefined, "read-atomic").verdict,
  ).toBe(whole);
  return whole;
}

describe("transaction steps", () => {
  it.each([
    [
      [":r", "x"],
      ["r", "x", null],
    ],
    [
      ["PUT", "x", 1],
      ["w", "x", 1],
    ],
    [{ f: "append", k: "x", v: 1 }, ["append", "x", 1]],
    [{ type: "GET", key: "x", result: 1 }, ["r", "x", 1]],
    [{ ":op": ":read", ":key": "x" }, ["r", "x", null]],
    // A write without a value is left unchanged.
    [
      { op: "write", key: "x" },
      { op: "write", key: "x" },
    ],
    [
      ["lock", "x"],
      ["lock", "x"],
    ],
  ])("normalizes %j to %j", (step, plain) => {
    expect(normalizeTransactionSteps([step])).toEqual([plain]);
  });
});

describe("transactions recorded as one object each", () => {
  it.each<[string, (steps: readonly object[], client: number) => object]>([
    ["their steps", (ops, session) => ({ session, ops })],
    ["how they ended", (events, client) => ({ client, events, committed: true })],
    ["an entry's type", (value, process) => ({ process, type: "ok", f: "txn", value })],
    ["times", (ops, client) => ({ client, start: client, end: client + 5, ops })],
    [
      "a status and times",
      (steps, sid) => ({ sid, start_ts: sid, commit_ts: sid + 5, status: "committed", steps }),
    ],
    ["a hybrid clock's times", (ops, sid) => ({ sid, sts: { p: 10, l: sid }, cts: { p: 11, l: sid }, ops })],
  ])("are parsed if they include %s", (_, record) => {
    expect(checkRecorded(record)).toBe("valid");
    expect(checkRecorded(record, false)).toBe("invalid");
  });

  it("are parsed as failed if they are marked as aborted", () => {
    const types = [
      { committed: false },
      { committed: false, start: 1, end: 2 },
      { status: "aborted", start: 1, end: 2 },
    ];
    for (const typeFields of types) {
      const recording = readRecording(JSON.stringify([{ client: 0, ops: [WRITE], ...typeFields }]), "h");
      expect(recording.ok && recording.value.entries.at(-1)!.type).toBe("fail");
    }
  });

  it("are ordered by large hybrid logical clock timestamps", () => {
    const at = (p: number, l: number): object => ({ p: String(1_700_000_000_000_000 + p), l });
    const lines = [
      { sid: 0, sts: at(0, 0), cts: at(0, 1), ops: [WRITE] },
      { sid: 1, sts: at(0, 2), cts: at(1, 0), ops: [{ ...READ, value: null }] },
    ];
    expect(checkHistory(JSON.stringify(lines), undefined, "strict-serializable").verdict).toBe("invalid");
    expect(checkHistory(JSON.stringify(lines), undefined, "strong-session-serializable").verdict).toBe(
      "valid",
    );
  });
});
