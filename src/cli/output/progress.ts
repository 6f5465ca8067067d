import { toPercent } from "../../base/index.ts";
import { thousands } from "./print.ts";

/** Time between two updates, ms. */
const UPDATE_MS = 200;

/** The progress of a long piece of work, as one line on stderr that is rewritten. Silent for the first second, and without a terminal. */
export class Progress {
  readonly #startMs = performance.now();
  #lastMs = this.#startMs;
  #shown = false;

  /** `done` of `all`, both ≥ 0, and what is counted. */
  update(done: number, all: number, what: string, count: number): void {
    const nowMs = performance.now();
    if (!this.#isDue(nowMs)) return;
    const percent = all > 0 ? Math.min(100, toPercent(done / all, 0, Math.floor)) : 0;
    const leftS = done > 0 ? Math.ceil(((nowMs - this.#startMs) * (all / done - 1)) / 1_000) : 0;
    this.#show(`${String(percent).padStart(3)}%  ${thousands(count)} ${what}  about ${leftS} s left`);
  }

  /** Work whose end nobody knows: what it is, and the longest time that it may take, s. */
  wait(what: string, mostS: number): void {
    const nowMs = performance.now();
    if (!this.#isDue(nowMs)) return;
    this.#show(`${what}  ${Math.floor((nowMs - this.#startMs) / 1_000)} s of at most ${Math.ceil(mostS)} s`);
  }

  /** Work of which only the present state is known. */
  say(text: string): void {
    if (this.#isDue(performance.now())) this.#show(text);
  }

  #isDue(nowMs: number): boolean {
    if (!process.stderr.isTTY || nowMs - this.#startMs < 1_000 || nowMs - this.#lastMs < UPDATE_MS)
      return false;
    this.#lastMs = nowMs;
    return true;
  }

  #show(text: string): void {
    this.#shown = true;
    process.stderr.write(`\r\x1b[K${text}`);
  }

  end(): void {
    if (this.#shown) process.stderr.write("\r\x1b[K");
  }
}

/** The fields of a `Cluster` that say how far its run is. */
export interface RunPosition {
  readonly nowUs: number;
  readonly events: number;
  readonly spec: { readonly untilUs: number };
}

/**
 * The progress of one run, by virtual time. While virtual time stands still, by the budget of events: an estimate by virtual
 * time would then grow for ever.
 */
export class RunProgress {
  readonly #progress = new Progress();
  readonly #mostEvents: number;
  #lastUs = -1;

  constructor(maxEvents: number) {
    this.#mostEvents = maxEvents;
  }

  update({ nowUs, events, spec }: RunPosition): void {
    const standsStill = nowUs === this.#lastUs;
    this.#lastUs = nowUs;
    if (standsStill) this.#progress.update(events, this.#mostEvents, "events", events);
    else this.#progress.update(nowUs, spec.untilUs, "events", events);
  }

  end(): void {
    this.#progress.end();
  }
}
