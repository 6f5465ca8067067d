import { scaleLinear } from "d3";
import { expect, test } from "vitest";
import { roundedTimeAt, timelineRows } from "../../../../src/ui/views/common/timeline-scale.ts";

test("rounds a timeline position to the precision of a pixel", () => {
  const tenSeconds = scaleLinear([0, 10_000_000], [100, 1_100]).clamp(true);
  expect(roundedTimeAt(tenSeconds, 340.4)).toBe(2_400_000);
  const short = scaleLinear([0, 500], [100, 1_100]).clamp(true);
  expect(roundedTimeAt(short, 101)).toBe(1);
});

test("puts branch rows below the labels, each tall enough for a touch target", () => {
  const none = timelineRows(0, false, 12);
  const three = timelineRows(3, false, 12);
  expect(three.height - none.height).toBe(3 * three.pitch);
  expect(three.pitch).toBeGreaterThanOrEqual(24);
  expect(three.branches).toBeGreaterThan(three.labels);
  expect(three.branches + 2 * three.pitch).toBeLessThan(three.height - 8);
  expect(timelineRows(3, true, 12).height).toBe(timelineRows(0, true, 12).height);
});

test("keeps the top labels clear of the focus ring, within the 52 px bar and its border", () => {
  const one = timelineRows(0, false, 12);
  // Letters rise about three quarters of the font size above the baseline, and brackets the full size.
  expect(one.faultLabels - 11).toBeGreaterThanOrEqual(3);
  expect(one.height).toBe(51);
});
