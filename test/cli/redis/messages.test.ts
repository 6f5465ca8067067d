import { expect, it } from "vitest";
import { ResultDigests } from "../../../src/cli/redis/executor.ts";
import type { BatchResult } from "../../../src/experiments/index.ts";
import { decode, encode } from "../../../workers/queue-messages.ts";

const batchResult = (...events: number[]): BatchResult<object> => ({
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
  const digests = new ResultDigests();
  expect(digests.compare("a", batchResult(5, 6))).toBe("first");
  expect(digests.compare("b", batchResult(7))).toBe("first");
  expect(digests.compare("a", batchResult(5))).toBe("equal");
  expect(digests.compare("a", batchResult(5, 6, 7))).toBe("equal");
  expect(digests.compare("a", batchResult(5, 7))).toBe("different");
  expect(digests.compare("b", { ok: false, error: [] })).toBe("different");
});
