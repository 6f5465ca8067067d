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
  const exited = whenThreadExits(pool);
  return {
    concurrency: threads,
    run(jobs) {
      const task: ThreadTask = { type, jobs, budgetMs: BATCH_TIME_LIMIT_MS, stopFlag };
      return Promise.race([pool.run(task) as Promise<BatchResult<Output>>, exited]);
    },
    close: () => closePool(pool),
  };
}

/**
 * Returns a promise that rejects if one of the pool's threads ends without an error. The pool reports only errors, so
 * the task of such a thread would never settle.
 */
export function whenThreadExits(pool: Pick<Tinypool, "threads">): Promise<never> {
  const exited = new Promise<never>((_, reject) => {
    for (const thread of pool.threads) {
      let hasFailed = false;
      thread.once("error", () => (hasFailed = true));
      thread.once("exit", (code: number) => {
        if (!hasFailed && !closedPools.has(pool))
          reject(new Error(`a worker thread exited with code ${code}`));
      });
    }
  });
  // A thread can end while no task is waiting.
  exited.catch(() => undefined);
  return exited;
}

const closedPools = new WeakSet<object>();

/** Cancels the tasks of a pool and stops its threads. Unlike `pool.destroy()`, it does not throw if a thread fails meanwhile. */
export async function closePool(pool: Tinypool): Promise<void> {
  closedPools.add(pool);
  pool.cancelPendingTasks();
  await Promise.all(pool.threads.map((thread) => thread.terminate()));
}
