import type { SampleRows } from "../../api.ts";
import { capacityFor, copyIntoLarger } from "./columns.ts";

const BLOCK_ROWS = 128;

/** The values of one column in a block, or a single number if they are all the same. */
type Column = number | Uint16Array | Uint32Array | Float64Array;

/**
 * Time series of node metrics computed so far, with one row per sample and one column per measure. Most measures are
 * constant or small integers, so each full block of rows is stored by column, in the narrowest type that is exact.
 */
export class Samples {
  length = 0;
  timesUs = new Float64Array(0);
  readonly #blocks: Column[][] = [];
  /** The rows after the last full block, in row-major order. */
  #tail = new Float64Array(0);
  #width = 0;

  append({ timesUs, values }: SampleRows): void {
    if (timesUs.length === 0) return;
    const width = (this.#width = values.length / timesUs.length);
    const length = this.length + timesUs.length;
    if (length > this.timesUs.length)
      this.timesUs = copyIntoLarger(this.timesUs, new Float64Array(capacityFor(length)));
    this.timesUs.set(timesUs, this.length);
    if (this.length === 0) this.#tail = new Float64Array(BLOCK_ROWS * width);
    for (let start = 0; this.length < length; start += width) {
      this.#tail.set(values.subarray(start, start + width), (this.length % BLOCK_ROWS) * width);
      if (++this.length % BLOCK_ROWS === 0)
        this.#blocks.push(Array.from({ length: width }, (_, column) => this.#columnOfTail(column)));
    }
  }

  /** Returns a measure's value in a sample, or 0 if there is no such sample. */
  at(row: number, column: number): number {
    if (!(row >= 0 && row < this.length)) return 0;
    const offset = row % BLOCK_ROWS;
    const values = this.#blocks[Math.floor(row / BLOCK_ROWS)]?.[column];
    if (values === undefined) return this.#tail[offset * this.#width + column] ?? 0;
    return typeof values === "number" ? values : values[offset]!;
  }

  #columnOfTail(column: number): Column {
    const first = this.#tail[column]!;
    let isConstant = true;
    let max = 0;
    for (let row = 0; row < BLOCK_ROWS; row++) {
      const value = this.#tail[row * this.#width + column]!;
      isConstant &&= value === first;
      max = value >>> 0 === value ? Math.max(max, value) : Infinity;
    }
    if (isConstant) return first;
    const values = new (max <= 0xffff ? Uint16Array : max < Infinity ? Uint32Array : Float64Array)(
      BLOCK_ROWS,
    );
    for (let row = 0; row < BLOCK_ROWS; row++) values[row] = this.#tail[row * this.#width + column]!;
    return values;
  }
}
