/** Indexes of jobs: `from` ≤ index < `until`. */
export interface Batch {
  readonly from: number;
  readonly until: number;
}

/** Jobs given to a worker at once, at most. */
const LARGEST_BATCH = 2_000;
/** Jobs begun ahead of the first unfinished one, at most: their rows wait in memory. */
const MOST_AHEAD = 100_000;
/** Batches that the remaining jobs are divided into for each worker: the last ones are small, so that all workers end together. */
const BATCHES_A_WORKER = 4;

/**
 * Hands out the jobs of a sweep in batches and puts their results in order. A worker may answer with the first results of
 * its batch only; the rest is handed out again, before later jobs.
 */
export class Batches<Row> {
  readonly #count: number;
  /** Jobs that nobody works on, in order. Never empty batches. */
  readonly #waiting: Batch[];
  #waitingJobs: number;
  /** Results that wait for earlier ones, by the index of their first job. */
  readonly #early = new Map<number, readonly Row[]>();
  #inOrder = 0;

  constructor(count: number) {
    this.#count = count;
    this.#waiting = count === 0 ? [] : [{ from: 0, until: count }];
    this.#waitingJobs = count;
  }

  /** The number of jobs whose results were given back in order. */
  get done(): number {
    return this.#inOrder;
  }

  /** True when every result was given back. */
  get isDone(): boolean {
    return this.#inOrder === this.#count;
  }

  /** The next jobs to work on, for one of so many workers; undefined when there are none, or none for now. */
  take(workers: number): Batch | undefined {
    const next = this.#waiting[0];
    if (next === undefined || next.from > this.#inOrder + MOST_AHEAD) return undefined;
    const share = Math.ceil(this.#waitingJobs / (workers * BATCHES_A_WORKER));
    const until = Math.min(next.until, next.from + Math.min(share, LARGEST_BATCH));
    if (until === next.until) this.#waiting.shift();
    else this.#waiting[0] = { from: until, until: next.until };
    this.#waitingJobs -= until - next.from;
    return { from: next.from, until };
  }

  /** Takes the first results of a batch, at least one. Returns all results that are now in order and were not returned before. */
  finish({ from, until }: Batch, rows: readonly Row[]): readonly Row[] {
    const end = from + rows.length;
    if (end < until) this.#putBack({ from: end, until });
    this.#early.set(from, rows);
    const ready: Row[] = [];
    for (
      let next = this.#early.get(this.#inOrder);
      next !== undefined;
      next = this.#early.get(this.#inOrder)
    ) {
      this.#early.delete(this.#inOrder);
      this.#inOrder += next.length;
      for (const row of next) ready.push(row);
    }
    return ready;
  }

  #putBack(rest: Batch): void {
    const at = this.#waiting.findIndex(({ from }) => from > rest.from);
    this.#waiting.splice(at < 0 ? this.#waiting.length : at, 0, rest);
    this.#waitingJobs += rest.until - rest.from;
  }
}
