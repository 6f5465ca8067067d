// Vite resolves this import to the URL of the built worker.
// oxlint-disable-next-line import/default
import workerUrl from "../../../../workers/session.worker.ts?worker&url";
import { ok } from "../../../base/index.ts";
import {
  resultKey,
  type BatchResult,
  type Executor,
  type ExperimentWorker,
  type JobType,
} from "../../../experiments/index.ts";
import { startRemote, type Remote } from "../engine/remote.ts";
import { openResultTable, storeResult } from "./result-cache.ts";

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

/** At most one worker that has loaded the engine, which takes longer than showing a cached result. */
const spares = new Set<Remote<ExperimentWorker>>();

/** A fixed number of Web Workers that plan experiments and run their jobs. */
export class WorkerPool {
  readonly size: number;
  /** The number of jobs whose results came from the cache. */
  cachedJobs = 0;
  readonly #openTable: typeof openResultTable;
  readonly #workers: Remote<ExperimentWorker>[];
  readonly #idle: Remote<ExperimentWorker>[];
  /** Requests that are waiting for an idle worker, oldest first. */
  readonly #waiting: ((worker: Remote<ExperimentWorker>) => void)[] = [];
  readonly #controller = new AbortController();

  constructor(workers: readonly Remote<ExperimentWorker>[], openTable = openResultTable) {
    this.#openTable = openTable;
    this.size = workers.length;
    this.#workers = [...workers];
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

  /**
   * Returns an executor for `runExperiment` that uses these workers. It runs only the jobs whose results are not cached,
   * so an experiment that starts again continues where it stopped.
   */
  executor<Job, Output>(type: JobType<Job, Output>): Executor<Job, Output> {
    const scenario = "source" in type ? `-${type.source.file.replace(/^.*\/|\.yaml$/g, "")}` : "";
    const opened = this.#openTable(type.kind + scenario);
    const typeKey = resultKey(type);
    const run = async (jobs: readonly Job[]): Promise<BatchResult<Output>> => {
      const table = await opened;
      const keys = jobs.map((job) => resultKey([typeKey, job]));
      // Handle either the leading hits or the leading misses. The runner resubmits the remaining jobs.
      const isCached = table.has(keys[0]!);
      const change = keys.findIndex((key) => table.has(key) !== isCached);
      const end = change < 0 ? jobs.length : change;
      if (isCached) {
        this.cachedJobs += end;
        return ok(keys.slice(0, end).map((key) => table.get(key) as Output));
      }
      const batch = { type, jobs: jobs.slice(0, end) };
      const results = await this.call((api) => api.runBatch(batch, BATCH_TIME_LIMIT_MS));
      if (results.ok) results.value.forEach((result, index) => storeResult(table, keys[index]!, result));
      return results as BatchResult<Output>;
    };
    return { concurrency: this.size, run };
  }

  /**
   * Terminates the workers immediately. Pending requests never settle.
   *
   * @param keepsSpare - Whether to leave an idle worker running for the next pool.
   */
  stop(keepsSpare = false): void {
    this.#controller.abort();
    const kept = keepsSpare && spares.size === 0 ? this.#idle.at(-1) : undefined;
    if (kept !== undefined) spares.add(kept);
    kept?.crashed.catch(() => spares.delete(kept));
    for (const worker of this.#workers.splice(0)) if (worker !== kept) worker.stop();
  }
}

/** Returns the number of workers to start, leaving one CPU for the UI. */
export function workerPoolSize(maxJobs = MAX_WORKERS): number {
  return Math.max(1, Math.min(MAX_WORKERS, navigator.hardwareConcurrency - 1, maxJobs));
}

export function startWorkerPool(maxJobs?: number): WorkerPool {
  const workers = [...spares];
  spares.clear();
  // The name selects the API that the worker exposes.
  while (workers.length < workerPoolSize(maxJobs)) workers.push(startRemote(workerUrl, "experiment"));
  return new WorkerPool(workers);
}
