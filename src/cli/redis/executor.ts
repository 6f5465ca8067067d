import { randomUUID } from "node:crypto";
import { setTimeout } from "node:timers/promises";
import type { Queue } from "bullmq";
import type { Redis } from "ioredis";
import { decode, encode, type QueuedTask } from "../../../workers/queue-messages.ts";
import { hashValue, InvalidInputError, pluralize } from "../../base/index.ts";
import type { BatchResult, JobBatch, JobType, SweepJob } from "../../experiments/index.ts";
import { ENGINE } from "../../scenario/index.ts";
import { GRACE_MS, type Cancellation, type StopReason } from "../cancellation.ts";
import type { ManagedExecutor } from "../execution/threads.ts";
import { IoError } from "../io-error.ts";
import { awaitStartup, connect, countPresent, presenceName, redactUrl, RedisWatchdog } from "./connect.ts";
import { printLine } from "../output/print.ts";

/** Tracks the workers available to an experiment. Warns if there are none, or if some have a different engine version. */
class WorkerMonitor {
  readonly #redis: Redis;
  readonly #displayUrl: string;
  #count = 0;
  /** The warning text at the previous poll. */
  #previousText: string | undefined;
  #lastWarning = "";

  constructor(redis: Redis, displayUrl: string) {
    this.#redis = redis;
    this.#displayUrl = displayUrl;
  }

  /** The number of worker threads with this engine version at the last poll. */
  get count(): number {
    return this.#count;
  }

  async poll(): Promise<void> {
    const workers = await countPresent(this.#redis, "worker");
    this.#count = workers.get(ENGINE) ?? 0;
    const others = Array.from(workers).filter(([engine]) => engine !== ENGINE);
    const text = [
      ...others.map(
        ([engine, count]) =>
          `${pluralize(count, "worker")} running ${engine} cannot be used: this experiment requires ${ENGINE}`,
      ),
      ...(this.#count > 0
        ? []
        : [
            `no worker of ${ENGINE} is connected yet; start one with: npx lightcone worker --redis ${this.#displayUrl}`,
          ]),
    ].join("\n");
    // Warn about missing or incompatible workers only if two consecutive polls produce the same warning. After a Redis
    // outage, workers are briefly missing until they reconnect.
    if ((this.#previousText ?? text) === text && text !== this.#lastWarning) {
      if (text !== "") printLine(text, true);
      this.#lastWarning = text;
    }
    this.#previousText = text;
  }
}

/** Interval between polls for results, in milliseconds. */
const POLL_INTERVAL_MS = 20;
/** Number of result polls between checks of the workers. */
const POLLS_PER_WORKER_CHECK = 50;
const MAX_RESULTS_PER_READ = 50;
/** TTL of an experiment's result stream, in seconds. The experiment refreshes it while its process is alive. */
const STREAM_TTL_S = 60;

interface OpenTask<Output> {
  readonly batch: JobBatch;
  readonly resolve: (result: BatchResult<Output>) => void;
  readonly reject: (error: Error) => void;
}

/**
 * Returns an executor backed by all `lightcone worker` processes that are connected to the Redis server at `url`.
 *
 * @throws InvalidInputError if the server is unreachable or the optional peer dependencies are missing.
 */
export async function connectRedisExecutor<Job, Output>(
  type: JobType<Job, Output>,
  url: string,
  cancellation: Cancellation<StopReason>,
): Promise<ManagedExecutor<Job, Output>> {
  const redis = await connect(url, presenceName("sweep"), cancellation);
  if (!redis.ok) throw new InvalidInputError([redis.error]);
  const { Queue } = await import("bullmq");
  const workers = new WorkerMonitor(redis.value, redactUrl(url));
  await awaitStartup(workers.poll(), redis.value, url, cancellation);
  const queue = new Queue(ENGINE, { connection: redis.value, streams: { events: { maxLen: 100 } } });
  queue.on("error", () => undefined);
  return new RedisExecutor(type, redis.value, queue, workers, new RedisWatchdog(redactUrl(url)));
}

/**
 * Sends tasks to the BullMQ queue shared by all workers of this engine version, and reads their results from a stream
 * private to the experiment.
 *
 * A task may produce several results if its worker was presumed dead or Redis lost the task. All of them must match.
 */
class RedisExecutor<Job, Output> implements ManagedExecutor<Job, Output> {
  readonly #type: JobType<Job, Output>;
  readonly #redis: Redis;
  readonly #queue: Queue;
  readonly #workers: WorkerMonitor;
  readonly #watchdog: RedisWatchdog;
  /** The key of the result stream. A task ID is this key followed by a sequence number. */
  readonly #streamKey = `experiment-${randomUUID()}`;
  readonly #openTasks = new Map<string, OpenTask<Output>>();
  readonly #digests = new ResultDigests();
  #tasks = 0;
  /** The ID of the last stream entry that was read. */
  #lastEntryId = "0";
  /**
   * Whether all open tasks are known to be enqueued in Redis. Reset on each reconnection, because Redis may have lost
   * them.
   */
  #isRegistered = false;
  #isClosed = false;
  #error: Error | undefined;

  constructor(
    type: JobType<Job, Output>,
    redis: Redis,
    queue: Queue,
    workers: WorkerMonitor,
    watchdog: RedisWatchdog,
  ) {
    this.#type = type;
    this.#redis = redis;
    this.#queue = queue;
    this.#workers = workers;
    this.#watchdog = watchdog;
    redis.on("ready", () => {
      this.#isRegistered = false;
    });
    this.#collect().catch((error: unknown) => this.#fail(error as Error));
  }

  get concurrency(): number {
    return Math.max(1, this.#workers.count);
  }

  get disconnected(): Promise<undefined> {
    return this.#watchdog.disconnected;
  }

  run(jobs: readonly Job[]): Promise<BatchResult<Output>> {
    if (this.#error !== undefined) return Promise.reject(this.#error);
    const name = `${this.#streamKey}-${++this.#tasks}`;
    return new Promise((resolve, reject) => {
      this.#openTasks.set(name, { batch: { type: this.#type, jobs }, resolve, reject });
      this.#enqueue([name]).catch(reject);
    });
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#watchdog.dispose();
    const names = Array.from(this.#openTasks.keys());
    const cleanup = Promise.all([
      this.#redis.del(this.#streamKey),
      // An active job cannot be removed. It removes itself on completion.
      ...names.map((name) => this.#queue.remove(name).catch(() => 0)),
    ]);
    await Promise.race([cleanup.catch(() => undefined), setTimeout(GRACE_MS, undefined, { ref: false })]);
    this.#redis.disconnect();
    // Rethrow a stored failure, because it may have occurred while there was no open task to reject.
    if (this.#error !== undefined) throw this.#error;
  }

  /** Enqueues tasks. BullMQ ignores a task whose ID is already in the queue. */
  async #enqueue(names: readonly string[]): Promise<void> {
    await this.#queue.addBulk(
      names.map((name) => ({
        name: this.#type.kind,
        data: {
          stream: this.#streamKey,
          batch: encode(this.#openTasks.get(name)!.batch),
        } satisfies QueuedTask,
        opts: { jobId: name, attempts: 3, removeOnComplete: true },
      })),
    );
  }

  async #collect(): Promise<void> {
    for (let poll = 1; !this.#isClosed; poll++) {
      const streamExists = await this.#redis.expire(this.#streamKey, STREAM_TTL_S);
      this.#watchdog.recordResponse();
      if (streamExists === 0 || !this.#isRegistered) await this.#register();
      if ((await this.#readResults()) === 0) await setTimeout(POLL_INTERVAL_MS);
      if (poll % POLLS_PER_WORKER_CHECK > 0 || this.#isClosed) continue;
      await this.#workers.poll();
      await this.#checkFailedTasks();
    }
  }

  /** Creates the result stream and enqueues all open tasks. Called at startup and whenever Redis may have lost data. */
  async #register(): Promise<void> {
    this.#isRegistered = true;
    await this.#redis.xadd(this.#streamKey, "*", "begin", "");
    await this.#redis.expire(this.#streamKey, STREAM_TTL_S);
    await this.#enqueue(Array.from(this.#openTasks.keys()));
  }

  async #readResults(): Promise<number> {
    const found = await this.#redis.xread(
      "COUNT",
      MAX_RESULTS_PER_READ,
      "STREAMS",
      this.#streamKey,
      this.#lastEntryId,
    );
    const entries = found?.[0]?.[1] ?? [];
    for (const [id, [, name, , text]] of entries) {
      this.#lastEntryId = id;
      if (text !== undefined) this.#handleResult(name!, decode(text) as BatchResult<Output>);
    }
    if (entries.length > 0) await this.#redis.xdel(this.#streamKey, ...entries.map(([id]) => id));
    return entries.length;
  }

  #handleResult(name: string, result: BatchResult<Output>): void {
    const found = this.#digests.compare(name, result);
    if (found === "different") {
      const runs = this.#describe(result.ok ? result.value[0] : undefined);
      this.#fail(redisError(`two workers returned different results for the ${runs} (${name})`));
    }
    this.#openTasks.get(name)?.resolve(result);
    this.#openTasks.delete(name);
  }

  /**
   * Fails the experiment if BullMQ has marked one of its tasks as failed, because workers repeatedly died or could not start
   * it.
   */
  async #checkFailedTasks(): Promise<void> {
    for (const job of await this.#queue.getFailed()) {
      const open = this.#openTasks.get(job.id ?? "");
      if (open === undefined) continue;
      const reason = job.failedReason ?? "no reason given";
      this.#fail(redisError(`the ${this.#describe(open.batch.jobs[0])} failed on every worker: ${reason}`));
    }
  }

  /** Describes a batch by its first job or result. */
  #describe(first: unknown): string {
    if (this.#type.kind !== "run" || first === undefined) return "runs";
    const { set, seed } = first as Pick<SweepJob, "set" | "seed">;
    return `runs starting at ${[...set.map((pair) => pair.join("=")), `seed=${seed}`].join(" ")}`;
  }

  #fail(error: Error): void {
    if (this.#isClosed) return;
    this.#error ??= error;
    for (const { reject } of this.#openTasks.values()) reject(error);
  }
}

/**
 * Detects when two workers return different results for the same task, by storing the hashes of the first result.
 *
 * A task is a list of jobs, and a worker that runs out of time returns results for only the first few. So if one worker
 * finished 3 jobs and another finished 5, only the first 3 are compared.
 */
export class ResultDigests {
  readonly #digests = new Map<string, string>();

  /**
   * Compares a result with the first result of the same task. A task can run more than once, for example if its first
   * worker was wrongly presumed dead.
   */
  compare(task: string, result: BatchResult<unknown>): "first" | "equal" | "different" {
    const digest = result.ok ? result.value.map(hashValue).join("") : hashValue(result.error);
    const first = this.#digests.get(task);
    if (first === undefined) this.#digests.set(task, digest);
    if (first === undefined) return "first";
    return first.startsWith(digest) || digest.startsWith(first) ? "equal" : "different";
  }
}

function redisError(problem: string): IoError {
  return new IoError({ file: "--redis", line: 0, column: 0, problem });
}
