import type { Replacement } from "./policy.ts";
import { requestKey } from "./replacement.ts";
import type { CacheKey } from "./slots.ts";

/** How the requests of a trace come. */
export interface Arrivals {
  /** Requests per µs, at equal distances. */
  readonly rate: number;
  /** Draws from [0, 1), for policies that choose at random. */
  readonly random: () => number;
}

/** How many of the requests a cache answers. */
export function countHits<K extends CacheKey>(
  cache: Replacement<K>,
  keys: ArrayLike<K>,
  { rate, random }: Arrivals,
): number {
  let hits = 0;
  let request = 0;
  const around = { random, monotonicTime: () => Math.floor(request / rate) };
  for (; request < keys.length; request++) if (requestKey(cache, keys[request]!, around)) hits++;
  return hits;
}
