import type { CallGroup } from "../data/call-graph.ts";
import { BIN_US } from "../data/latencies.ts";
import { binSpan, type LoadBins } from "../data/load-bins.ts";
import type { RunLoad } from "../data/run-load.ts";

/** Rows of equal ratios: each is longer by a factor of 10^(1/5) = 1.58. */
const ROWS_A_DECADE = 5;

/** The row of a time, µs. */
export const rowOf = (us: number): number => Math.floor(Math.log10(Math.max(1, us)) * ROWS_A_DECADE + 1e-9);

/** The shortest time of a row, µs. */
export const leastOf = (row: number): number => 10 ** (row / ROWS_A_DECADE);

/** Answers that clients got, by when they came and how long they took. It grows with the run, and each bin is counted once. */
export class LatencyGrid {
  readonly bins: LoadBins;
  /** By bin and row. */
  readonly answers: ReadonlyMap<number, number>[] = [];
  /** Operations that ended without an answer. */
  readonly failed: number[] = [];
  readonly #load: RunLoad;
  readonly #clients: readonly CallGroup[];

  constructor(load: RunLoad, clients: readonly CallGroup[], bins: LoadBins) {
    this.#load = load;
    this.#clients = clients;
    this.bins = bins;
  }

  /** Counts the bins that are over by `computedUs`. */
  extend(computedUs: number): void {
    while (this.answers.length < this.bins.count) {
      const [fromUs, toUs] = binSpan(this.bins, this.answers.length);
      if (toUs > computedUs || this.#load.rowAt(toUs) === this.#load.rowAt(fromUs)) break;
      const [from, to] = [Math.round(fromUs / BIN_US), Math.round(toUs / BIN_US)];
      const rows = new Map<number, number>();
      let failed = 0;
      for (const { name } of this.#clients) {
        for (const us of this.#load.latencies(name).between(from, to))
          rows.set(rowOf(us), (rows.get(rowOf(us)) ?? 0) + 1);
        failed += this.#load.clients(name, this.#load.rowAt(toUs), toUs - fromUs).failed;
      }
      this.answers.push(rows);
      this.failed.push(Math.round((failed * (toUs - fromUs)) / 1e6));
    }
  }

  /** The lowest and the highest row that has answers in the first `shown` bins. */
  span(shown: number): readonly [number, number] {
    let [low, high] = [Infinity, -Infinity];
    for (const rows of this.answers.slice(0, shown))
      for (const row of rows.keys()) [low, high] = [Math.min(low, row), Math.max(high, row)];
    return low > high ? [rowOf(1_000), rowOf(1_000_000)] : [low, high];
  }
}

/** The rows of a drawing from its foot: the answers, a gap of half a row, and those without an answer. */
export const heightInRows = (low: number, high: number): number => high - low + 2.5;

/** The row at a height from 0 at the foot to 1 at the top; above `high` stand those without an answer. */
export const rowAt = (height: number, low: number, high: number): number =>
  low + Math.floor(height * heightInRows(low, high));
