import { describe, expect, it } from "vitest";
import { Batches, type Batch } from "../../src/cli/execution/batches.ts";

const rowsOf = ({ from, until }: Batch, most = Infinity): number[] =>
  Array.from({ length: Math.min(most, until - from) }, (_, index) => from + index);

describe("batches of a sweep", () => {
  it("give every result once and in order, whoever answers first and however few at a time", () => {
    // A small generator of its own, so that a failure can be repeated.
    let state = 7;
    const draw = (below: number): number => (state = (state * 48_271) % 2_147_483_647) % below;
    const batches = new Batches<number>(5_000);
    const underWay: Batch[] = [];
    const given: number[] = [];
    while (!batches.isDone) {
      const next = underWay.length < 6 ? batches.take(3) : undefined;
      if (next !== undefined) underWay.push(next);
      if (next !== undefined && draw(3) > 0) continue;
      const [batch] = underWay.splice(draw(underWay.length), 1);
      given.push(...batches.finish(batch!, rowsOf(batch!, 1 + draw(100))));
    }
    expect(given).toEqual(rowsOf({ from: 0, until: 5_000 }));
  });

  it("keep two workers busy with sixty long runs: nobody is left with more than one run at the end", () => {
    const batches = new Batches<number>(60);
    const loads = [0, 0];
    // Both answer after each run, as they do when a run takes long.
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

  it("do not run ahead of the first unfinished job without end", () => {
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
