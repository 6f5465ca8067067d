import { Fuzzer, type FuzzResult, type FuzzTarget } from "../../../experiments/index.ts";
import type { WorkerPool } from "../../run/worker-pool/worker-pool.ts";

/** Lists the properties that the fuzzer checks in every run, for display. */
export function checkedProperties({ demanded, workload }: FuzzTarget): readonly string[] {
  return workload === undefined ? demanded : [...demanded, "operations succeed again after all faults end"];
}

/**
 * The interval at which an idle worker polls for a job. Workers can be idle while a single worker shrinks a failure.
 */
const IDLE_POLL_MS = 50;

/**
 * Fuzzes until `isOver` returns true, running the same campaigns as `lightcone fuzz --keep-going`. Rejects if a worker
 * dies.
 */
export async function searchFailures(
  pool: WorkerPool,
  subject: FuzzTarget,
  seed: string,
  isOver: () => boolean,
  onProgress: (result: FuzzResult) => void,
): Promise<void> {
  const search = new Fuzzer({ subject, seed, keepsGoing: true });
  const workers = Array.from({ length: pool.size }, (_, index) => index);
  await pool.doAll(workers, async (api) => {
    while (!isOver()) {
      const job = search.next();
      if (job === undefined) {
        await new Promise((resolve) => setTimeout(resolve, IDLE_POLL_MS));
        continue;
      }
      const answer = await api.fuzz(job);
      search.take(answer);
      onProgress(search.result());
    }
  });
}
