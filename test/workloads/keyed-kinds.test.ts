import { describe, expect, it } from "vitest";
import { valuesOf } from "../../src/base/index.ts";
import { describeFault, type RecordedEntry, type Value } from "../../src/runtime/index.ts";
import { createRun, parseScenario } from "../../src/scenario/index.ts";

/** Returns the history of a workload on a single replica. */
function historyOf(data: string, workload: object, more: object = {}): RecordedEntry[] {
  const document = {
    lightcone: 2,
    title: "T",
    cluster: { program: "multi-leader", nodes: 1, options: { crdt: data } },
    workload,
    run: { until: "2s" },
    ...more,
  };
  const parsed = parseScenario(JSON.stringify(document), "f.yaml");
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.error));
  const run = createRun(parsed.value, { seed: "1" });
  run.advance();
  return valuesOf(run.cluster.history);
}

function invoked(history: readonly RecordedEntry[], f: string): Value[] {
  return history.filter((entry) => entry.type === "invoke" && entry.f === f).map(({ value }) => value);
}

/** Formats the completions in order, such as `read ["a"]`. */
function completionsOf(history: readonly RecordedEntry[]): string[] {
  return history
    .filter(({ type }) => type !== "invoke")
    .map(({ type, f, value, error }) => `${type === "ok" ? f : type} ${JSON.stringify(error ?? value)}`);
}

const closed = { clients: 3, thinkTime: "5ms", keys: 2 };

describe("set", () => {
  it("adds unique elements that avoid those of the script, and removes only observed ones", () => {
    const script = [{ at: "1s", client: "c1", add: ["x", 5] }];
    const history = historyOf("or-set", { kind: "set", ...closed, script });
    const added = invoked(history, "add");
    expect(added.length).toBeGreaterThan(100);
    expect(new Set(added).size).toBe(added.length);
    expect(added).toContain(5);
    const removed = invoked(history, "remove").filter((element) => element !== 0);
    expect(removed.length).toBeGreaterThan(10);
    for (const element of removed) expect(added).toContain(element);
  });

  it("draws from a fixed number of elements if `elements` is set", () => {
    const history = historyOf("or-set", { kind: "set", elements: 4, ...closed });
    expect(new Set(invoked(history, "add"))).toEqual(new Set([1, 2, 3, 4]));
    expect(new Set(invoked(history, "remove"))).toEqual(new Set([1, 2, 3, 4]));
  });

  it("supports scripted operations, and reads return the sorted set", () => {
    const script = [
      { at: "100ms", client: "c1", add: ["x", "b"] },
      { at: "200ms", client: "c1", add: ["x", "a"] },
      { at: "300ms", client: "c1", remove: ["x", "b"] },
      { at: "400ms", client: "c1", add: ["x", "c"] },
      { at: "500ms", client: "c1", read: "x" },
      { at: "600ms", client: "c1", read: "y" },
    ];
    const history = historyOf("or-set", { kind: "set", script });
    const expected = ['add "b"', 'add "a"', 'remove "b"', 'add "c"', 'read ["a","c"]', "read []"];
    expect(completionsOf(history)).toEqual(expected);
  });
});

describe("counter", () => {
  it("adds 1 by default, and subtracts according to the mix and maxAmount", () => {
    const ones = historyOf("pn-counter", { kind: "counter", ...closed });
    expect(new Set(invoked(ones, "add"))).toEqual(new Set([1]));
    const mix = { add: 50, subtract: 50 };
    const both = historyOf("pn-counter", { kind: "counter", maxAmount: 2, mix, ...closed });
    expect(new Set(invoked(both, "add"))).toEqual(new Set([-2, -1, 1, 2]));
    expect(invoked(both, "read")).toEqual([]);
  });

  it("supports scripted operations, and reads return the count", () => {
    const script = [
      { at: "100ms", client: "c1", add: ["x", 3] },
      { at: "200ms", client: "c1", add: ["x", -1] },
      { at: "300ms", client: "c1", read: "x" },
    ];
    expect(completionsOf(historyOf("pn-counter", { kind: "counter", script }))).toEqual([
      "add 3",
      "add -1",
      "read 2",
    ]);
    expect(completionsOf(historyOf("g-counter", { kind: "counter", script }))).toEqual([
      "add 3",
      'fail "unsupported"',
      "read 3",
    ]);
  });
});

describe("text", () => {
  it("inserts each client's own letters and deletes as many, at positions in the observed text", () => {
    const history = historyOf("text", { kind: "text", length: 2, ...closed });
    const inserted = invoked(history, "insert") as unknown as readonly (readonly [number, string])[];
    expect(new Set(inserted.map(([, letters]) => letters))).toEqual(new Set(["aa", "bb", "cc"]));
    expect(Math.max(...inserted.map(([position]) => position))).toBeGreaterThan(10);
    expect(invoked(history, "delete").every((value) => (value as number[])[1] === 2)).toBe(true);
  });

  it("supports scripted operations, and a deletion returns the deleted text", () => {
    const script = [
      { at: "100ms", client: "c1", insert: ["x", 0, "held"] },
      { at: "200ms", client: "c1", insert: ["x", 99, "!"] },
      { at: "300ms", client: "c1", delete: ["x", 0, 1] },
      { at: "400ms", client: "c1", insert: ["x", 0, "w"] },
      { at: "500ms", client: "c1", read: "x" },
    ];
    const expected = ['insert [0,"held"]', 'insert [99,"!"]', 'delete "h"', 'insert [0,"w"]', 'read "weld!"'];
    expect(completionsOf(historyOf("text", { kind: "text", script }))).toEqual(expected);
  });
});

describe("a fault schedule", () => {
  it.each([
    ["or-set", "set", { add: ["x", "a"] }, 'operation c1 add x "a"'],
    ["pn-counter", "counter", { add: ["x", 2] }, "operation c1 add x 2"],
    ["text", "text", { insert: ["x", 0, "a"] }, 'operation c1 insert x "a" at 0'],
    ["text", "text", { delete: ["x", 3, 1] }, "operation c1 delete x 1 at 3"],
  ])("makes a client of %s issue %s operations", (data, kind, form, words) => {
    const workload = { kind, script: [{ at: "1s", client: "c1", read: "x" }] };
    const faults = [{ at: "500ms", operation: "c1", do: form }];
    const [first] = historyOf(data, workload, { faults });
    const { f, key, value } = first!;
    expect(describeFault({ do: "operation", nodes: ["c1"], f, key: key!, value })).toBe(words);
  });

  it("rejects an operation that the workload does not support", () => {
    const workload = { kind: "counter", thinkTime: "5ms" };
    const faults = [{ at: "500ms", operation: "c1", do: { remove: ["x", 1] } }];
    expect(() => historyOf("pn-counter", workload, { faults })).toThrow(/remove/);
  });
});

it.each([
  ["lww-register", { kind: "set", script: [{ at: "1s", client: "c1", add: ["x", 1] }] }],
  ["or-set", { script: [{ at: "1s", client: "c1", write: ["x", 1] }] }],
  ["lww-register", { script: [{ at: "1s", client: "c1", cas: ["x", 1, 2] }] }],
  ["text", { kind: "counter", script: [{ at: "1s", client: "c1", add: ["x", 1] }] }],
])("%s rejects an unsupported operation", (data, workload) => {
  expect(completionsOf(historyOf(data, workload))).toEqual(['fail "unsupported"']);
});
