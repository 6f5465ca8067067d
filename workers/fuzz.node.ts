import { setFlagsFromString } from "node:v8";
import { runFuzzJob, TrialRunner, type FuzzJobResult, type FuzzJob } from "../src/experiments/index.ts";
import { loadInheritedPlugins } from "./plugins.node.ts";

await loadInheritedPlugins();

let runner: TrialRunner | undefined;

/** Runs one job in a worker thread of `lightcone fuzz`. The V8 flag speeds up short runs; see `sweep.node.ts`. */
export default function runJob(job: FuzzJob): FuzzJobResult {
  if (runner === undefined) setFlagsFromString("--no-allocation-site-pretenuring");
  runner ??= new TrialRunner();
  return runFuzzJob(job, runner);
}
