import { grown } from "../../base/index.ts";

/** Whole numbers ≥ 0 by row and column, of which there are `width`; rows grow with the greatest one that was written. */
export class Grid {
  readonly #width: number;
  /** Each one more than it is: 0 where there is none. */
  #data: Int32Array = new Int32Array(1_024);

  constructor(width: number) {
    this.#width = width;
  }

  /** −1 when there is none. */
  get(row: number, column: number): number {
    const at = row * this.#width + column;
    return at < this.#data.length ? this.#data[at]! - 1 : -1;
  }

  add(row: number, column: number, value: number): void {
    const at = row * this.#width + column;
    if (at >= this.#data.length) this.#data = grown(this.#data, 2 * at + 2);
    this.#data[at] = value + 1;
  }
}
