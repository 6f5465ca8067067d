import { describe, expect, it } from "vitest";
import { formatInputError } from "../../src/base/index.ts";
import {
  historyFilesOf,
  readRecordingFromFiles,
  toOperations,
  type HistoryFile,
} from "../../src/history/index.ts";
import { bytesOf, formatRecordedTransactions } from "./sessions/recordings.ts";

const file = (name: string, text: string): HistoryFile => ({ name, bytes: new TextEncoder().encode(text) });

it.each([
  [["jepsen.log", "history.txt", "history.edn", "results.edn"], ["history.edn"]],
  [
    ["client-2/operations.json", "client-1/operations.json", "client-1/watch.json"],
    ["client-1/operations.json", "client-2/operations.json"],
  ],
  [
    ["T1.log", "T0.log", "notes.txt"],
    ["T0.log", "T1.log"],
  ],
  [["notes.txt"], []],
])("from the files %j, selects %j as the history", (paths, expected) => {
  expect(historyFilesOf(paths)).toEqual(expected);
});

describe("per-client files", () => {
  it("are merged into one Cobra history", () => {
    const read = readRecordingFromFiles([
      { name: "x/T0.log", bytes: bytesOf("big", "S", 1, "W", 7, 500, 0, "C", 1) },
      { name: "x/T1.log", bytes: bytesOf("big", "S", 2, "R", 1, 7, 500, 0, "C", 2) },
      { name: "x/T2.log", bytes: new Uint8Array() },
    ]);
    expect(read.ok && formatRecordedTransactions(read.value)).toEqual(["T0 ok: w 500 7", "T1 ok: r 500 = 7"]);
  });

  it("are merged into one Porcupine history, sorted by time", () => {
    const line = (client: number, at: number): string =>
      `{"ClientId":${client},"Input":{"f":"write","value":${at}},"Call":${at},"Output":null,"Return":${at + 1}}\n`;
    const read = readRecordingFromFiles([file("a", line(0, 1) + line(0, 20)), file("b", line(1, 10))]);
    expect(read.ok && toOperations(read.value.entries).map(({ input }) => input)).toEqual([1, 10, 20]);
  });

  it("are rejected if their format cannot be merged", () => {
    const entry = '{"type":"invoke","process":0,"f":"read"}';
    const read = readRecordingFromFiles([file("a", entry), file("b", entry)]);
    expect(!read.ok && formatInputError(read.error[0]!)).toMatch(
      /^a: the files in a directory form one history only/,
    );
  });
});
