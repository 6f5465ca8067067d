/**
 * The variable move-to-front (VMTF) decision queue of SAT solvers (Ryan 2004; Biere & Fröhlich, SAT 2015). Variables
 * are ordered by when they were last moved to the front, and a cursor tracks the first unassigned one.
 */
export class DecisionQueue {
  readonly #newer: number[] = [];
  readonly #older: number[] = [];
  readonly #moved: number[] = [];
  #front = -1;
  #cursor = -1;
  #moves = 0;

  /** Adds the next variable at the front, unassigned. */
  add(): void {
    const variable = this.#newer.length;
    this.#newer.push(-1);
    this.#older.push(-1);
    this.#moved.push(0);
    this.#putInFront(variable);
    this.#cursor = variable;
  }

  /** Moves an assigned variable to the front. */
  moveToFront(variable: number): void {
    if (variable === this.#front) return;
    const newer = this.#newer[variable]!;
    const older = this.#older[variable]!;
    if (this.#cursor === variable) this.#cursor = older;
    this.#older[newer] = older;
    if (older >= 0) this.#newer[older] = newer;
    this.#putInFront(variable);
  }

  /** Marks a variable as unassigned again. */
  reopen(variable: number): void {
    if (this.#cursor < 0 || this.#moved[variable]! > this.#moved[this.#cursor]!) this.#cursor = variable;
  }

  /** Returns the first unassigned variable, or -1. */
  findOpen(isOpen: (one: number) => boolean): number {
    while (this.#cursor >= 0 && !isOpen(this.#cursor)) this.#cursor = this.#older[this.#cursor]!;
    return this.#cursor;
  }

  #putInFront(variable: number): void {
    this.#moved[variable] = ++this.#moves;
    this.#older[variable] = this.#front;
    this.#newer[variable] = -1;
    if (this.#front >= 0) this.#newer[this.#front] = variable;
    this.#front = variable;
  }
}
