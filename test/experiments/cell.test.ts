import { expect, it } from "vitest";
import { addRow, createCell, summarizeCell } from "../../src/experiments/sweep/cell.ts";
import type { SweepRow } from "../../src/experiments/sweep/sweep.ts";

function meanOf(name: string, values: readonly number[]) {
  const cell = createCell([{ kind: "metric", name }]);
  for (const value of values) addRow(cell, { metrics: { [name]: value } } as SweepRow);
  return summarizeCell(cell, 0.95).metrics[name];
}

it("clamps an interval to the range of its metric", () => {
  // Student's t with one degree of freedom is 12.706, and the standard error is 0.1.
  expect(meanOf("availability from 2s", [0.7, 0.9])).toMatchObject({ low: 0, high: 1 });
  expect(meanOf("recovery-time", [0.7, 0.9])).toMatchObject({ low: 0, high: expect.closeTo(2.0706, 3) });
});
