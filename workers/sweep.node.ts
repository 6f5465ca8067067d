import { setFlagsFromString } from "node:v8";
import { JobRunner, type SweepTask } from "../src/experiments/index.ts";
import { loadInheritedPlugins } from "./plugins.node.ts";

await loadInheritedPlugins();

let runner: JobRunner | undefined;

/** A worker thread of `lightcone sweep`: runs jobs for about `forMs`, at least one, and answers with their rows in order. */
export default function runBatch(
  /** Without `forMs` all jobs are run. */
  task: SweepTask & { readonly forMs?: number },
): ReturnType<JobRunner["run"]> {
  runner ??= createRunner();
  const { source, jobs, forMs = Infinity } = task;
  const endMs = performance.now() + forMs;
  return runner.run(source, jobs, () => performance.now() > endMs);
}

/**
 * V8 learns where long-lived objects are made, and then allocates them among old objects. It takes parts of a run for such:
 * when the run is over, they keep the rest of it alive until the next full collection, and a short run takes twice as long.
 * The flag turns that off for the whole process.
 */
function createRunner(): JobRunner {
  setFlagsFromString("--no-allocation-site-pretenuring");
  return new JobRunner();
}
