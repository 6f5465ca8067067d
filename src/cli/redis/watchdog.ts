import { printLine } from "../output/print.ts";

/**
 * Time without a response from Redis before a warning is printed, in milliseconds. After `REDIS_TIMEOUT_MS`, the experiment
 * stops.
 */
export const REDIS_WARNING_DELAY_MS = 3_000;
export const REDIS_TIMEOUT_MS = 60_000;
const POLL_INTERVAL_MS = 500;

/** Detects when Redis stops responding, whether its connection is closed or still open. */
export class RedisWatchdog {
  /** Resolves when Redis has not recovered within the timeout. */
  readonly disconnected: Promise<undefined>;
  readonly #displayUrl: string;
  readonly #timer: NodeJS.Timeout;
  #lastResponseMs = performance.now();
  #hasWarned = false;

  constructor(displayUrl: string) {
    this.#displayUrl = displayUrl;
    let onTimeout: () => void = () => undefined;
    this.disconnected = new Promise((resolve) => {
      onTimeout = () => resolve(undefined);
    });
    this.#timer = setInterval(() => this.#poll(onTimeout), POLL_INTERVAL_MS);
  }

  get hasWarned(): boolean {
    return this.#hasWarned;
  }

  /** Records a response from Redis. */
  recordResponse(): void {
    this.#lastResponseMs = performance.now();
    if (this.#hasWarned)
      printLine(`Redis at ${this.#displayUrl} is responding again; resuming the experiment`, true);
    this.#hasWarned = false;
  }

  dispose(): void {
    clearInterval(this.#timer);
  }

  #poll(onTimeout: () => void): void {
    const silentMs = performance.now() - this.#lastResponseMs;
    if (silentMs > REDIS_TIMEOUT_MS) onTimeout();
    if (silentMs <= REDIS_WARNING_DELAY_MS || this.#hasWarned) return;
    this.#hasWarned = true;
    const timeout = `${REDIS_TIMEOUT_MS / 1_000} s`;
    printLine(
      `Redis at ${this.#displayUrl} is not responding. Completed runs are preserved. The experiment resumes when Redis recovers, or stops after ${timeout}.`,
      true,
    );
  }
}
