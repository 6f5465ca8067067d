import { workerData } from "node:worker_threads";
import { Redis } from "ioredis";
import type { JobBatch } from "../src/experiments/index.ts";
import runBatch from "./experiment.node.ts";
import { decode, encode, type QueuedTask } from "./queue-messages.ts";

/** Wall-clock time after which a task returns the results that it has so far, in milliseconds. */
const BATCH_TIME_LIMIT_MS = 3_000;

let redis: Redis | undefined;

/**
 * Runs a queued task in a worker thread of `lightcone worker` and appends the result to the experiment's stream.
 * Skips the task if the stream no longer exists, because the experiment has ended.
 */
export default async function processTask({
  id,
  data,
}: {
  readonly id: string;
  readonly data: QueuedTask;
}): Promise<void> {
  const { url } = workerData as { readonly url: string };
  redis ??= connect(url);
  const { stream, batch } = data;
  if ((await redis.exists(stream)) === 0) return;
  const result = runBatch({ ...(decode(batch) as JobBatch), budgetMs: BATCH_TIME_LIMIT_MS });
  await redis.xadd(stream, "NOMKSTREAM", "*", "task", id, "result", encode(result));
}

/** Opens a connection that queues commands while Redis is unreachable. */
function connect(url: string): Redis {
  const own = new Redis(url, { maxRetriesPerRequest: null });
  // The main thread reports Redis outages.
  own.on("error", () => undefined);
  return own;
}
