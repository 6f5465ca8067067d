import * as fc from "fast-check";
import { expect, it } from "vitest";
import { parseKeyTrace } from "../../src/cli/input/key-trace/read-trace.ts";
import type { Separator } from "../../src/cli/input/key-trace/table-rows.ts";
import { scaledRuns } from "../thorough.ts";

const encode = (text: string): Uint8Array => new TextEncoder().encode(text);

it("numbers arbitrary keys in order of first appearance", async () => {
  const key = fc.oneof(
    fc.integer({ min: 0, max: 3_000 }).map(String),
    fc.string({ minLength: 1 }).filter((text) => /^[^\s\p{Cc}]+$/u.test(text) && text !== "*"),
    fc.constantFrom("ä", "日本", "🙂"),
  );
  await fc.assert(
    fc.property(fc.array(key, { minLength: 1, maxLength: 5_000, size: "max" }), (keys) => {
      const distinct = [...new Set(keys)];
      const numbers = new Map(distinct.map((text, number) => [text, number]));
      const trace = parseKeyTrace(encode(keys.join("\r\n")), "keys", 0);
      expect(trace.ok && [Array.from(trace.value.keys), trace.value.distinct]).toEqual([
        keys.map((text) => numbers.get(text)),
        distinct.length,
      ]);
    }),
    { numRuns: scaledRuns(30) },
  );
});

it("reads any column of a table and skips lines that lack it", () => {
  const text = "time;key;size\n1;a;10\n2;b;10\n\n3\n4; a ;20\n";
  const second = parseKeyTrace(encode(text), "table", 2);
  expect(second.ok && Array.from(second.value.keys)).toEqual([0, 1, 2, 1]);
  const third = parseKeyTrace(encode(text), "table", 3);
  expect(third.ok && Array.from(third.value.keys)).toEqual([0, 1, 1, 2]);
});

/** Returns the key number of each request and the number of skipped lines, or the error and its line. */
function read(text: string, column?: number | string, separator?: Separator): unknown {
  const trace = parseKeyTrace(encode(text), "trace", column, separator);
  return trace.ok
    ? [Array.from(trace.value.keys).join(""), trace.value.skippedRows]
    : trace.error.map(({ line, problem }) => `${line} ${problem}`).join();
}

it("ignores a line with an asterisk only if it contains nothing else", () => {
  expect(read("/img/*.png\n*\n/img/*.gif\n * \n* a\n")).toEqual(["012", 0]);
});

it("allows separators, quotes and newlines in a quoted field", () => {
  const text =
    '1,"a,b",x\n2, "a,c" ,x\r\n3,"a,b"\n4,d,"x\ny"\n5,"d"\n6,"say ""a"", b"\n7,"a\nb"\n8\n9,,x\n*\n';
  expect(read(text, 2)).toEqual(["0102234", 2]);
  expect(read('1 "GET /a b" 200\n2  "GET /a c"  200\n', 2)).toEqual(["01", 0]);
  expect(read('1\t"a" b\n2\t"a"\n', 2)).toEqual(["01", 0]);
});

it("round-trips quoted fields", async () => {
  const field = fc.string({
    unit: fc.constantFrom("a", "b", ",", '"', "\n", " "),
    minLength: 1,
    maxLength: 4,
  });
  await fc.assert(
    fc.property(
      fc.array(fc.tuple(field, field), { minLength: 1 }),
      fc.constantFrom(1, 2),
      (records, column) => {
        const quote = (text: string): string => `"${text.replaceAll('"', '""')}"`;
        const keys = records.map((record) => record[column - 1]!);
        const distinct = [...new Set(keys)];
        expect(read(records.map((record) => record.map(quote).join(",")).join("\n"), column)).toEqual([
          keys.map((key) => distinct.indexOf(key)).join(""),
          0,
        ]);
      },
    ),
  );
});

it("reports a malformed quote with its line number", () => {
  expect(read('1,a\n2,"b\n3,c\n', 2)).toMatch(/^2 .*has no closing quote/);
  expect(read('1,a\n2,"b" c\n3,c\n', 2)).toMatch(/^2 .*must end at its closing quote/);
  expect(read('1,"a\r\nb"\r\n\r\n2,b"c\r\n', 2)).toMatch(/^4 .*must be quoted/);
});

it("keeps an empty quoted field between spaces", () => {
  expect(read('1 "" a\n2  x  b\n3 "" a \n', 3)).toEqual(["010", 0]);
});

it("rejects a key in a table that is not UTF-8", () => {
  const trace = parseKeyTrace(Buffer.from("1,a\n2,\xe4\n", "latin1"), "table", 2);
  expect(trace).toMatchObject({ error: [{ line: 2, problem: expect.stringContaining("UTF-8") as string }] });
});

it("selects a column by name and treats the first line as a header", () => {
  const text = '\ntime,"the key",size\n1,a,10\n2,b,10\n3,a,9\n';
  expect(read(text, "the key")).toEqual(["010", 0]);
  expect(read(text, "size")).toEqual(["001", 0]);
  expect(read(text, "kye")).toBe('2 unknown column "kye"');
  expect(read("key\na\na\n", "key")).toEqual(["00", 0]);
});

it("rejects a file with NUL bytes as binary even if it looks like a table", () => {
  const bytes = encode("a,b\0\n".repeat(40));
  const trace = parseKeyTrace(bytes, "program.bin");
  expect(trace.ok ? [] : trace.error.map(({ problem }) => problem)).toEqual([
    "this is a binary file, or text that is not in UTF-8",
  ]);
});

it.each([
  ["# trace v1\na,1\nb,2\na,3\na,4\n", "0100", 1],
  ["/a?x=1,2 200\n/b 200\n/b 404\n/b 500\n", "0111", 0],
  ["a\t1,2\nb\t3\na\t4,5\n", "010", 0],
  ["k|v\na|1\na|2\n", "011", 0],
  ["a,1\rb,2\ra,3\r", "010", 0],
])("detects the separator of %j", (text, keys, skipped) => {
  expect(read(text, 1)).toEqual([keys, skipped]);
});

it("detects a table with a ragged row, and lines that end in a carriage return", () => {
  expect(read("a,1\nb,2\na,3,x\na,4\n")).toMatch(/found a table .* commas/);
  expect(read("a\rb\ra\r")).toEqual(["010", 0]);
});

it("asks for --separator instead of guessing", () => {
  const text = "a,1\tx\na,2\ty\n";
  expect(read(text, 1)).toMatch(/commas or tabs.*--separator/);
  expect([read(text, 1, "comma"), read(text, 1, "tab")]).toEqual([
    ["00", 0],
    ["01", 0],
  ]);
  expect(read("a:1\na:2\n", 1)).toMatch(/^1 .*only one field.*--separator/);
  expect(read("a,1\na,2\nb;3\n", 1)).toMatch(/^3 .*only one field/);
  expect(read("a,1\na,2\n", 1, "tab")).toMatch(/only one field/);
});
