/** The job loop of every batch experiment. The CLI, the library and the web app differ only in their executor. */
import { InvalidInputError, ok, type InputError, type Result } from "../../base/index.ts";
import type { Experiment, ExperimentProgress } from "../experiment.ts";

/**
 * What a worker returns for a batch: results in job order, or input errors if the batch's first job is invalid. A
 * worker may stop early, for example to report progress, so there may be fewer results than jobs. There is always at
 * least one.
 */
export type BatchResult<Output> = Result<readonly Output[], readonly InputError[]>;

/** Executes jobs on the calling thread, on other threads or on other machines. Results do not depend on the executor. */
export interface Executor<Job, Output> {
  /** The number of batches that run in parallel. It is at least 1 and may change over time. */
  readonly concurrency: number;
  /**
   * Runs a batch, or queues it if all workers are busy. A worker may stop after any job, so that it reports progress
   * regularly. Rejects if the worker fails.
   */
  run(jobs: readonly Job[]): Promise<BatchResult<Output>>;
}

/** The members of `AbortSignal` that the runner uses. The engine compiles without DOM and Node types. */
export interface AbortSignalLike {
  readonly aborted: boolean;
  addEventListener(type: "abort", listener: () => void): void;
  removeEventListener(type: "abort", listener: () => void): void;
}

export interface RunExperimentOptions<Output> {
  readonly signal?: AbortSignalLike | undefined;
  /** Called with the results of each batch as soon as it finishes. `progress` counts all finished runs. */
  readonly onProgress?: ((progress: ExperimentProgress, results: readonly Output[]) => void) | undefined;
  /**
   * Called with results in job order. A result is held back until all earlier jobs in its round have finished. A round
   * is the list of jobs that one `Experiment.next` call returned.
   */
  readonly onResults?: ((results: readonly Output[]) => void) | undefined;
}

/**
 * Number of batches submitted per worker at a time: one running and one queued, so that the worker is not idle between
 * batches.
 */
const BATCHES_IN_FLIGHT_PER_WORKER = 2;

/**
 * Runs an experiment until it is finished or `signal` is aborted.
 *
 * After an abort or an error, this function does not wait for the batches in flight, so the executor may still be busy.
 * The experiment receives the results up to the first unfinished job, and can report a partial result.
 *
 * @throws InvalidInputError for the first job, in job order, whose scenario is invalid.
 */
export async function runExperiment<Job, Output>(
  experiment: Experiment<Job, NoInfer<Output>>,
  executor: Executor<Job, Output>,
  { signal, onProgress, onResults }: RunExperimentOptions<Output> = {},
): Promise<void> {
  const rounds = new Set<Round<Job, Output>>();
  /** For each batch that has settled, a function that processes its outcome. */
  const completions: (() => void)[] = [];
  let inFlight = 0;
  let wake: (() => void) | undefined;
  // Cache `experiment.progress` and refresh it only when a round starts or ends, because it can be expensive to
  // compute.
  let progress = experiment.progress;

  /**
   * Sends the next batch of jobs to the executor. Returns false if no job can be started now.
   *
   * When it runs out of jobs to start, it asks the experiment for more. An experiment that sets `isPipelined` can be
   * asked at any time. Other experiments are asked only after all of their current jobs have finished.
   */
  function startBatch(): boolean {
    for (const round of rounds) if (startBatchOf(round)) return true;
    if (rounds.size > 0 && experiment.isPipelined !== true) return false;
    const jobs = experiment.next();
    if (jobs.length === 0) return false;
    progress = experiment.progress;
    const round = new Round<Job, Output>(jobs);
    rounds.add(round);
    return startBatchOf(round);
  }

  function startBatchOf(round: Round<Job, Output>): boolean {
    const batch = round.nextBatch(executor.concurrency);
    if (batch === undefined) return false;
    inFlight++;
    executor.run(round.jobs.slice(batch.from, batch.until)).then(
      (result) => settle(() => onBatch(round, batch, result)),
      (error: unknown) =>
        settle(() => {
          throw error;
        }),
    );
    return true;
  }

  function settle(completion: () => void): void {
    completions.push(completion);
    wake?.();
  }

  function onBatch(round: Round<Job, Output>, batch: Batch, result: BatchResult<Output>): void {
    inFlight--;
    const ready = round.finish(batch, result);
    if (ready.length > 0) onResults?.(ready);
    if (round.errors !== undefined) throw new InvalidInputError(round.errors);
    if (round.isDone) {
      rounds.delete(round);
      experiment.take(round.results);
      progress = experiment.progress;
    }
    let { runs } = progress;
    for (const { finished } of rounds) runs += finished;
    if (result.ok) onProgress?.({ runs, expected: Math.max(runs, progress.expected) }, result.value);
  }

  const onAbort = (): void => wake?.();
  signal?.addEventListener("abort", onAbort);
  try {
    for (;;) {
      if (signal?.aborted === true) return;
      const completion = completions.shift();
      if (completion !== undefined) completion();
      else if (inFlight < executor.concurrency * BATCHES_IN_FLIGHT_PER_WORKER && startBatch()) continue;
      else if (inFlight === 0) return;
      else await new Promise<void>((resolve) => (wake = resolve));
    }
  } finally {
    signal?.removeEventListener("abort", onAbort);
    for (const { results } of rounds) experiment.take(results);
  }
}

/** The jobs that one call of `Experiment.next` returned, and their results so far. */
class Round<Job, Output> {
  readonly jobs: readonly Job[];
  /** The results up to the first unfinished job. */
  readonly results: Output[] = [];
  /** The number of finished jobs, including those that follow an unfinished one. */
  finished = 0;
  /**
   * The input errors of the first job whose scenario is invalid. They are set only after all earlier jobs have
   * finished, so that the reported job does not depend on which worker finishes first.
   */
  errors: readonly InputError[] | undefined;
  readonly #batches: Batches<Result<Output, readonly InputError[]>>;

  constructor(jobs: readonly Job[]) {
    this.jobs = jobs;
    this.#batches = new Batches(jobs.length);
  }

  get isDone(): boolean {
    return this.#batches.isDone;
  }

  nextBatch(workers: number): Batch | undefined {
    return this.#batches.take(workers);
  }

  /**
   * Records the outcome of a batch. Appends to `this.results` every result that no longer waits for an earlier job, and
   * returns the appended results.
   */
  finish(batch: Batch, outcome: BatchResult<Output>): readonly Output[] {
    const before = this.results.length;
    if (outcome.ok) this.finished += outcome.value.length;
    for (const result of this.#batches.finish(batch, outcome.ok ? outcome.value.map(ok) : [outcome])) {
      if (!result.ok) {
        this.errors = result.error;
        break;
      }
      this.results.push(result.value);
    }
    return this.results.slice(before);
  }
}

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
