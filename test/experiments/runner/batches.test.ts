import { describe, expect, it } from "vitest";
import { Batches, type Batch } from "../../../src/experiments/runner/run-experiment.ts";

const rowsOf = ({ from, until }: Batch, most = Infinity): number[] =>
  Array.from({ length: Math.min(most, until - from) }, (_, index) => from + index);

describe("batches of a round", () => {
  it("return every result once and in order, for any completion order and partial results", () => {
    // Use a seeded generator, so that failures are reproducible.
    let state = 7;
    const draw = (below: number): number => (state = (state * 48_271) % 2_147_483_647) % below;
    const batches = new Batches<number>(5_000);
    const inFlight: Batch[] = [];
    const given: number[] = [];
    while (!batches.isDone) {
      const next = inFlight.length < 6 ? batches.take(3) : undefined;
      if (next !== undefined) inFlight.push(next);
      if (next !== undefined && draw(3) > 0) continue;
      const [batch] = inFlight.splice(draw(inFlight.length), 1);
      given.push(...batches.finish(batch!, rowsOf(batch!, 1 + draw(100))));
    }
    expect(given).toEqual(rowsOf({ from: 0, until: 5_000 }));
  });

  it("divide 60 long runs evenly between two workers", () => {
    const batches = new Batches<number>(60);
    const loads = [0, 0];
    // Both workers return after each run, as they do when runs are slow.
    for (;;) {
      const taken = loads.map(() => batches.take(2));
      if (taken[0] === undefined) break;
      taken.forEach((batch, worker) => {
        if (batch === undefined) return;
        batches.finish(batch, rowsOf(batch, 1));
        loads[worker]!++;
      });
    }
    expect(loads).toEqual([30, 30]);
  });

  it("limit how far they run ahead of the first unfinished job", () => {
    const batches = new Batches<number>(10_000_000);
    const first = batches.take(1)!;
    let ahead = 0;
    for (let batch = batches.take(1); batch !== undefined; batch = batches.take(1)) {
      ahead = batch.until;
      batches.finish(batch, rowsOf(batch));
    }
    expect(ahead).toBeLessThan(200_000);
    expect(batches.finish(first, rowsOf(first))).toHaveLength(ahead);
    expect(batches.take(1)).toBeDefined();
  });
});
