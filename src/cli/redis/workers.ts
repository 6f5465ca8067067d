import type { Redis } from "ioredis";
import { pluralize } from "../../base/index.ts";
import { ENGINE } from "../../scenario/index.ts";
import { printLine } from "../output/print.ts";
import { countPresent } from "./presence.ts";

/** Tracks the workers available to a sweep. Warns if there are none, or if some have a different engine version. */
export class WorkerMonitor {
  readonly #redis: Redis;
  readonly #displayUrl: string;
  #count = 0;
  /** The warning text at the previous poll. */
  #seen: string | undefined;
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
          `${pluralize(count, "worker")} of ${engine} cannot be used: this sweep requires ${ENGINE}`,
      ),
      ...(this.#count > 0
        ? []
        : [
            `no worker of ${ENGINE} is connected yet; start one with: npx lightcone worker --redis ${this.#displayUrl}`,
          ]),
    ].join("\n");
    // Warn only if two consecutive polls agree, because workers reconnect shortly after a Redis outage.
    if ((this.#seen ?? text) === text && text !== this.#lastWarning) {
      if (text !== "") printLine(text, true);
      this.#lastWarning = text;
    }
    this.#seen = text;
  }
}
