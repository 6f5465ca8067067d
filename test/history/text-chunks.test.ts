import { describe, expect, it } from "vitest";
import { readRecording, type TextChunks } from "../../src/history/index.ts";

const LINES = [
  '{"process":0,"type":"invoke","f":"txn","value":[["append",1,7],["r",2,null]],"time":1000}',
  '{"process":0,"type":"ok","f":"txn","value":[["append",1,7],["r",2,[3,4]]],"time":2000}',
  '{"process":1,"type":"invoke","f":"txn","value":[["r",2,null]],"time":3000}',
  '{"process":1,"type":"ok","f":"txn","value":[["r",2,[3,4,5]]],"time":4000}',
];

/** Splits the text into chunks of `size` characters. */
function inPieces(text: string, size: number): TextChunks {
  const pieces = text.match(new RegExp(`[^]{1,${size}}`, "g")) ?? [];
  return { length: text.length, pieces: () => pieces };
}

describe("a history read in chunks", () => {
  const text = `${LINES.join("\n")}\n`;

  it.each([1, 7, 90, 100_000])(
    "gives the same result as the whole text for chunks of %d characters",
    (size) => {
      expect(readRecording(inPieces(text, size), "a.jsonl")).toEqual(readRecording(text, "a.jsonl"));
    },
  );

  it("reports the same errors and line numbers as the whole text", () => {
    const bad = `${text}{"process":0,"type":"ok","f":"txn","value":[}\n`;
    const read = readRecording(inPieces(bad, 50), "a.jsonl");
    expect(read).toEqual(readRecording(bad, "a.jsonl"));
    expect(read).toMatchObject({ ok: false, error: [{ line: 5 }] });
  });

  it("can be one multiline array", () => {
    const array = `[\n${LINES.join(",\n")}\n]`;
    expect(readRecording(inPieces(array, 60), "a.json")).toMatchObject({ ok: true });
  });

  it("keeps multiline log messages together", () => {
    const log = [
      "INFO  jepsen.core - Running test:",
      " {:name x}",
      "INFO  jepsen.util - 0\t:invoke\t:write\t1",
      "INFO  jepsen.util - 0\t:ok\t:write\t1",
      "",
    ].join("\n");
    for (const size of [20, 45, 70]) {
      const read = readRecording(inPieces(log.repeat(3), size), "jepsen.log");
      expect(read).toEqual(readRecording(log.repeat(3), "jepsen.log"));
    }
  });
});
