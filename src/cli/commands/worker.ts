import type { Command } from "commander";
import { pluralize } from "../../base/index.ts";
import { ENGINE } from "../../scenario/index.ts";
import { GRACE_MS, withCancellation, type Cancellation } from "../cancellation.ts";
import { EXIT, type ExitCode } from "../exit-code.ts";
import { workersOption } from "../options/precision-options.ts";
import { printInputErrors, printLine } from "../output/print.ts";
import {
  connect,
  logConnectionChanges,
  presenceName,
  RECONNECT_OPTIONS,
  redactUrl,
  VersionMismatchMonitor,
} from "../redis/connect.ts";
import { redisOption } from "../options/experiment-options.ts";

/**
 * Interval between checks for experiments that this worker cannot serve because they use another engine version, in
 * milliseconds.
 */
const POLL_INTERVAL_MS = 2_000;

/** BullMQ lock settings. A killed worker is detected within 10 seconds, and its task is reassigned. */
const LOCK_OPTIONS = { lockDuration: 8_000, stalledInterval: 2_000, maxStalledCount: 3 };

interface WorkerOptions {
  readonly redis: string;
  readonly workers: number;
}

export function defineWorker(command: Command, exit: (code: ExitCode) => void): void {
  command
    .description("Run the jobs that other commands send to a Redis queue with --redis, until interrupted.")
    .addOption(redisOption("URL of the Redis server that the other commands use").makeOptionMandatory())
    .addOption(workersOption())
    .action(async (options: WorkerOptions) =>
      exit(await withCancellation((cancellation) => serve(options, cancellation))),
    );
}

async function serve(
  { redis: url, workers: count }: WorkerOptions,
  cancellation: Cancellation,
): Promise<ExitCode> {
  const redis = await connect(url, presenceName("worker", count), cancellation);
  if (!redis.ok) return printInputErrors([redis.error], false);
  const { Worker } = await import("bullmq");
  const workers = Array.from({ length: count }, () => {
    const worker = new Worker(ENGINE, new URL("./queue.js", import.meta.url), {
      ...LOCK_OPTIONS,
      connection: { ...RECONNECT_OPTIONS, url },
      useWorkerThreads: true,
      workerThreadsOptions: { workerData: { url } },
    });
    // Ignore these errors, because BullMQ recovers from them by itself. Examples are a lost connection, and a task that
    // finishes after its lock has expired.
    worker.on("error", () => undefined);
    worker.on("failed", (_, { message }) => printLine(`a task failed: ${message}`, true));
    return worker;
  });
  logConnectionChanges(redis.value, url);
  const mismatches = new VersionMismatchMonitor(redis.value);
  const timer = setInterval(() => void mismatches.poll(), POLL_INTERVAL_MS);
  printLine(`${pluralize(count, "worker")} of ${ENGINE} at ${redactUrl(url)}; Ctrl+C stops them`, true);
  await cancellation.whenCanceled;
  clearInterval(timer);
  // Abandon any task that is still running after the grace period. Its lock expires, and another worker picks it up.
  const deadline = setTimeout(() => process.exit(EXIT.valid), GRACE_MS);
  await Promise.all(workers.map((worker) => worker.close()));
  clearTimeout(deadline);
  redis.value.removeAllListeners("close").disconnect();
  return EXIT.valid;
}
