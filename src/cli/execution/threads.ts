import { setFlagsFromString } from "node:v8";
import { Tinypool } from "tinypool";
import type { BatchResult, Executor } from "./executor.ts";

/** Wall-clock time after which a thread returns the rows that it has so far, in milliseconds. */
const BATCH_TIME_LIMIT_MS = 200;

/** Starts a pool of worker threads eagerly. `worker` is the build output of `workers/sweep.node.ts`. */
export function startThreads(width: number, worker = new URL("./sweep.js", import.meta.url)): Executor {
  // Give new threads V8 semispaces of at least 4 MB. With smaller semispaces, the young objects of a short run survive
  // a garbage collection, and copying them takes 10% of the CPU time.
  setFlagsFromString("--min-semi-space-size=4");
  const pool = new Tinypool({ filename: worker.href, minThreads: width, maxThreads: width });
  return {
    width,
    run: (task) => pool.run({ ...task, forMs: BATCH_TIME_LIMIT_MS }) as Promise<BatchResult>,
    close: () => closePool(pool),
  };
}

/** Cancels the tasks of a pool and stops its threads. Unlike `pool.destroy()`, it does not throw if a thread fails meanwhile. */
export async function closePool(pool: Tinypool): Promise<void> {
  pool.cancelPendingTasks();
  await Promise.all(pool.threads.map((thread) => thread.terminate()));
}
