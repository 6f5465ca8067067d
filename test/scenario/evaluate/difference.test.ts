import { expect, test } from "vitest";
import type { Value } from "../../../src/history/index.ts";
import { findDifference } from "../../../src/scenario/evaluate/convergence.ts";

/**
 * Describes the difference between n1 and n2 if they store these values for x. An undefined value means that the key is
 * absent.
 */
function difference(one: Value | undefined, other: Value | undefined): string | undefined {
  const copies = [one, other].map((value, id) => ({
    id,
    name: `n${id + 1}`,
    contents: new Map(value === undefined ? [] : [["x", value]]),
    ownsKey: () => true,
    isElsewhere: () => false,
  }));
  return findDifference(copies);
}

test("a difference names the key and both values, or a differing element for sets", () => {
  expect(difference(1, 1)).toBeUndefined();
  expect(difference(1, 2)).toBe("x is 1 at n1 and 2 at n2");
  expect(difference(undefined, "a")).toBe('x is nothing at n1 and "a" at n2');
  expect(difference([1, 2, 3], [1, 3])).toBe("x has 2 at n1 and not at n2");
  expect(difference([1], [1, "b"])).toBe('x has "b" at n2 and not at n1');
  expect(difference("a".repeat(100), "")).toBe(`x is "${"a".repeat(58)}… at n1 and "" at n2`);
});
