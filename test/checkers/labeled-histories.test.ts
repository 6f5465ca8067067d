// End-to-end tests from file bytes to verdict, on third-party histories and on generated ones in the same formats.
import { describe, expect, it } from "vitest";
import { checkLinearizable, findModel, validateHistoryForModel } from "../../src/checkers/index.ts";
import { readHistory, toOperations, type HistoryEntry, type Value } from "../../src/history/index.ts";
import { listLabeledHistories, readCorpusFile } from "../setup/corpora.ts";
import { needsCorpora } from "../setup/skips.ts";
import { isLinearizable } from "./brute-force.ts";
import { createModelWorkloads } from "./model-workloads.ts";
import { createDraw, randomHistory, type Shape } from "./random-history.ts";

it("agrees with the labels of Porcupine's etcd and key-value histories", needsCorpora, () => {
  const histories = listLabeledHistories();
  expect(histories).not.toEqual([]);
  for (const { file, model, verdict } of histories) {
    expect(checkFile(file, readCorpusFile(file), model), file).toBe(verdict);
  }
});

const formats = [
  {
    file: "etcd.log",
    model: "cas-register",
    about: "few values",
    formatEntry: toLogLine,
    shape: { operations: 84, processes: 5, keys: 0, info: 8, fail: 2, corrupted: 0 },
    largeCount: 20,
    /** Completes two writes, then reads the first value. */
    staleRead: (process: number): HistoryEntry[] => [
      ...call(process, "write", 8),
      ...call(process, "write", 9),
      ...call(process, "read", null, 8),
    ],
  },
  {
    file: "kv.txt",
    model: "kv",
    about: "unique values",
    formatEntry: toEdnLine,
    shape: { operations: 400, processes: 10, keys: 10, info: 0, fail: 0, corrupted: 0 },
    largeCount: 5,
    staleRead: (process: number): HistoryEntry[] =>
      [
        ...call(process, "put", "old"),
        ...call(process, "append", "new"),
        ...call(process, "get", null, "old"),
      ].map((entry) => ({ ...entry, key: "k0" })),
  },
];

describe.each(formats)(
  "generated $file",
  ({ file, model, about, formatEntry, shape, largeCount, staleRead }) => {
    const generate = (size: Shape, seed: number): HistoryEntry[] => {
      const kind = createModelWorkloads().find((one) => one.model === model && one.about === about)!;
      return randomHistory(kind, size, createDraw(seed));
    };
    const check = (entries: readonly HistoryEntry[]): string =>
      checkFile(file, Buffer.from(entries.map(formatEntry).join("\n")), model);

    it("agrees with a brute-force search", () => {
      const small = { ...shape, operations: 9, processes: 3, keys: Math.min(shape.keys, 2), corrupted: 25 };
      const histories = Array.from({ length: 200 }, (_, seed) => generate(small, seed));
      const expected = histories.map((entries) => (isLinearizable(model, entries) ? "valid" : "invalid"));
      expect(new Set(expected).size).toBe(2);
      expect(histories.map(check)).toEqual(expected);
    });

    it("is valid when a correct store produced it, and invalid with a stale read", () => {
      for (let seed = 0; seed < largeCount; seed++) {
        const entries = generate(shape, seed);
        expect(check(entries), `seed ${seed}`).toBe("valid");
        expect(check([...entries, ...staleRead(1_000)]), `seed ${seed}`).toBe("invalid");
      }
    });
  },
);

function checkFile(file: string, bytes: Buffer, modelName: string): string {
  const entries = readHistory(bytes, file);
  const model = findModel(modelName);
  if (!entries.ok || !model.ok) throw new Error(`cannot read ${file} as a history of ${modelName}`);
  const operations = toOperations(entries.value);
  expect(validateHistoryForModel(file, entries.value, operations, model.value)).toEqual([]);
  const result = checkLinearizable(operations, model.value);
  expect(result.witness?.isShortest ?? true).toBe(true);
  return result.verdict;
}

function call(process: number, f: string, input: Value, output: Value = input): HistoryEntry[] {
  return [
    { type: "invoke", process, f, value: input },
    { type: "ok", process, f, value: output },
  ];
}

/** Formats an entry as a line of Jepsen's text log, which puts the error in place of the value. */
function toLogLine({ process, type, f, value, error }: HistoryEntry): string {
  return `INFO  jepsen.util - ${process}\t:${type}\t:${f}\t${error === undefined ? toEdn(value) : ":timed-out"}`;
}

function toEdnLine({ process, type, f, key, value }: HistoryEntry): string {
  return `{:process ${process}, :type :${type}, :f :${f}, :key ${toEdn(key)}, :value ${toEdn(value)}}`;
}

function toEdn(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(toEdn).join(" ")}]`;
  return value === null ? "nil" : JSON.stringify(value);
}
