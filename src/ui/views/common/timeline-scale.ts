import { clamp } from "../../../base/index.ts";

/** Converts between virtual time and the timeline's x coordinate, clamping to its ends. */
export interface TimeScale {
  (us: number): number;
  readonly invert: (px: number) => number;
  readonly domain: () => readonly number[];
  readonly range: () => readonly number[];
}

/** Returns the timeline's scale. It does not use d3, which would otherwise be part of the first load. */
export function timeScale(untilUs: number, [left, right]: readonly [number, number]): TimeScale {
  return Object.assign((us: number) => left + clamp(us / untilUs, 0, 1) * (right - left), {
    invert: (px: number) => clamp((px - left) / (right - left || 1), 0, 1) * untilUs,
    domain: () => [0, untilUs],
    range: () => [left, right],
  });
}

/**
 * Vertical positions of the timeline's rows, in pixels. From the top: fault labels, fault bars, the main line, key
 * event labels, and other branches.
 */
export interface TimelineRows {
  readonly height: number;
  readonly top: number;
  /** Baseline of the fault labels, and the height of a line of labels. */
  readonly faultLabels: number;
  readonly labelPitch: number;
  readonly bars: number;
  readonly line: number;
  readonly labels: number;
  /**
   * Each branch other than the displayed one gets its own row. `branches` is the y coordinate of the first such row,
   * and `pitch` is the distance between the rows, in pixels.
   */
  readonly branches: number;
  readonly pitch: number;
}

/** Width of the focus ring, in pixels. Labels stay clear of it. */
const FOCUS_RING_PX = 3;

/** Returns the row positions. The phone layout has no labels, and branches are shown in a separate list. */
export function timelineRows(branchRows: number, isPhone: boolean, textSize: number): TimelineRows {
  if (isPhone)
    return {
      top: 6,
      faultLabels: 0,
      labelPitch: 0,
      bars: 10,
      line: 26,
      labels: 0,
      height: 46,
      branches: 0,
      pitch: 0,
    };
  const faultLabels = FOCUS_RING_PX + textSize - 1;
  const bars = faultLabels + 4;
  const line = bars + 12;
  const labels = line + textSize + 5;
  const pitch = textSize + 12;
  return {
    height: labels + 4 + branchRows * pitch,
    top: faultLabels + 2,
    faultLabels,
    labelPitch: textSize + 2,
    bars,
    line,
    labels,
    branches: labels + pitch / 2 + 2,
    pitch,
  };
}

/** Returns the ends of the time axis, in pixels. The left margin holds the branch names, if there are any. */
export function timelineEnds(width: number, hasNames: boolean, textSize: number): readonly [number, number] {
  const left = hasNames ? textSize * 9 : 12;
  return [left, Math.max(left, width - 12)];
}

/**
 * Returns the time at a pixel, rounded to the coarsest power of ten that still distinguishes adjacent pixels. This
 * keeps injected fault times readable.
 */
export function roundedTimeAt(x: TimeScale, px: number): number {
  const perPx = x.invert(x.range()[0]! + 1) - x.invert(x.range()[0]!);
  let unit = 1;
  while (unit * 10 <= perPx) unit *= 10;
  return Math.round(x.invert(px) / unit) * unit;
}

/** The geometry that the parts of a timeline share. */
export interface TimelineLayout {
  readonly x: TimeScale;
  readonly rows: TimelineRows;
  readonly isPhone: boolean;
}
