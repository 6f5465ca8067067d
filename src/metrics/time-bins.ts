import { clone, createAppendList, forkList, pushTo, valuesOf, type AppendList } from "../base/index.ts";

/** An immutable snapshot of a `TimeBins`. It shares the closed bins with the original. */
export interface SavedBins<B> {
  readonly widthUs: number;
  readonly closed: AppendList<B>;
  readonly current: B;
}

/** A bin that covers `startUs` ≤ t < `startUs` + width. */
export interface TimeBin {
  readonly startUs: number;
}

/** Creates and merges bins, which must be plain data. */
interface BinFactory<B> {
  create(startUs: number): B;
  /** Returns a new bin with the contents of both. Does not modify the arguments. */
  join(earlier: B, later: B): B;
}

/**
 * Equal-width time bins for a run of any length. The width doubles whenever the number of bins would exceed the limit.
 * Empty bins are omitted. Only the newest bin is mutable, so a checkpoint copies that one and shares the others.
 */
export class TimeBins<B extends TimeBin> {
  widthUs: number;
  /** The bin for the latest time passed to `at`. */
  current: B;
  #endUs: number;
  #closed: AppendList<B> = createAppendList();
  readonly #content: BinFactory<B>;

  constructor(content: BinFactory<B>, initialWidthUs: number) {
    this.#content = content;
    this.widthUs = initialWidthUs;
    this.#endUs = initialWidthUs;
    this.current = content.create(0);
  }

  /** Returns the bin for `timeUs`, which must not decrease between calls. The bin limit must be at least 2. */
  at(timeUs: number, maxBins: number): B {
    if (timeUs >= this.#endUs) this.#open(timeUs, maxBins);
    return this.current;
  }

  /** Returns all bins in time order. */
  all(): B[] {
    return [...valuesOf(this.#closed), this.current];
  }

  checkpoint(): SavedBins<B> {
    return { widthUs: this.widthUs, closed: forkList(this.#closed), current: clone(this.current) };
  }

  restore({ widthUs, closed, current }: SavedBins<B>): void {
    this.widthUs = widthUs;
    this.#closed = forkList(closed);
    this.current = clone(current);
    this.#endUs = current.startUs + widthUs;
  }

  #open(timeUs: number, maxBins: number): void {
    while (timeUs >= maxBins * this.widthUs) this.#double();
    const startUs = Math.floor(timeUs / this.widthUs) * this.widthUs;
    if (startUs > this.current.startUs) {
      pushTo(this.#closed, this.current);
      this.current = this.#content.create(startUs);
    }
    this.#endUs = startUs + this.widthUs;
  }

  #double(): void {
    const widthUs = this.widthUs * 2;
    const joined: B[] = [];
    for (const bin of this.all()) {
      const startUs = Math.floor(bin.startUs / widthUs) * widthUs;
      const last = joined.at(-1);
      if (last?.startUs === startUs) joined[joined.length - 1] = this.#content.join(last, bin);
      else
        joined.push(startUs === bin.startUs ? bin : this.#content.join(this.#content.create(startUs), bin));
    }
    this.widthUs = widthUs;
    this.current = joined.pop()!;
    this.#closed = createAppendList(joined);
  }
}
