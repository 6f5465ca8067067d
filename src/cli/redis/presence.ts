import type { Redis } from "ioredis";
import { ENGINE } from "../../scenario/index.ts";
import { printLine } from "../output/print.ts";

/**
 * The kind of process that owns a Redis connection. `sweep` is used for every kind of experiment. Other engine versions
 * look for these names to report a version mismatch.
 */
type Role = "sweep" | "worker";

/**
 * Returns the Redis connection name by which an experiment or a worker announces itself. Unlike a key stored in Redis, the name
 * disappears when the client disconnects. `count` is the number of worker threads.
 */
export function presenceName(role: Role, count = 1): string {
  return `${ENGINE}:${role}:${count}`;
}

/** Counts the connected experiments or worker threads, by engine version. */
export async function countPresent(redis: Redis, role: Role): Promise<ReadonlyMap<string, number>> {
  const clients = (await redis.client("LIST")) as string;
  const counts = new Map<string, number>();
  for (const [, engine, found, count] of clients.matchAll(/ name=(lightcone\/[^ :]+):(\w+):(\d+) /g))
    if (found === role) counts.set(engine!, (counts.get(engine!) ?? 0) + Number(count));
  return counts;
}

/** Detects experiments from other engine versions. A worker does not serve them, because its results could differ. */
export class VersionMismatchMonitor {
  readonly #redis: Redis;
  readonly #reported = new Set([ENGINE]);

  constructor(redis: Redis) {
    this.#redis = redis;
  }

  /** Prints one message for each other engine version that is connected. */
  async poll(): Promise<void> {
    const experiments = await countPresent(this.#redis, "sweep");
    for (const engine of experiments.keys()) {
      if (!this.#reported.has(engine))
        printLine(`rejected an experiment from ${engine}; this worker runs ${ENGINE}`, true);
      this.#reported.add(engine);
    }
  }
}
