import * as fc from "fast-check";
import { expect, it } from "vitest";
import { resume } from "../../../src/services/queue/consumers.ts";
import {
  createFreeSlots,
  nextConsumer,
  releaseSlots,
  takeSlot,
} from "../../../src/services/queue/free-slots.ts";
import type { QueueState } from "../../../src/services/queue/state.ts";

function stateOf(count: number, prefetch: number): QueueState {
  const consumers = Array.from({ length: count }, () => ({
    isListed: true,
    isSuspended: false,
    withheld: 0,
  }));
  return {
    freeSlots: createFreeSlots(),
    consumers,
    options: { prefetch },
    triggered: {},
  } as unknown as QueueState;
}

it("uses slots in the same order as a list with one entry per slot", async () => {
  const step = fc.tuple(fc.constantFrom("take", "release", "suspend", "resume"), fc.nat(2));
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 4 }), fc.array(step, { size: "large" }), (prefetch, steps) => {
      const state = stateOf(3, prefetch);
      const list = Array.from({ length: prefetch }, () => [0, 1, 2]).flat();
      const withheld: number[][] = [[], [], []];
      for (const [action, index] of steps) {
        if (action === "suspend") {
          state.consumers[index]!.isSuspended = true;
        } else if (action === "resume") {
          resume(state, index);
          list.push(...withheld[index]!.splice(0));
        } else if (action === "release") {
          releaseSlots(state, index, 1);
          list.push(index);
        } else {
          while (list.length > 0 && state.consumers[list[0]!]!.isSuspended)
            withheld[list[0]!]!.push(list.shift()!);
          const consumer = nextConsumer(state);
          expect(consumer).toBe(list.shift());
          if (consumer !== undefined) takeSlot(state);
        }
      }
    }),
  );
});

it("returns all slots of a resumed consumer as one entry", () => {
  const state = stateOf(1, 1000);
  state.consumers[0]!.isSuspended = true;
  expect(nextConsumer(state)).toBeUndefined();
  resume(state, 0);
  expect(state.freeSlots.released.items).toEqual([{ consumer: 0, count: 1000 }]);
});
