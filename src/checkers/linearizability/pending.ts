/**
 * For each search level, the operations that are in flight and may therefore take effect. Indeterminate operations are
 * excluded. Operations are numbered in completion order, and level L is the point just before operation L completes.
 * Each list is in completion order and is built lazily from the previous level's list.
 */
export class PendingOperations {
  /** The per-level lists, concatenated. Level L's list occupies the index range [starts[L], starts[L + 1]). */
  items = new Int32Array(256);
  readonly starts: Int32Array;

  readonly #schedule: Schedule;
  readonly #isListed: Uint8Array;
  #levels = 0;

  /** @param isListed - 1 for each operation to include in the lists. */
  constructor(schedule: Schedule, isListed: Uint8Array) {
    this.#schedule = schedule;
    this.#isListed = isListed;
    this.starts = new Int32Array(schedule.levels + 1);
  }

  get bytes(): number {
    return this.items.byteLength + this.starts.byteLength;
  }

  /** Builds any missing lists up to and including `level`. Requires 0 <= level < levels. */
  buildThrough(level: number): void {
    while (this.#levels <= level) this.#buildLevel(this.#levels++);
  }

  #buildLevel(level: number): void {
    const { invokedUpTo, byInvoke } = this.#schedule;
    const from = level === 0 ? 0 : invokedUpTo[level - 1]!;
    const until = invokedUpTo[level]!;
    const previous = level === 0 ? 0 : this.starts[level - 1]!;
    const start = this.starts[level]!;
    this.#reserve(start + (start - previous) + (until - from));
    let end = start;
    for (let at = previous; at < start; at++) {
      if (this.items[at]! >= level) this.items[end++] = this.items[at]!;
    }
    for (let at = from; at < until; at++) {
      const operation = byInvoke[at]!;
      if (this.#isListed[operation] === 1) insert(this.items, start, end++, operation);
    }
    this.starts[level + 1] = end;
  }

  #reserve(length: number): void {
    if (length <= this.items.length) return;
    const items = new Int32Array(Math.max(length, 2 * this.items.length));
    items.set(this.items);
    this.items = items;
  }
}

/** The invocations of the completed operations, ordered relative to their completions. */
export interface Schedule {
  readonly levels: number;
  /** All completed operations, in invocation order. */
  readonly byInvoke: Int32Array;
  /** For each level L, the number of operations in `byInvoke` that were invoked before operation L completed. */
  readonly invokedUpTo: Int32Array;
}

/** Inserts an operation into the ascending range [start, end). */
function insert(items: Int32Array, start: number, end: number, operation: number): void {
  let at = end;
  while (at > start && items[at - 1]! > operation) {
    items[at] = items[at - 1]!;
    at--;
  }
  items[at] = operation;
}
