import { createExperimentWorker, type ExperimentWorker } from "../../../../src/experiments/index.ts";
import type { Remote } from "../../../../src/ui/run/engine/remote.ts";
import type { openResultTable } from "../../../../src/ui/run/worker-pool/result-cache.ts";
import { WorkerPool } from "../../../../src/ui/run/worker-pool/worker-pool.ts";

/** Creates a worker pool whose workers run in the test's own thread. By default, it caches nothing. */
export function createInlineWorkerPool(
  workers: readonly Partial<ExperimentWorker>[] = [createExperimentWorker(() => 0)],
  openTable: typeof openResultTable = async () => new Map(),
): WorkerPool {
  return new WorkerPool(
    workers.map((api) => ({
      api: api as unknown as Remote<ExperimentWorker>["api"],
      crashed: new Promise<never>(() => undefined),
      stop: () => undefined,
    })),
    openTable,
  );
}
