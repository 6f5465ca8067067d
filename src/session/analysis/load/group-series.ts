import type { Samples } from "../trace/samples.ts";

/** The sum of each measure over the nodes of a group, with one value per sample. Sums are computed on demand. */
export class GroupSeries {
  readonly #samples: Samples;
  readonly #width: number;
  readonly #columns: ReadonlyMap<string, readonly number[]>;
  readonly #sums = new Map<string, number[]>();

  /**
   * @param width - The number of columns in `samples`.
   * @param columns - The columns of the group's nodes, by measure.
   */
  constructor(samples: Samples, width: number, columns: ReadonlyMap<string, readonly number[]>) {
    this.#samples = samples;
    this.#width = width;
    this.#columns = columns;
  }

  /**
   * Returns a gauge's value or a counter's cumulative total at a row. Returns 0 for a row out of range, and undefined
   * for an unknown measure.
   */
  at(name: string, row: number): number | undefined {
    const columns = this.#columns.get(name);
    if (columns === undefined) return undefined;
    const { length, values } = this.#samples;
    if (row < 0 || row >= length) return 0;
    if (columns.length === 1) return values[row * this.#width + columns[0]!] ?? 0;
    let sums = this.#sums.get(name);
    if (sums === undefined) this.#sums.set(name, (sums = []));
    while (sums.length <= row) {
      const start = sums.length * this.#width;
      sums.push(columns.reduce((sum, column) => sum + values[start + column]!, 0));
    }
    return sums[row] ?? 0;
  }

  /** Returns a counter's increase over the rows in (from, to]. */
  between(name: string, from: number, to: number): number {
    return (this.at(name, to) ?? 0) - (this.at(name, from) ?? 0);
  }
}
