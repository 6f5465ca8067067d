import { setFlagsFromString } from "node:v8";
import { BatchRunner, type BatchResult, type JobBatch } from "../src/experiments/index.ts";
import { loadThreadPrograms } from "./plugins.node.ts";

await loadThreadPrograms();

export interface ThreadTask<Output = unknown> extends JobBatch<Output> {
  /** Wall-clock time after which the thread returns the results that it has so far. Default: it runs all jobs. */
  readonly budgetMs?: number;
  /** Shared memory that becomes nonzero when the experiment is canceled. */
  readonly stopFlag?: Int32Array | undefined;
}

const runner = new BatchRunner(() => performance.now());
let isPretenuring = true;

/** Runs a batch of an experiment's jobs in a worker thread. */
export default function runBatch<Output>(task: ThreadTask<Output>): BatchResult<Output> {
  const { type, budgetMs = Infinity, stopFlag } = task;
  if (isPretenuring && type.kind !== "rare-event") disablePretenuring();
  const endMs = performance.now() + budgetMs;
  return runner.run(task, {
    shouldYield: () => performance.now() > endMs,
    isCanceled: () => stopFlag !== undefined && Atomics.load(stopFlag, 0) !== 0,
  });
}

/**
 * Disables V8's allocation-site pretenuring for the whole process, which speeds up short runs.
 *
 * With pretenuring, V8 allocates objects directly in the old generation if their allocation site tends to produce
 * long-lived objects. V8 misclassifies some objects of a run as long-lived. Those objects keep the finished run in
 * memory until the next full garbage collection, which doubles the time of a short run.
 */
function disablePretenuring(): void {
  setFlagsFromString("--no-allocation-site-pretenuring");
  isPretenuring = false;
}
