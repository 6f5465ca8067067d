import { constants } from "node:os";
import { setImmediate } from "node:timers/promises";
import { createContext, Script } from "node:vm";

/** The reason why a command stopped early. */
export type StopReason = "time" | "interrupted" | "disconnected" | "memory";

/** The user-facing name of the signal that stopped the command. */
let signalName = "Ctrl+C";

/** A human-readable description of each stop reason. */
export const STOP_REASON_TEXT: Readonly<Record<StopReason, string>> = {
  time: "--time-limit was reached",
  get interrupted() {
    return `by ${signalName}`;
  },
  disconnected: "the connection to Redis was not restored",
  memory: "out of memory; lower run.limits.memory or raise --max-old-space-size in NODE_OPTIONS",
};

/** Returns whether `error` is the error that Node raises when a worker thread reaches its heap limit. */
export function isOutOfMemory(error: unknown): boolean {
  return (error as NodeJS.ErrnoException | undefined)?.code === "ERR_WORKER_OUT_OF_MEMORY";
}

/** Termination signals that, unlike SIGINT, cannot abort synchronous work in Node. */
const ASYNC_SIGNALS = ["SIGTERM", "SIGHUP"] as const;
/** All termination signals that the CLI handles. */
const SIGNALS = ["SIGINT", ...ASYNC_SIGNALS] as const;

/**
 * How long a command may spend producing its partial result after a termination signal, in milliseconds.
 *
 * The goal is to exit within one second of the signal. If this period runs out, the command uses the rest of that
 * second to print a minimal result, such as only the totals.
 */
export const GRACE_MS = 400;

/** Thrown when a command is stopped while reading or validating its input, before it has any partial result. */
export class StoppedAtStartup extends Error {
  readonly ended: StopReason;

  constructor(ended: StopReason, reason = STOP_REASON_TEXT[ended]) {
    super(`Stopped during startup (${reason}); nothing was run or written.`);
    this.ended = ended;
  }
}

const CALL_WORK = new Script("work()");

/**
 * Lets Node deliver pending signals. It waits for two turns of the event loop, because only the second is guaranteed to
 * follow a poll phase.
 */
export async function pollSignals(): Promise<void> {
  await setImmediate();
  await setImmediate();
}

/**
 * Cancels a long computation on a wall-clock limit, Ctrl+C or another termination signal.
 *
 * - An instance is open until it is disposed.
 * - A signal cancels all open instances. Until they have all been disposed, any new instance is also canceled
 *   immediately.
 * - A second signal after the grace period (`GRACE_MS`) exits the process immediately.
 *
 * The CLI keeps one instance open for the life of the process, so no signal is lost between the phases of a command.
 *
 * The type parameter `Other` lists additional stop reasons.
 */
export class Cancellation<Other extends string = never> {
  static readonly #open = new Set<Cancellation<string>>();
  static #graceEndMs = Infinity;
  static #isHandled = false;
  /** Resolves on cancellation. */
  readonly whenCanceled: Promise<undefined>;
  /** Shared memory for worker threads, which cannot await `whenCanceled` during synchronous work. See `isStopped`. */
  readonly stopFlag = new Int32Array(new SharedArrayBuffer(4));
  #resolveCanceled: () => void = () => undefined;
  readonly #timer: NodeJS.Timeout | undefined;
  #why: "time" | "interrupted" | Other | undefined;

  /** @param afterMs - Wall-clock limit, measured from now. Default: none. */
  constructor(afterMs?: number) {
    this.whenCanceled = new Promise((resolve) => {
      this.#resolveCanceled = () => resolve(undefined);
    });
    this.#timer = afterMs === undefined ? undefined : setTimeout(() => this.end("time"), afterMs);
    for (const signal of SIGNALS) process.on(signal, this.#onSignal);
    Cancellation.#open.add(this);
    if (Cancellation.#graceEndMs < Infinity) Cancellation.#interrupt();
  }

  /**
   * Whether a termination signal, such as Ctrl+C, arrived after the command's last cancelable work had ended. The
   * signal then stopped nothing, and the output is complete.
   */
  static get isSignalLate(): boolean {
    return Cancellation.#graceEndMs < Infinity && !Cancellation.#isHandled;
  }

  /**
   * After a termination signal such as Ctrl+C, a command has `GRACE_MS` to produce a partial result. Returns whether
   * that time has run out. If so, the caller must abandon its work and report that it was interrupted.
   */
  static abandonIfOverdue(): boolean {
    const isOverdue = performance.now() > Cancellation.#graceEndMs;
    Cancellation.#isHandled ||= isOverdue;
    return isOverdue;
  }

  /** The stop reason, or undefined if the work has not been canceled. */
  get why(): "time" | "interrupted" | Other | undefined {
    return this.#why;
  }

  /** Cancels the work. Only the first reason is recorded. */
  end(why: "time" | "interrupted" | Other): void {
    this.#why ??= why;
    Atomics.store(this.stopFlag, 0, 1);
    this.#resolveCanceled();
  }

  /** Waits for `work`, or resolves to undefined on cancellation. */
  race<T>(work: Promise<T>): Promise<T | undefined> {
    return Promise.race([work, this.whenCanceled]);
  }

  /**
   * Runs synchronous work so that Ctrl+C (SIGINT) can abort it. An ordinary signal listener cannot do that, because
   * Node.js calls listeners only between tasks.
   *
   * - If no termination signal has arrived yet, SIGINT aborts `work`, and SIGTERM or SIGHUP kills the process
   *   immediately.
   * - If a signal has already arrived, `work` is aborted `GRACE_MS` after that signal. The listeners for SIGTERM and
   *   SIGHUP stay installed.
   *
   * `work` can be stopped at any statement, so it must follow these rules:
   *
   * - Write files only through an `AtomicFile`, so that a destination file is never half written.
   * - Do not rely on `finally` blocks, which an abort skips. To leave a partial result, build the value first and store
   *   it with a single assignment.
   *
   * Do not call this method in a loop. Node.js swaps its SIGINT handler whenever `work` starts or ends, and can
   * mishandle a signal that arrives at that moment. Use `withTaskThread` instead, or short steps with `pollSignals`
   * between them.
   *
   * @param deadlineMs - Value of `performance.now()` at which the work times out.
   * @returns The result of `work`, or undefined if it was aborted.
   */
  async runInterruptibly<T extends object>(work: () => T, deadlineMs = Infinity): Promise<T | undefined> {
    // Do slow setup, such as creating the context, before `pollSignals`. Node.js loses any signal that arrives between
    // `pollSignals` and the `runInContext` call below, so that gap must be short.
    const context = createContext({ work });
    await pollSignals();
    const remainingMs = Math.max(
      1,
      Math.ceil(Math.min(Cancellation.#graceEndMs, deadlineMs) - performance.now()),
    );
    const options = {
      breakOnSigint: true,
      displayErrors: false,
      ...(remainingMs < Infinity ? { timeout: remainingMs } : {}),
    };
    const suspended = Cancellation.#graceEndMs === Infinity ? [...Cancellation.#open] : [];
    for (const cancellation of suspended)
      for (const signal of ASYNC_SIGNALS) process.off(signal, cancellation.#onSignal);
    try {
      return CALL_WORK.runInContext(context, options) as T;
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      if (code !== "ERR_SCRIPT_EXECUTION_INTERRUPTED" && code !== "ERR_SCRIPT_EXECUTION_TIMEOUT") throw error;
      if (code === "ERR_SCRIPT_EXECUTION_TIMEOUT") this.end("time");
      else Cancellation.#interrupt();
      return undefined;
    } finally {
      for (const ending of suspended)
        for (const signal of ASYNC_SIGNALS) process.on(signal, ending.#onSignal);
    }
  }

  /**
   * Runs startup work like `runInterruptibly`, before the command has any result.
   *
   * @throws StoppedAtStartup if the command is canceled.
   */
  async startUp<T extends object>(work: () => T, deadlineMs?: number): Promise<T> {
    const result = this.#why === undefined ? await this.runInterruptibly(work, deadlineMs) : undefined;
    if (result !== undefined && this.#why === undefined) return result;
    throw new StoppedAtStartup(this.#why === "time" ? "time" : "interrupted");
  }

  /** Removes the timer and the signal listeners. Must be called exactly once. */
  dispose(): void {
    clearTimeout(this.#timer);
    for (const signal of SIGNALS) process.off(signal, this.#onSignal);
    Cancellation.#open.delete(this);
    if (Cancellation.#open.size > 0) return;
    Cancellation.#graceEndMs = Infinity;
    Cancellation.#isHandled = false;
    signalName = "Ctrl+C";
  }

  static #interrupt(): void {
    Cancellation.#graceEndMs = Math.min(Cancellation.#graceEndMs, performance.now() + GRACE_MS);
    Cancellation.#isHandled ||= Cancellation.#open.size > 1;
    for (const cancellation of Cancellation.#open) cancellation.end("interrupted");
  }

  // npx forwards the terminal's signal, so one Ctrl+C can arrive twice. A repeated signal therefore exits the process
  // only after the grace period.
  readonly #onSignal = (signal: NodeJS.Signals): void => {
    if (signal !== "SIGINT") signalName = signal;
    if (performance.now() > Cancellation.#graceEndMs) exitIncomplete(128 + constants.signals[signal]);
    Cancellation.#interrupt();
  };
}

/** Returns whether the `Cancellation` that owns `stopFlag` has been triggered. Safe to call from any thread. */
export function isStopped(stopFlag: Int32Array): boolean {
  return Atomics.load(stopFlag, 0) !== 0;
}

/** Warns that the output is incomplete and exits without flushing it. */
export function exitIncomplete(code: number): never {
  process.stderr.write(`Stopped ${STOP_REASON_TEXT.interrupted}: the output is incomplete.\n`);
  process.exit(code);
}

/**
 * Calls `work` with a `Cancellation` that listens for signals until the work is done. `afterMs` is the wall-clock
 * limit.
 */
export async function withCancellation<T>(
  work: (ending: Cancellation) => Promise<T>,
  afterMs?: number,
): Promise<T> {
  const cancellation = new Cancellation(afterMs);
  try {
    return await work(cancellation);
  } finally {
    cancellation.dispose();
  }
}

/** Runs startup work with a temporary `Cancellation`, for a command that has not created one yet. */
export function startUp<T extends object>(work: () => T, deadlineMs?: number): Promise<T> {
  return withCancellation((cancellation) => cancellation.startUp(work, deadlineMs));
}
