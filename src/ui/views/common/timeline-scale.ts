import type { ScaleLinear } from "d3";

export type TimeScale = ScaleLinear<number, number>;

/**
 * Vertical positions of the timeline's rows, in pixels. From the top: fault labels, fault bars, the main line, key
 * event labels, other branches, and the axis.
 */
export interface TimelineRows {
  readonly height: number;
  readonly top: number;
  /** Baseline of the lowest row of fault labels, and the spacing between label rows. */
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
  readonly axis: number;
}

/** Width of the focus ring, in pixels. Labels stay clear of it. */
const FOCUS_RING_PX = 3;

/** Returns the row positions. The phone layout has no labels, and branches are shown in a separate list. */
export function timelineRows(
  branchRows: number,
  isPhone: boolean,
  textSize: number,
  labelRows: number,
): TimelineRows {
  if (isPhone) {
    const line = { top: 2, faultLabels: 0, labelPitch: 0, bars: 10, line: 28, labels: 0 };
    return { ...line, height: 56, branches: 0, pitch: 0, axis: 51 };
  }
  const labelPitch = textSize + 2;
  const faultLabels = FOCUS_RING_PX + textSize - 1 + (labelRows - 1) * labelPitch;
  const bars = faultLabels + 6;
  const line = bars + 18;
  const labels = line + textSize + 4;
  const pitch = textSize + 12;
  const axis = labels + 16 + (textSize - 12) * 1.5 + branchRows * pitch;
  return {
    height: axis + 5,
    top: faultLabels + 2,
    faultLabels,
    labelPitch,
    bars,
    line,
    labels,
    branches: labels + pitch / 2 + 2,
    pitch,
    axis,
  };
}

/** Returns the ends of the time axis, in pixels. The left margin holds the branch names. */
export function timelineEnds(width: number, isPhone: boolean, textSize: number): readonly [number, number] {
  const left = isPhone ? 16 : textSize > 16 ? 216 : 152;
  return [left, Math.max(left, width - (isPhone ? 16 : 32))];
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

export interface Placed<T> {
  readonly item: T;
  readonly x: number;
  readonly isShown: boolean;
}

/**
 * Greedily selects the labels that fit on one line without overlapping. An item whose label does not fit keeps its
 * marker. `widthOf` estimates a label's width.
 */
export function placeLabels<T>(
  items: readonly T[],
  xOf: (item: T) => number,
  widthOf: (item: T) => number,
  taken: readonly (readonly [number, number])[] = [],
): Placed<T>[] {
  const used = taken.slice();
  return items.map((item) => {
    const x = xOf(item);
    const end = x + widthOf(item);
    const isShown = used.every(([from, to]) => end + 8 < from || x - 8 > to);
    if (isShown) used.push([x, end]);
    return { item, x, isShown };
  });
}

/** Estimates text width. An average Inter glyph is slightly wider than half the font size. */
export function textWidth(text: string, size: number): number {
  return text.length * size * 0.56;
}
