/** The job loop of every batch experiment. The CLI, the library and the web app differ only in their executor. */
import { InvalidInputError, ok, type InputError, type Result } from "../../base/index.ts";
import type { Experiment, ExperimentProgress } from "../experiment.ts";
import { Batches, type Batch } from "./batches.ts";

/** The results of the first jobs of a batch (at least one) in job order, or the input errors of its first job. */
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
  /** Called with results in job order, as soon as all earlier jobs of their round have finished. */
  readonly onResults?: ((results: readonly Output[]) => void) | undefined;
}

/** Each worker has a second batch queued, so that it is not idle between batches. */
const BATCHES_IN_FLIGHT_PER_WORKER = 2;

/**
 * Runs an experiment until it is finished or `signal` is aborted.
 *
 * If it is aborted or fails, it does not wait for the batches in flight, so the executor may still be busy. The
 * experiment then receives the results up to the first unfinished job, and can report a partial result.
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

  /** Starts one batch, from a new round if necessary. Returns false if none is available. */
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
  /** The errors of an invalid job. They are set only after all earlier jobs have finished. */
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

  /** Records the outcome of a batch, and returns the results that it adds to `results`. */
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
