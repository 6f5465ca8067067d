import { expect, test } from "vitest";
import {
  defaultSpanUs,
  panWindow,
  pinchWindow,
  MIN_WINDOW_US,
  windowAt,
  zoomWindow,
} from "../../../../src/ui/views/diagram/view.ts";

test("chooses a round default span in which messages have a visible slope", () => {
  expect(defaultSpanUs(5_000, false)).toBe(300_000);
  expect(defaultSpanUs(5_000, true)).toBe(100_000);
});

test("ends the window at the playhead, or starts it at 0 early in the run", () => {
  expect(windowAt(50, 300)).toEqual({ fromUs: 0, toUs: 300 });
  expect(windowAt(1_000, 300)).toEqual({ fromUs: 700, toUs: 1_000 });
});

test("keeps the time under the pointer fixed when zooming", () => {
  expect(zoomWindow({ fromUs: 1_000, toUs: 3_000 }, 2, 2_000, 10_000)).toEqual({
    fromUs: 1_500,
    toUs: 2_500,
  });
  const { fromUs, toUs } = zoomWindow({ fromUs: 0, toUs: 300 }, 1_000, 100, 10_000);
  expect(toUs - fromUs).toBe(MIN_WINDOW_US);
  expect(zoomWindow({ fromUs: 0, toUs: 900 }, 0.001, 0, 1_000)).toEqual({ fromUs: 0, toUs: 1_000 });
});

test("stops panning at the start and before the end leaves the view", () => {
  expect(panWindow({ fromUs: 100, toUs: 300 }, -500, 1_000)).toEqual({ fromUs: 0, toUs: 200 });
  expect(panWindow({ fromUs: 100, toUs: 300 }, 5_000, 1_000)).toEqual({ fromUs: 950, toUs: 1_150 });
});

test("pinch-zooms around the midpoint, in proportion to the distance between the fingers", () => {
  const window = { fromUs: 1_000, toUs: 2_000 };
  // The midpoint moves from 1/2 to 1/4 of the width and the distance doubles, so 1,500 µs ends up a quarter into a 500
  // µs window.
  expect(pinchWindow(window, { at: 0.5, distance: 0.2 }, { at: 0.25, distance: 0.4 }, 10_000)).toEqual({
    fromUs: 1_375,
    toUs: 1_875,
  });
  expect(pinchWindow(window, { at: 0.5, distance: 0.2 }, { at: 0.5, distance: 0.2 }, 10_000)).toEqual(window);
  expect(pinchWindow(window, { at: 0.5, distance: 0.4 }, { at: 1, distance: 0.1 }, 3_000).toUs).toBe(3_000);
});
