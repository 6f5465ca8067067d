import { setFlagsFromString } from "node:v8";
import { Tinypool } from "tinypool";
import type { Answer, Executor } from "./executor.ts";

/** Wall time after which a thread answers with the rows that it has, ms. */
const ANSWER_AFTER_MS = 200;

/** Worker threads of this process, started at once. `worker` is the built `workers/sweep.node.ts`. */
export function startThreads(width: number, worker = new URL("./sweep.js", import.meta.url)): Executor {
  // Young objects of a short run outlive a smaller space, and are copied: a tenth of the processor time. MB, of new threads.
  setFlagsFromString("--min-semi-space-size=4");
  const pool = new Tinypool({ filename: worker.href, minThreads: width, maxThreads: width });
  return {
    width,
    run: (task) => pool.run({ ...task, forMs: ANSWER_AFTER_MS }) as Promise<Answer>,
    close: () => closePool(pool),
  };
}

/** Cancels the tasks of a pool and stops its threads. Unlike `pool.destroy()`, it does not throw if a thread fails meanwhile. */
export async function closePool(pool: Tinypool): Promise<void> {
  pool.cancelPendingTasks();
  await Promise.all(pool.threads.map((thread) => thread.terminate()));
}
