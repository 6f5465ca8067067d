import type { MeasureInfo } from "../../session/index.ts";
import type { Samples } from "../run/samples.ts";

/** The sum of each measure over the nodes of a group, with one value per sample. */
export class GroupSeries {
  readonly #sums = new Map<string, number[]>();
  readonly #columns: readonly { readonly at: number; readonly sums: number[] }[];
  readonly #width: number;
  #rows = 0;

  constructor(measures: readonly MeasureInfo[], nodes: readonly number[]) {
    this.#width = measures.length;
    this.#columns = measures.flatMap(({ node, name }, at) => {
      if (!nodes.includes(node)) return [];
      const sums = this.#sums.get(name) ?? [];
      this.#sums.set(name, sums);
      return [{ at, sums }];
    });
  }

  extend({ length, values }: Samples): void {
    for (; this.#rows < length; this.#rows++) {
      const row = this.#rows;
      for (const sums of this.#sums.values()) sums.push(0);
      for (const { at, sums } of this.#columns) sums[row]! += values[row * this.#width + at]!;
    }
  }

  /** A level at a row; how far a total had come by then. 0 before the first row; undefined where nothing of that name is measured. */
  at(name: string, row: number): number | undefined {
    const sums = this.#sums.get(name);
    return sums === undefined ? undefined : (sums[row] ?? 0);
  }

  /** Growth of a total after one row and up to another. */
  between(name: string, from: number, to: number): number {
    return (this.at(name, to) ?? 0) - (this.at(name, from) ?? 0);
  }
}
