import { expect, test } from "vitest";
import { reachable } from "../../src/base/index.ts";

test("visits each reachable element once, in breadth-first order", () => {
  const edges: Record<string, string[]> = { a: ["c", "d"], b: ["d"], c: ["e"], d: ["a"], e: [], f: ["a"] };
  const visited: string[] = [];
  const found = reachable(["a", "b"], (one) => {
    visited.push(one);
    return edges[one]!;
  });
  expect([...found]).toEqual(["a", "b", "c", "d", "e"]);
  expect(visited).toEqual([...found]);
});

test("does not modify the start set", () => {
  const start = new Set([1]);
  expect(reachable(start, () => [2])).toEqual(new Set([1, 2]));
  expect(start).toEqual(new Set([1]));
});
