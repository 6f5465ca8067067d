/**
 * Values are rounded to multiples of the inverse of this number. Their sums are then exact, so they do not depend on the
 * order of the updates. Increases per microsecond are integers (see `Measure.slope`), so they are not affected.
 */
const RESOLUTION = 1024;

/**
 * The running sum of the fields of many nodes. A node with n columns has 2n fields: the values, followed by their
 * increases per microsecond. An update takes the same time for any number of nodes.
 */
export class FleetTotal {
  readonly #width: number;
  /** The latest fields of each member, followed by those of the sum. */
  readonly #fields: Float64Array;
  /** The time at which the values of each member, and of the sum, apply. */
  readonly #timesUs: Float64Array;
  readonly #size: number;

  constructor(size: number, width: number) {
    this.#width = width;
    this.#size = size;
    this.#fields = new Float64Array((size + 1) * 2 * width);
    this.#timesUs = new Float64Array(size + 1);
  }

  /** Replaces the fields of a member. `timeUs` must not decrease. */
  update(member: number, timeUs: number, current: Float64Array): void {
    const fields = this.#fields;
    const [own, total] = [this.#advance(member, timeUs), this.#advance(this.#size, timeUs)];
    for (let at = 0; at < 2 * this.#width; at++) {
      const value = Math.round(current[at]! * RESOLUTION) / RESOLUTION;
      fields[total + at]! += value - fields[own + at]!;
      fields[own + at] = value;
    }
  }

  /** Returns the fields of the sum. */
  at(timeUs: number): Float64Array {
    return this.#fields.subarray(this.#advance(this.#size, timeUs));
  }

  /** Extrapolates the values of a row to `timeUs`, and returns the index of its first field. */
  #advance(row: number, timeUs: number): number {
    const [fields, width] = [this.#fields, this.#width];
    const [start, elapsedUs] = [2 * width * row, timeUs - this.#timesUs[row]!];
    if (elapsedUs === 0) return start;
    for (let at = start; at < start + width; at++) fields[at]! += fields[at + width]! * elapsedUs;
    this.#timesUs[row] = timeUs;
    return start;
  }
}
