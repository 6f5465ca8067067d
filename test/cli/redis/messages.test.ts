import { expect, it } from "vitest";
import { ResultDigests } from "../../../src/cli/redis/executor.ts";
import type { BatchResult } from "../../../src/experiments/index.ts";
import { decode, encode } from "../../../workers/queue-messages.ts";

const answer = (...events: number[]): BatchResult<object> => ({
  ok: true,
  value: events.map((count, index) => ({ index, events: count })),
});

it("preserves the numbers that JSON cannot represent", () => {
  const row = {
    metrics: { unbounded: Infinity, missing: null },
    bounds: [-Infinity, Number.NaN, -0, 0, 1.5],
  };
  expect(decode(encode(row))).toEqual(row);
});

it("a duplicate result matches if the rows common to both are equal", () => {
  const answers = new ResultDigests();
  expect(answers.compare("a", answer(5, 6))).toBe("first");
  expect(answers.compare("b", answer(7))).toBe("first");
  expect(answers.compare("a", answer(5))).toBe("equal");
  expect(answers.compare("a", answer(5, 6, 7))).toBe("equal");
  expect(answers.compare("a", answer(5, 7))).toBe("different");
  expect(answers.compare("b", { ok: false, error: [] })).toBe("different");
});
