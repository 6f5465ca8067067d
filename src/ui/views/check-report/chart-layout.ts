import { scaleLinear, type ScaleLinear } from "d3";
import type { Fault, WitnessOperation } from "../../../checkers/report/index.ts";
import { clip, clipEnd } from "../consistency-map/text-width.ts";
import type { Axis, AxisRange, Tick } from "./axis.ts";
import type { DrawnOperation } from "./drawn-operations.ts";
import type { Relation } from "../../../checkers/index.ts";
import { formatRelation } from "../consistency-map/relation-labels.ts";
import { placeArrows, type PlacedBar, type PlacedJoin } from "../consistency-map/witness/witness-layout.ts";

export interface ChartViewport {
  readonly width: number;
  readonly textSize: number;
  readonly widthOf: (words: string) => number;
  /** Whether arrows have labels, which need extra space between lanes. */
  readonly hasLabels: boolean;
}

export interface ChartLane {
  readonly caller: string;
  /** Vertical center of the lane's bars. */
  readonly y: number;
  /** Whether the lane contains an operation of the witness. */
  readonly isWitness: boolean;
}

export interface ChartBar extends PlacedBar {
  readonly drawn: DrawnOperation;
  readonly label: string;
}

export interface ChartFault {
  readonly fault: Fault;
  readonly x: number;
  readonly width: number;
  readonly label: string;
}

/**
 * Layout of the chart's visible elements, in pixels. Each client has a horizontal lane. The lanes with the operations
 * that prove the violation come first.
 */
export interface ChartLayout {
  readonly left: number;
  readonly top: number;
  readonly height: number;
  readonly x: ScaleLinear<number, number>;
  readonly lanes: readonly ChartLane[];
  readonly bars: readonly ChartBar[];
  readonly faults: readonly ChartFault[];
  readonly ticks: readonly (Tick & { readonly x: number })[];
}

/** Minimum widths of a bar and of a label, in pixels. */
const MIN_BAR_WIDTH = 3;
const MIN_LABEL_WIDTH = 24;
/** Maximum label width on a short bar, in pixels. The list and the details show the full text. */
const MAX_LABEL_WIDTH = 180;
/** Maximum fraction of the width used for caller names. */
const MAX_NAME_FRACTION = 0.26;
const GAP = 8;
/** Width factor for bold labels, such as that of an incorrect result. */
const BOLD_WIDTH_FACTOR = 1.07;

export function layoutChart(
  drawn: readonly DrawnOperation[],
  faults: readonly Fault[],
  axis: Axis,
  shown: AxisRange,
  viewport: ChartViewport,
): ChartLayout {
  const { width, textSize, widthOf, hasLabels } = viewport;
  const names = lanesOf(drawn, axis, shown);
  const widest = Math.max(0, ...Array.from(names.keys(), widthOf));
  const left = Math.round(Math.min(widest, width * MAX_NAME_FRACTION) + textSize);
  const x = scaleLinear([shown.from, shown.to], [left, width]);
  const shownFaults = layoutFaults(faults, axis, x, viewport);
  const top = textSize * (shownFaults.length > 0 ? 3.4 : 2);
  let y = top;
  const lanes = Array.from(names, ([caller, isWitness]): ChartLane => {
    const pitch = textSize * (!isWitness ? 1.5 : hasLabels ? 4.6 : 3.2);
    y += pitch;
    return { caller: clipEnd(caller, left - textSize / 2, widthOf), y: y - textSize * 0.8, isWitness };
  });
  const bars = Array.from(names.keys()).flatMap((caller, lane) =>
    layoutLane(
      drawn.filter(({ operation }) => operation.caller === caller),
      lanes[lane]!,
      axis,
      x,
      viewport,
    ),
  );
  const height = y + textSize * (hasLabels ? 1.6 : 0.6);
  const ticks = layoutTicks(axis, shown, x, left, viewport);
  return { left, top, height, x, lanes, bars, faults: shownFaults, ticks };
}

/**
 * Returns the callers that get a lane, each mapped to whether it has an operation in the witness. Callers in the
 * witness come first, followed by other callers with a visible operation.
 */
function lanesOf(
  drawn: readonly DrawnOperation[],
  axis: Axis,
  { from, to }: AxisRange,
): Map<string, boolean> {
  const isVisible = ({ begin, end }: DrawnOperation): boolean =>
    axis.positionOf(begin) <= to && (end === undefined || axis.positionOf(end) >= from);
  const lanes = new Map<string, boolean>();
  for (const { operation, isWitness } of drawn) if (isWitness) lanes.set(operation.caller, true);
  for (const one of drawn)
    if (!lanes.has(one.operation.caller) && isVisible(one)) lanes.set(one.operation.caller, false);
  return lanes;
}

/** Lays out one caller's operations in order. An operation with an unknown end extends to the next one. */
function layoutLane(
  drawn: readonly DrawnOperation[],
  lane: ChartLane,
  axis: Axis,
  x: ScaleLinear<number, number>,
  viewport: ChartViewport,
): ChartBar[] {
  const [left = 0, right = 0] = x.range();
  const begins = drawn.map(({ begin }) => x(axis.positionOf(begin)));
  const visibleBars = drawn.flatMap((one, index) => {
    const from = begins[index]!;
    const to = one.end === undefined ? (begins[index + 1] ?? right + GAP) - 2 : x(axis.positionOf(one.end));
    if (to < left || from > right) return [];
    const start = Math.max(from, left);
    return [{ drawn: one, x: start, width: Math.max(MIN_BAR_WIDTH, Math.min(to, right) - start) }];
  });
  let nextFreeX = left;
  return visibleBars.map((bar, index) => {
    const { isWitness, isWrong } = bar.drawn;
    const widthOf = (content: string): number =>
      viewport.widthOf(content) * (isWrong ? BOLD_WIDTH_FACTOR : 1);
    const next = visibleBars.slice(index + 1).find((other) => other.drawn.isWitness === isWitness)?.x;
    const end = next === undefined ? right : next - GAP;
    const fullLabel = isWitness
      ? clip(operationLabel(bar.drawn), Math.max(MAX_LABEL_WIDTH, bar.width), widthOf)
      : operationLabel(bar.drawn);
    // In a lane with witness operations, a label goes above its bar and shifts left to clear the next label. In other
    // lanes, a label goes next to its bar and is omitted if it does not fit.
    const labelX = lane.isWitness
      ? Math.max(nextFreeX, Math.min(bar.x, end - widthOf(fullLabel)))
      : bar.x + bar.width + 4;
    const maxWidth = end - labelX;
    const clipped = isWitness && maxWidth >= MIN_LABEL_WIDTH ? clip(fullLabel, maxWidth, widthOf) : "";
    const hasLabel = isWitness ? clipped !== "…" : !lane.isWitness && widthOf(fullLabel) <= maxWidth;
    const label = !hasLabel ? "" : isWitness ? clipped : fullLabel;
    const labelEnd = labelX + widthOf(label);
    if (label !== "") nextFreeX = labelEnd + GAP;
    return { ...bar, y: lane.y, label, labelX, labelEnd };
  });
}

function operationLabel({ operation, name }: DrawnOperation): string {
  const content = name === undefined ? operation.text : `${name}: ${operation.text}`;
  return operation.type === "fail" ? `${content}: failed` : content;
}

export function layoutFaults(
  faults: readonly Fault[],
  axis: Axis,
  x: ScaleLinear<number, number>,
  { widthOf }: Pick<ChartViewport, "widthOf">,
): ChartFault[] {
  const [left = 0, right = 0] = x.range();
  let nextFreeX = left;
  return faults.flatMap((fault): ChartFault[] => {
    const { fromLine, fromUs, toLine, toUs } = fault;
    const isMissing = axis.kind === "time" && fromUs === undefined;
    const from = x(axis.positionOf({ line: fromLine, us: fromUs }));
    const to = toLine === undefined ? right : x(axis.positionOf({ line: toLine, us: toUs }));
    if (isMissing || to < left || from > right) return [];
    const start = Math.max(left, from);
    const labelX = Math.max(start, nextFreeX);
    const hasLabel = right - labelX >= MIN_LABEL_WIDTH && labelX - start < GAP * 2;
    const label = hasLabel ? clip(fault.name, right - labelX, widthOf) : "";
    if (label !== "") nextFreeX = labelX + widthOf(label) + GAP;
    return [{ fault, x: start, width: Math.max(2, Math.min(right, to) - start), label }];
  });
}

/** Lays out the ticks, keeping only every nth one if their labels would overlap. Omits clipped labels. */
export function layoutTicks(
  axis: Axis,
  shown: AxisRange,
  x: ScaleLinear<number, number>,
  left: number,
  { width, textSize, widthOf }: Pick<ChartViewport, "width" | "textSize" | "widthOf">,
): ChartLayout["ticks"] {
  const count = Math.max(2, Math.floor((width - left) / (textSize * 7)));
  const ticks = axis.ticks(shown, count).map((tick) => ({ ...tick, x: x(tick.position) }));
  const widest = ticks.reduce((maxWidth, { text }) => Math.max(maxWidth, widthOf(text)), 0);
  const spacing = (ticks[1]?.x ?? width) - (ticks[0]?.x ?? 0);
  const stride = Math.max(1, Math.ceil((widest + textSize) / spacing));
  return ticks.filter((tick, index) => index % stride === 0 && tick.x + widthOf(tick.text) / 2 <= width);
}

/** Relations that are evident from the layout and need no label. */
const UNLABELED_KINDS = ["real time", "process order"];
/**
 * Limits that avoid clutter:
 *
 * - With more than `MAX_LABELS` arrows to label, only the selected operation's arrows are labeled.
 * - With more than `MAX_ARROWS` arrows, only the selected operation's arrows are drawn.
 */
const MAX_LABELS = 6;
const MAX_ARROWS = 16;
/**
 * Chart width in pixels below which arrow labels shrink to Adya's dependency abbreviations, such as `ww` (write-write)
 * and `rw` (read-write).
 */
const NARROW_WIDTH = 480;

/** Returns whether arrows are labeled when no operation is selected. */
export function hasRelationLabels(relations: readonly Relation[]): boolean {
  const labeledCount = relations.filter(({ kind }) => !UNLABELED_KINDS.includes(kind)).length;
  return labeledCount > 0 && labeledCount <= MAX_LABELS;
}

/** Lays out the arrows between the visible operations of the witness. */
export function layoutArrows(
  { bars, left }: ChartLayout,
  operations: readonly WitnessOperation[],
  relations: readonly Relation[],
  selected: number | undefined,
  viewport: ChartViewport,
): PlacedJoin[] {
  const barIndexes = new Map(bars.map(({ drawn }, barIndex) => [drawn.operation.index, barIndex]));
  const showsLabels = hasRelationLabels(relations);
  const isSelected = ({ from, to }: Relation): boolean =>
    [from, to].some((end) => operations[end]!.index === selected);
  const shown = relations.length <= MAX_ARROWS ? relations : relations.filter(isSelected);
  const joins = shown.flatMap((relation) => {
    const from = barIndexes.get(operations[relation.from]!.index);
    const to = barIndexes.get(operations[relation.to]!.index);
    if (from === undefined || to === undefined) return [];
    const hasLabels = isSelected(relation) || (showsLabels && !UNLABELED_KINDS.includes(relation.kind));
    const label = !hasLabels
      ? ""
      : viewport.width < NARROW_WIDTH
        ? relation.kind
        : formatRelation(relation.kind);
    return { from, to, label, isBracket: false, isOptional: UNLABELED_KINDS.includes(relation.kind) };
  });
  return placeArrows(joins, bars, { ...viewport, left });
}
