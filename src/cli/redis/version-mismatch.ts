import type { Redis } from "ioredis";
import { ENGINE } from "../../scenario/index.ts";
import { printLine } from "../output/print.ts";
import { countPresent } from "./presence.ts";

/** Detects sweeps from other engine versions. A worker does not serve them, because its results could differ. */
export class VersionMismatchMonitor {
  readonly #redis: Redis;
  readonly #reported = new Set([ENGINE]);

  constructor(redis: Redis) {
    this.#redis = redis;
  }

  /** Prints one message for each other engine version that is connected. */
  async poll(): Promise<void> {
    const sweeps = await countPresent(this.#redis, "sweep");
    for (const engine of sweeps.keys()) {
      if (!this.#reported.has(engine))
        printLine(`rejected a sweep from ${engine}; this worker runs ${ENGINE}`, true);
      this.#reported.add(engine);
    }
  }
}
