import { expect, it } from "vitest";
import type { InputError, Result } from "../../src/base/index.ts";
import { models, validateHistoryForModel } from "../../src/checkers/index.ts";
import { readHistory, toOperations } from "../../src/history/index.ts";
import { loadPrograms, parseScenario } from "../../src/scenario/index.ts";

await loadPrograms();

const errorsOf = (result: Result<unknown, readonly InputError[]>): readonly InputError[] =>
  result.ok ? [] : result.error;
const lines = (count: number, line: (index: number) => string): string =>
  Array.from({ length: count }, (_, index) => `${line(index)}\n`).join("");
const entry = (process: number, type: string, f = "write"): string =>
  JSON.stringify({ process, type, f, value: 1 });

it.each<[string, (count: number) => readonly InputError[]]>([
  [
    "invalid history entries",
    (count) =>
      errorsOf(
        readHistory(
          lines(count, (i) => entry(i, "done")),
          "h.jsonl",
        ),
      ),
  ],
  [
    "completions without an invocation",
    (count) =>
      errorsOf(readHistory(`${entry(99, "invoke")}\n${lines(count, (i) => entry(i, "ok"))}`, "h.jsonl")),
  ],
  [
    "operations that a model lacks",
    (count) => {
      const read = readHistory(
        lines(count, (i) => entry(i, "invoke", "wirte")),
        "h.jsonl",
      );
      const entries = read.ok ? read.value : [];
      return validateHistoryForModel("h.jsonl", entries, toOperations(entries), models["register"]!);
    },
  ],
  [
    "YAML syntax errors",
    (count) =>
      errorsOf(
        parseScenario(
          lines(count, (i) => `a${i}: !tag 1`),
          "s.yaml",
        ),
      ),
  ],
  [
    "duplicate keys",
    (count) =>
      errorsOf(
        parseScenario(
          lines(count + 1, () => "a: 1"),
          "s.yaml",
        ),
      ),
  ],
  [
    "unknown endpoints",
    (count) => {
      const start = "lightcone: 2\ntitle: T\nclients: { c: { calls: s.e0, rate: 1/s } }\nrun: { until: 1s }";
      const endpoints = lines(count, (i) => `      e${i}: [s.f${i}]`);
      return errorsOf(parseScenario(`${start}\nservices:\n  s:\n    endpoints:\n${endpoints}`, "s.yaml"));
    },
  ],
])("lists 20 %s, and counts the rest", (_, errorsFor) => {
  const notesOf = (count: number) =>
    errorsFor(count).map(({ problem }) => /error \d+ of \d+/.exec(problem)?.[0]);
  expect(notesOf(20)).toEqual(Array.from({ length: 20 }));
  expect(notesOf(30)).toEqual([...Array.from({ length: 19 }), "error 20 of 30"]);
});
