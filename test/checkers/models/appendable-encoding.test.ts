import { expect, it } from "vitest";
import { formatAppendable, encodeAppendable } from "../../../src/checkers/models/kv.ts";
import type { Value } from "../../../src/history/index.ts";

const values: Value[] = [
  "",
  "a",
  "1",
  1,
  11,
  [1],
  "[1]",
  "\0",
  "\0.",
  "\x001",
  "\x001\0.",
  true,
  "true",
  { a: "\0" },
];

it("encodes distinct values as distinct strings, even after appends", () => {
  const texts = values.filter((value) => typeof value === "string");
  const all = new Set(values.map((value) => JSON.stringify(value)));
  for (const a of texts) {
    for (const b of texts) {
      expect(encodeAppendable(a) + encodeAppendable(b)).toBe(encodeAppendable(a + b));
      all.add(JSON.stringify(a + b));
    }
  }
  expect(new Set(Array.from(all, (json) => encodeAppendable(JSON.parse(json) as Value))).size).toBe(all.size);
  for (const value of values.filter((one) => typeof one !== "string"))
    for (const text of texts.slice(1))
      expect(values.map(encodeAppendable)).not.toContain(encodeAppendable(value) + encodeAppendable(text));
});

it("encodes null as the empty string", () => {
  expect(encodeAppendable(null)).toBe(encodeAppendable(""));
});

it("formats an encoded value as the original value", () => {
  for (const value of values) expect(formatAppendable(encodeAppendable(value))).toBe(JSON.stringify(value));
  expect(formatAppendable(`${encodeAppendable(1)}a`)).toBe('1 and "a" after it');
});
