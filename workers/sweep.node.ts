import { setFlagsFromString } from "node:v8";
import { JobRunner, type SweepTask } from "../src/experiments/index.ts";
import { loadInheritedPlugins } from "./plugins.node.ts";

await loadInheritedPlugins();

let runner: JobRunner | undefined;

/**
 * Runs jobs in a worker thread of `lightcone sweep` for about `forMs`, and returns their rows in order. Always runs at
 * least one job.
 */
export default function runBatch(
  /** If `forMs` is omitted, all jobs are run. */
  task: SweepTask & { readonly forMs?: number },
): ReturnType<JobRunner["run"]> {
  runner ??= createRunner();
  const { source, jobs, forMs = Infinity } = task;
  const endMs = performance.now() + forMs;
  return runner.run(source, jobs, () => performance.now() > endMs);
}

/**
 * Creates a job runner and disables V8's allocation-site pretenuring for the whole process.
 *
 * With pretenuring, V8 allocates objects directly in the old generation if their allocation site tends to produce
 * long-lived objects. V8 misclassifies some objects of a run as long-lived. Those objects keep the finished run in
 * memory until the next full garbage collection, which doubles the time of a short run.
 */
function createRunner(): JobRunner {
  setFlagsFromString("--no-allocation-site-pretenuring");
  return new JobRunner();
}
