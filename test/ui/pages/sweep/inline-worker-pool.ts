import { createExperimentWorker } from "../../../../src/experiments/index.ts";
import type { WorkerPool } from "../../../../src/ui/run/worker-pool/worker-pool.ts";

/** Creates a worker pool that runs its jobs sequentially in the test's own thread. */
export function createInlineWorkerPool(): WorkerPool {
  const api = createExperimentWorker(() => 0) as unknown as Parameters<Parameters<WorkerPool["doAll"]>[1]>[0];
  return {
    size: 1,
    async doAll(jobs, ask, onAnswer) {
      const answers = [];
      for (const job of jobs) {
        const answer = await ask(api, job);
        onAnswer?.(answer, job);
        answers.push(answer);
      }
      return answers;
    },
    stop: () => undefined,
  };
}
