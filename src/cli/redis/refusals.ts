import type { Redis } from "ioredis";
import { ENGINE } from "../../scenario/index.ts";
import { tell } from "../output/print.ts";
import { countPresent } from "./presence.ts";

/** Detects sweeps from other engine versions. A worker does not serve them, because its results could differ. */
export class Refusals {
  readonly #redis: Redis;
  readonly #told = new Set([ENGINE]);

  constructor(redis: Redis) {
    this.#redis = redis;
  }

  /** Prints one message for each other engine version that is connected. */
  async look(): Promise<void> {
    const sweeps = await countPresent(this.#redis, "sweep");
    for (const engine of sweeps.keys()) {
      if (!this.#told.has(engine)) tell(`rejected a sweep from ${engine}; this worker runs ${ENGINE}`, true);
      this.#told.add(engine);
    }
  }
}
