import { createExperimentWorker, type ExperimentWorker } from "../src/experiments/index.ts";
import { loadPrograms, setHeapLimit } from "../src/scenario/index.ts";

let worker: ExperimentWorker | undefined;

/** Loads all programs, and returns the methods that run the jobs of the web app's experiments. */
export async function loadExperimentWorker(): Promise<ExperimentWorker> {
  // In Chromium, a tab and all of its workers share 4 GB of heap, and an experiment has up to four workers. Compressed
  // pointers make objects about 40% smaller than the engine estimates.
  setHeapLimit(1.2e9);
  await loadPrograms();
  return (worker ??= createExperimentWorker(() => performance.now()));
}
