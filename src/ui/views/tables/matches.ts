/** Number of items to scan between deadline checks. */
const SLICE = 1_024;

/** The ascending indexes of the items that match a predicate. The scan runs in slices and resumes as the list grows. */
export class Matches {
  length = 0;
  #found = new Uint32Array(1_024);
  #next = 0;

  /** Scans the items before `end`. Returns false if it ran out of time before finishing. */
  extend(end: number, isMatch: (index: number) => boolean, isOutOfTime: () => boolean): boolean {
    while (this.#next < end) {
      const stop = Math.min(end, this.#next + SLICE);
      for (; this.#next < stop; this.#next++) if (isMatch(this.#next)) this.#add(this.#next);
      if (this.#next < end && isOutOfTime()) return false;
    }
    return true;
  }

  /** Returns the index of the match at `row`, or -1 if there is none. */
  at(row: number): number {
    return row < this.length ? this.#found[row]! : -1;
  }

  #add(index: number): void {
    if (this.length === this.#found.length) {
      const longer = new Uint32Array(this.length * 2);
      longer.set(this.#found);
      this.#found = longer;
    }
    this.#found[this.length++] = index;
  }
}
