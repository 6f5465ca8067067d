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

/** Between two looks for answers, ms. */
const LOOK_MS = 100;
/** Looks for answers between two at the workers. */
const LOOKS_AT_ANSWERS = 10;
const MOST_ANSWERS_AT_ONCE = 50;
/** Redis forgets a sweep whose process is gone for so long, s. */
const KEPT_S = 60;

interface OpenTask {
  readonly task: SweepTask;
  readonly resolve: (answer: Answer) => void;
  readonly reject: (error: Error) => void;
}

/** The `lightcone worker` processes of all machines that a Redis joins. */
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
 * Tasks go into the queue of BullMQ that all workers of this engine serve; their answers come in a stream that the sweep has for itself.
 * A task may be answered more than once: when its worker was taken for dead, or Redis had forgotten it. All answers must be equal.
 */
class Pool implements Executor {
  readonly #redis: Redis;
  readonly #queue: Queue;
  readonly #staff: Staff;
  readonly #silence: Silence;
  /** The stream of answers. Tasks are called by it and a number. */
  readonly #answers = `sweep-${randomUUID()}`;
  readonly #open = new Map<string, OpenTask>();
  readonly #first = new FirstAnswers();
  #tasks = 0;
  /** The last answer that was read. */
  #last = "0";
  /** False when Redis may have forgotten tasks. */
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
      // One that is being computed stays until it is done, and then removes itself.
      ...names.map((name) => this.#queue.remove(name).catch(() => 0)),
    ]);
    await Promise.race([tidy.catch(() => undefined), setTimeout(GRACE_MS, undefined, { ref: false })]);
    this.#redis.disconnect();
    // It may have come up when no task was open.
    if (this.#problem !== undefined) throw this.#problem;
  }

  /** A task that is in the queue already is not added again. */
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

  /** At the beginning, and whenever Redis may have lost what it was told. */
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

  /** Tasks that BullMQ has given up: their workers died again and again, or could not begin. */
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
