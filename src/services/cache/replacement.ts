import { evict, isFull, type EvictionContext, type EvictionPolicy, type Replacement } from "./policy.ts";
import { allocateSlot, createSlots, findSlot, NONE, releaseSlot, type CacheKey } from "./slots.ts";
import { lfu, perfectLfu } from "./lfu.ts";
import { memcached, memcachedFlat } from "./memcached.ts";
import { clock, fifo, lru, s3Fifo, sieve } from "./queue-policies.ts";
import { redis, redisLfu } from "./redis.ts";

/** Evicts a key chosen uniformly at random. */
const randomEviction: EvictionPolicy<null> = {
  create: () => null,
  request(cache, key, ctx) {
    if (findSlot(cache.slots, key) !== NONE) return true;
    // The cache is full, so every slot holds a key and any random slot number is a valid victim.
    if (isFull(cache)) evict(randomEviction, cache, Math.floor(ctx.random() * cache.capacity));
    allocateSlot(cache.slots, key);
    return false;
  },
  remove() {},
};

/** Eviction policies, including models of Redis and Memcached. */
export const POLICY_NAMES = [
  "lru",
  "fifo",
  "clock",
  "sieve",
  "s3-fifo",
  "lfu",
  "perfect-lfu",
  "random",
  "redis",
  "redis-lfu",
  "memcached",
  "memcached-no-modern",
] as const;
export type PolicyName = (typeof POLICY_NAMES)[number];

const policies: Readonly<Record<PolicyName, EvictionPolicy<unknown>>> = {
  lru,
  fifo,
  clock,
  sieve,
  "s3-fifo": s3Fifo,
  lfu,
  "perfect-lfu": perfectLfu,
  random: randomEviction,
  redis,
  "redis-lfu": redisLfu,
  memcached,
  "memcached-no-modern": memcachedFlat,
};

/** Creates an empty cache with a capacity of at least one key. Memory is allocated as keys are added. */
export function createReplacement<K extends CacheKey>(policy: PolicyName, capacity: number): Replacement<K> {
  return {
    policy,
    capacity,
    slots: createSlots(capacity),
    policyState: policies[policy].create(capacity),
    evicted: undefined,
  };
}

/**
 * Accesses a key and returns whether it was a hit. On a miss, inserts the key and sets `cache.evicted` to the evicted
 * key, if any.
 */
export function accessKey<K extends CacheKey>(cache: Replacement<K>, key: K, ctx: EvictionContext): boolean {
  cache.evicted = undefined;
  return policyOf(cache).request(cache, key, ctx);
}

/** Removes a key, as for an invalidation. Returns whether it was present. */
export function invalidateKey<K extends CacheKey>(cache: Replacement<K>, key: K): boolean {
  const slot = findSlot(cache.slots, key);
  if (slot === NONE) return false;
  policyOf(cache).remove(cache, slot);
  releaseSlot(cache.slots, slot);
  return true;
}

function policyOf({ policy }: Replacement): EvictionPolicy<unknown> {
  return policies[policy as PolicyName];
}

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
