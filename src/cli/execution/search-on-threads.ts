import { setTimeout } from "node:timers/promises";
import { Tinypool } from "tinypool";
import type { Cancellation } from "../cancellation.ts";
import { closePool } from "./threads.ts";

/** A search whose next jobs depend on earlier results. */
export interface Search<Job, Result> {
  /** Returns the next job, or undefined if the search is finished or is waiting for a result. */
  next(): Job | undefined;
  take(result: Result): void;
}

/**
 * Runs a search on worker threads until it finishes or is canceled. Each job also receives the cancellation's
 * `stopFlag`.
 *
 * @param graceMs - How long to wait for one more result after cancellation. All other jobs in progress are discarded.
 */
export async function searchOnThreads<Job, Result>(
  search: Search<Job, Result>,
  worker: URL,
  threads: number,
  onResult: () => void,
  cancellation: Cancellation,
  graceMs = 0,
): Promise<void> {
  const pool = new Tinypool({ filename: worker.href, minThreads: threads, maxThreads: threads });
  const stop = cancellation.reached.then(() => setTimeout(graceMs, undefined, { ref: false }));
  const inFlight = new Set<Promise<() => void>>();
  try {
    for (;;) {
      while (inFlight.size < threads * 2) {
        const job = search.next();
        if (job === undefined) break;
        const running = pool.run({ ...job, stopFlag: cancellation.stopFlag }) as Promise<Result>;
        const completion: Promise<() => void> = running.then((result) => () => {
          inFlight.delete(completion);
          search.take(result);
        });
        inFlight.add(completion);
      }
      const take = inFlight.size === 0 ? undefined : await Promise.race([stop, ...inFlight]);
      if (take === undefined) return;
      take();
      onResult();
      if (cancellation.why !== undefined) return;
    }
  } finally {
    await closePool(pool);
  }
}
