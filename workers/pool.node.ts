import { workerData } from "node:worker_threads";
import { Redis } from "ioredis";
import type { SweepTask } from "../src/experiments/index.ts";
import runBatch from "./sweep.node.ts";

/** Wall-clock time after which a task returns the rows that it has so far, in milliseconds. */
const BATCH_TIME_LIMIT_MS = 3_000;

let redis: Redis | undefined;

/**
 * Runs a queued task in a worker thread of `lightcone worker` and appends the result to the sweep's stream. Skips the
 * task if the stream no longer exists, because the sweep has ended.
 */
export default async function processTask({
  id,
  data,
}: {
  readonly id: string;
  readonly data: SweepTask & { readonly answers: string };
}): Promise<void> {
  const { url } = workerData as { readonly url: string };
  redis ??= connect(url);
  const { answers, source, jobs } = data;
  if ((await redis.exists(answers)) === 0) return;
  const text = JSON.stringify(runBatch({ source, jobs, forMs: BATCH_TIME_LIMIT_MS }));
  await redis.xadd(answers, "NOMKSTREAM", "*", "task", id, "answer", text);
}

/** Opens a connection that queues commands while Redis is unreachable. */
function connect(url: string): Redis {
  const own = new Redis(url, { maxRetriesPerRequest: null });
  // The main thread reports Redis outages.
  own.on("error", () => undefined);
  return own;
}
