import * as fc from "fast-check";
import { expect, test } from "vitest";
import { popFromHeap, pushOnHeap } from "../../src/base/index.ts";

test("a heap pops items in order after any sequence of operations", async () => {
  const isBefore = (one: number, other: number): boolean => one < other;
  await fc.assert(
    fc.property(fc.array(fc.option(fc.integer(), { nil: undefined })), (steps) => {
      const heap: number[] = [];
      let model: number[] = [];
      for (const step of steps) {
        if (step !== undefined) {
          pushOnHeap(heap, step, isBefore);
          model = [...model, step].sort((one, other) => one - other);
        } else expect(popFromHeap(heap, isBefore)).toBe(model.shift());
      }
      expect(heap).toHaveLength(model.length);
    }),
  );
});
