import { expect, test } from "vitest";
import { readRecording } from "../../src/history/index.ts";

type List = readonly unknown[];

/** Returns a history of completed transactions that read these lists, as compact JSON, JSON with spaces and EDN. */
function historiesOf(lists: readonly List[]): string[] {
  const json = lists.map(
    (list) => `{"type":"ok","f":"txn","process":0,"value":[["r","x",${JSON.stringify(list)}]]}`,
  );
  const edn = lists.map((list) => `{:type :ok, :f :txn, :process 0, :value [[:r "x" ${ednOf(list)}]]}`);
  return [json.join("\n"), json.join("\n").replaceAll(",", ", "), edn.join("\n")];
}

function ednOf(list: List): string {
  return `[${list.map((one) => (Array.isArray(one) ? ednOf(one) : JSON.stringify(one))).join(" ")}]`;
}

test.each([
  ["numbers", [[], [1], [1], [1, 2], [1, 23], [1, 2], [1, 2, 3, 4], [1, 2], [1], [], [12], [1, 2, 3]]],
  ["texts", [["a"], ["a", "b]"], ["a", "b"], ["a", "b]", "c"], ["a"]]],
  ["lists", [[[1]], [[1], [2]], [[1]], [[1, 2]], [[1], [2], 3]]],
])("parses lists of %s that repeat, grow, shrink or diverge", (_, lists) => {
  for (const text of historiesOf(lists)) {
    const read = readRecording(text, "a");
    if (!read.ok) throw new Error(read.error[0]!.problem);
    const completed = read.value.entries.filter(({ type }) => type === "ok");
    expect(completed.map(({ value }) => value)).toEqual(lists.map((list) => [["r", "x", list]]));
  }
});

test("reports an unclosed list at its start, even if it extends an earlier list", () => {
  const [json] = historiesOf([[1, 2]]);
  const cut = readRecording(`${json}\n${json!.replace(/\]\]\]\}$/, ",3")}`, "a.jsonl");
  const column = json!.lastIndexOf("[") + 1;
  expect(cut).toMatchObject({ ok: false, error: [{ line: 2, column }] });
});

test.each([
  ['[["r","x"]]', [["r", "x", null]]],
  [
    '[["read","x",[1]],["w" , "y", 2 ]]',
    [
      ["r", "x", [1]],
      ["w", "y", 2],
    ],
  ],
  ["[]", []],
  ['[["cas","x",1]]', [["cas", "x", 1]]],
  ['[["r",["a","x"],1]]', [["r", ["a", "x"], 1]]],
])("parses steps in the unusual form %s", (value, steps) => {
  const read = readRecording(`{"type":"invoke","process":0,"f":"txn","value":${value}}`, "a.jsonl");
  expect(read).toMatchObject({ ok: true, value: { entries: [{ value: steps }] } });
});
