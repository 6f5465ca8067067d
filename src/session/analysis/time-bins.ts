/** Division of a run into bins of equal, round width. The last bin may extend past the end of the run. */
export interface TimeBins {
  readonly widthUs: number;
  readonly count: number;
}

/** More bins would be too narrow to display. */
const MAX_BINS = 150;

export function timeBins(untilUs: number): TimeBins {
  const atLeast = Math.max(1, untilUs / MAX_BINS);
  const decade = 10 ** Math.floor(Math.log10(atLeast));
  const widthUs = [1, 2, 5, 10].map((step) => step * decade).find((width) => width >= atLeast)!;
  return { widthUs, count: Math.max(1, Math.ceil(untilUs / widthUs)) };
}

/** Returns the bin that contains a time. Times outside the run are clamped to the first or last bin. */
export function binOf({ widthUs, count }: TimeBins, us: number): number {
  return Math.min(count - 1, Math.max(0, Math.floor(us / widthUs)));
}

/** Counts occurrences per bin and tracks the first event in each. */
export class BinCounter {
  readonly counts: Float64Array;
  readonly #first: Int32Array;
  total = 0;

  constructor(bins: number) {
    this.counts = new Float64Array(bins);
    this.#first = new Int32Array(bins).fill(-1);
  }

  add(bin: number, event: number): void {
    this.counts[bin]!++;
    this.total++;
    const first = this.#first[bin]!;
    if (first < 0 || event < first) this.#first[bin] = event;
  }

  /** Returns the first event in a bin, or -1 if none. */
  firstEvent(bin: number): number {
    return this.#first[bin] ?? -1;
  }
}
