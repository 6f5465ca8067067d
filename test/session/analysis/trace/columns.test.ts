import * as fc from "fast-check";
import { expect, test } from "vitest";
import { Columns } from "../../../../src/session/analysis/trace/columns.ts";
import { LaneIndex } from "../../../../src/session/analysis/trace/lane-index.ts";
import { chunkOf, columnsOf, type TestRecord } from "../records.ts";

const runs = fc
  .array(fc.record({ gapUs: fc.integer({ min: 0, max: 3 }), node: fc.integer({ min: 0, max: 2 }) }), {
    maxLength: 60,
  })
  .map((steps) => {
    let timeUs = 0;
    return steps.map(({ gapUs, node }): TestRecord => ({ timeUs: (timeUs += gapUs), node }));
  });

test("finds the same last record at a time as a linear scan", async () => {
  await fc.assert(
    fc.property(runs, fc.integer({ min: -1, max: 200 }), (run, us) => {
      expect(columnsOf(run).lastAt(us)).toBe(run.findLastIndex((record) => record.timeUs <= us));
    }),
  );
});

test("preserves records that are appended in several chunks", async () => {
  await fc.assert(
    fc.property(runs, fc.integer({ min: 0, max: 60 }), (run, cut) => {
      const columns = new Columns();
      const at = Math.min(cut, run.length);
      columns.append(chunkOf(run.slice(0, at)));
      columns.append(chunkOf(run.slice(at), at));
      expect(Array.from(columns.timeUs.subarray(0, columns.length))).toEqual(
        run.map((record) => record.timeUs),
      );
    }),
  );
});

test("rejects a noncontiguous chunk, which would belong to another run", () => {
  expect(() => columnsOf([{ timeUs: 0, node: 0 }]).append(chunkOf([{ timeUs: 1, node: 0 }], 5))).toThrow(
    "the next trace chunk must start at index",
  );
});

test("preserves records when it grows beyond its initial capacity", () => {
  const run = Array.from({ length: 5_000 }, (_, timeUs) => ({ timeUs, node: timeUs % 3 }));
  const columns = columnsOf(run);
  expect(columns.timeUs[4_999]).toBe(4_999);
  expect(columns.node[1_000]).toBe(1_000 % 3);
});

test("matches a linear scan for next and previous in a lane before and after being extended", async () => {
  await fc.assert(
    fc.property(runs, fc.integer({ min: 0, max: 60 }), fc.integer({ min: 0, max: 60 }), (run, cut, at) => {
      const columns = new Columns();
      const lanes = new LaneIndex(columns, 3);
      for (const part of [run.slice(0, cut), run.slice(cut)]) {
        columns.append(chunkOf(part, columns.length));
        lanes.extend();
        for (const node of [0, 1, 2]) {
          const own = run
            .slice(0, columns.length)
            .flatMap((record, index) => (record.node === node ? [index] : []));
          expect(lanes.next(node, at)).toBe(own.find((index) => index > at) ?? -1);
          expect(lanes.previous(node, at)).toBe(own.findLast((index) => index < at) ?? -1);
        }
      }
    }),
  );
});
