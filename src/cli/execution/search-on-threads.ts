import { setTimeout } from "node:timers/promises";
import { Tinypool } from "tinypool";
import type { Ending } from "../cancellation.ts";
import { closePool } from "./threads.ts";

/** A search whose next jobs depend on earlier results. */
export interface Search<Job, Result> {
  /** Undefined when there is nothing to do until a result has come, or at all. */
  next(): Job | undefined;
  take(result: Result): void;
}

/**
 * Runs a search on worker threads until it finishes or `ending` is reached. Each job also gets `ending.stopFlag`.
 *
 * @param graceMs - How long to wait after `ending` for one more result. All other jobs in progress are discarded.
 */
export async function searchOnThreads<Job, Result>(
  search: Search<Job, Result>,
  worker: URL,
  threads: number,
  onResult: () => void,
  ending: Ending,
  graceMs = 0,
): Promise<void> {
  const pool = new Tinypool({ filename: worker.href, minThreads: threads, maxThreads: threads });
  const stop = ending.reached.then(() => setTimeout(graceMs, undefined, { ref: false }));
  const underWay = new Set<Promise<() => void>>();
  try {
    for (;;) {
      while (underWay.size < threads * 2) {
        const job = search.next();
        if (job === undefined) break;
        const running = pool.run({ ...job, stopFlag: ending.stopFlag }) as Promise<Result>;
        const answer: Promise<() => void> = running.then((result) => () => {
          underWay.delete(answer);
          search.take(result);
        });
        underWay.add(answer);
      }
      const take = underWay.size === 0 ? undefined : await Promise.race([stop, ...underWay]);
      if (take === undefined) return;
      take();
      onResult();
      if (ending.why !== undefined) return;
    }
  } finally {
    await closePool(pool);
  }
}
