import { readFileSync } from "node:fs";
import { startThreadExecutor } from "../src/cli/execution/threads.ts";
import {
  fixedExperiment,
  planSweep,
  runExperiment,
  scenarioJobs,
  type SweepSource,
} from "../src/experiments/index.ts";
import runBatch from "../workers/experiment.node.ts";
import { isQuick, isServing, measure, speedOf, type Speed } from "./measure.ts";
import { buildWorker } from "./models/built-worker.ts";
import { ELECTION } from "./models/scenario.ts";
import { reportSpeed } from "./row.ts";

/** Measures seed sweeps as `lightcone sweep` runs them, including each run's result, metrics and verdicts. */
const elections = sourceOf("bench.yaml", ELECTION);
const units = 3000;

const now = {
  units,
  work: () => runBatch({ type: scenarioJobs(elections), jobs: planSweep([], seedsTo(units)) }),
};
reportSpeed("short Raft runs, one core", "runs/s", (await measure({ now })).now, 2000);
if (!isServing) await reportTwoCores();

async function reportTwoCores(): Promise<void> {
  const worker = await buildWorker("experiment");
  const nemesis = "scenarios/consensus/random-nemesis.yaml";
  for (const [what, source, runs] of [
    ["short Raft runs", elections, 12_000],
    ["60 runs of consensus/random-nemesis", sourceOf(nemesis, readFileSync(nemesis, "utf8")), 60],
  ] as const) {
    const [one, two] = await speedsOn([1, 2], worker, source, runs);
    reportSpeed(`${what}, two cores`, "runs/s", two!, undefined, [
      { name: "one core", speed: one!, atLeast: 1.7 },
    ]);
  }
}

/** Measures a sweep's wall-clock throughput for each thread count, in alternating runs after a warm-up. */
async function speedsOn(
  threads: readonly number[],
  worker: URL,
  source: SweepSource,
  runs: number,
): Promise<Speed[]> {
  const jobs = planSweep([], seedsTo(runs));
  const pools = threads.map((count) => startThreadExecutor(scenarioJobs(source), { threads: count, worker }));
  const seconds = threads.map((): number[] => []);
  for (let run = -1; run < (isQuick ? 3 : 5); run++) {
    for (const [index, pool] of pools.entries()) {
      const start = performance.now();
      await runExperiment(fixedExperiment([jobs]), pool);
      if (run >= 0) seconds[index]!.push((performance.now() - start) / 1000);
    }
  }
  for (const pool of pools) await pool.close();
  return seconds.map((one) => speedOf(runs, one));
}

function sourceOf(file: string, text: string): SweepSource {
  return { file, text, set: [] };
}

function seedsTo(count: number): string[] {
  return Array.from({ length: count }, (_, index) => String(index + 1));
}
