import { BIN_US, type CallGroup, type RunLoad } from "../../../../session/index.ts";
import { binSpan, type LoadBins } from "../data/load-bins.ts";

/** Number of logarithmic latency buckets per decade. Each is 10^(1/5) = 1.58 times as wide as the previous one. */
const ROWS_PER_DECADE = 5;

/** Returns the heat map row (the latency bucket) for a latency in microseconds. */
export const rowOf = (us: number): number => Math.floor(Math.log10(Math.max(1, us)) * ROWS_PER_DECADE + 1e-9);

/** Returns a row's lower bound, in microseconds. */
export const rowLowerBoundUs = (row: number): number => 10 ** (row / ROWS_PER_DECADE);

/**
 * A histogram of client responses by completion time and latency. It is built incrementally, and each bin is computed
 * once.
 */
export class LatencyGrid {
  readonly bins: LoadBins;
  /** Response counts by time bin and latency row. */
  readonly responses: ReadonlyMap<number, number>[] = [];
  /** Number of failed operations in each bin. */
  readonly failed: number[] = [];
  readonly #load: RunLoad;
  readonly #clients: readonly CallGroup[];

  constructor(load: RunLoad, clients: readonly CallGroup[], bins: LoadBins) {
    this.#load = load;
    this.#clients = clients;
    this.bins = bins;
  }

  /** Computes the bins that end at or before `computedUs`. */
  extend(computedUs: number): void {
    while (this.responses.length < this.bins.count) {
      const [fromUs, toUs] = binSpan(this.bins, this.responses.length);
      if (toUs > computedUs || this.#load.rowAt(toUs) === this.#load.rowAt(fromUs)) break;
      const [from, to] = [Math.round(fromUs / BIN_US), Math.round(toUs / BIN_US)];
      const rows = new Map<number, number>();
      let failed = 0;
      for (const { name } of this.#clients) {
        for (const us of this.#load.latencies(name).between(from, to))
          rows.set(rowOf(us), (rows.get(rowOf(us)) ?? 0) + 1);
        failed += this.#load.clients(name, this.#load.rowAt(toUs), toUs - fromUs).failed;
      }
      this.responses.push(rows);
      this.failed.push(Math.round((failed * (toUs - fromUs)) / 1e6));
    }
  }

  /** Returns the lowest and highest nonempty rows in the first `shown` bins. */
  span(shown: number): readonly [number, number] {
    let [low, high] = [Infinity, -Infinity];
    for (const rows of this.responses.slice(0, shown))
      for (const row of rows.keys()) [low, high] = [Math.min(low, row), Math.max(high, row)];
    return low > high ? [rowOf(1_000), rowOf(1_000_000)] : [low, high];
  }
}

/** Returns the plot height in rows. From the bottom: the latency rows, a half-row gap, and a row for failures. */
export const heightInRows = (low: number, high: number): number => high - low + 2.5;

/**
 * Returns the row of the latency heat map at a vertical position, where `height` runs from 0 (bottom) to 1 (top). `low`
 * and `high` are the lowest and highest latency rows shown. A result greater than `high` refers to the extra row at the
 * top, which counts failed requests.
 */
export const rowAt = (height: number, low: number, high: number): number =>
  low + Math.floor(height * heightInRows(low, high));
