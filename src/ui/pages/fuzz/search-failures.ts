import { Fuzz, type FuzzResult, type Subject } from "../../../experiments/index.ts";
import type { Crew } from "../../run/worker-pool/crew.ts";

/** Lists the properties that the fuzzer checks in every run, for display. */
export function demandsOf({ demanded, workload }: Subject): readonly string[] {
  return workload === undefined
    ? demanded
    : [...demanded, "operations succeed again when all faults are over"];
}

/** Polling interval of an idle worker. Workers can be idle because a failure is shrunk by a single worker. */
const IDLE_MS = 50;

/**
 * Fuzzes until `isOver` returns true, running the same campaigns as `lightcone fuzz --keep-going`. Rejects if a worker
 * dies.
 */
export async function searchFailures(
  crew: Crew,
  subject: Subject,
  seed: string,
  isOver: () => boolean,
  onNews: (result: FuzzResult) => void,
): Promise<void> {
  const search = new Fuzz({ subject, seed, keepsGoing: true });
  const workers = Array.from({ length: crew.size }, (_, index) => index);
  await crew.doAll(workers, async (api) => {
    while (!isOver()) {
      const job = search.next();
      if (job === undefined) {
        await new Promise((resolve) => setTimeout(resolve, IDLE_MS));
        continue;
      }
      const answer = await api.fuzz(job);
      search.take(answer);
      onNews(search.result());
    }
  });
}
