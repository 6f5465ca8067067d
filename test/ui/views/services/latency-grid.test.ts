import { expect, test } from "vitest";
import {
  heightInRows,
  rowLowerBoundUs,
  rowAt,
  rowOf,
} from "../../../../src/ui/views/services/charts/latency-grid.ts";

test("assigns a latency to the row whose range contains it", () => {
  for (const us of [1, 999, 1_000, 1_584, 1_585, 47_000, 1_000_000, 3_999_999]) {
    expect(rowLowerBoundUs(rowOf(us))).toBeLessThanOrEqual(us * (1 + 1e-9));
    expect(rowLowerBoundUs(rowOf(us) + 1)).toBeGreaterThan(us);
  }
});

test("maps a height to its row, and the top to requests without a response", () => {
  const [low, high] = [20, 30];
  const all = heightInRows(low, high);
  expect(rowAt(0, low, high)).toBe(20);
  expect(rowAt(10.5 / all, low, high)).toBe(30);
  expect(rowAt((all - 0.5) / all, low, high)).toBeGreaterThan(high);
});
