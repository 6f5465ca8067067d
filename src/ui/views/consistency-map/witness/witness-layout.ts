import { arrow, BAR_HEIGHT, pathOf, pointsOf, BAR_LABEL_GAP, type Arrow } from "./witness-arrow.ts";

/**
 * Layout of a witness: one lane per caller, one bar per operation, and arrows between them. The time axis is nonlinear
 * so that short operations stay readable, but it preserves order.
 */

export interface WitnessBar {
  /** Bars with the same caller share a lane. */
  readonly caller: string;
  readonly label: string;
  readonly fromUs: number;
  /** Time at which the operation completed, or Infinity if that is unknown. */
  readonly endUs: number;
}

export interface WitnessJoin {
  readonly from: number;
  readonly to: number;
  readonly label: string;
  /**
   * Whether this is a real-time edge from the end of one operation to the start of another, drawn as a bracket below
   * the lanes.
   */
  readonly isBracket: boolean;
  /** Whether to omit the label if it does not fit. */
  readonly isOptional?: boolean;
}

export interface PlacedBar {
  readonly x: number;
  readonly width: number;
  readonly y: number;
  /** Start and end x coordinates of the label. */
  readonly labelX: number;
  readonly labelEnd: number;
}

export interface PlacedJoin {
  readonly path: string;
  /**
   * Set only for a real-time edge, which is drawn as a horizontal bracket below all of the bars. This is the SVG path
   * of the two vertical lines that connect the bracket's ends to the bars.
   */
  readonly hangers?: string;
  readonly label: string;
  /** Center and baseline of the label. */
  readonly labelX: number;
  readonly labelY: number;
}

export interface WitnessLayout {
  readonly height: number;
  readonly left: number;
  readonly lanes: readonly { readonly caller: string; readonly y: number }[];
  readonly bars: readonly PlacedBar[];
  readonly joins: readonly PlacedJoin[];
}

export interface WitnessMeasures {
  readonly width: number;
  readonly textSize: number;
  readonly widthOf: (words: string) => number;
}

/** Gap between the latest known timestamp and the right edge. Operations with an unknown end extend to that edge. */
const OPEN_END = 18;

export function layoutWitness(
  bars: readonly WitnessBar[],
  joins: readonly WitnessJoin[],
  measures: WitnessMeasures,
): WitnessLayout {
  const { width, textSize, widthOf } = measures;
  const callers = Array.from(new Set(bars.map(({ caller }) => caller)));
  const left = Math.max(...callers.map(widthOf)) + textSize;
  const x = warpedTime(bars, left, width);
  const arrows = joins.filter(({ isBracket }) => !isBracket);
  const pitch = textSize * (arrows.length > 3 && callers.length > 1 ? 6 : 4);
  const yOf = (row: number): number => row * pitch + 3 * textSize;
  const rows = rowsOf(bars, callers, (bar) => {
    const from = labelXOf(bar, x, measures);
    return [from, from + widthOf(bar.label)];
  });
  const placed = bars.map((bar, index): PlacedBar => {
    const barX = x(bar.fromUs);
    const labelX = labelXOf(bar, x, measures);
    return {
      x: barX,
      width: Math.max(3, x(bar.endUs) - barX),
      y: yOf(rows.rowOf[index]!),
      labelX,
      labelEnd: labelX + widthOf(bar.label),
    };
  });
  const lanesEnd = yOf(rows.count - 1) + textSize;
  const brackets = joins.filter(({ isBracket }) => isBracket);
  const space = { ...measures, left };
  const placedArrows = placeArrows(arrows, placed, space);
  // Arrow labels may extend below the last lane.
  const arrowsEnd = Math.max(lanesEnd, ...placedArrows.map(({ labelY }) => labelY + textSize / 2));
  return {
    height: arrowsEnd + brackets.length * textSize * 2.6 + textSize,
    left,
    lanes: callers.map((caller, index) => ({ caller, y: yOf(rows.firstOf[index]!) })),
    bars: placed,
    joins: [
      ...placedArrows,
      ...brackets.map((join, index) =>
        placeBracket(join, placed, arrowsEnd + (index * 2.6 + 0.4) * textSize, space),
      ),
    ],
  };
}

/**
 * Returns a nonlinear time scale. The width of each gap between adjacent timestamps is proportional to the square root
 * of its duration, clamped to a minimum and a maximum.
 */
function warpedTime(bars: readonly WitnessBar[], left: number, width: number): (us: number) => number {
  const times = bars.flatMap(({ fromUs, endUs }) => [fromUs, endUs]).filter(Number.isFinite);
  const sorted = Array.from(new Set(times)).sort((a, b) => a - b);
  const gaps = sorted.slice(1).map((us, index) => us - sorted[index]!);
  const medianGap = gaps.toSorted((a, b) => a - b)[gaps.length >> 1] ?? 1;
  const weights = gaps.map((gap) => Math.min(3, Math.max(0.6, Math.sqrt(gap / medianGap))));
  const totalWeight = weights.reduce((sum, weight) => sum + weight, 0);
  const space = width - left - OPEN_END;
  const positions = new Map<number, number>();
  let at = left;
  sorted.forEach((us, index) => {
    positions.set(us, at);
    at += ((weights[index] ?? 0) / (totalWeight || 1)) * space;
  });
  return (us) => positions.get(us) ?? width;
}

function labelXOf(bar: WitnessBar, x: (us: number) => number, { width, widthOf }: WitnessMeasures): number {
  return Math.max(0, Math.min(x(bar.fromUs), width - widthOf(bar.label)));
}

/** Assigns bars to rows. A caller's bars share a row unless their labels overlap. */
function rowsOf(
  bars: readonly WitnessBar[],
  callers: readonly string[],
  labelRangeOf: (bar: WitnessBar) => readonly [from: number, end: number],
): { readonly rowOf: readonly number[]; readonly firstOf: readonly number[]; readonly count: number } {
  const rowOf: number[] = [];
  const firstOf: number[] = [];
  let count = 0;
  for (const caller of callers) {
    firstOf.push(count);
    const ends: number[] = [];
    bars.forEach((bar, index) => {
      if (bar.caller !== caller) return;
      const [from, end] = labelRangeOf(bar);
      const free = ends.findIndex((taken) => taken + 8 <= from);
      const row = free < 0 ? ends.length : free;
      ends[row] = end;
      rowOf[index] = count + row;
    });
    count += ends.length;
  }
  return { rowOf, firstOf, count };
}

export interface WitnessViewport extends WitnessMeasures {
  readonly left: number;
}

function placeBracket(
  join: WitnessJoin,
  bars: readonly PlacedBar[],
  y: number,
  space: WitnessViewport,
): PlacedJoin {
  const [from, to] = [bars[join.from]!, bars[join.to]!];
  const [x1, x2] = [from.x + from.width, to.x];
  return {
    path: `M${x1} ${y - 6}V${y}H${x2}V${y - 6}`,
    hangers: `M${x1} ${from.y + BAR_HEIGHT / 2}V${y - 6}M${x2} ${to.y + BAR_HEIGHT / 2}V${y - 6}`,
    label: join.label,
    labelX: clampLabelX((x1 + x2) / 2, join.label, space),
    labelY: y + space.textSize * 1.4,
  };
}

/** Lays out arrows between bars. Labels avoid other labels and, if possible, the arrows. */
export function placeArrows(
  joins: readonly WitnessJoin[],
  bars: readonly PlacedBar[],
  space: WitnessViewport,
): PlacedJoin[] {
  const arrows = joins.map(({ from, to }) => arrow(bars[from]!, bars[to]!, bars, space));
  const taken: Box[] = [...bars.map(labelBox), ...arrows.map(boxOfHead)];
  const curves = arrows.flatMap(({ curve }) => pointsOf(curve));
  return arrows.map(({ curve, labelPositions }, index): PlacedJoin => {
    const { label, isOptional = false } = joins[index]!;
    const path = pathOf(curve);
    const { box, isFree } = placeLabel(label, labelPositions, { taken, curves }, space);
    if (label === "" || (isOptional && !isFree)) return { path, label: "", labelX: 0, labelY: 0 };
    taken.push(box);
    return { path, label, labelX: (box.left + box.right) / 2, labelY: box.base };
  });
}

function labelBox({ labelX, labelEnd, y }: PlacedBar): Box {
  return { left: labelX, right: labelEnd, base: y - BAR_HEIGHT / 2 - BAR_LABEL_GAP };
}

/** Returns the box around an arrowhead, which labels must avoid. */
function boxOfHead({ curve: [, , , , , , x, y] }: Arrow): Box {
  return { left: x - 6, right: x + 3, base: y + 8 };
}

/** Horizontal extent and baseline of a label. */
interface Box {
  readonly left: number;
  readonly right: number;
  readonly base: number;
}

interface Obstacles {
  readonly taken: readonly Box[];
  readonly curves: readonly (readonly [x: number, y: number])[];
}

/** Horizontal offsets to try, in pixels, alternating sides and nearest first. */
const LABEL_OFFSETS: readonly number[] = Array.from(
  { length: 40 },
  (_, index) => (index % 2 === 0 ? 8 : -8) * (1 + (index >> 1)),
);

/**
 * Positions a label at the first candidate position that is free. If none is, tries increasing horizontal offsets from
 * the candidates. If those fail too, uses the first candidate.
 */
function placeLabel(
  text: string,
  at: Arrow["labelPositions"],
  { taken, curves }: Obstacles,
  space: WitnessViewport,
): { readonly box: Box; readonly isFree: boolean } {
  const width = space.widthOf(text);
  const positions = at.map(([x, align, base]): Box => {
    const left = align === "begin" ? x : align === "end" ? x - width : x - width / 2;
    return { left, right: left + width, base };
  });
  const shifted = LABEL_OFFSETS.flatMap((step) =>
    positions.map((candidate) => ({
      ...candidate,
      left: candidate.left + step,
      right: candidate.right + step,
    })),
  );
  const free = [...positions, ...shifted].filter(
    (box) =>
      box.left >= space.left - 8 &&
      box.right <= space.width &&
      taken.every(
        (other) =>
          Math.abs(other.base - box.base) >= space.textSize ||
          box.left > other.right + 4 ||
          box.right < other.left - 4,
      ),
  );
  const isClear = ({ left, right, base }: Box): boolean =>
    curves.every(
      ([x, y]) => x < left - 2 || x > right + 2 || y < base - space.textSize * 0.8 || y > base + 3,
    );
  const box = free.find(isClear) ?? free[0];
  if (box !== undefined) return { box, isFree: true };
  const [first] = positions as [Box];
  const left = clampLabelX(first.left + width / 2, text, space) - width / 2;
  return { box: { left, right: left + width, base: first.base }, isFree: false };
}

function clampLabelX(x: number, text: string, { width, left, widthOf }: WitnessViewport): number {
  const half = widthOf(text) / 2;
  return Math.max(left + half - 8, Math.min(width - half, x));
}
