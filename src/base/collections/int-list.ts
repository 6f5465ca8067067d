/** An append-only list of 32-bit integers. Any `push` may reallocate `data`. */
export class IntList {
  data: Int32Array = new Int32Array(1_024);
  length = 0;

  push(value: number): void {
    if (this.length === this.data.length) this.data = growInt32Array(this.data, 2 * this.length);
    this.data[this.length++] = value;
  }
}

/** Returns a copy of `data` enlarged to `length` elements. */
export function growInt32Array(data: Int32Array, length: number): Int32Array {
  const larger = new Int32Array(length);
  larger.set(data);
  return larger;
}
