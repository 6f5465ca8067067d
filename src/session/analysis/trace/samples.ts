import type { SampleRows } from "../../api.ts";
import { copyIntoLarger } from "./columns.ts";

/** Time series of node metrics computed so far, with one row per sample and one column per measure. */
export class Samples {
  length = 0;
  timesUs = new Float64Array(0);
  values = new Float64Array(0);

  append({ timesUs, values }: SampleRows): void {
    if (timesUs.length === 0) return;
    const width = values.length / timesUs.length;
    const length = this.length + timesUs.length;
    if (length > this.timesUs.length) {
      this.timesUs = copyIntoLarger(this.timesUs, new Float64Array(length * 2));
      this.values = copyIntoLarger(this.values, new Float64Array(length * 2 * width));
    }
    this.timesUs.set(timesUs, this.length);
    this.values.set(values, this.length * width);
    this.length = length;
  }
}
