import { expect, test } from "vitest";
import { pluralize } from "../../src/base/index.ts";

test("uses the singular for 1 and the plural otherwise", () => {
  expect([0, 1, 2].map((count) => pluralize(count, "entry", "entries"))).toEqual([
    "0 entries",
    "1 entry",
    "2 entries",
  ]);
  expect(pluralize(1_200, "node")).toBe("1,200 nodes");
  expect(pluralize(1, "node")).toBe("1 node");
});
