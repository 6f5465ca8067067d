/**
 * The variable move-to-front (VMTF) decision queue of SAT solvers (Ryan 2004; Biere & Fröhlich, SAT 2015). Variables
 * are ordered by when they were last moved to the front, and a cursor tracks the first unassigned one.
 */
export class RecentFirst {
  readonly #newer: number[] = [];
  readonly #older: number[] = [];
  readonly #moved: number[] = [];
  #front = -1;
  #cursor = -1;
  #moves = 0;

  /** Adds the next variable at the front, unassigned. */
  add(): void {
    const one = this.#newer.length;
    this.#newer.push(-1);
    this.#older.push(-1);
    this.#moved.push(0);
    this.#putInFront(one);
    this.#cursor = one;
  }

  /** Moves an assigned variable to the front. */
  moveToFront(one: number): void {
    if (one === this.#front) return;
    const newer = this.#newer[one]!;
    const older = this.#older[one]!;
    if (this.#cursor === one) this.#cursor = older;
    this.#older[newer] = older;
    if (older >= 0) this.#newer[older] = newer;
    this.#putInFront(one);
  }

  /** Marks a variable as unassigned again. */
  reopen(one: number): void {
    if (this.#cursor < 0 || this.#moved[one]! > this.#moved[this.#cursor]!) this.#cursor = one;
  }

  /** Returns the first unassigned variable, or -1. */
  findOpen(isOpen: (one: number) => boolean): number {
    while (this.#cursor >= 0 && !isOpen(this.#cursor)) this.#cursor = this.#older[this.#cursor]!;
    return this.#cursor;
  }

  #putInFront(one: number): void {
    this.#moved[one] = ++this.#moves;
    this.#older[one] = this.#front;
    this.#newer[one] = -1;
    if (this.#front >= 0) this.#newer[this.#front] = one;
    this.#front = one;
  }
}
