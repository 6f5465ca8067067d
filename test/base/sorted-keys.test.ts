import { expect, it } from "vitest";
import { hashValue } from "../../src/base/index.ts";
import { sortedKeys } from "../../src/base/collections/sorted-keys.ts";

it("returns keys in lexicographic order for any insertion order and any number of shapes", () => {
  const letters = ["d", "a", "c", "b", "e"];
  const wrong: string[][] = [];
  for (let turn = 0; turn < 20_000; turn++) {
    const shift = turn % letters.length;
    const keys = [...letters.slice(shift), `k${turn}`, ...letters.slice(0, shift)];
    const record = Object.fromEntries(keys.map((key) => [key, 0]));
    if (sortedKeys(record).join() !== keys.toSorted().join()) wrong.push(keys);
  }
  expect(wrong).toEqual([]);
});

it("hashes objects by value, not by the order of their keys", () => {
  expect(hashValue({ b: 1, a: { d: 2, c: 3 } })).toBe(hashValue({ a: { c: 3, d: 2 }, b: 1 }));
});
