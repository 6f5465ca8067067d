import type { Redis } from "ioredis";
import { pluralize } from "../../base/index.ts";
import { ENGINE } from "../../scenario/index.ts";
import { tell } from "../output/print.ts";
import { countPresent } from "./presence.ts";

/** Tracks the workers available to a sweep. Warns if there are none, or if some have a different engine version. */
export class Staff {
  readonly #redis: Redis;
  readonly #place: string;
  #count = 0;
  /** The warning text at the previous poll. */
  #seen: string | undefined;
  #told = "";

  constructor(redis: Redis, place: string) {
    this.#redis = redis;
    this.#place = place;
  }

  /** The number of worker threads with this engine version at the last poll. */
  get count(): number {
    return this.#count;
  }

  async look(): Promise<void> {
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
            `no worker of ${ENGINE} is connected yet; start one with: npx lightcone worker --redis ${this.#place}`,
          ]),
    ].join("\n");
    // Warn only if two consecutive polls agree, because workers reconnect shortly after a Redis outage.
    if ((this.#seen ?? text) === text && text !== this.#told) {
      if (text !== "") tell(text, true);
      this.#told = text;
    }
    this.#seen = text;
  }
}
