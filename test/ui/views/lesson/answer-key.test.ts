import { expect, test } from "vitest";
import { followKey } from "../../../../src/ui/views/lesson/answer-key.ts";

test.each([
  ["an insertion", "a|b|c", "new|a|b|c", 3],
  ["an empty line", "a|b|c", "|a|b|c", 2],
  ["a reordering", "a|b|c", "b|a|c", 1],
  ["the removal of another choice", "a|b|c", "b|c", 1],
  ["a rewording", "a|b|c", "a|better|c", 2],
  ["typing a copy of it", "a|b|c", "b|b|c", 2],
  ["a cut", "a|b|c", "a|c", 0],
  ["a paste", "a|c|", "a|c|b", 3],
])("the answer key follows its choice through %s", (_, before, after, answer) => {
  expect(followKey(before.split("|"), after.split("|"), "b")).toBe(answer);
});
