import type { Replacement } from "./policy.ts";
import { accessKey } from "./replacement.ts";
import type { CacheKey } from "./slots.ts";

/** The timing and randomness of a trace replay. */
export interface Arrivals {
  /** Requests per microsecond, evenly spaced. */
  readonly rate: number;
  /** Returns a random number in [0, 1), for randomized policies. */
  readonly random: () => number;
}

/** Replays a sequence of keys and returns the number of hits. */
export function countHits<K extends CacheKey>(
  cache: Replacement<K>,
  keys: ArrayLike<K>,
  { rate, random }: Arrivals,
): number {
  let hits = 0;
  let request = 0;
  const ctx = { random, monotonicTime: () => Math.floor(request / rate) };
  for (; request < keys.length; request++) if (accessKey(cache, keys[request]!, ctx)) hits++;
  return hits;
}
