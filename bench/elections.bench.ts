import { readFileSync } from "node:fs";
import { runJobs, type Jobs } from "../src/cli/execution/run-jobs.ts";
import { startThreads } from "../src/cli/execution/threads.ts";
import { planSweep, type SweepSource } from "../src/experiments/index.ts";
import runBatch from "../workers/sweep.node.ts";
import { isQuick, isServing, measure, speedOf, type Speed } from "./measure.ts";
import { buildWorker } from "./models/built-worker.ts";
import { ELECTION } from "./models/scenario.ts";
import { reportSpeed } from "./row.ts";

/** Measures seed sweeps as `lightcone sweep` runs them, including each run's result, metrics and verdicts. */
const elections = sourceOf("bench.yaml", ELECTION);
const units = 3000;

const now = {
  units,
  work: () => runBatch({ source: elections, jobs: planSweep([], seedsTo(units)) }),
};
reportSpeed("short Raft runs, one core", "runs/s", (await measure({ now })).now, 2000);
if (!isServing) await reportTwoCores();

async function reportTwoCores(): Promise<void> {
  const worker = await buildWorker("sweep");
  const nemesis = "scenarios/consensus/random-nemesis.yaml";
  for (const [what, source, runs] of [
    ["short Raft runs", elections, 12_000],
    ["60 runs of consensus/random-nemesis", sourceOf(nemesis, readFileSync(nemesis, "utf8")), 60],
  ] as const) {
    const [one, two] = await speedsOn([1, 2], worker, jobsOf(source, runs));
    reportSpeed(`${what}, two cores`, "runs/s", two!, undefined, [
      { name: "one core", speed: one!, atLeast: 1.7 },
    ]);
  }
}

/** Measures a sweep's wall-clock throughput for each thread count, in alternating runs after a warm-up. */
async function speedsOn(threads: readonly number[], worker: URL, jobs: Jobs): Promise<Speed[]> {
  const pools = threads.map((count) => startThreads(count, worker));
  const seconds = threads.map((): number[] => []);
  for (let run = -1; run < (isQuick ? 3 : 5); run++) {
    for (const [index, pool] of pools.entries()) {
      const start = performance.now();
      await runJobs(jobs, pool, () => undefined);
      if (run >= 0) seconds[index]!.push((performance.now() - start) / 1000);
    }
  }
  for (const pool of pools) await pool.close();
  return seconds.map((one) => speedOf(jobs.count, one));
}

function jobsOf(source: SweepSource, count: number): Jobs {
  const seeds = seedsTo(count);
  return { source, count, between: (from, until) => planSweep([], seeds, from, until) };
}

function sourceOf(file: string, text: string): SweepSource {
  return { file, text, set: [] };
}

function seedsTo(count: number): string[] {
  return Array.from({ length: count }, (_, index) => String(index + 1));
}
