import { describe, expect, it } from "vitest";
import { InvalidInputError } from "../../../src/base/index.ts";
import { checkHistory, type RecordedEntry } from "../../../src/checkers/report/index.ts";

const write: RecordedEntry[] = [
  { process: "alice", type: "invoke", f: "write", value: 1 },
  { process: "alice", type: "ok", f: "write", value: 1 },
];
const read = (value: unknown): RecordedEntry[] => [
  { process: "bob", type: "invoke", f: "read" },
  { process: "bob", type: "ok", f: "read", value },
];

describe("checkHistory", () => {
  it("checks recorded entries", () => {
    expect(checkHistory([...write, ...read(1)], "register", "linearizable").verdict).toBe("valid");
    const { verdict, why } = checkHistory([...write, ...read(undefined)], "register", "linearizable");
    expect(verdict).toBe("invalid");
    expect(why).toContain("read = null by bob cannot be linearized");
  });

  it("also accepts text, bytes and check options", () => {
    const text = read(0)
      .map((entry) => JSON.stringify({ ...entry, value: entry.value ?? null }))
      .join("\n");
    expect(checkHistory(text).verdict).toBe("invalid");
    expect(checkHistory(new TextEncoder().encode(text), "register", "all", { initial: 0 }).verdict).toBe(
      "valid",
    );
  });

  it("accepts values that JSON cannot represent", () => {
    const both = (written: unknown, answer: unknown): string =>
      checkHistory([...write.map((entry) => ({ ...entry, value: written })), ...read(answer)], "register")
        .verdict;
    expect(both(7n, 7)).toBe("valid");
    expect(both(new Map([["a", 1]]), new Map([["a", 2]]))).toBe("invalid");
    expect(both(Number.NaN, null)).toBe("invalid");
    expect(both(new Set([1, 2]), new Set([2, 1]))).toBe("valid");
    expect(both(Uint8Array.of(1).buffer, Uint8Array.of(2).buffer)).toBe("invalid");
    expect(both(Uint8Array.of(1).buffer, Uint8Array.of(1))).toBe("valid");
    expect(both({}, {})).toBe("valid");
    for (const opaque of [Promise.resolve(1), new WeakMap(), () => 1])
      expect(() => both(opaque, opaque)).toThrow("history:1:1: an entry must be plain data");
  });

  const call = (f: string, value: unknown, result: unknown, process = "carol"): RecordedEntry[] => [
    { process, type: "invoke", f, value },
    { process, type: "ok", f, value: result },
  ];

  it.each([
    [[2, 3], false, 1, "valid"],
    [[2, 3], 0, 1, "valid"],
    [[1, 3], false, 3, "invalid"],
    [[1, 3], true, 3, "valid"],
    [[1, 0], 0, 0, "valid"],
  ])("honors the result of cas %j = %j, followed by a read of %j", (input, result, seen, verdict) => {
    const history = [...write, ...call("cas", input, result), ...read(seen)];
    expect(checkHistory(history, "cas-register", "linearizable").verdict).toBe(verdict);
  });

  it("does not count a refused acquire or enqueue as successful", () => {
    const lock = (result: boolean) => [
      ...call("acquire", null, true),
      ...call("acquire", null, result, "dave"),
    ];
    expect(
      [false, true].map((result) => checkHistory(lock(result), "mutex", "linearizable").verdict),
    ).toEqual(["valid", "invalid"]);
    const offers = [...call("enqueue", 1, false), ...call("enqueue", 2, true), ...call("dequeue", null, 2)];
    expect(checkHistory(offers, "queue", "linearizable").verdict).toBe("valid");
  });

  it.each([
    ["a history that is none", [read(1)[1]!], "register", /^history:1:1: bob completes read with ok/],
    [
      "a model that does not exist",
      write,
      "registre",
      /^model: unknown model "registre"\n {2}did you mean "register"/,
    ],
    [
      "an entry without a result",
      [...write, read(1)[0]!, { process: "bob", type: "ok", f: "read" }],
      "register",
      /^history:4:1: this entry has no `value`/,
    ],
  ] as const)("throws one clear error for %s", (_what, history, model, message) => {
    expect(() => checkHistory(history, model)).toThrow(InvalidInputError);
    expect(() => checkHistory(history, model)).toThrow(message);
  });
});

it("warns that the bank model does not detect a lost transfer", () => {
  const operation = (f: string, value: unknown) =>
    (["invoke", "ok"] as const).map((type) => ({ type, process: 0, f, value }));
  const audit = operation("read", { a: 5, b: 5 });
  const transfer = operation("transfer", { from: "a", to: "b", amount: 2 });
  expect(checkHistory([...audit, ...transfer, ...audit], "bank").hints).toEqual([
    expect.stringContaining("lost transfers are not detected"),
  ]);
  expect(checkHistory(transfer, "bank").hints).toEqual([expect.stringContaining("No read succeeded")]);
  expect(checkHistory(operation("put", 1), "kv").hints).toEqual([
    expect.stringContaining("No read succeeded"),
  ]);
});

it("warns that a history without a successful read tests nothing", () => {
  const hintsOf = (outcome: "ok" | "fail"): readonly string[] =>
    checkHistory([
      { type: "invoke", process: 0, f: "write", value: 1 },
      { type: "ok", process: 0, f: "write", value: 1 },
      { type: "invoke", process: 0, f: "read", value: null },
      { type: outcome, process: 0, f: "read", value: 1 },
    ]).hints;
  expect(hintsOf("fail")).toEqual([expect.stringContaining("No read succeeded")]);
  expect(hintsOf("ok")).toEqual([]);
  expect(checkHistory("[x:=1]\n").hints).toHaveLength(1);
  expect(checkHistory("[x:=1] [x==1]\n").hints).toEqual([]);
});
