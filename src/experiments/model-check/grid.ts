import { growInt32Array } from "../../base/index.ts";

/** A table of nonnegative integers with `width` columns. Rows are allocated on demand. */
export class Grid {
  readonly #width: number;
  /** Values are stored plus one, so that 0 means absent. */
  #data: Int32Array = new Int32Array(1_024);

  constructor(width: number) {
    this.#width = width;
  }

  /** Returns the value, or -1 if there is none. */
  get(row: number, column: number): number {
    const at = row * this.#width + column;
    return at < this.#data.length ? this.#data[at]! - 1 : -1;
  }

  add(row: number, column: number, value: number): void {
    const at = row * this.#width + column;
    if (at >= this.#data.length) this.#data = growInt32Array(this.#data, 2 * at + 2);
    this.#data[at] = value + 1;
  }
}
