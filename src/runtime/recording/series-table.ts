import {
  countLeading,
  createAppendList,
  forkList,
  lastOf,
  packList,
  pushTo,
  valueAt,
  type AppendList,
} from "../../base/index.ts";
import { FleetTotal } from "./fleet-total.ts";
import type { NodeId } from "../program/program.ts";

/** The values of one node's columns from `timeUs` until the node's next reading. */
interface Reading {
  readonly timeUs: number;
  /** Whether events have run at `timeUs` since an earlier poll at that time. */
  readonly isAfterEvents: boolean;
  /** The fields that `Layout.fields` listed when the reading was taken. All others are 0. */
  readonly fields: readonly number[];
}

/**
 * The fields that readings store. A node with n columns has 2n fields: the values, followed by their increases per
 * microsecond. Most are always 0, so a field gets a position only when it first has another value.
 */
interface Layout {
  readonly fields: number[];
  /** The index in `fields` of each field, or -1. */
  readonly positions: number[];
}

export interface SavedSeries {
  readonly readings: readonly (AppendList<Reading> | undefined)[];
  readonly layouts: ReadonlyMap<number, Layout>;
  readonly sizeBytes: number;
}

/** Consecutive nodes that have the same columns. */
export interface NodeRange {
  readonly first: NodeId;
  readonly count: number;
}

type Timed = readonly { readonly timeUs: number }[];

const READING_BYTES = 110;

/**
 * Piecewise linear time series, one per column. Each node owns consecutive columns. A node's values are stored only
 * when they differ from the extrapolation of its previous reading, so an idle node takes no space.
 *
 * A fleet has columns of its own, which follow those of all nodes. They hold the sum of the values that its members
 * report with `recordInFleet`, so a busy fleet takes as little space as one node.
 */
export class SeriesTable {
  readonly width: number;
  /** The estimated memory use of the readings, in bytes. */
  sizeBytes = 0;
  /** The first column of each node, followed by `width`. */
  readonly #starts: number[] = [0];
  #readings: (AppendList<Reading> | undefined)[];
  /** Nodes with the same number of columns share a layout. */
  #layouts = new Map<number, Layout>();

  readonly #fleets: readonly (NodeRange & { readonly row: number; readonly total: FleetTotal })[];
  readonly #zeros: Float64Array;

  /** @param nodeWidths - The number of columns of each node. */
  constructor(nodeWidths: readonly number[], fleets: readonly NodeRange[]) {
    const widths = [...nodeWidths, ...fleets.map(({ first }) => nodeWidths[first]!)];
    this.#fleets = fleets.map(({ first, count }, index) => ({
      first,
      count,
      row: nodeWidths.length + index,
      total: new FleetTotal(count, nodeWidths[first]!),
    }));
    this.#zeros = new Float64Array(2 * Math.max(0, ...fleets.map(({ first }) => nodeWidths[first]!)));
    for (const width of widths) {
      this.#starts.push(this.#starts.at(-1)! + width);
      if (!this.#layouts.has(width))
        this.#layouts.set(width, { fields: [], positions: new Array<number>(2 * width).fill(-1) });
    }
    this.width = this.#starts.at(-1)!;
    this.#readings = widths.map(() => undefined);
  }

  /** Returns the first column of a node, or of the fleet with the given index. */
  firstColumn(node: NodeId, fleet?: number): number {
    return this.#starts[fleet === undefined ? node : this.#fleets[fleet]!.row]!;
  }

  /** Returns the node that owns a column. The fleets follow the last node. */
  rowOf(column: number): number {
    return countLeading(this.#starts.length, (at) => this.#starts[at]! <= column) - 1;
  }

  /**
   * Like `record`, but for a member of a fleet. Call `recordFleets` after the last member.
   *
   * @param isSeparate - Whether to store the values in the node's own columns instead of the fleet's.
   */
  recordInFleet(
    fleet: number,
    node: NodeId,
    timeUs: number,
    isAfterEvents: boolean,
    current: Float64Array,
    isSeparate: boolean,
  ): void {
    const { first, total } = this.#fleets[fleet]!;
    total.update(node - first, timeUs, isSeparate ? this.#zeros : current);
    if (isSeparate || this.#readings[node] !== undefined)
      this.record(node, timeUs, isAfterEvents, isSeparate ? current : this.#zeros);
  }

  recordFleets(timeUs: number, isAfterEvents: boolean): void {
    for (const { row, total } of this.#fleets) this.record(row, timeUs, isAfterEvents, total.at(timeUs));
  }

  /**
   * Records the state of a node with n columns. `timeUs` must not decrease.
   *
   * @param current - The n values, followed by their n increases per microsecond. The rest is ignored.
   */
  record(node: NodeId, timeUs: number, isAfterEvents: boolean, current: Float64Array): void {
    const width = this.#widthOf(node);
    const { fields, positions } = this.#layouts.get(width)!;
    const readings = this.#readings[node];
    const last = readings && lastOf(readings);
    let isChanged = false;
    for (let field = 0; field < 2 * width; field++) {
      if (positions[field]! < 0) {
        if (current[field] === 0) continue;
        positions[field] = fields.push(field) - 1;
      }
      const ratePosition = field < width ? positions[width + field]! : -1;
      isChanged ||= current[field] !== extrapolate(last, positions[field]!, ratePosition, timeUs);
    }
    if (!isChanged) return;
    const reading = { timeUs, isAfterEvents, fields: fields.map((field) => current[field]!) };
    pushTo((this.#readings[node] ??= createAppendList()), reading);
    this.sizeBytes += READING_BYTES + fields.length * Float64Array.BYTES_PER_ELEMENT;
  }

  /** Writes the value of every column at `timeUs` to the start of `row`, which must contain zeros. */
  readRow(row: Float64Array, timeUs: number, isAfterEvents: boolean): Float64Array {
    this.#readings.forEach((readings, node) => {
      if (readings === undefined) return;
      const reading = valueAt(readings, indexAt(readings, timeUs, isAfterEvents));
      const [start, width] = [this.#starts[node]!, this.#widthOf(node)];
      const { positions } = this.#layouts.get(width)!;
      for (let at = 0; at < width; at++)
        row[start + at] = extrapolate(reading, positions[at]!, positions[width + at]!, timeUs);
    });
    return row;
  }

  /** Adds the values of some columns at the time of each of `samples`, which are in time order, to `sums`. */
  addTo(sums: number[], columns: readonly number[], samples: Timed): void {
    const steps: number[] = [];
    for (const column of columns) this.#addColumn(sums, steps, column, samples);
    for (let row = 0, level = 0; steps.length > 0 && row < samples.length; row++)
      sums[row]! += level += steps[row]!;
  }

  /**
   * @param steps - Receives a constant integer as a rise and a fall, in constant time, instead of `sums`. Other values
   *   would leave a rounding error behind. Empty until it is first needed.
   */
  #addColumn(sums: number[], steps: number[], column: number, samples: Timed): void {
    const node = this.rowOf(column);
    const [readings, width] = [this.#readings[node], this.#widthOf(node)];
    const { positions } = this.#layouts.get(width)!;
    const field = column - this.#starts[node]!;
    const [position, ratePosition] = [positions[field]!, positions[width + field]!];
    if (readings === undefined || (position < 0 && ratePosition < 0)) return;
    for (let row = 0, index = -1; row < samples.length;) {
      const { timeUs } = samples[row]!;
      // A busy node has one reading per sample, so try the next reading before searching.
      const isNext = index + 1 < readings.length && timeAt(readings, index + 2) > timeUs;
      index = isNext && timeAt(readings, index + 1) <= timeUs ? index + 1 : indexAt(readings, timeUs, true);
      const [reading, untilUs] = [valueAt(readings, index), timeAt(readings, index + 1)];
      const end =
        (samples[row + 1]?.timeUs ?? Infinity) >= untilUs
          ? row + 1
          : countLeading(samples.length, (at) => samples[at]!.timeUs < untilUs);
      const [value, rate] = [fieldOf(reading, position), fieldOf(reading, ratePosition)];
      if (rate !== 0 || !Number.isInteger(value)) {
        for (; row < end; row++) sums[row]! += value + rate * (samples[row]!.timeUs - reading!.timeUs);
      } else if (value !== 0) {
        while (steps.length <= samples.length) steps.push(0);
        steps[row]! += value;
        steps[end]! -= value;
      }
      row = end;
    }
  }

  #widthOf(node: NodeId): number {
    return this.#starts[node + 1]! - this.#starts[node]!;
  }

  /** Packs the readings (see `packList`), including those that earlier checkpoints of this table share. */
  pack(checkpoints: readonly SavedSeries[]): void {
    this.#readings.forEach((readings, node) => {
      if (readings === undefined) return;
      packList(
        readings,
        checkpoints.flatMap((saved) => saved.readings[node] ?? []),
      );
    });
  }

  checkpoint(): SavedSeries {
    return copyOf({ readings: this.#readings, layouts: this.#layouts, sizeBytes: this.sizeBytes });
  }

  restore(saved: SavedSeries): void {
    ({ readings: this.#readings, layouts: this.#layouts, sizeBytes: this.sizeBytes } = copyOf(saved));
  }
}

function copyOf({ readings, layouts, sizeBytes }: SavedSeries) {
  return {
    readings: readings.map((list) => list && forkList(list)),
    layouts: new Map(
      Array.from(layouts, ([width, { fields, positions }]) => [
        width,
        { fields: fields.slice(), positions: positions.slice() },
      ]),
    ),
    sizeBytes,
  };
}

/** Returns the index of the reading that applies at `timeUs`, or -1 if there is none. */
function indexAt(readings: AppendList<Reading>, timeUs: number, isAfterEvents: boolean): number {
  const count = countLeading(readings.length, (index) => {
    const reading = valueAt(readings, index)!;
    return reading.timeUs === timeUs ? isAfterEvents || !reading.isAfterEvents : reading.timeUs < timeUs;
  });
  return count - 1;
}

function timeAt(readings: AppendList<Reading>, index: number): number {
  return valueAt(readings, index)?.timeUs ?? Infinity;
}

function extrapolate(
  reading: Reading | undefined,
  position: number,
  ratePosition: number,
  timeUs: number,
): number {
  if (reading === undefined) return 0;
  return fieldOf(reading, position) + fieldOf(reading, ratePosition) * (timeUs - reading.timeUs);
}

function fieldOf(reading: Reading | undefined, position: number): number {
  return reading === undefined || position < 0 || position >= reading.fields.length
    ? 0
    : reading.fields[position]!;
}
