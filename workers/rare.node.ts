import { RareRunner, type RareAnswer, type RareJob } from "../src/experiments/index.ts";

const runner = new RareRunner();

/** A worker thread of `lightcone rare`: the direct run, or one estimate. */
export default function run(job: RareJob): RareAnswer {
  return runner.run(job);
}
