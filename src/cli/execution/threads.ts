import { setFlagsFromString } from "node:v8";
import { Tinypool } from "tinypool";
import type { ThreadTask } from "../../../workers/experiment.node.ts";
import type { BatchResult, Executor, JobType } from "../../experiments/index.ts";

/** An executor whose workers must be released. */
export interface ManagedExecutor<Job, Output> extends Executor<Job, Output> {
  /** Resolves if the executor loses the connection to its workers. */
  readonly disconnected?: Promise<undefined>;
  /** Stops all work, including batches in progress. */
  close(): Promise<void>;
}

interface ThreadOptions {
  readonly threads: number;
  /**
   * Shared memory whose first element becomes nonzero when the command is canceled. Worker threads poll it during
   * synchronous work.
   */
  readonly stopFlag?: Int32Array;
  /** The build output of `workers/experiment.node.ts`. */
  readonly worker?: URL;
}

/** Wall-clock time after which a thread returns the results that it has so far, in milliseconds. */
const BATCH_TIME_LIMIT_MS = 200;

/** Starts an executor with a pool of worker threads. */
export function startThreadExecutor<Job, Output>(
  type: JobType<Job, Output>,
  { threads, stopFlag, worker = new URL("./experiment.js", import.meta.url) }: ThreadOptions,
): ManagedExecutor<Job, Output> {
  // Give new threads V8 semispaces of at least 4 MB. With smaller semispaces, the young objects of a short run survive
  // a garbage collection, and copying them takes 10% of the CPU time.
  setFlagsFromString("--min-semi-space-size=4");
  const pool = new Tinypool({ filename: worker.href, minThreads: threads, maxThreads: threads });
  return {
    concurrency: threads,
    run(jobs) {
      const task: ThreadTask = { type, jobs, budgetMs: BATCH_TIME_LIMIT_MS, stopFlag };
      return pool.run(task) as Promise<BatchResult<Output>>;
    },
    close: () => closePool(pool),
  };
}

/** Cancels the tasks of a pool and stops its threads. Unlike `pool.destroy()`, it does not throw if a thread fails meanwhile. */
export async function closePool(pool: Tinypool): Promise<void> {
  pool.cancelPendingTasks();
  await Promise.all(pool.threads.map((thread) => thread.terminate()));
}
