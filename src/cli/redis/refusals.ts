import type { Redis } from "ioredis";
import { ENGINE } from "../../scenario/index.ts";
import { tell } from "../output/print.ts";
import { countPresent } from "./presence.ts";

/** Sweeps of other versions of the engine, which a worker does not serve: another version may give other results. */
export class Refusals {
  readonly #redis: Redis;
  readonly #told = new Set([ENGINE]);

  constructor(redis: Redis) {
    this.#redis = redis;
  }

  /** Says so once of each version that is there. */
  async look(): Promise<void> {
    const sweeps = await countPresent(this.#redis, "sweep");
    for (const engine of sweeps.keys()) {
      if (!this.#told.has(engine)) tell(`rejected a sweep from ${engine}; this worker runs ${ENGINE}`, true);
      this.#told.add(engine);
    }
  }
}
