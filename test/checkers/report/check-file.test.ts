import { describe, expect, it } from "vitest";
import {
  checkHistoryFile,
  type CheckReport,
  type HistoryCheckOptions,
} from "../../../src/checkers/report/index.ts";

const stale = [
  "{:index 0, :time 1000, :process :nemesis, :type :info, :f :start-partition, :value :majority}",
  "{:index 1, :time 2000, :process 0, :type :invoke, :f :write, :value 1}",
  "{:index 2, :time 3000, :process 0, :type :ok, :f :write, :value 1}",
  "{:index 3, :time 4000, :process 1, :type :invoke, :f :read, :value nil}",
  "{:index 4, :time 5000, :process 1, :type :ok, :f :read, :value nil}",
  "{:index 5, :time 6000, :process 2, :type :invoke, :f :write, :value 2}",
  "{:index 6, :time 6500, :process :nemesis, :type :info, :f :stop-partition, :value nil}",
].join("\n");

function checkText(text: string, question: HistoryCheckOptions = {}): CheckReport {
  const checked = checkHistoryFile(text, "h.edn", question, () => 0);
  if (!checked.ok) throw new Error(JSON.stringify(checked.error));
  return checked.value;
}

describe("a check report", () => {
  it("lists the first operations of the history on request", () => {
    expect(checkText(stale).operations).toBeUndefined();
    const { operations } = checkText(stale, { operations: 2 });
    expect(operations).toMatchObject([
      { text: "write 1", invokeLine: 2 },
      { text: "read = null", invokeLine: 4 },
    ]);
  });

  it("includes the verdict and the location of each witness operation", () => {
    const { verdict, family, model, levels, read } = checkText(stale, { model: "register" });
    expect({ verdict, family, model }).toEqual({ verdict: "invalid", family: "objects", model: "register" });
    expect(levels["linearizable"]!.witness!.operations).toMatchObject([
      {
        caller: "process 0",
        text: "write 1",
        invokeLine: 2,
        completeLine: 3,
        invokeIndex: 1,
        completeIndex: 2,
      },
      {
        caller: "process 1",
        text: "read = null",
        invokeLine: 4,
        invokeUs: 4,
        completeUs: 5,
        output: null,
      },
    ]);
    expect(read).toMatchObject({ format: "edn", operations: 3, unknown: 1, startUs: 2, endUs: 6 });
  });

  it("includes the operations around the witness, and the faults", () => {
    const { levels, faults } = checkText(stale);
    expect(levels["linearizable"]!.witness!.around).toMatchObject([
      { text: "write 2: unknown", invokeLine: 6 },
    ]);
    expect(faults).toEqual([
      { name: "partition", text: ":majority", fromLine: 1, fromUs: 1, toLine: 7, toUs: 6.5 },
    ]);
  });

  it("includes the fault that was active during the witness, even after 10,000 others", () => {
    const pause = ["pause", "resume"].map((f) => `{:time 0, :process :nemesis, :type :info, :f :${f}}\n`);
    const { faults } = checkText(pause.join("").repeat(10_000) + stale);
    expect(faults).toHaveLength(10_001);
    expect(faults.at(-1)).toMatchObject({ name: "partition", fromLine: 20_001, toLine: 20_007 });
  });

  it("is plain data", () => {
    const report = checkText(stale, { level: "all" });
    expect(JSON.parse(JSON.stringify(report))).toEqual(report);
    expect(structuredClone(report)).toEqual(report);
  });

  it("lists surrounding operations only once if several models share a witness", () => {
    const own = stale.replaceAll(":process 1", ":process 0");
    const { levels } = checkText(own, { level: "linearizable,causal,read-your-writes" });
    const isFollowed = ({ follows }: { follows?: string }): boolean =>
      follows !== undefined && levels[follows] !== undefined;
    for (const level of Object.values(levels))
      expect(level.witness!.around === undefined).toBe(isFollowed(level));
  });
});

describe("check options", () => {
  it("may omit the model, which is then inferred and reported", () => {
    expect(checkText(stale)).toMatchObject({
      model: "register",
      guess: "The model was inferred from the operations (write, read): register.",
    });
    expect(checkText(stale, { model: "register" }).guess).toBeUndefined();
  });

  it("are validated together, so that every error is reported", () => {
    const checked = checkHistoryFile("", "h", { model: "registre", level: "casual" }, () => 0);
    expect(!checked.ok && checked.error).toMatchObject([
      { file: "--model", nearest: "register" },
      { file: "--consistency", nearest: "causal" },
    ]);
  });

  it("measure the time limit with the supplied clock", () => {
    const cas = (process: number, type: string): string =>
      `{:process ${process}, :type :${type}, :f :cas, :value [${process % 5} ${(process * 7) % 5}]}`;
    const clients = Array.from({ length: 40 }, (_, process) => process);
    const text = [
      ...clients.map((process) => cas(process, "invoke")),
      ...clients.map((process) => cas(process, "info")),
      "{:process 99, :type :invoke, :f :write, :value 1}",
      "{:process 99, :type :ok, :f :write, :value 1}",
      "{:process 99, :type :invoke, :f :read, :value nil}",
      "{:process 99, :type :ok, :f :read, :value 9}",
    ].join("\n");
    let ms = 0;
    const checked = checkHistoryFile(text, "h", { level: "sequential", timeUs: 1000 }, () => (ms += 10));
    expect(checked.ok && checked.value.verdict).not.toBe("valid");
  });
});

/** Returns a JSON Lines history of sequential operations. */
function record(
  ...operations: readonly (readonly [process: number, f: string, input: unknown, output: unknown])[]
): string {
  const lines = operations.flatMap(([process, f, input, output], at) => [
    { process, type: "invoke", f, value: input, time: at * 2000 },
    { process, type: "ok", f, value: output, time: at * 2000 + 1000 },
  ]);
  return lines.map((line) => JSON.stringify(line)).join("\n");
}

describe("expected results", () => {
  const expectedBy = (text: string, question: HistoryCheckOptions): unknown[] =>
    Object.values(checkText(text, question).levels)[0]!.witness!.operations.flatMap(({ expected = [] }) =>
      expected.map(({ key, text: answer, after }) => [key, answer, after?.invokeLine]),
    );

  it("are the register's value when the read began, and any concurrent writes", () => {
    const before = record([0, "write", 1, 1], [0, "write", 2, 2], [0, "write", 3, 3]);
    const during = [
      { process: 1, type: "invoke", f: "write", value: 4, time: 10_000 },
      { process: 2, type: "invoke", f: "read", value: null, time: 11_000 },
      { process: 2, type: "ok", f: "read", value: 1, time: 12_000 },
    ];
    const text = [before, ...during.map((line) => JSON.stringify(line))].join("\n");
    expect(expectedBy(text, { model: "register" })).toEqual([
      [undefined, "3", 5],
      [undefined, "4", 7],
    ]);
  });

  it("mark reads that returned one, and exclude impossible writes", () => {
    const cas = { process: 3, type: "invoke", f: "cas", value: [7, 8], time: 6500 };
    const text = [
      record([0, "write", 1, 1], [0, "write", 2, 2], [1, "read", null, 2]),
      JSON.stringify(cas),
      record([1, "read", null, 1]).replaceAll('"time":', '"time":9000'),
    ].join("\n");
    const { operations } = checkText(text, { model: "cas-register" }).levels["linearizable"]!.witness!;
    expect(operations.at(-1)!.expected).toMatchObject([{ text: "2", after: { invokeLine: 3 } }]);
    expect(operations.at(-1)!.expected).toHaveLength(1);
    const reads = operations.filter(({ f }) => f === "read").slice(0, -1);
    for (const { expected } of reads) expect(expected).toMatchObject([{ text: "2", isGiven: true }]);
  });

  it("are reported per key for reads in transactions", () => {
    const text = record(
      [
        0,
        "txn",
        [
          ["w", "x", 1],
          ["w", "y", 1],
        ],
        [
          ["w", "x", 1],
          ["w", "y", 1],
        ],
      ],
      [1, "txn", [["w", "x", 2]], [["w", "x", 2]]],
      [
        2,
        "txn",
        [
          ["r", "y", null],
          ["r", "x", null],
        ],
        [
          ["r", "y", 1],
          ["r", "x", 1],
        ],
      ],
    );
    expect(expectedBy(text, { model: "rw-register" })).toEqual([["x", "2", 3]]);
    const lists = text
      .replaceAll('"w"', '"append"')
      .replaceAll('["r","y",1],["r","x",1]', '["r","y",[1]],["r","x",[1]]');
    expect(expectedBy(lists, { model: "list-append" })).toEqual([["x", "[1,2]", 3]]);
  });

  it.each([3, 14, 100])("agree with an earlier read after %i concurrent writes", (writers) => {
    const writes = ["invoke", "ok"].flatMap((type) =>
      Array.from({ length: writers }, (_, process) => ({ process, type, f: "write", value: process })),
    );
    const reads = [1, 2].flatMap((value) => [
      { process: 0, type: "invoke", f: "read", value: null },
      { process: 0, type: "ok", f: "read", value },
    ]);
    const text = [...writes, ...reads].map((entry) => JSON.stringify(entry)).join("\n");
    const { operations } = checkText(text, { model: "register" }).levels["linearizable"]!.witness!;
    expect(operations.at(-2)!.expected).toContainEqual(expect.objectContaining({ text: "1", isGiven: true }));
    expect(operations.at(-1)!.expected!.map((answer) => answer.text)).toEqual(["1"]);
  });

  it("are omitted if no single write determines the result", () => {
    const counted = record([0, "add", 1, 1], [0, "add", 2, 2], [1, "read", null, 7]);
    expect(expectedBy(counted, { model: "counter" })).toEqual([]);
    const appended = record([0, "put", "a", "a"], [0, "append", "b", "b"], [1, "get", null, "a"]);
    expect(expectedBy(appended, { model: "kv" })).toEqual([]);
  });

  it("include the elements missing from a set", () => {
    const text = record([0, "add", 1, 1], [0, "add", 2, 2], [1, "read", null, [2]]);
    expect(expectedBy(text, { model: "set" })).toEqual([[undefined, "one with 1", 1]]);
  });
});

describe("occurrences", () => {
  it("are counted, with the first and last instance", () => {
    const behind = [1, 2, 3, 4].flatMap((value) => [
      [0, "write", value, value] as const,
      [1, "read", null, value === 1 ? 1 : value - 1] as const,
    ]);
    expect(checkText(record(...behind)).occurrences).toMatchObject([
      { name: "stale read", count: 3, of: 4, first: { invokeLine: 7 }, last: { invokeLine: 15 } },
    ]);
    expect(checkText(record(...behind.slice(0, 2))).occurrences).toEqual([]);
  });

  it("are counted per anomaly for transactions", () => {
    const lost = [1, 2, 3].flatMap((key) => {
      const both = [0, 1].map((process) => {
        const steps = [
          ["r", key, null],
          ["w", key, process + 1],
        ];
        return { process, type: "invoke", f: "txn", value: steps };
      });
      return [...both, ...both.map((entry) => ({ ...entry, type: "ok" }))];
    });
    const text = lost.map((line) => JSON.stringify(line)).join("\n");
    const { occurrences } = checkText(text, { level: "serializable" });
    expect(occurrences).toContainEqual(
      expect.objectContaining({
        name: "lost-update",
        count: 3,
        first: expect.objectContaining({ invokeLine: 1 }),
      }),
    );
  });
});

it("reports the outcome of each set element, and whether the final reads agree", () => {
  const text = record([0, "add", 1, 1], [0, "read", null, [1]], [1, "read", null, []]);
  expect(checkText(text)).toMatchObject({
    elements: { attempted: 1, lost: 1, elements: [{ text: "1", outcome: "lost", add: { invokeLine: 1 } }] },
    convergence: { keys: 1, agreeing: 0, disagreements: [{ results: [{ text: "[1]" }, { text: "[]" }] }] },
  });
});

it("reports the expected total for a read of all accounts", () => {
  const text = record([0, "read", null, { a: 1, b: 2 }], [1, "read", null, { a: 2, b: 2 }]);
  const [read] = checkText(text, { model: "bank" }).levels["linearizable"]!.witness!.operations;
  expect(read).toMatchObject({
    invokeLine: 3,
    expected: [{ text: "3 in total, no account below 0", isRule: true }],
  });
});

it("does not list the empty list as expected for a read that wrongly returned it", () => {
  const txn = (process: number, time: number, type: string, value: unknown): string =>
    JSON.stringify({ process, type, f: "txn", value, time });
  const both = [
    [
      ["append", "x", 1],
      ["r", "y", null],
    ],
    [
      ["append", "y", 1],
      ["r", "x", null],
    ],
  ];
  const text = [
    ...both.map((value, process) => txn(process, 1 + process, "invoke", value)),
    ...both.map((value, process) => txn(process, 5 + process, "ok", value)),
  ].join("\n");
  const { operations } = checkText(text, { level: "serializable" }).levels["serializable"]!.witness!;
  expect(operations.map(({ expected = [] }) => expected.map((answer) => answer.text))).toEqual([
    ["[1]"],
    ["[1]"],
  ]);
});
