import type { Remote } from "../engine/remote.ts";
import type { ExperimentWorker } from "../../../experiments/index.ts";
import { startExperimentWorker } from "./experiment-worker.ts";

/** Maximum number of workers, regardless of the CPU count. */
const MAX_WORKERS = 4;

/** A pool of workers that runs the jobs of an experiment. */
export interface WorkerPool {
  readonly size: number;
  /**
   * Runs all jobs, starting them in order, and resolves to their results in that order. Each result is also passed to
   * the callback as it arrives. Rejects if a job fails or a worker dies.
   */
  doAll<Job, Answer>(
    jobs: readonly Job[],
    ask: (api: Remote<ExperimentWorker>["api"], job: Job) => Promise<Answer>,
    onAnswer?: (answer: Answer, job: Job) => void,
  ): Promise<Answer[]>;
  /** Terminates the workers immediately. Pending jobs never settle. */
  stop(): void;
}

/** Returns the number of workers to start, leaving one CPU for the UI. */
export function workerPoolSize(maxJobs = MAX_WORKERS): number {
  return Math.max(1, Math.min(MAX_WORKERS, navigator.hardwareConcurrency - 1, maxJobs));
}

export function startWorkerPool(maxJobs?: number): WorkerPool {
  const size = workerPoolSize(maxJobs);
  const workers = Array.from({ length: size }, () => startExperimentWorker());
  let isOver = false;
  return {
    size,
    async doAll(jobs, runJob, onResult) {
      const results: Awaited<ReturnType<typeof runJob>>[] = [];
      let next = 0;
      await Promise.all(
        workers.map(async ({ api, death }) => {
          while (next < jobs.length) {
            const index = next++;
            const result = await Promise.race([runJob(api, jobs[index]!), death]);
            results[index] = result;
            if (!isOver) onResult?.(result, jobs[index]!);
          }
        }),
      );
      return results;
    },
    stop() {
      isOver = true;
      for (const worker of workers) worker.stop();
    },
  };
}
