import { scaleLinear, greatest, type ScaleLinear } from "d3";
import { countLeading } from "../../../base/index.ts";
import type { Fault, ReportedOperation } from "../../../checkers/report/index.ts";
import { clip, clipEnd } from "../consistency-map/text-width.ts";
import type { Axis, AxisRange } from "./axis.ts";
import {
  layoutFaults,
  layoutTicks,
  type ChartFault,
  type ChartLayout,
  type ChartViewport,
} from "./chart-layout.ts";
import type { DrawnOperation } from "./drawn-operations.ts";

type Viewport = Omit<ChartViewport, "hasLabels">;

/** An operation positioned on an axis. If its end is unknown, `to` is the start of the next operation in its lane. */
interface PlacedOperation {
  readonly operation: ReportedOperation;
  readonly from: number;
  readonly to: number;
}

/**
 * One row of the history chart: its label and its operations in invocation order, with their positions on the x-axis.
 */
export interface PlacedLane {
  readonly name: string;
  readonly placed: readonly PlacedOperation[];
}

export interface HistoryRow {
  readonly name: string;
  /** Vertical center of the row's bars. */
  readonly y: number;
  /** One SVG path per outcome, containing all bars with that outcome. */
  readonly paths: readonly (readonly [type: ReportedOperation["type"], path: string])[];
  readonly labels: readonly { readonly x: number; readonly text: string }[];
}

export interface HistoryLayout extends Pick<ChartLayout, "left" | "top" | "height" | "ticks"> {
  readonly x: ScaleLinear<number, number>;
  readonly rows: readonly HistoryRow[];
  readonly faults: readonly ChartFault[];
}

export const HISTORY_BAR_HEIGHT = 14;
/** Minimum bar width in pixels. Adjacent bars of this width are merged because they are indistinguishable on screen. */
const MIN_BAR_WIDTH = 2;
const MIN_LABEL_WIDTH = 24;
const PADDING = 4;
/** Maximum fraction of the width used for lane names. */
const MAX_NAME_FRACTION = 0.2;

export function placeLanes(
  lanes: readonly CallerLane[],
  drawn: readonly DrawnOperation[],
  axis: Axis,
): readonly PlacedLane[] {
  const byIndex = new Map(drawn.map((one) => [one.operation.index, one]));
  return lanes.map((lane) => {
    const begins = lane.operations.map(({ index }) => axis.positionOf(byIndex.get(index)!.begin));
    const placed = lane.operations.map((operation, position) => {
      const { end } = byIndex.get(operation.index)!;
      const to = end === undefined ? (begins[position + 1] ?? Infinity) : axis.positionOf(end);
      return { operation, from: begins[position]!, to };
    });
    return { name: laneName(lane), placed };
  });
}

/**
 * Lays out the visible part of a history, in pixels. Narrow bars are merged, so the output size depends on the chart
 * width rather than on the number of operations.
 */
export function layoutHistory(
  lanes: readonly PlacedLane[],
  faults: readonly Fault[],
  axis: Axis,
  shown: AxisRange,
  viewport: Viewport,
): HistoryLayout {
  const { width, textSize, widthOf } = viewport;
  const left = historyPlotLeft(lanes, viewport);
  const x = scaleLinear([shown.from, shown.to], [left, width]);
  const shownFaults = layoutFaults(faults, axis, x, viewport);
  const top = textSize * (shownFaults.length > 0 ? 3.6 : 2);
  const pitch = HISTORY_BAR_HEIGHT + textSize * 0.7;
  const rows = lanes.map(({ name, placed }, row) => {
    const y = top + (row + 0.5) * pitch;
    return { name: clipEnd(name, left - textSize / 2, widthOf), y, ...layoutRow(placed, x, y, widthOf) };
  });
  const ticks = layoutTicks(axis, shown, x, left, viewport);
  return { left, top, height: top + lanes.length * pitch, x, rows, faults: shownFaults, ticks };
}

/** Returns the x coordinate where the bars begin, to the right of the lane names. */
export function historyPlotLeft(
  lanes: readonly PlacedLane[],
  { width, textSize, widthOf }: Viewport,
): number {
  const widest = lanes.reduce((max, { name }) => Math.max(max, widthOf(name)), 0);
  return Math.round(Math.min(widest, width * MAX_NAME_FRACTION) + textSize);
}

function layoutRow(
  placed: readonly PlacedOperation[],
  x: ScaleLinear<number, number>,
  y: number,
  widthOf: Viewport["widthOf"],
): Pick<HistoryRow, "paths" | "labels"> {
  const [left = 0, right = 0] = x.range();
  const [shownFrom = 0, shownTo = 0] = x.domain();
  const bars = { ok: [] as Bar[], fail: [] as Bar[], info: [] as Bar[] };
  const labels: { x: number; text: string }[] = [];
  for (let position = firstVisibleIndex(placed, shownFrom); position < placed.length; position++) {
    const { operation, from, to } = placed[position]!;
    if (from > shownTo) break;
    const start = Math.max(left, x(from));
    const end = Math.max(start + MIN_BAR_WIDTH, to < shownTo ? x(to) - 1 : right);
    const before = bars[operation.type].at(-1);
    const isNarrow = end - start <= MIN_BAR_WIDTH;
    if (isNarrow && before !== undefined && start <= before.end + 1) before.end = end;
    else bars[operation.type].push({ start, end });
    const text =
      end - start < MIN_LABEL_WIDTH ? "…" : clip(operation.text, end - start - 2 * PADDING, widthOf);
    if (text !== "…") labels.push({ x: start + PADDING, text });
  }
  const paths = (["ok", "fail", "info"] as const)
    .filter((type) => bars[type].length > 0)
    .map((type) => [type, bars[type].map((bar) => outline(bar, y)).join("")] as const);
  return { paths, labels };
}

interface Bar {
  readonly start: number;
  end: number;
}

function outline({ start, end }: Bar, y: number): string {
  const width = (end - start).toFixed(1);
  return `M${start.toFixed(1)} ${y - HISTORY_BAR_HEIGHT / 2}h${width}v${HISTORY_BAR_HEIGHT}h-${width}z`;
}

/** Returns the index of the first operation that ends at or after `from`. */
function firstVisibleIndex(placed: readonly PlacedOperation[], from: number): number {
  return countLeading(placed.length, (index) => placed[index]!.to < from);
}

/** Click tolerance around a bar, in pixels. */
const CLICK_TOLERANCE_PX = 8;

/** Returns the operation under the pointer, or the nearest one within the click tolerance. */
export function operationAt(
  { rows, x }: HistoryLayout,
  lanes: readonly PlacedLane[],
  pointer: { readonly x: number; readonly y: number },
): ReportedOperation | undefined {
  const row = rows.findIndex(({ y }) => Math.abs(pointer.y - y) <= HISTORY_BAR_HEIGHT / 2 + 3);
  const placed = lanes[row]?.placed ?? [];
  const at = x.invert(pointer.x);
  const next = firstVisibleIndex(placed, at);
  const distance = ({ from, to }: PlacedOperation): number =>
    Math.max(0, x(from) - pointer.x, to === Infinity ? 0 : pointer.x - x(to));
  return [placed[next - 1], placed[next]]
    .filter((one) => one !== undefined && distance(one) <= CLICK_TOLERANCE_PX)
    .sort((a, b) => distance(a!) - distance(b!))[0]?.operation;
}

/** Operations drawn in one row. */
interface CallerLane {
  readonly callers: readonly string[];
  /** Sorted by invocation. */
  readonly operations: readonly ReportedOperation[];
}

/** If there are at most this many callers, each gets its own lane. */
const MAX_DEDICATED_LANES = 12;

/**
 * Maximum number of callers listed in a lane's name. Further callers would not be visible anyway, because the name is
 * clipped to the available width, and even a wide window fits fewer.
 */
const MAX_NAMED = 30;

/** Sorts n2 before n10. */
const collator = new Intl.Collator("en", { numeric: true });

/**
 * Assigns the callers of a history to lanes, sorted by name. If there are many callers, those that do not overlap in
 * time share a lane. Jepsen histories have many because Jepsen replaces a process after each indeterminate result.
 */
export function laneByCaller(operations: readonly ReportedOperation[]): readonly CallerLane[] {
  const byCaller = Map.groupBy(operations, ({ caller }) => caller);
  const dedicated = Array.from(byCaller, ([caller, own]) => ({ callers: [caller], operations: own }));
  const lanes = dedicated.length <= MAX_DEDICATED_LANES ? dedicated : packLanes(dedicated);
  return lanes.toSorted((one, other) => collator.compare(one.callers[0]!, other.callers[0]!));
}

function packLanes(dedicated: readonly CallerLane[]): readonly CallerLane[] {
  const lanes: { callers: string[]; operations: ReportedOperation[]; end: number }[] = [];
  for (const { callers, operations } of dedicated) {
    const begin = operations[0]!.invokeEntry;
    // Jepsen replaces a crashed process with a new one, and the two should share a lane. Among the lanes that are free
    // when this process starts, choose the one that became free last, since it most likely holds the replaced process.
    const lane = greatest(
      lanes.filter(({ end }) => end < begin),
      ({ end }) => end,
    );
    const end = endOf(operations.at(-1)!);
    if (lane === undefined) {
      lanes.push({ callers: [...callers], operations: [...operations], end });
      continue;
    }
    lane.callers.push(...callers);
    for (const operation of operations) lane.operations.push(operation);
    lane.end = end;
  }
  return lanes;
}

const endOf = ({ completeEntry }: ReportedOperation): number =>
  completeEntry < 0 ? Infinity : completeEntry;

/** Returns a lane's label, such as `alice` or `process 0, 5, 10`. */
export function laneName({ callers }: CallerLane): string {
  const [first = "", ...others] = callers.slice(0, MAX_NAMED);
  const prefix = /^(.*\D)\d+$/.exec(first)?.[1] ?? "";
  return [
    first,
    ...others.map((caller) => (caller.startsWith(prefix) ? caller.slice(prefix.length) : caller)),
    ...(callers.length > MAX_NAMED ? ["…"] : []),
  ].join(", ");
}
