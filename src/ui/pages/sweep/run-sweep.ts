import type { SweepRow, SweepSource } from "../../../experiments/index.ts";
import type { Crew } from "../../run/worker-pool/crew.ts";
import type { SweepRuns } from "./sweep-runs.ts";

/** Wall time after which a worker reports what it has, ms. */
const REPORT_MS = 100;

/** Has all runs made that are missing. `onRows` is told of them after `runs` has them. */
export async function runSweep(
  crew: Crew,
  source: SweepSource,
  runs: SweepRuns,
  onRows: (rows: readonly SweepRow[]) => void,
): Promise<void> {
  await crew.doAll(runs.missing(), async (api, jobs) => {
    for (let left = jobs; left.length > 0;) {
      const rows = await api.rows(source, left, REPORT_MS);
      left = left.slice(rows.length);
      runs.take(rows);
      onRows(rows);
    }
  });
}

/** Wall time for trying out how long runs take, ms, twice for each of two combinations, and the runs that are enough for it. */
const TRY_MS = 250;
const TRIED = 50;

/** Wall time of a run in one worker, ms: the mean of the first and the last combination's. */
export async function timeRuns(crew: Crew, source: SweepSource, runs: SweepRuns): Promise<number> {
  const ends = [runs.points[0]!, runs.points.at(-1)!];
  const times = await crew.doAll(ends, async (api, set) => {
    const jobs = Array.from({ length: TRIED }, (_, index) => ({ index, seed: String(index + 1), set }));
    const time = async (): Promise<number> => {
      const startMs = performance.now();
      const rows = await api.rows(source, jobs, TRY_MS);
      return (performance.now() - startMs) / rows.length;
    };
    // The first ones also read the document, and are slow as all new code is.
    const firstMs = await time();
    return firstMs > 4 * TRY_MS ? firstMs : time();
  });
  return times.reduce((sum, ms) => sum + ms, 0) / times.length;
}
