import { describe, expect, it } from "vitest";
import { createAppendList } from "../../../src/base/index.ts";
import type { Cluster } from "../../../src/runtime/index.ts";
import { toOperations, type HistoryEntry, type Value } from "../../../src/history/index.ts";
import { lostUpdates } from "../../../src/scenario/metrics/stores/lost-updates.ts";

/**
 * An operation's name, input, outcome and output. Calls in one array are concurrent, and later calls start after all of
 * them end.
 */
type Call = readonly [f: string, input: Value, type?: "ok" | "fail" | "info", output?: Value];

/**
 * Returns the number of lost updates if the replicas end with the values of x in `held`. An undefined value means that
 * the key is absent.
 */
function lost(
  calls: readonly (Call | readonly Call[])[],
  held: readonly (Value | undefined)[],
  kind = "key-value",
): number | null {
  const entries: HistoryEntry[] = [];
  let process = 0;
  for (const round of calls) {
    const overlapping = (Array.isArray(round[0]) ? round : [round]) as readonly Call[];
    const first = process;
    for (const [f, value] of overlapping)
      entries.push({ type: "invoke", process: process++, f, key: "x", value });
    overlapping.forEach(([f, input, type = "ok", output = input], index) =>
      entries.push({ type, process: first + index, f, key: "x", value: output }),
    );
  }
  const program = { name: "store", store: { contents: (state: unknown) => state } };
  const nodes = held.map((value, id) => ({
    id,
    isReplica: true,
    spec: { program },
    status: "up",
    program,
    state: new Map(value === undefined ? [] : [["x", value]]),
  }));
  const client = { id: nodes.length, isReplica: false, spec: {}, status: "up", program: {} };
  const history = createAppendList(entries.map((entry) => ({ ...entry, node: client.id })));
  const cluster = { nodes: [...nodes, client], history } as unknown as Cluster;
  return lostUpdates.compute({
    cluster,
    kindOf: () => kind,
    fromUs: 0,
    untilUs: 1,
    notes: [],
    operations: toOperations(entries),
  });
}

describe("lost updates of registers", () => {
  const twice: Call[] = [
    ["write", 1],
    ["write", 2],
  ];

  it("are writes invoked after the final value was acknowledged", () => {
    expect(lost(twice, [1, 1])).toBe(1);
    expect(lost(twice, [2, 2])).toBe(0);
    expect(lost([...twice, ["write", 3]], [1, 1])).toBe(2);
  });

  it("exclude writes concurrent with the final one, and writes that any replica stores", () => {
    expect(lost([twice], [1, 1])).toBe(0);
    expect(lost(twice, [1, 2])).toBe(0);
  });

  it("are counted from the newest value if replicas differ", () => {
    expect(lost([...twice, ["write", 3]], [1, 2])).toBe(1);
    expect(lost([...twice, ["write", 3]], [1, undefined])).toBe(2);
    // The origin of 9 is unknown, so it may be newer than every write.
    expect(lost(twice, [1, 9])).toBe(0);
  });

  it("are all writes if the key is absent, and none if the final value's write is indeterminate or unknown", () => {
    expect(lost(twice, [undefined, undefined])).toBe(2);
    expect(lost(twice, [null])).toBe(2);
    expect(
      lost(
        [
          ["write", 1, "info"],
          ["write", 2],
        ],
        [1],
      ),
    ).toBe(0);
    expect(lost(twice, [9])).toBe(0);
  });

  it("identify a cas by the value it wrote, and ignore failed and indeterminate writes", () => {
    expect(
      lost(
        [
          ["cas", [null, 1]],
          ["write", 2],
        ],
        [1],
      ),
    ).toBe(1);
    expect(
      lost(
        [
          ["write", 1],
          ["write", 2, "fail"],
        ],
        [1],
      ),
    ).toBe(0);
    expect(
      lost(
        [
          ["write", 1],
          ["write", 2, "info"],
        ],
        [1],
      ),
    ).toBe(0);
  });
});

describe("lost updates of sets", () => {
  it("are elements that were added and never removed, but are in no replica", () => {
    const added: Call[] = [
      ["add", 1],
      ["add", 2],
      ["add", 2],
    ];
    expect(lost(added, [[1], [1]], "set")).toBe(1);
    expect(lost(added, [[1], [2]], "set")).toBe(0);
    expect(lost(added, [undefined], "set")).toBe(2);
    expect(lost([...added, ["remove", 2, "info"]], [[1]], "set")).toBe(0);
    expect(lost([["add", 3, "info"]], [[]], "set")).toBe(0);
  });
});

describe("lost updates of counters", () => {
  it("are the acknowledged total minus the highest replica value", () => {
    expect(
      lost(
        [
          ["add", 2],
          ["add", 3],
        ],
        [2, 4],
        "counter",
      ),
    ).toBe(1);
    expect(
      lost(
        [
          ["add", 2],
          ["add", 3],
        ],
        [6, 4],
        "counter",
      ),
    ).toBe(0);
    expect(
      lost(
        [
          ["add", 2],
          ["add", 3, "info"],
        ],
        [2],
        "counter",
      ),
    ).toBe(0);
    expect(
      lost(
        [
          ["add", 2],
          ["add", -1, "info"],
        ],
        [1],
        "counter",
      ),
    ).toBe(0);
    expect(
      lost(
        [
          ["add", 2],
          ["add", -1],
        ],
        [undefined],
        "counter",
      ),
    ).toBe(1);
  });
});

describe("lost updates of text", () => {
  it("are characters that are neither present nor returned by a deletion", () => {
    expect(lost([["insert", [0, "abc"]]], ["ac", "a"], "text")).toBe(1);
    expect(
      lost(
        [
          ["insert", [0, "abc"]],
          ["delete", [1, 1], "ok", "b"],
        ],
        ["ac"],
        "text",
      ),
    ).toBe(0);
    expect(
      lost(
        [
          ["insert", [0, "aa"]],
          ["delete", [0, 1], "ok", "a"],
        ],
        [""],
        "text",
      ),
    ).toBe(1);
    expect(
      lost(
        [
          ["insert", [0, "abc"]],
          ["delete", [1, 2], "info"],
        ],
        ["a"],
        "text",
      ),
    ).toBe(0);
    expect(lost([["insert", [0, "abc"], "info"]], [undefined], "text")).toBe(0);
    expect(lost([["insert", [0, "ab"]]], [undefined], "text")).toBe(2);
  });
});

it("lost-updates is null if no replica exposes its contents", () => {
  expect(lost([["write", 1]], [])).toBeNull();
});
