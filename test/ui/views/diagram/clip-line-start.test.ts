import { expect, test } from "vitest";
import { clipLineStart } from "../../../../src/ui/views/diagram/drawing/draw-messages.ts";

const to = { x: 500, y: 90 };

test("clips a line that starts far before the window to near the edge, preserving its slope", () => {
  const from = { x: -90_000, y: 10 };
  const start = clipLineStart(44, from, to);
  expect(start.x).toBeGreaterThan(44 - 21);
  expect(start.x).toBeLessThanOrEqual(44);
  expect((start.y - from.y) / (start.x - from.x)).toBeCloseTo((to.y - from.y) / (to.x - from.x), 10);
  // The visible dashes keep their positions.
  const left = Math.hypot(start.x - from.x, start.y - from.y) / 20;
  expect(left).toBeCloseTo(Math.round(left), 6);
});

test("leaves a visible line unchanged and shortens an invisible one to a few dashes", () => {
  const from = { x: 60, y: 10 };
  expect(clipLineStart(44, from, to)).toEqual(from);
  const end = { x: 20, y: 90 };
  const start = clipLineStart(44, { x: -5_000, y: 10 }, end);
  expect(Math.hypot(end.x - start.x, end.y - start.y)).toBeLessThan(21);
});
