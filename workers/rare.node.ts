import { RareRunner, type RareJobResult, type RareJob } from "../src/experiments/index.ts";
import { loadInheritedPlugins } from "./plugins.node.ts";

await loadInheritedPlugins();

const runner = new RareRunner();

/**
 * Runs one job in a worker thread of `lightcone rare-event`: either the direct run of the scenario or one splitting
 * estimate.
 */
export default function run(job: RareJob & { readonly stopFlag: Int32Array }): RareJobResult {
  return runner.run(job, () => Atomics.load(job.stopFlag, 0) !== 0);
}
