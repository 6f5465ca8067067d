import { describe, expect, it } from "vitest";
import { formatInputError } from "../../src/base/index.ts";
import { readRecording, type LocatedEntry, type Recording } from "../../src/history/index.ts";

function read(...lines: readonly string[]): Recording {
  const result = readRecording(lines.join("\n"), "h");
  if (!result.ok) throw new Error(JSON.stringify(result.error));
  return result.value;
}

/** Formats each entry, such as `alice invoke write`. */
function tell({ entries }: Recording): string[] {
  return entries.map(({ process, processName, type, f }) => `${processName ?? process} ${type} ${f}`);
}

const entry = (process: unknown, type: string, more: object = {}): string =>
  JSON.stringify({ process, type, f: "read", value: null, ...more });

describe("processes", () => {
  it("can have names, which are mapped to unused numbers", () => {
    const { entries } = read(
      entry("alice", "invoke"),
      entry(0, "invoke"),
      entry("bob", "invoke"),
      entry("alice", "ok"),
    );
    expect(entries.map(({ process, processName }) => [process, processName])).toEqual([
      [1, "alice"],
      [0, undefined],
      [2, "bob"],
      [1, "alice"],
    ]);
  });

  it("are the same whether or not the number is quoted", () => {
    expect(read(entry("3", "invoke"), entry(3, "ok")).entries.map(({ process }) => process)).toEqual([3, 3]);
  });

  it("remain distinct if their IDs are unsafe integers or only resemble numbers", () => {
    const text = ["9007199254740992", "9007199254740993", '"10.0.0.1"', '"007"', "-1"];
    const { entries } = read(
      ...text.map((process) => `{"process":${process},"type":"invoke","f":"read","value":null}`),
    );
    expect(new Set(entries.map(({ process }) => process)).size).toBe(5);
  });

  it("are not clients if they are the nemesis or only log info entries", () => {
    const { entries, notes } = read(
      "{:process :nemesis, :type :info, :f :start, :value #<Cut {:a 1}>}",
      "{:process :monitor, :type :info, :f :lag, :value 3}",
      "{:process :nemesis, :type :info}",
      "{:process 0, :type :invoke, :f :read}",
    );
    expect(entries).toHaveLength(1);
    expect(notes).toEqual([
      "Skipped 2 entries of nemesis, which is not a client (from line 1).",
      "Skipped 1 entry of monitor, which is not a client (from line 2).",
    ]);
  });
});

it("rejects an unpaired info entry for a client operation, even from a process that invokes nothing", () => {
  const lines = [entry("alice", "invoke"), entry("alice", "ok"), entry("bob", "info")];
  const result = readRecording(lines.join("\n"), "h");
  expect(!result.ok && result.error[0]!.problem).toMatch(
    /bob completes read with info, but has no operation in progress/,
  );
});

describe("timestamps", () => {
  const at = (process: number, type: string, time: unknown): string => entry(process, type, { time });

  it("reorder entries that were logged when the operation completed", () => {
    const recording = read(at(0, "invoke", 1), at(0, "ok", 9), at(1, "invoke", 2), at(1, "ok", 3));
    expect(tell(recording)).toEqual(["0 invoke read", "1 invoke read", "1 ok read", "0 ok read"]);
    expect(recording.notes).toEqual([
      "The lines are not in chronological order, so the entries were sorted by time.",
    ]);
  });

  it("preserve line order if they are equal or missing and never decrease", () => {
    const lines = [at(0, "invoke", 5), at(0, "ok", 5), entry(1, "invoke"), at(1, "ok", 5)];
    expect(tell(read(...lines))).toEqual(["0 invoke read", "0 ok read", "1 invoke read", "1 ok read"]);
  });

  it("are treated as concurrent if they are equal in a file that had to be sorted", () => {
    const lines = [
      at(0, "invoke", 2),
      at(0, "ok", 5),
      at(1, "invoke", 5),
      at(1, "ok", 7),
      at(2, "invoke", 1),
    ];
    expect(tell(read(...lines)).slice(2, 4)).toEqual(["1 invoke read", "0 ok read"]);
  });

  it("are ordered correctly as Unix nanoseconds", () => {
    const lines = [
      at(0, "invoke", "1700000000000002000"),
      at(0, "ok", "1700000000000003500"),
      at(1, "invoke", "1700000000000001000"),
      at(1, "ok", "1700000000000003000"),
    ];
    expect(tell(read(...lines))).toEqual(["1 invoke read", "0 invoke read", "1 ok read", "0 ok read"]);
  });

  it("can be dates", () => {
    const lines = [
      at(0, "invoke", "2031-02-03T04:05:06.002Z"),
      at(0, "ok", "2031-02-03T04:05:06.004Z"),
      '{:process 1 :type :invoke :f :read :time #inst "2031-02-03T04:05:06.001-00:00"}',
    ];
    expect(tell(read(...lines.slice(0, 2)))).toEqual(["0 invoke read", "0 ok read"]);
    expect(read(lines[2]!).entries[0]!.timeUs! - read(lines[0]!).entries[0]!.timeUs!).toBe(-1000);
  });

  it("give an order but no durations if they are fractional, because the unit is unknown", () => {
    const { entries, notes } = read(at(0, "invoke", 1.5), at(0, "ok", 2.25));
    expect(entries.some(({ timeUs }) => timeUs !== undefined)).toBe(false);
    expect(notes[0]).toMatch(/not whole nanoseconds/);
  });
});

describe("a cas that failed without an error", () => {
  const errorsOf = (entries: readonly LocatedEntry[]): unknown[] => entries.map(({ error }) => error);
  const cas = [entry(0, "invoke", { f: "cas", value: [1, 2] }), entry(0, "fail", { f: "cas" })];

  it("is a mismatch if no other operation fails without an error", () => {
    const others = [entry(1, "invoke"), entry(1, "fail", { error: "timed-out" })];
    expect(errorsOf(read(...cas, ...others).entries)).toEqual([undefined, undefined, undefined, "timed-out"]);
  });

  it("is not a mismatch if a read also fails without an error", () => {
    const { entries, notes } = read(...cas, entry(1, "invoke"), entry(1, "fail"));
    expect(errorsOf(entries)).toEqual([undefined, "no reason given", undefined, undefined]);
    expect(notes[0]).toMatch(/A read in line 4 failed without an error/);
  });
});

describe("fields with nonstandard names", () => {
  /** Returns the first error, or the notes if the history is valid. */
  const refusal = (...entries: readonly object[]): string => {
    const result = readRecording(entries.map((one) => JSON.stringify(one)).join("\n"), "h");
    return result.ok ? result.value.notes.join(" ") : formatInputError(result.error[0]!);
  };
  const write = { process: 0, f: "write", value: 1 };
  const ask = { process: 1, f: "read", value: null };

  it("are accepted with a note if they are unambiguous", () => {
    const { entries, notes } = read(
      '{"event":"call","client":"ann","op":"WRITE","k":"x","arg":7,"ts":10}',
      '{"event":"return","client":"ann","op":"WRITE","k":"x","result":"done","ts":20}',
      '{"event":"call","client":"bob","op":"read","k":"x","ts":30}',
      '{"event":"error","client":"bob","op":"read","k":"x","err":"lost","ts":40}',
    );
    expect(entries).toMatchObject([
      { type: "invoke", processName: "ann", f: "write", key: "x", value: 7 },
      { type: "ok", processName: "ann", f: "write", key: "x", value: "done" },
      { type: "invoke", processName: "bob", f: "read", key: "x", value: null },
      { type: "info", processName: "bob", f: "read", key: "x", error: "lost" },
    ]);
    expect(entries.some(({ timeUs }) => timeUs !== undefined)).toBe(false);
    expect(notes[0]).toMatch(/^Fields read under other names: `event` as `type`, `client` as `process`/);
  });

  it("never cause a missing value to be parsed as null", () => {
    const answer = { type: "ok", process: 1, f: "read", answered: 7 };
    expect(refusal({ ...ask, type: "invoke" }, answer)).toMatch(/^h:2:1: .* no `value`/);
    expect(refusal({ type: "invoke", process: 0, f: "write", output: 7 })).toMatch(/no `value`/);
    expect(
      refusal(
        { type: "invoke", process: 0, f: "read" },
        { type: "ok", process: 0, f: "read", value: 7, output: 8 },
      ),
    ).toBe("Ignored fields: `output`.");
  });

  it("must be consistent within a file if they identify clients or objects", () => {
    const other = { type: "invoke", client: 0, f: "read" };
    expect(refusal({ ...write, type: "invoke" }, other)).toMatch(
      /^h:2:\d+: `client` is used here for the field that earlier entries call `process`/,
    );
  });

  it("are rejected if they may identify several objects, and ignored with a note if they identify one", () => {
    const entries = [write, ask].map((one) => ({ ...one, type: "invoke" }));
    const named = (...items: readonly string[]): string =>
      refusal(...entries.map((one, index) => ({ ...one, item: items[index] })));
    expect(named("x", "y")).toMatch(
      /^h:2:\d+: `item` is not a recognized field, but its values, such as "x" and "y", seem to identify different objects/,
    );
    expect(named("x", "x")).toBe("Ignored fields: `item`.");
  });

  it.each([
    ["timestamp", [1000, 9000, 2000, 3000]],
    ["ts", ["2031-02-03T04:05:01Z", "2031-02-03T04:05:09Z", "2031-02-03T04:05:02Z", "2031-02-03T04:05:03Z"]],
  ])("determine the order if the lines are not sorted by `%s`", (name, times) => {
    const entries = [write, write, ask, ask].map((one, index) => ({
      ...one,
      type: index % 2 === 0 ? "invoke" : "ok",
      [name]: times[index],
    }));
    expect(tell(read(...entries.map((one) => JSON.stringify(one))))).toEqual([
      "0 invoke write",
      "1 invoke read",
      "1 ok read",
      "0 ok write",
    ]);
  });

  it("are rejected if the lines are not sorted by `index`", () => {
    const entries = [write, write, ask, ask].map((one, index) => ({
      ...one,
      type: index % 2 === 0 ? "invoke" : "ok",
      index: [0, 3, 1, 2][index],
    }));
    expect(refusal(...entries)).toMatch(/^h:3:\d+: `index` is not a recognized time field/);
    expect(refusal(...entries.map((one, time) => ({ ...one, time })))).not.toMatch(/^h:/);
  });
});

describe("transactions with an operation name other than txn", () => {
  it("are detected if every invocation contains micro-operations", () => {
    const { entries } = read(
      "{:process 0, :type :invoke, :f :read, :value [[:r 1] [:r 2]]}",
      "{:process 0, :type :fail, :f :read, :value nil}",
      "{:process 0, :type :invoke, :f :txn, :value [[:w 1 2]]}",
    );
    expect(entries.map(({ f, value }) => [f, value])).toEqual([
      [
        "txn",
        [
          ["r", 1, null],
          ["r", 2, null],
        ],
      ],
      ["txn", null],
      ["txn", [["w", 1, 2]]],
    ]);
  });

  it("are not detected if any invocation has another kind of value", () => {
    const { entries } = read(
      "{:process 0, :type :invoke, :f :write, :value [[:w 1 2]]}",
      "{:process 1, :type :invoke, :f :read, :value nil}",
    );
    expect(entries.map(({ f }) => f)).toEqual(["write", "read"]);
  });
});

it("skips the preamble of jepsen.log and reports a corrupt operation after it", () => {
  const head = "2031-02-03 04:05:06,007{GMT}\tINFO\t[jepsen test runner] jepsen.core: ";
  const lines = [`${head}Running test:`, "{:db", ' #object[x "0x1"]', " :f :read}"];
  const operation = "2031-02-03 04:05:07,000{GMT}\tINFO\t[w] jepsen.util: 0\t:invoke\t:read\tnil";
  expect(tell(read(...lines, operation))).toEqual(["0 invoke read"]);
  const damaged = readRecording([...lines, "0x\t:invoke\t:read\tnil"].join("\n"), "h");
  expect(!damaged.ok && damaged.error[0]!.line).toBe(5);
});
