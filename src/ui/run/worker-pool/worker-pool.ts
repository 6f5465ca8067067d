// Vite resolves this import to the URL of the built worker.
// oxlint-disable-next-line import/default
import workerUrl from "../../../../workers/experiment.worker.ts?worker&url";
import { ok } from "../../../base/index.ts";
import type { BatchResult, Executor, ExperimentWorker, JobType } from "../../../experiments/index.ts";
import { startRemote, type Remote } from "../engine/remote.ts";

/** Maximum number of workers, regardless of the CPU count. */
const MAX_WORKERS = 4;

/** Wall-clock time after which a worker returns the results that it has so far, in milliseconds. */
const BATCH_TIME_LIMIT_MS = 100;

/** The methods of an experiment worker, as called from the main thread. */
type WorkerApi = {
  readonly [Name in keyof ExperimentWorker]: (
    ...args: Parameters<ExperimentWorker[Name]>
  ) => Promise<ReturnType<ExperimentWorker[Name]>>;
};

/** A fixed number of Web Workers that plan experiments and run their jobs. */
export class WorkerPool {
  readonly size: number;
  readonly #workers: readonly Remote<ExperimentWorker>[];
  readonly #idle: Remote<ExperimentWorker>[];
  /** Requests that are waiting for an idle worker, oldest first. */
  readonly #waiting: ((worker: Remote<ExperimentWorker>) => void)[] = [];
  readonly #controller = new AbortController();

  constructor(workers: readonly Remote<ExperimentWorker>[]) {
    this.size = workers.length;
    this.#workers = workers;
    this.#idle = [...workers];
  }

  /** Aborted when the pool is stopped. */
  get signal(): AbortSignal {
    return this.#controller.signal;
  }

  /** Sends a request to the next idle worker. Rejects if the request fails or the worker dies. */
  async call<T>(request: (api: WorkerApi) => Promise<T>): Promise<T> {
    const worker =
      this.#idle.shift() ??
      (await new Promise<Remote<ExperimentWorker>>((resolve) => this.#waiting.push(resolve)));
    try {
      return await Promise.race([request(worker.api as unknown as WorkerApi), worker.crashed]);
    } finally {
      const next = this.#waiting.shift();
      if (next === undefined) this.#idle.push(worker);
      else next(worker);
    }
  }

  /** Returns an executor for `runExperiment` that uses these workers. */
  executor<Job, Output>(type: JobType<Job, Output>): Executor<Job, Output> {
    return {
      concurrency: this.size,
      run: (jobs) =>
        this.call((api) => api.runBatch({ type, jobs }, BATCH_TIME_LIMIT_MS)) as Promise<BatchResult<Output>>,
    };
  }

  /** Terminates the workers immediately. Pending requests never settle. */
  stop(): void {
    this.#controller.abort();
    for (const worker of this.#workers) worker.stop();
  }
}

/**
 * Wraps an executor so that it runs only the jobs whose results are not in `cache`, and adds their results to it. A page
 * keeps the cache for when the user navigates back from a run or resumes after canceling.
 */
export function withCache<Job, Output>(
  executor: Executor<Job, Output>,
  cache: Map<string, Output>,
  keyOf: (job: Job) => string,
): Executor<Job, Output> {
  return {
    concurrency: executor.concurrency,
    async run(jobs) {
      // Handle only a prefix of `jobs`: either consecutive cache hits or consecutive cache misses. The experiment
      // runner resubmits the remaining jobs.
      const isCached = cache.has(keyOf(jobs[0]!));
      const end = jobs.findIndex((job) => cache.has(keyOf(job)) !== isCached);
      const leading = end < 0 ? jobs : jobs.slice(0, end);
      if (isCached) return ok(leading.map((job) => cache.get(keyOf(job))!));
      const results = await executor.run(leading);
      if (results.ok) results.value.forEach((result, index) => cache.set(keyOf(leading[index]!), result));
      return results;
    },
  };
}

/** Returns the number of workers to start, leaving one CPU for the UI. */
export function workerPoolSize(maxJobs = MAX_WORKERS): number {
  return Math.max(1, Math.min(MAX_WORKERS, navigator.hardwareConcurrency - 1, maxJobs));
}

export function startWorkerPool(maxJobs?: number): WorkerPool {
  return new WorkerPool(
    Array.from({ length: workerPoolSize(maxJobs) }, () =>
      startRemote<ExperimentWorker>(workerUrl, "experiment"),
    ),
  );
}
