import { Tinypool } from "tinypool";
import { closePool } from "./threads.ts";

/** A search whose next jobs depend on earlier results. */
export interface Search<Job, Result> {
  /** Undefined when there is nothing to do until a result has come, or at all. */
  next(): Job | undefined;
  take(result: Result): void;
}

/** Carries out a search on worker threads until it has ended, or `stop` is kept: jobs under way are lost then. */
export async function searchOnThreads<Job, Result>(
  search: Search<Job, Result>,
  worker: URL,
  threads: number,
  onResult: () => void,
  stop: Promise<undefined>,
): Promise<void> {
  const pool = new Tinypool({ filename: worker.href, minThreads: threads, maxThreads: threads });
  const underWay = new Set<Promise<() => void>>();
  try {
    for (;;) {
      while (underWay.size < threads * 2) {
        const job = search.next();
        if (job === undefined) break;
        const answer: Promise<() => void> = (pool.run(job) as Promise<Result>).then((result) => () => {
          underWay.delete(answer);
          search.take(result);
        });
        underWay.add(answer);
      }
      const take = underWay.size === 0 ? undefined : await Promise.race([stop, ...underWay]);
      if (take === undefined) return;
      take();
      onResult();
    }
  } finally {
    await closePool(pool);
  }
}
