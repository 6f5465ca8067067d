import type { PlacedBar, WitnessMeasures } from "./witness-layout.ts";

/** Geometry of the arrows between the bars of a witness. */

export const BAR_HEIGHT = 10;
/** Gap between a bar and the baseline of its label. Leaves space for the selection outline. */
export const BAR_LABEL_GAP = 7;

/** A cubic Bézier curve: start point, two control points, end point. */
type Curve = readonly [
  x0: number,
  y0: number,
  x1: number,
  y1: number,
  x2: number,
  y2: number,
  x3: number,
  y3: number,
];

/** A curve and candidate positions for its label, each with an x coordinate, alignment and baseline. */
export interface Arrow {
  readonly curve: Curve;
  readonly labelPositions: readonly (readonly [x: number, align: "end" | "begin" | "middle", base: number])[];
}

/** Length of an arrowhead, in pixels. */
const ARROWHEAD_LENGTH = 14;

export function pathOf([x0, y0, x1, y1, x2, y2, x3, y3]: Curve): string {
  return `M${x0} ${y0}C${x1} ${y1} ${x2} ${y2} ${x3} ${y3}`;
}

/** Samples a curve densely enough that no label fits between two points. */
export function pointsOf([x0, y0, x1, y1, x2, y2, x3, y3]: Curve): (readonly [x: number, y: number])[] {
  return Array.from({ length: 25 }, (_, index) => {
    const t = index / 24;
    const [a, b, c, d] = [(1 - t) ** 3, 3 * (1 - t) ** 2 * t, 3 * (1 - t) * t ** 2, t ** 3];
    return [a * x0 + b * x1 + c * x2 + d * x3, a * y0 + b * y1 + c * y2 + d * y3] as const;
  });
}

export function arrow(
  from: PlacedBar,
  to: PlacedBar,
  bars: readonly PlacedBar[],
  space: WitnessMeasures,
): Arrow {
  const { textSize, width } = space;
  if (from.y === to.y) return arcWithinRow(from, to, textSize);
  const edge = (from.y < to.y ? 1 : -1) * (BAR_HEIGHT / 2);
  // Put the arrow's label directly below the upper row, because the space above the lower row holds that row's bar
  // labels.
  const middle = Math.min(from.y, to.y) + BAR_HEIGHT / 2 + textSize + 1;
  // The arrow connects bars in two different rows. Each bar has its label above it, so the arrow must avoid the top
  // edge of the bar in the lower row. It attaches to that bar's left end instead, whether it points down or up.
  const outX = Math.max(from.x + 4, Math.min(from.x + from.width - 5, to.x - ARROWHEAD_LENGTH));
  // An arrow that ran along the lower row behind another bar would seem to attach to that bar, so it passes above it.
  const lower = edge > 0 ? to : from;
  const isBlocked = (x: number): boolean =>
    bars.some((bar) => bar.y === lower.y && bar.x < lower.x && bar.x + bar.width > x);
  const controlFrom = (x: number): readonly [x: number, y: number] =>
    isBlocked(x) ? [lower.x - ARROWHEAD_LENGTH, lower.y - 3.6 * textSize] : [(x + lower.x) / 2, lower.y];
  const labelBase = lower.y - BAR_HEIGHT / 2 - BAR_LABEL_GAP;
  const aboveLower = [lower.x, "end", lower.y - 2.5 * textSize] as const;
  const startX = isBlocked(outX) ? from.x + from.width / 2 : outX;
  if (edge > 0 && outX + 8 < to.x)
    return {
      curve: [startX, from.y + edge, startX, to.y, ...controlFrom(outX), to.x - 1, to.y],
      labelPositions: [
        isBlocked(outX) ? aboveLower : [Math.min(to.x, to.labelX) - 10, "end", labelBase],
        [outX + 8, "begin", middle],
        [outX - 8, "end", middle],
      ],
    };
  // If the arrow points up and the two bars overlap in time, draw it as a straight vertical line. Place the line
  // to the right of the lower bar's label, with space for arrow labels on both sides.
  const [fromEnd, toEnd] = [from.x + from.width, to.x + to.width];
  const upX = Math.max(from.labelEnd + 8, (from.x + Math.min(fromEnd, toEnd)) / 2);
  if (edge < 0 && upX >= to.x + 4 && upX <= Math.min(fromEnd, toEnd) - 4)
    return {
      curve: [upX, from.y + edge, upX, from.y + edge, upX, to.y - edge, upX, to.y - edge],
      labelPositions: [
        [upX + 8, "begin", middle],
        [upX - 8, "end", middle],
      ],
    };
  const overlaps = from.x < toEnd && to.x < fromEnd;
  const bend = Math.max(fromEnd, toEnd, from.labelEnd) + ARROWHEAD_LENGTH;
  if (edge < 0 && overlaps && bend <= width) return arcToTheRight(from, to, bend, middle);
  const inX = Math.max(to.x + 4, Math.min(to.x + to.width - 5, from.x - 2.5 * ARROWHEAD_LENGTH));
  if (edge < 0 && inX + 8 < from.x)
    return {
      curve: [from.x, from.y, ...controlFrom(inX), inX, from.y, inX, to.y - edge],
      labelPositions: [
        isBlocked(inX) ? aboveLower : [inX - 8, "end", middle],
        [inX, "begin", from.y + textSize * 1.4],
        [inX + 8, "begin", to.y + BAR_HEIGHT / 2 + textSize + 1],
      ],
    };
  if (edge > 0) return arcToTheLeft(from, to, middle);
  const x1 = from.x + Math.max(2, from.width - 5);
  const x2 = to.x + Math.min(5, to.width);
  const half = (from.y + to.y) / 2;
  return {
    curve: [x1, from.y + edge, x1, half, x2, half, x2, to.y - edge],
    labelPositions: [
      [x1 + 8, "begin", from.y + edge - BAR_LABEL_GAP],
      [(x1 + x2) / 2, "middle", middle],
    ],
  };
}

/**
 * Returns an arc from the upper bar `from` down to the lower bar `to`, for the case where `to` starts no later than
 * `from`. The arc joins the bars' left ends to avoid the lower bar's label.
 */
function arcToTheLeft(from: PlacedBar, to: PlacedBar, base: number): Arrow {
  const bend = Math.min(from.x, to.x) - ARROWHEAD_LENGTH;
  return {
    curve: [from.x, from.y, bend, from.y, bend, to.y, to.x - 1, to.y],
    labelPositions: [
      [(from.x + to.x) / 2, "begin", base],
      [from.x + 8, "begin", base],
    ],
  };
}

/**
 * Returns an arc from the lower bar `from` up to the bar `to`, for two bars that overlap in time. The arc joins the
 * bars' right ends to avoid the labels between the two rows.
 */
function arcToTheRight(from: PlacedBar, to: PlacedBar, bend: number, middle: number): Arrow {
  const [fromEnd, toEnd] = [from.x + from.width, to.x + to.width];
  return {
    curve: [fromEnd, from.y, bend, from.y, bend, to.y, toEnd + 1, to.y],
    labelPositions: [
      [Math.min(fromEnd, toEnd) - 4, "end", middle],
      [fromEnd, "end", middle + from.y - Math.min(from.y, to.y)],
    ],
  };
}

/** Returns an arc below two bars in the same row. */
function arcWithinRow(from: PlacedBar, to: PlacedBar, textSize: number): Arrow {
  const y = from.y + BAR_HEIGHT / 2;
  const [x1, x2] = [from.x + Math.max(2, from.width - 5), to.x + Math.min(5, to.width)];
  return {
    curve: [x1, y, x1, y + textSize, x2, y + textSize, x2, y],
    labelPositions: [
      [(x1 + x2) / 2, "middle", y + textSize * 1.9],
      [(x1 + x2) / 2, "middle", y + textSize * 3],
    ],
  };
}
