import { lfu, perfectLfu } from "./lfu.ts";
import { memcached, memcachedFlat } from "./memcached.ts";
import { evict, isFull, type EvictionPolicy } from "./policy.ts";
import { clock, fifo, lru, sieve } from "./queue-policies.ts";
import { redis, redisLfu } from "./redis.ts";
import { s3Fifo } from "./s3-fifo.ts";
import { allocateSlot, findSlot, NONE } from "./slots.ts";

/** Evicts a key chosen uniformly at random. */
const random: EvictionPolicy<null> = {
  create: () => null,
  request(cache, key, ctx) {
    if (findSlot(cache.slots, key) !== NONE) return true;
    // A full cache has a key in every slot.
    if (isFull(cache)) evict(random, cache, Math.floor(ctx.random() * cache.capacity));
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

export const policies: Readonly<Record<PolicyName, EvictionPolicy<unknown>>> = {
  lru,
  fifo,
  clock,
  sieve,
  "s3-fifo": s3Fifo,
  lfu,
  "perfect-lfu": perfectLfu,
  random,
  redis,
  "redis-lfu": redisLfu,
  memcached,
  "memcached-no-modern": memcachedFlat,
};
