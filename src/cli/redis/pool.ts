import { randomUUID } from "node:crypto";
import { setTimeout } from "node:timers/promises";
import type { Queue } from "bullmq";
import type { Redis } from "ioredis";
import { ok, type InputError, type Result } from "../../base/index.ts";
import type { SweepJob, SweepTask } from "../../experiments/index.ts";
import { ENGINE } from "../../scenario/index.ts";
import { GRACE_MS, type Ending } from "../cancellation.ts";
import type { Answer, Executor } from "../execution/executor.ts";
import { OutsideError } from "../io-error.ts";
import { awaitStartup, connect, placeOf } from "./connect.ts";
import { FirstAnswers } from "./first-answers.ts";
import { presenceName } from "./presence.ts";
import { Silence } from "./silence.ts";
import { Staff } from "./workers.ts";

/** Interval between polls for results, in milliseconds. */
const LOOK_MS = 100;
/** Number of result polls between checks of the workers. */
const LOOKS_AT_ANSWERS = 10;
const MOST_ANSWERS_AT_ONCE = 50;
/** TTL of a sweep's result stream, in seconds. The sweep refreshes it while its process is alive. */
const KEPT_S = 60;

interface OpenTask {
  readonly task: SweepTask;
  readonly resolve: (answer: Answer) => void;
  readonly reject: (error: Error) => void;
}

/** Returns an executor backed by all `lightcone worker` processes that are connected to the Redis server at `url`. */
export async function connectPool(url: string, ending: Ending): Promise<Result<Executor, InputError>> {
  const redis = await connect(url, presenceName("sweep"), ending);
  if (!redis.ok) return redis;
  const { Queue } = await import("bullmq");
  const staff = new Staff(redis.value, placeOf(url));
  await awaitStartup(staff.look(), redis.value, url, ending);
  const queue = new Queue(ENGINE, { connection: redis.value, streams: { events: { maxLen: 100 } } });
  queue.on("error", () => undefined);
  return ok(new Pool(redis.value, queue, staff, new Silence(placeOf(url))));
}

/**
 * Sends tasks to the BullMQ queue shared by all workers of this engine version, and reads their results from a stream
 * private to the sweep.
 *
 * A task may produce several results if its worker was presumed dead or Redis lost the task. All of them must match.
 */
class Pool implements Executor {
  readonly #redis: Redis;
  readonly #queue: Queue;
  readonly #staff: Staff;
  readonly #silence: Silence;
  /** The key of the result stream. A task ID is this key followed by a sequence number. */
  readonly #answers = `sweep-${randomUUID()}`;
  readonly #open = new Map<string, OpenTask>();
  readonly #first = new FirstAnswers();
  #tasks = 0;
  /** The ID of the last stream entry that was read. */
  #last = "0";
  /** Whether Redis is known to have all open tasks. Reset on each reconnection. */
  #isKnown = false;
  #isClosed = false;
  #problem: Error | undefined;

  constructor(redis: Redis, queue: Queue, staff: Staff, silence: Silence) {
    this.#redis = redis;
    this.#queue = queue;
    this.#staff = staff;
    this.#silence = silence;
    redis.on("ready", () => {
      this.#isKnown = false;
    });
    this.#collect().catch((error: unknown) => this.#fail(error as Error));
  }

  get width(): number {
    return Math.max(1, this.#staff.count);
  }

  get gone(): Promise<undefined> {
    return this.#silence.gone;
  }

  run(task: SweepTask): Promise<Answer> {
    if (this.#problem !== undefined) return Promise.reject(this.#problem);
    const name = `${this.#answers}-${++this.#tasks}`;
    return new Promise((resolve, reject) => {
      this.#open.set(name, { task, resolve, reject });
      this.#add([name]).catch(reject);
    });
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#silence.forget();
    const names = Array.from(this.#open.keys());
    const tidy = Promise.all([
      this.#redis.del(this.#answers),
      // An active job cannot be removed. It removes itself on completion.
      ...names.map((name) => this.#queue.remove(name).catch(() => 0)),
    ]);
    await Promise.race([tidy.catch(() => undefined), setTimeout(GRACE_MS, undefined, { ref: false })]);
    this.#redis.disconnect();
    // The error may have occurred while there was no open task to reject.
    if (this.#problem !== undefined) throw this.#problem;
  }

  /** Enqueues tasks. BullMQ ignores a task whose ID is already in the queue. */
  async #add(names: readonly string[]): Promise<void> {
    await this.#queue.addBulk(
      names.map((name) => ({
        name: "runs",
        data: { ...this.#open.get(name)!.task, answers: this.#answers },
        opts: { jobId: name, attempts: 3, removeOnComplete: true },
      })),
    );
  }

  async #collect(): Promise<void> {
    for (let look = 1; !this.#isClosed; look++) {
      const isThere = await this.#redis.expire(this.#answers, KEPT_S);
      this.#silence.heard();
      if (isThere === 0 || !this.#isKnown) await this.#introduce();
      if ((await this.#readAnswers()) === 0) await setTimeout(LOOK_MS);
      if (look % LOOKS_AT_ANSWERS > 0 || this.#isClosed) continue;
      await this.#staff.look();
      await this.#findLost();
    }
  }

  /** Creates the result stream and enqueues all open tasks. Called at startup and whenever Redis may have lost data. */
  async #introduce(): Promise<void> {
    this.#isKnown = true;
    await this.#redis.xadd(this.#answers, "*", "begin", "");
    await this.#redis.expire(this.#answers, KEPT_S);
    await this.#add(Array.from(this.#open.keys()));
  }

  async #readAnswers(): Promise<number> {
    const found = await this.#redis.xread(
      "COUNT",
      MOST_ANSWERS_AT_ONCE,
      "STREAMS",
      this.#answers,
      this.#last,
    );
    const entries = found?.[0]?.[1] ?? [];
    for (const [id, [, name, , text]] of entries) {
      this.#last = id;
      if (text !== undefined) this.#take(name!, JSON.parse(text) as Answer);
    }
    if (entries.length > 0) await this.#redis.xdel(this.#answers, ...entries.map(([id]) => id));
    return entries.length;
  }

  #take(name: string, answer: Answer): void {
    const found = this.#first.compare(name, answer);
    if (found === "different") {
      const runs = answer.ok && answer.value[0] !== undefined ? runsFrom(answer.value[0]) : "runs";
      this.#fail(problemOf(`two workers returned different results for the ${runs} (${name})`));
    }
    this.#open.get(name)?.resolve(answer);
    this.#open.delete(name);
  }

  /**
   * Fails the sweep if BullMQ has marked one of its tasks as failed, because workers repeatedly died or could not start
   * it.
   */
  async #findLost(): Promise<void> {
    for (const job of await this.#queue.getFailed()) {
      const open = this.#open.get(job.id ?? "");
      const [first] = open?.task.jobs ?? [];
      if (first === undefined) continue;
      const reason = job.failedReason ?? "no reason given";
      this.#fail(problemOf(`the ${runsFrom(first)} failed on every worker: ${reason}`));
    }
  }

  #fail(error: Error): void {
    if (this.#isClosed) return;
    this.#problem ??= error;
    for (const { reject } of this.#open.values()) reject(error);
  }
}

function runsFrom({ set, seed }: Pick<SweepJob, "set" | "seed">): string {
  return `runs starting at ${[...set.map((pair) => pair.join("=")), `seed=${seed}`].join(" ")}`;
}

function problemOf(problem: string): OutsideError {
  return new OutsideError({ file: "--redis", line: 0, column: 0, problem });
}
