import * as fc from "fast-check";
import { expect, it } from "vitest";
import { createFifo, dequeue, enqueue, fifoLength } from "../../src/base/index.ts";

it("a FIFO queue matches an array model", async () => {
  const steps = fc.array(fc.oneof(fc.nat(), fc.constant("take" as const)), { maxLength: 1000, size: "max" });
  await fc.assert(
    fc.property(steps, (all) => {
      const fifo = createFifo<number>();
      const naive: number[] = [];
      const differs = all.findIndex((step) => {
        if (step === "take") return dequeue(fifo) !== naive.shift() || fifoLength(fifo) !== naive.length;
        enqueue(fifo, step);
        naive.push(step);
        return fifoLength(fifo) !== naive.length;
      });
      expect(differs).toBe(-1);
    }),
  );
});

it("a FIFO queue uses bounded memory even if it never empties", () => {
  const fifo = createFifo<number>();
  const taken: (number | undefined)[] = [];
  for (let index = 0; index < 10_000; index++) {
    enqueue(fifo, index);
    if (index >= 10) taken.push(dequeue(fifo));
  }
  expect(taken.every((value, index) => value === index)).toBe(true);
  expect(fifo.items.length).toBeLessThan(200);
});
