import { describe, expect, it } from "vitest";
import type { CellSummary, SweepRow } from "../../../../src/experiments/index.ts";
import { heatScale } from "../../../../src/ui/views/charts/kit/heat-scale.ts";
import {
  formatCellEstimate,
  measureTitle,
  worstCell,
  worstDecile,
  worstFirst,
} from "../../../../src/ui/pages/sweep/measure.ts";
import { cellAt, valueIndicesOf } from "../../../../src/ui/pages/sweep/charts/layout.ts";
import {
  axisPositions,
  extendAxis,
  needsLogScale,
} from "../../../../src/ui/views/charts/kit/parameter-axis.ts";

it("uses geometric or linear steps in a heat map scale", () => {
  const scale = heatScale([53, 679, 100], false);
  expect(scale.bounds.map(Math.round)).toEqual([53, 73, 100, 138, 190, 261, 359, 494, 679]);
  expect([53, 101, 679].map(scale.stepOf)).toEqual([0, 2, 7]);
  expect([0, 0.5, 1].map(heatScale([0.5], true).stepOf)).toEqual([0, 4, 7]);
  expect(heatScale([0, 8], false).bounds).toEqual([0, 1, 2, 3, 4, 5, 6, 7, 8]);
  expect(heatScale([3, 3], false).stepOf(3)).toBe(4);
});

it("converts between a cell and its value indices", () => {
  const vary = [
    ["a", ["1", "2"]],
    ["b", ["x", "y", "z"]],
  ] as const;
  expect(cellAt(vary, [1, 2])).toBe(5);
  expect([0, 3, 5].map((cell) => valueIndicesOf(vary, cell))).toEqual([
    [0, 0],
    [1, 0],
    [1, 2],
  ]);
});

it("positions axis values linearly, logarithmically or as categories", () => {
  expect(axisPositions(["0", "1", "4"])).toEqual([0, 0.25, 1]);
  expect(axisPositions(["1ms", "100ms", "10s"])).toEqual([0, 0.5, 1]);
  expect(axisPositions(["1ms", "51ms", "101ms"], false)).toEqual([0, 0.5, 1]);
  expect(axisPositions(["150ms..300ms", "1s..2s"])).toEqual([0.25, 0.75]);
  expect(axisPositions(["3", "1"])).toEqual([0.25, 0.75]);
});

describe("sorts the worst run first", () => {
  const rows = [4, null, 7].map((value, index) => {
    const metrics = { "time-to-leader": value, goodput: value };
    return {
      index,
      metrics,
      verdicts: { linearizable: index === 2 ? "invalid" : "valid" },
    } as unknown as SweepRow;
  });
  it.each([
    ["metric", "time-to-leader", [1, 2, 0]],
    ["metric", "goodput", [1, 0, 2]],
    ["check", "linearizable", [2, 0, 1]],
  ] as const)("by the %s %s", (kind, name, order) => {
    expect(worstFirst(rows, { kind, name }).map(({ index }) => index)).toEqual(order);
  });
});

it("computes the worst decile only from ten or more complete runs", () => {
  const rows = Array.from({ length: 20 }, (_, index) => ({ index, metrics: { elections: index } }) as never);
  const measure = { kind: "metric", name: "elections" } as const;
  expect(worstDecile(rows, measure)).toBe(17);
  expect(worstDecile(rows.slice(0, 9), measure)).toBeUndefined();
  const stoppedEarly = { index: 20, metrics: { elections: 0 }, exceededLimit: "5000 events" } as never;
  expect(worstDecile([...rows, stoppedEarly], measure)).toBe(17);
});

describe("few runs, or runs without a value", () => {
  const measure = { kind: "metric", name: "time-to-leader" } as const;
  const units = { "time-to-leader": "ms" } as const;

  it("rank a combination as worse than any mean", () => {
    const cells = [{ runs: 20, value: 200 }, { runs: 1, value: 150 }, { runs: 0 }, { runs: 20, value: 700 }];
    const summaries = cells.map((cell): CellSummary => ({
      runs: 20,
      stoppedEarly: 0,
      metrics: { "time-to-leader": { ...cell, missing: 20 - cell.runs } },
      checks: {},
      claims: {},
    }));
    const worst = (...indexes: number[]): number =>
      indexes[
        worstCell(
          indexes.map((index) => summaries[index]!),
          measure,
        )
      ]!;
    expect([worst(0, 1, 2, 3), worst(0, 1, 3), worst(0, 3)]).toEqual([2, 1, 3]);
  });

  it("give an interval whose lower bound is clamped to 0", () => {
    const few = { runs: 2, value: 288, low: -738, high: 1_310 };
    expect(formatCellEstimate(few, measure, units, 2)).toBe("288 ms, between 0 ms and 1.31 s");
  });

  it.each([
    [199.9, 200.1, "199 ms and 201 ms"],
    [1.239, 1.241, "1.23 ms and 1.25 ms"],
    [0.0129, 0.0131, "12 µs and 14 µs"],
    [999.9, 1_001, "999 ms and 1.01 s"],
    [0.3, 4.35, "300 µs and 4.35 ms"],
  ])("round the interval from %d to %d ms outward", (low, high, ends) => {
    expect(formatCellEstimate({ runs: 2, value: low, low, high }, measure, units, 2)).toContain(
      `between ${ends}`,
    );
  });

  it("are reported next to the mean of the other runs", () => {
    const label = (runs: number, all: number): string =>
      formatCellEstimate(runs === 0 ? { runs } : { runs, value: 940 }, measure, units, all);
    expect([label(20, 20), label(1, 20), label(0, 20), label(0, 0)]).toEqual([
      "940 ms",
      "940 ms; only 1 of 20 runs had a value",
      "none of 20 runs had a value",
      "no run yet",
    ]);
  });
});

it("titles the mean of a metric that is itself a mean", () => {
  const title = measureTitle({ kind: "metric", name: "latency mean" }, { "latency mean": "ms" });
  expect(title).toBe("latency mean: mean of runs, ms");
});

it("uses a log scale only for a wide range of positive numbers", () => {
  const axes = [
    ["1ms", "1s"],
    ["1ms", "9ms"],
    ["0", "100"],
    ["fifo", "lifo"],
  ];
  expect(axes.map(needsLogScale)).toEqual([true, false, false, false]);
});

it("extends a numeric axis only to a value beyond its ends", () => {
  const extended = ["10ms", "80ms", "0.2s", "1s", ""].map((value) =>
    extendAxis(["60ms", "200ms"], value).join(),
  );
  expect(extended).toEqual(["10ms,60ms,200ms", "60ms,200ms", "60ms,200ms", "60ms,200ms,1s", "60ms,200ms"]);
});
