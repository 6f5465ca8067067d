import { constants } from "node:os";
import { setImmediate } from "node:timers/promises";
import { createContext, Script } from "node:vm";

/** Why an experiment ended before its time. */
export type Ended = "time" | "interrupted" | "disconnected" | "memory";

/** The signal that stops the command, as its user knows it. */
let signalName = "Ctrl+C";

/** Why, for people. */
export const ENDED_TEXT: Readonly<Record<Ended, string>> = {
  time: "--time-limit was reached",
  get interrupted() {
    return `by ${signalName}`;
  },
  disconnected: "the connection to Redis was not restored",
  memory: "out of memory; lower run.limits.memory or raise --max-old-space-size in NODE_OPTIONS",
};

/** True for the error with which Node terminates a worker thread that has reached its heap limit. */
export function isOutOfMemory(error: unknown): boolean {
  return (error as NodeJS.ErrnoException | undefined)?.code === "ERR_WORKER_OUT_OF_MEMORY";
}

/** Termination signals that, unlike SIGINT, cannot abort synchronous work in Node. */
const ASYNC_SIGNALS = ["SIGTERM", "SIGHUP"] as const;
/** Signals that ask the process to stop. */
const SIGNALS = ["SIGINT", ...ASYNC_SIGNALS] as const;

/** Time after a signal that a command may spend on its partial result, ms. It leaves time for a smaller fallback within the second. */
export const GRACE_MS = 400;

/** Thrown when a command is stopped while it still reads and validates its input, so that it has no partial result. */
export class StoppedAtStartup extends Error {
  readonly ended: Ended;

  constructor(ended: Ended, reason = ENDED_TEXT[ended]) {
    super(`Stopped during startup (${reason}); nothing was run or written.`);
    this.ended = ended;
  }
}

const CALL_WORK = new Script("work()");

/** Lets Node deliver pending signals. Only the second turn of the event loop is sure to follow a poll. */
export async function pollSignals(): Promise<void> {
  await setImmediate();
  await setImmediate();
}

/**
 * Tracks when a long computation has to stop: at a wall time limit, or at Ctrl+C or another termination signal.
 * A signal applies to all open instances, and to those created while one of them is still open. The CLI keeps one open for the
 * life of the process, so no signal is lost between the phases of a command.
 * Another signal after the grace period exits immediately. `Other` lists additional reasons.
 */
export class Ending<Other extends string = never> {
  static readonly #open = new Set<Ending<string>>();
  static #graceEndMs = Infinity;
  static #isHandled = false;
  /** Resolves when the work has to stop. */
  readonly reached: Promise<undefined>;
  /** Shared memory for worker threads, which cannot await `reached` during synchronous work. See `isStopped`. */
  readonly stopFlag = new Int32Array(new SharedArrayBuffer(4));
  #reach: () => void = () => undefined;
  readonly #timer: NodeJS.Timeout | undefined;
  #why: "time" | "interrupted" | Other | undefined;

  /** @param afterMs - Wall time limit from now. Default: none. */
  constructor(afterMs?: number) {
    this.reached = new Promise((resolve) => {
      this.#reach = () => resolve(undefined);
    });
    this.#timer = afterMs === undefined ? undefined : setTimeout(() => this.end("time"), afterMs);
    for (const signal of SIGNALS) process.on(signal, this.#onSignal);
    Ending.#open.add(this);
    if (Ending.#graceEndMs < Infinity) Ending.#interrupt();
  }

  /** True if a signal has arrived, but only the outermost instance has been open since, so no work was cut short. */
  static get isSignalLate(): boolean {
    return Ending.#graceEndMs < Infinity && !Ending.#isHandled;
  }

  /** Returns true if the grace period after a signal is over. The caller must then drop its work and say so. */
  static abandonIfOverdue(): boolean {
    const isOverdue = performance.now() > Ending.#graceEndMs;
    Ending.#isHandled ||= isOverdue;
    return isOverdue;
  }

  /** Undefined while nothing has ended it. */
  get why(): "time" | "interrupted" | Other | undefined {
    return this.#why;
  }

  /** The first reason counts. */
  end(why: "time" | "interrupted" | Other): void {
    this.#why ??= why;
    Atomics.store(this.stopFlag, 0, 1);
    this.#reach();
  }

  /** Waits for `work`. Resolves to undefined as soon as the command has to stop. */
  race<T>(work: Promise<T>): Promise<T | undefined> {
    return Promise.race([work, this.reached]);
  }

  /**
   * Runs synchronous work that SIGINT can abort; Node calls signal listeners only between tasks. SIGTERM and SIGHUP take their
   * default action meanwhile and terminate the process, so the work must not write to a file except through a `Target`.
   * After an earlier signal, the work gets what is left of the grace period, and the listeners stay in place.
   *
   * Aborted work stops at an arbitrary statement and runs no `finally` block, so it must publish partial results by assigning
   * complete values.
   *
   * Node replaces its SIGINT handler on entry and on exit, and can mishandle a signal that arrives at that instant. Do not call
   * this in a loop: use `withTaskThread`, or short steps with `pollSignals` between them.
   *
   * @param deadlineMs - Value of `performance.now()` at which the work is aborted for lack of time.
   * @returns The result of `work`, or undefined if it was aborted.
   */
  async attempt<T extends object>(work: () => T, deadlineMs = Infinity): Promise<T | undefined> {
    // Node drops an undelivered signal when the script starts, so nothing slow may come between the poll and the script.
    const context = createContext({ work });
    await pollSignals();
    const leftMs = Math.max(1, Math.ceil(Math.min(Ending.#graceEndMs, deadlineMs) - performance.now()));
    const options = {
      breakOnSigint: true,
      displayErrors: false,
      ...(leftMs < Infinity ? { timeout: leftMs } : {}),
    };
    const suspended = Ending.#graceEndMs === Infinity ? [...Ending.#open] : [];
    for (const ending of suspended) for (const signal of ASYNC_SIGNALS) process.off(signal, ending.#onSignal);
    try {
      return CALL_WORK.runInContext(context, options) as T;
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      if (code !== "ERR_SCRIPT_EXECUTION_INTERRUPTED" && code !== "ERR_SCRIPT_EXECUTION_TIMEOUT") throw error;
      if (code === "ERR_SCRIPT_EXECUTION_TIMEOUT") this.end("time");
      else Ending.#interrupt();
      return undefined;
    } finally {
      for (const ending of suspended)
        for (const signal of ASYNC_SIGNALS) process.on(signal, ending.#onSignal);
    }
  }

  /** Like `attempt`, for work that precedes any result. @throws StoppedAtStartup if the command has to stop. */
  async startUp<T extends object>(work: () => T, deadlineMs?: number): Promise<T> {
    const result = this.#why === undefined ? await this.attempt(work, deadlineMs) : undefined;
    if (result !== undefined && this.#why === undefined) return result;
    throw new StoppedAtStartup(this.#why === "time" ? "time" : "interrupted");
  }

  /** Stops listening. Call it exactly once. */
  forget(): void {
    clearTimeout(this.#timer);
    for (const signal of SIGNALS) process.off(signal, this.#onSignal);
    Ending.#open.delete(this);
    if (Ending.#open.size > 0) return;
    Ending.#graceEndMs = Infinity;
    Ending.#isHandled = false;
    signalName = "Ctrl+C";
  }

  static #interrupt(): void {
    Ending.#graceEndMs = Math.min(Ending.#graceEndMs, performance.now() + GRACE_MS);
    Ending.#isHandled ||= Ending.#open.size > 1;
    for (const ending of Ending.#open) ending.end("interrupted");
  }

  // npx forwards the terminal's signal, so one Ctrl+C can arrive twice.
  readonly #onSignal = (signal: NodeJS.Signals): void => {
    if (signal !== "SIGINT") signalName = signal;
    if (performance.now() > Ending.#graceEndMs) exitIncomplete(128 + constants.signals[signal]);
    Ending.#interrupt();
  };
}

/** Returns true if the `Ending` that owns `stopFlag` has been reached. Works in any thread. */
export function isStopped(stopFlag: Int32Array): boolean {
  return Atomics.load(stopFlag, 0) !== 0;
}

/** Exits without waiting for pending output, and says so. */
export function exitIncomplete(code: number): never {
  process.stderr.write(`Stopped ${ENDED_TEXT.interrupted}: the output is incomplete.\n`);
  process.exit(code);
}

/** Calls `work` with an `Ending` that listens for signals until the work is done. `afterMs` is its wall time limit. */
export async function withEnding<T>(work: (ending: Ending) => Promise<T>, afterMs?: number): Promise<T> {
  const ending = new Ending(afterMs);
  try {
    return await work(ending);
  } finally {
    ending.forget();
  }
}

/** Runs `Ending.startUp` with a temporary `Ending`, for a command that has not created one yet. */
export function startUp<T extends object>(work: () => T, deadlineMs?: number): Promise<T> {
  return withEnding((ending) => ending.startUp(work, deadlineMs));
}
