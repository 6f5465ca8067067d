import { expect, test } from "vitest";
import { dropFirst } from "../../src/base/index.ts";

test("removes some, none or all of the leading values of an array", () => {
  const values = [1, 2, 3, 4];
  dropFirst(values, 1);
  expect(values).toEqual([2, 3, 4]);
  dropFirst(values, 0);
  expect(values).toEqual([2, 3, 4]);
  dropFirst(values, 3);
  expect(values).toEqual([]);
  dropFirst(values, 0);
  expect(values).toEqual([]);
});
