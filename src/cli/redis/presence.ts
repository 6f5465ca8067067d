import type { Redis } from "ioredis";
import { ENGINE } from "../../scenario/index.ts";

type Role = "sweep" | "worker";

/**
 * Returns the Redis connection name by which a sweep or worker announces itself. Unlike a key stored in Redis, the name
 * disappears when the client disconnects. `count` is the number of worker threads.
 */
export function presenceName(role: Role, count = 1): string {
  return `${ENGINE}:${role}:${count}`;
}

/** Counts the connected sweeps or worker threads, by engine version. */
export async function countPresent(redis: Redis, role: Role): Promise<ReadonlyMap<string, number>> {
  const clients = (await redis.client("LIST")) as string;
  const counts = new Map<string, number>();
  for (const [, engine, found, count] of clients.matchAll(/ name=(lightcone\/[^ :]+):(\w+):(\d+) /g))
    if (found === role) counts.set(engine!, (counts.get(engine!) ?? 0) + Number(count));
  return counts;
}
