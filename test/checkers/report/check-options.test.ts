import { describe, expect, it } from "vitest";
import { models, OBJECT_LEVELS, parseInitial } from "../../../src/checkers/index.ts";
import { checkHistory, type CheckOptions, type RecordedEntry } from "../../../src/checkers/report/index.ts";

function completed(f: string, value: unknown, key?: string): RecordedEntry[] {
  const entry = { process: 0, f, ...(key === undefined ? {} : { key }) };
  return [
    { ...entry, type: "invoke", value: f === "read" || f === "get" ? null : value },
    { ...entry, type: "ok", value },
  ];
}

function initial(text: string): CheckOptions {
  const parsed = parseInitial(text);
  if (!parsed.ok) throw new Error(parsed.error.problem);
  return { initial: parsed.value };
}

const byKey = (f: string): RecordedEntry[] => [...completed(f, 1, "x"), ...completed(f, 2, "y")];
const TRANSACTION = completed("txn", [
  ["r", ":x", 1],
  ["r", ":y", 2],
]);
const BALANCES = [
  completed("read", { x: 1, y: 2 }),
  [...completed("read", [1, 0], "x"), ...completed("read", [1, 1], "y")],
];

/** Histories that are valid exactly when x starts as 1 and y as 2. */
const READS: Readonly<Record<string, readonly RecordedEntry[][]>> = {
  register: [byKey("read")],
  "cas-register": [byKey("read")],
  "key-value": [byKey("get")],
  kv: [byKey("get")],
  counter: [byKey("read")],
  "rw-register": [TRANSACTION],
  "multi-register": [TRANSACTION, completed("read", { x: 1, y: 2 })],
  bank: BALANCES,
  "bank-with-overdraft": BALANCES,
};

describe("per-key initial values", () => {
  it.each(Object.keys(models))("are honored at every level, or rejected, by %s", (model) => {
    if (READS[model] === undefined)
      expect(() => checkHistory([], model, undefined, initial("x=1"))).toThrow("takes no initial value");
    for (const history of READS[model] ?? []) {
      for (const text of ["x=1,y=2", "x=1, *=2", '{"x": 1, "y": 2}'])
        expect(checkHistory(history, model, "all", initial(text)).verdict, text).toBe("valid");
      expect(checkHistory(history, model, undefined, initial("x=1,y=3")).verdict).toBe("invalid");
      expect(() => checkHistory(history, model, undefined, initial("x=1,z=2"))).toThrow('unknown key "z"');
    }
  });

  it("are honored by the weak levels of a counter", () => {
    // The read misses a completed add, so no weak level follows from linearizability.
    const add = completed("add", 5, "x").map((entry) => ({ ...entry, process: 1 }));
    const history = [...add, ...byKey("read")];
    for (const { name } of OBJECT_LEVELS.filter((level) => level.name !== "linearizable")) {
      expect(checkHistory(history, "counter", name, initial("x=1,y=2")).verdict, name).toBe("valid");
      expect(checkHistory(history, "counter", name, initial("x=2,*=2")).verdict, name).toBe("invalid");
    }
  });

  it.each([
    ["x=null,*=0", { x: null, "*": 0 }],
    ['x=[1,2],y="a b",z=c', { x: [1, 2], y: "a b", z: "c", "*": null }],
    ['"x=1"', "x=1"],
  ])("parses %s", (text, value) => {
    expect(parseInitial(text)).toEqual({ ok: true, value });
  });

  it("accepts null as the initial value of a key", () => {
    const history = [...completed("read", null, "x"), ...completed("read", 0, "y")];
    expect(checkHistory(history, "register", undefined, initial("x=null,*=0")).verdict).toBe("valid");
  });
});

describe("an option that cannot take effect", () => {
  it.each<[string, RecordedEntry[], string, CheckOptions]>([
    ["the history has no keys", completed("read", 1), "register", initial("x=1")],
    ["not an initial value for the model counter", byKey("read"), "counter", initial("x=one")],
    ["not an initial value for the model bank", BALANCES[0]!, "bank", initial("lots")],
    ["staleness is defined for registers", byKey("read"), "counter", { staleBy: { versions: 1 } }],
    ["already has keys", byKey("read"), "register", { independent: true }],
    ["requires a clock", byKey("read"), "register", { timeUs: 1000 }],
  ])("is an error: %s", (message, history, model, options) => {
    expect(() => checkHistory(history, model, undefined, options)).toThrow(message);
  });

  it("is an error if a misspelled consistency model is listed with `all`", () => {
    expect(() => checkHistory(byKey("read"), "register", "all,casual")).toThrow('did you mean "causal"');
  });
});
