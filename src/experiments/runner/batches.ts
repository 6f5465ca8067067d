/** A range of job indices: `from` ≤ index < `until`. */
export interface Batch {
  readonly from: number;
  readonly until: number;
}

/** Maximum number of jobs in a batch. */
const MAX_BATCH_SIZE = 2_000;
/** Maximum number of jobs started ahead of the first unfinished one. Their results are buffered in memory. */
const MAX_JOBS_AHEAD = 100_000;
/**
 * The remaining jobs are divided into this many batches per worker. Batches therefore shrink toward the end, so that
 * all workers finish together.
 */
const BATCHES_PER_WORKER = 4;

/**
 * Divides the jobs of a round into batches and returns their results in job order. A worker may return results for only
 * the first jobs of its batch. The remaining jobs are requeued ahead of later ones.
 */
export class Batches<Output> {
  readonly #count: number;
  /** Unassigned jobs, in order. Contains no empty batch. */
  readonly #waiting: Batch[];
  #waitingJobs: number;
  /** Out-of-order results, keyed by the index of their first job. */
  readonly #outOfOrder = new Map<number, readonly Output[]>();
  #delivered = 0;

  constructor(count: number) {
    this.#count = count;
    this.#waiting = count === 0 ? [] : [{ from: 0, until: count }];
    this.#waitingJobs = count;
  }

  /** Whether all results have been returned. */
  get isDone(): boolean {
    return this.#delivered === this.#count;
  }

  /** Returns the next batch, sized for the given number of workers, or undefined if none is currently available. */
  take(workers: number): Batch | undefined {
    const next = this.#waiting[0];
    if (next === undefined || next.from > this.#delivered + MAX_JOBS_AHEAD) return undefined;
    const size = Math.ceil(this.#waitingJobs / (workers * BATCHES_PER_WORKER));
    const until = Math.min(next.until, next.from + Math.min(size, MAX_BATCH_SIZE));
    if (until === next.until) this.#waiting.shift();
    else this.#waiting[0] = { from: until, until: next.until };
    this.#waitingJobs -= until - next.from;
    return { from: next.from, until };
  }

  /**
   * Records the results of the first jobs of a batch (at least one). Returns all results that can now be delivered in
   * job order.
   */
  finish({ from, until }: Batch, results: readonly Output[]): readonly Output[] {
    const end = from + results.length;
    if (end < until) this.#requeue({ from: end, until });
    this.#outOfOrder.set(from, results);
    const ready: Output[] = [];
    for (
      let next = this.#outOfOrder.get(this.#delivered);
      next !== undefined;
      next = this.#outOfOrder.get(this.#delivered)
    ) {
      this.#outOfOrder.delete(this.#delivered);
      this.#delivered += next.length;
      for (const result of next) ready.push(result);
    }
    return ready;
  }

  #requeue(rest: Batch): void {
    const at = this.#waiting.findIndex(({ from }) => from > rest.from);
    this.#waiting.splice(at < 0 ? this.#waiting.length : at, 0, rest);
    this.#waitingJobs += rest.until - rest.from;
  }
}
