import { expect, test } from "vitest";
import { pluralize } from "../../src/base/index.ts";

test("one thing is singular, none and many are plural", () => {
  expect([0, 1, 2].map((count) => pluralize(count, "entry", "entries"))).toEqual([
    "0 entries",
    "1 entry",
    "2 entries",
  ]);
  expect(pluralize(1_200, "node")).toBe("1,200 nodes");
  expect(pluralize(1, "node")).toBe("1 node");
});
