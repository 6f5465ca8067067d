import { scaleLinear, extent } from "d3";
import { countLeading } from "../../../base/index.ts";
import { axisDigits, formatSeconds } from "../../shared/format/time.ts";
import type { DrawnOperation, HistoryPoint } from "./drawn-operations.ts";

/** A range on the axis. */
export interface AxisRange {
  readonly from: number;
  readonly to: number;
}

export interface Tick {
  readonly position: number;
  readonly text: string;
}

/**
 * Maps points of a history to positions on the x-axis.
 *
 * - A `time` axis uses microseconds since the start of the history.
 * - An `order` axis spaces history entries evenly, but gives less space to operations outside the witness (the
 *   operations that prove a violation).
 */
export interface Axis {
  readonly kind: "time" | "order";
  readonly positionOf: (moment: HistoryPoint) => number;
  /** Range of axis positions that covers all drawn operations. */
  readonly whole: AxisRange;
  /** Range of the witness plus a margin, or the whole range if there is no witness. */
  readonly witness: AxisRange;
  /** Returns at most `count` ticks. */
  readonly ticks: (shown: AxisRange, count: number) => Tick[];
}

/**
 * Horizontal space for an invocation or completion that is shown only as context, on an axis that shows order instead
 * of time. For comparison, the invocations and completions that prove the violation get a space of 1 each.
 */
const NEIGHBOR_WIDTH = 0.3;
/**
 * Axis margins as fractions of the range. `MARGIN` applies if the chart shows a witness, and `OUTER_MARGIN` otherwise.
 */
const MARGIN = 0.06;
const OUTER_MARGIN = 0.01;
/**
 * The x-axis can show either real time or just the order of events. It defaults to real time only if the operations
 * that prove the violation would be wide enough to see. Their median duration must be at least this fraction of the
 * time that they span together.
 */
const MIN_VISIBLE_FRACTION = 1 / 120;

const endpointsOf = ({ begin, end }: DrawnOperation): HistoryPoint[] =>
  end === undefined ? [begin] : [begin, end];

export function hasTimestamps(drawn: readonly DrawnOperation[]): boolean {
  return drawn.every((one) => endpointsOf(one).every(({ us }) => us !== undefined));
}

/**
 * Returns the default axis kind: time, unless timestamps are missing or the operations are so short that they would be
 * drawn as points.
 */
export function defaultAxisKind(drawn: readonly DrawnOperation[]): Axis["kind"] {
  const witness = drawn.filter(({ isWitness }) => isWitness);
  if (witness.length === 0 || !hasTimestamps(drawn)) return "order";
  const times = witness.flatMap(endpointsOf).map(({ us }) => us!);
  const span = Math.max(...times) - Math.min(...times);
  const lengths = witness.flatMap(({ begin, end }) => (end === undefined ? [] : [end.us! - begin.us!]));
  const median = lengths.sort((a, b) => a - b)[lengths.length >> 1] ?? span;
  return median >= span * MIN_VISIBLE_FRACTION && span > 0 ? "time" : "order";
}

export function createAxis(kind: Axis["kind"], drawn: readonly DrawnOperation[], startUs = 0): Axis {
  const order = orderOf(drawn);
  const positionOf =
    kind === "time"
      ? ({ us }: HistoryPoint): number => (us ?? startUs) - startUs
      : (point: HistoryPoint): number => positionInOrder(order, point);
  const witness = drawn.filter(({ isWitness }) => isWitness);
  const ticks = kind === "time" ? clockTicks : ticksOfLines(order);
  const margin = witness.length === 0 ? OUTER_MARGIN : MARGIN;
  const outer = paddedRange(drawn.flatMap(endpointsOf).map(positionOf), margin);
  const inner =
    witness.length === 0 ? outer : paddedRange(witness.flatMap(endpointsOf).map(positionOf), margin);
  return {
    kind,
    positionOf,
    witness: inner,
    whole: { from: Math.min(inner.from, outer.from), to: Math.max(inner.to, outer.to) },
    ticks,
  };
}

function paddedRange(positions: readonly number[], marginFraction: number): AxisRange {
  const [from, to] = extent(positions);
  if (from === undefined) return { from: 0, to: 1 };
  const margin = (to - from || 1) * marginFraction;
  return { from: from - margin, to: to + margin };
}

/** Returns time ticks in a single unit, chosen to keep the labels short. */
function clockTicks({ from, to }: AxisRange, count: number): Tick[] {
  const positions = scaleLinear([from, to], [0, 1]).ticks(count);
  const stepUs = (positions[1] ?? 1) - (positions[0] ?? 0);
  const [unit, perSecond] =
    to < 10_000 ? ["µs", 1_000_000] : to < 10_000_000 && stepUs < 100_000 ? ["ms", 1_000] : ["s", 1];
  const digits = axisDigits(stepUs * perSecond);
  return positions
    .filter((coordinate) => coordinate >= 0 && coordinate >= from && coordinate <= to)
    .map((position) => ({ position, text: `${formatSeconds(position * perSecond, digits)} ${unit}` }));
}

interface OrderedEntry extends HistoryPoint {
  readonly entry: number;
  readonly position: number;
  /** Whether the entry can have a tick. False for a completion on the same file line as its invocation. */
  readonly hasTick: boolean;
}

function orderOf(drawn: readonly DrawnOperation[]): readonly OrderedEntry[] {
  const endpoints = drawn.flatMap((one) =>
    endpointsOf(one).map((point, end) => ({
      ...point,
      entry: point.entry!,
      isWitness: one.isWitness,
      hasTick: end === 0 || point.line !== one.begin.line,
    })),
  );
  endpoints.sort((a, b) => a.entry - b.entry);
  let coordinate = 0;
  return endpoints.map(({ isWitness, ...moment }) => ({
    ...moment,
    position: (coordinate += isWitness ? 1 : NEIGHBOR_WIDTH),
  }));
}

/**
 * Returns a point's position on an order axis. A point that is not a history entry, such as the start of a fault, lies
 * halfway between the adjacent entries.
 */
function positionInOrder(order: readonly OrderedEntry[], { entry, line, us }: HistoryPoint): number {
  const isBefore = (one: OrderedEntry): boolean =>
    entry !== undefined
      ? one.entry < entry
      : us !== undefined && one.us !== undefined
        ? one.us < us
        : one.line < line;
  // Entries are sorted, but their times and lines need not be.
  const next =
    entry === undefined
      ? order.findIndex((one) => !isBefore(one))
      : countLeading(order.length, (index) => isBefore(order[index]!));
  if (order[next] === undefined) return (order.at(-1)?.position ?? 0) + 0.5;
  const coordinate = order[next].position;
  return entry === order[next].entry
    ? coordinate
    : (coordinate + (order[next - 1]?.position ?? coordinate - 1)) / 2;
}

/**
 * Returns the tick generator for an axis that shows the order of history entries instead of time. Such an axis has no
 * unit, so the ticks are labeled with line numbers of the history file.
 */
function ticksOfLines(order: readonly OrderedEntry[]): Axis["ticks"] {
  return ({ from, to }, count) => {
    const step = (to - from) / count;
    let last = -Infinity;
    return order.flatMap(({ position, line, hasTick }) => {
      if (!hasTick || position < from || position > to || position - last < step) return [];
      last = position;
      return [{ position, text: `line ${line}` }];
    });
  };
}
