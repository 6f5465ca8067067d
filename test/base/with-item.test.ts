import { expect, test } from "vitest";
import { shrinkToFit, withItem } from "../../src/base/index.ts";

test("appends items in order without mutating a shared empty list", () => {
  const none: number[] = [];
  let list = none;
  for (let item = 0; item < 40; item++) list = withItem(list, item);
  expect(list).toEqual(Array.from({ length: 40 }, (_, item) => item));
  expect(none).toEqual([]);
});

test("shrinking a list to fit preserves its items", () => {
  expect(shrinkToFit([1, 2, 3])).toEqual([1, 2, 3]);
  const long = Array.from({ length: 100 }, (_, item) => item);
  expect(shrinkToFit(long)).toBe(long);
});
