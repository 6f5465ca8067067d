/** Draws the figure of a study as small multiples: a bar chart per criterion, with the same rows in all of them. */
import { scaleLinear, sum } from "d3";
import { element } from "../../base/index.ts";
import type { StudyResult } from "../../experiments/index.ts";
import type { Tone } from "../../session/index.ts";
import { box, figureSvg, fill, stroke, text, widthOf, wrap } from "../svg.ts";
import { tradeOffsOf, type Panel, type Rating, type TradeOffs } from "./trade-offs.ts";

/** A shape, as a path relative to its center, repeats the color of each rating. `wash` is the opacity behind a cell. */
const RATINGS: Readonly<Record<Rating, { tone: Tone; shape: string; label: string; wash?: number }>> = {
  best: { tone: "ok", shape: "m-4 0l3 3l5-7", label: "Best, or as good" },
  worse: { tone: "retry", shape: "m-4-3h8l-4 7z", label: "Worse than the best", wash: 0.13 },
  missed: { tone: "fault", shape: "m-4-4l8 8m0-8l-8 8", label: "Requirement missed", wash: 0.3 },
  undecided: { tone: "blue", shape: "m0-4l4 4l-4 4l-4-4z", label: "Requirement undecided" },
  unranked: { tone: "muted", shape: "m-3 0h6", label: "Too uncertain to rank" },
  idle: { tone: "muted", shape: "m-3-3h6v6h-6z", label: "No advantage: most requests fail" },
};

const LINE = 14;
const GAP = 12;
const MARGIN = 8;
/** The width of a rating's shape and the space around it. */
const INDENT = 18;
const MIN_PANEL_WIDTH = 110;
/** With less space beside its value, a bar is drawn below it. */
const MIN_BAR_WIDTH = 56;
/** A limit above this multiple of the largest value is not drawn, because it would flatten the bars. */
const MAX_LIMIT_RATIO = 6;

/** The place of a panel. `rows` has the top of each row. */
interface Frame {
  readonly left: number;
  readonly width: number;
  readonly rows: readonly number[];
  readonly rowHeight: number;
  readonly isWide: boolean;
}

/**
 * Returns an SVG document, its alternative text and its caption. Panels that do not fit continue below.
 *
 * @param outerWidth - In pixels.
 */
export function drawTradeOffs(
  result: StudyResult,
  outerWidth = 800,
): { readonly svg: string; readonly title: string; readonly caption: string } {
  const { rows, panels, caption } = tradeOffsOf(result);
  const width = outerWidth - 2 * MARGIN;
  const nameWidth =
    Math.min(Math.max(...rows.map(({ name }) => widthOf(name))), Math.max(92, width / 8)) + GAP;
  const valueWidth = Math.max(...panels.filter(({ axis }) => axis !== undefined).map(valueWidthOf));
  const space = width - nameWidth;
  const fitting = Math.floor(space / Math.max(MIN_PANEL_WIDTH, valueWidth + GAP));
  const perBand = Math.ceil(panels.length / Math.ceil(panels.length / Math.max(1, fitting)));
  const step = Math.min(space / perBand, 320);
  const prefersCompact = rows.length > 6 && rows.every(({ name }) => widthOf(name) < nameWidth);
  const hasWideSteps = step >= valueWidth + MIN_BAR_WIDTH + GAP;
  // Many rows fit a screen only with one line each. If equal panels are too narrow for that, each gets what it needs.
  const slack = (space - sum(panels, oneLineWidthOf)) / panels.length;
  const isFitted = prefersCompact && !hasWideSteps && slack >= 0;
  const stepOf = (panel: Panel): number => (isFitted ? oneLineWidthOf(panel) + slack : step);
  const isWide = hasWideSteps || isFitted;
  const rowHeight = isWide && prefersCompact ? 19 : 32;
  const marks: string[] = [];
  let y = drawLegend(marks, panels, width);
  for (let first = 0; first < panels.length; first += perBand) {
    const band = panels.slice(first, first + perBand);
    const leftOf = (index: number): number => nameWidth + sum(band.slice(0, index), stepOf);
    y = Math.max(...band.map((one, index) => drawHeading(marks, one, leftOf(index), y, stepOf(one) - GAP)));
    const tops = drawRows(marks, rows, { top: y, width, nameWidth, rowHeight });
    for (const [index, panel] of band.entries())
      marks.push(
        ...drawPanel(panel, {
          left: leftOf(index),
          width: stepOf(panel) - GAP,
          rows: tops,
          rowHeight,
          isWide,
        }),
      );
    y = tops.at(-1)! + rowHeight + (first + perBand < panels.length ? 3 : 1.5) * LINE;
  }
  const title = Array.from(
    Map.groupBy(rows, ({ group }) => group),
    ([group, members]) => `${group}: ${members.map(({ name }) => name).join(", ")}.`,
  ).join(" ");
  const body = element("g", { transform: `translate(${MARGIN} 0)` }, marks.join("\n"));
  return { svg: figureSvg("Candidates by criterion", outerWidth, y, [body]), title, caption };
}

/** Returns the width of a panel's widest value and its shape. Digits are wider than the average character. */
function valueWidthOf({ cells }: Panel): number {
  return INDENT + 1.1 * Math.max(...cells.map((cell) => widthOf(cell.text))) + 10;
}

/** Returns the width that a panel and its gap need to show each value and its bar on one line. */
function oneLineWidthOf(panel: Panel): number {
  return Math.max(
    MIN_PANEL_WIDTH,
    valueWidthOf(panel) + (panel.axis === undefined ? 0 : MIN_BAR_WIDTH + GAP),
  );
}

/** Adds the ratings that occur to `marks`, and returns the y coordinate below them. */
function drawLegend(marks: string[], panels: readonly Panel[], width: number): number {
  let [x, y] = [0, LINE];
  for (const [rating, { label }] of Object.entries(RATINGS)) {
    if (!panels.some(({ cells }) => cells.some((cell) => cell.rating === rating))) continue;
    if (x + INDENT + widthOf(label) > width) [x, y] = [0, y + LINE + 2];
    marks.push(drawRating(rating as Rating, x, y), text(x + INDENT, y, label));
    x += INDENT + widthOf(label) + 2 * GAP;
  }
  return y + 10;
}

function drawRating(rating: Rating, left: number, baseline: number): string {
  const { tone, shape } = RATINGS[rating];
  return stroke(tone, `M${(left + 8).toFixed(1)} ${baseline - 4}${shape}`, 1.8);
}

/** Adds the heading of a panel to `marks`, and returns the y coordinate below it. */
function drawHeading(marks: string[], panel: Panel, left: number, top: number, width: number): number {
  const { scenario, label, axis } = panel;
  const direction =
    axis && axis.limit === undefined ? `${axis.isHigherBetter ? "higher" : "lower"} is better` : "";
  const lines = [
    ...wrap(scenario, width, 2).map((line) => [line, "strong"] as const),
    // A comparison stays with its limit.
    ...wrap(label.replaceAll(/([<>=]) /g, "$1\u00a0"), width, 5).map((line) => [line, undefined] as const),
    ...wrap(direction, width, 2).map((line) => [line, "quiet"] as const),
  ];
  marks.push(...lines.map(([line, style], index) => text(left, top + (index + 1) * LINE, line, style)));
  return top + lines.length * LINE + 6;
}

/** Adds the names of the candidates and of their groups to `marks`, and returns the top of each row. */
function drawRows(
  marks: string[],
  rows: TradeOffs["rows"],
  layout: { top: number; width: number; nameWidth: number; rowHeight: number },
): number[] {
  const { width, nameWidth, rowHeight } = layout;
  let y = layout.top;
  return rows.map(({ name, group }, index) => {
    if (group !== rows[index - 1]?.group) {
      marks.push(stroke("muted", `M0 ${y + 2}H${width}`, 0.5));
      for (const line of wrap(group, width, 2)) marks.push(text(0, (y += LINE) + 2, line, "strong"));
      y += 6;
    }
    marks.push(...drawLines(wrap(name, nameWidth - GAP, 2), 0, y + rowHeight / 2));
    return (y += rowHeight) - rowHeight;
  });
}

/** Centers lines of text on `middle`. */
function drawLines(lines: readonly string[], left: number, middle: number): string[] {
  return lines.map((line, index) => text(left, middle + 4 + (index - (lines.length - 1) / 2) * LINE, line));
}

function drawPanel(panel: Panel, { left, width, rows, rowHeight, isWide }: Frame): string[] {
  const { axis, cells } = panel;
  const isStacked = axis !== undefined && !isWide;
  const labels = cells.flatMap(({ text: value, rating }, index) => {
    const middle = rows[index]! + (isStacked ? 10 : rowHeight / 2);
    const { tone, wash } = RATINGS[rating];
    return [
      ...(wash === undefined ? [] : [fill(tone, box(left, rows[index]! + 1, width, rowHeight - 2), wash)]),
      drawRating(rating, left, middle + 4),
      ...drawLines(wrap(value, width - INDENT, Math.floor(rowHeight / LINE)), left + INDENT, middle),
    ];
  });
  if (axis === undefined) return labels;
  const ends = cells.flatMap(({ estimate }) => estimate?.high ?? estimate?.value ?? []);
  const peak = Math.max(0, ...ends.filter(Number.isFinite));
  const limit = axis.limit !== undefined && axis.limit <= MAX_LIMIT_RATIO * peak ? axis.limit : undefined;
  const start = left + (isWide ? valueWidthOf(panel) : 4);
  const end = left + width - 4;
  // The bar of an unbounded value extends beyond all others, and beyond the limit.
  const headroom = cells.some(({ estimate }) => estimate?.value === Infinity) ? 1.25 : 1;
  const x = scaleLinear([0, headroom * Math.max(peak, limit ?? 0) || 1], [start, end])
    .nice(4)
    .clamp(true);
  const height = isWide ? rowHeight / 2 : 8;
  const bars = cells.flatMap(({ estimate, rating }, index) => {
    const y = rows[index]! + (isWide ? rowHeight / 2 : 24);
    const reach = (isWide ? rowHeight : 12) / 2;
    const line =
      limit === undefined
        ? []
        : [stroke("ink", `M${x(limit).toFixed(1)} ${y - reach}v${2 * reach}`, 1, "2 3")];
    if (estimate === undefined) return line;
    const { value, low = value, high = value } = estimate;
    const hasInterval = x(high) - x(low) >= 1;
    return [
      fill(RATINGS[rating].tone, box(start, y - height / 2, Math.max(1, x(value) - start), height), 0.85),
      // An arrowhead shows that the value continues beyond the axis.
      ...(value === Infinity ? [stroke("ink", `M${(end - 10).toFixed(1)} ${y - 4}l5 4l-5 4`, 1.5)] : []),
      ...(hasInterval ? [stroke("ink", `M${x(low).toFixed(1)} ${y}H${x(high).toFixed(1)}`, 1.2)] : []),
      ...line,
    ];
  });
  const bottom = rows.at(-1)! + rowHeight + 1;
  return [
    ...labels,
    ...bars,
    stroke("muted", `M${start.toFixed(1)} ${bottom + 3}v-3H${end.toFixed(1)}v3`, 1),
    text(start, bottom + LINE + 1, "0", "quiet"),
    text(end, bottom + LINE + 1, axis.format(x.domain()[1]!), "quiet end"),
  ];
}
