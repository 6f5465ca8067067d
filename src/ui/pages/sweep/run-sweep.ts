import type { SweepRow, SweepSource } from "../../../experiments/index.ts";
import type { WorkerPool } from "../../run/worker-pool/worker-pool.ts";
import type { SweepRuns } from "./sweep-runs.ts";

/** Wall-clock interval at which a worker reports its results. */
const REPORT_INTERVAL_MS = 100;

/** Executes all missing runs. `onRows` is called with each batch after it has been added to `runs`. */
export async function runSweep(
  pool: WorkerPool,
  source: SweepSource,
  runs: SweepRuns,
  onRows: (rows: readonly SweepRow[]) => void,
): Promise<void> {
  await pool.doAll(runs.missing(), async (api, jobs) => {
    for (let left = jobs; left.length > 0;) {
      const rows = await api.rows(source, left, REPORT_INTERVAL_MS);
      left = left.slice(rows.length);
      runs.addRows(rows);
      onRows(rows);
    }
  });
}

/**
 * Limits on the wall-clock time and the number of runs in one trial of `timeRuns`. It times two combinations, with up
 * to two trials each.
 */
const TRIAL_DURATION_MS = 250;
const MAX_TRIAL_RUNS = 50;

/**
 * Estimates the wall-clock time per run on one worker, in milliseconds, as the mean of the first and last combinations.
 */
export async function timeRuns(pool: WorkerPool, source: SweepSource, runs: SweepRuns): Promise<number> {
  const ends = [runs.points[0]!, runs.points.at(-1)!];
  const times = await pool.doAll(ends, async (api, set) => {
    const jobs = Array.from({ length: MAX_TRIAL_RUNS }, (_, index) => ({
      index,
      seed: String(index + 1),
      set,
    }));
    const time = async (): Promise<number> => {
      const startMs = performance.now();
      const rows = await api.rows(source, jobs, TRIAL_DURATION_MS);
      return (performance.now() - startMs) / rows.length;
    };
    // The first trial includes parsing the scenario and JIT warm-up.
    const firstMs = await time();
    return firstMs > 4 * TRIAL_DURATION_MS ? firstMs : time();
  });
  return times.reduce((sum, ms) => sum + ms, 0) / times.length;
}
