import { setFlagsFromString } from "node:v8";
import { runFuzzJob, TrialRunner, type FuzzJobResult, type FuzzJob } from "../src/experiments/index.ts";
import { loadInheritedPlugins } from "./plugins.node.ts";

await loadInheritedPlugins();

let runner: TrialRunner | undefined;

/** A worker thread of `lightcone fuzz`. The flag makes short runs cheaper, as in `sweep.node.ts`. */
export default function runJob(job: FuzzJob): FuzzJobResult {
  if (runner === undefined) setFlagsFromString("--no-allocation-site-pretenuring");
  runner ??= new TrialRunner();
  return runFuzzJob(job, runner);
}
