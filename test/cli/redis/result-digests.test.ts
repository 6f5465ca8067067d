import { expect, it } from "vitest";
import { ResultDigests } from "../../../src/cli/redis/result-digests.ts";
import type { BatchResult } from "../../../src/cli/execution/executor.ts";

const answer = (...events: number[]): BatchResult =>
  ({ ok: true, value: events.map((count, index) => ({ index, events: count })) }) as unknown as BatchResult;

it("a duplicate result matches if the rows common to both are equal", () => {
  const answers = new ResultDigests();
  expect(answers.compare("a", answer(5, 6))).toBe("first");
  expect(answers.compare("b", answer(7))).toBe("first");
  expect(answers.compare("a", answer(5))).toBe("equal");
  expect(answers.compare("a", answer(5, 6, 7))).toBe("equal");
  expect(answers.compare("a", answer(5, 7))).toBe("different");
  expect(answers.compare("b", { ok: false, error: [] })).toBe("different");
});
