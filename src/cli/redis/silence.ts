import { tell } from "../output/print.ts";

/**
 * Time without a response from Redis before a warning is printed, in milliseconds. After `GONE_AFTER_MS`, the sweep
 * stops.
 */
export const TOLD_AFTER_MS = 3_000;
export const GONE_AFTER_MS = 60_000;
const LOOK_MS = 500;

/** Detects when Redis stops responding, whether its connection is closed or still open. */
export class Silence {
  /** Resolves when Redis has not recovered within the timeout. */
  readonly gone: Promise<undefined>;
  readonly #place: string;
  readonly #timer: NodeJS.Timeout;
  #heardMs = performance.now();
  #isTold = false;

  constructor(place: string) {
    this.#place = place;
    let give: () => void = () => undefined;
    this.gone = new Promise((resolve) => {
      give = () => resolve(undefined);
    });
    this.#timer = setInterval(() => this.#look(give), LOOK_MS);
  }

  get isTold(): boolean {
    return this.#isTold;
  }

  /** Records a response from Redis. */
  heard(): void {
    this.#heardMs = performance.now();
    if (this.#isTold) tell(`Redis at ${this.#place} is responding again; resuming the sweep`, true);
    this.#isTold = false;
  }

  forget(): void {
    clearInterval(this.#timer);
  }

  #look(give: () => void): void {
    const silentMs = performance.now() - this.#heardMs;
    if (silentMs > GONE_AFTER_MS) give();
    if (silentMs <= TOLD_AFTER_MS || this.#isTold) return;
    this.#isTold = true;
    const most = `${GONE_AFTER_MS / 1_000} s`;
    tell(
      `Redis at ${this.#place} is not responding. Completed runs are preserved. The sweep resumes when Redis recovers, or stops after ${most}.`,
      true,
    );
  }
}
