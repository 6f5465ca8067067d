import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  compareLamport,
  receiveLamport,
  tickLamport,
  type LamportStamp,
} from "../../../src/protocols/timestamps.ts";
import { executions, forEachOrderedPair, stampsOf, type Execution } from "./random-execution.ts";

function lamportStamps(execution: Execution): LamportStamp[] {
  return stampsOf(execution, 0, tickLamport, receiveLamport).map((counter, event) => ({
    counter,
    node: execution.events[event]!.node,
  }));
}

describe("Lamport's logical clocks", () => {
  it("satisfy the clock condition: an event that happens before another has a smaller timestamp", async () => {
    await fc.assert(
      fc.property(executions, (execution) => {
        const stamps = lamportStamps(execution);
        forEachOrderedPair(execution, (a, b) => {
          expect(stamps[a]!.counter).toBeLessThan(stamps[b]!.counter);
        });
      }),
    );
  });

  it("totally order events by counter and node", async () => {
    await fc.assert(
      fc.property(executions, (execution) => {
        const stamps = lamportStamps(execution);
        const sorted = stamps.toSorted(compareLamport);
        for (let position = 1; position < sorted.length; position++)
          expect(compareLamport(sorted[position - 1]!, sorted[position]!)).toBeLessThan(0);
      }),
    );
  });

  it("order concurrent events", () => {
    const execution = { nodes: 2, events: [{ node: 0 }, { node: 1 }, { node: 1 }] };
    const [first, , third] = lamportStamps(execution);
    expect(compareLamport(first!, third!)).toBeLessThan(0);
  });
});
