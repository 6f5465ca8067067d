import { evict, isFull, type EvictionPolicy, type Replacement, type EvictionContext } from "./policy.ts";
import { findSlot, keyAt, NONE, allocateSlot, type CacheKey } from "./slots.ts";

/**
 * Redis's pool of eviction candidates, sorted so that the last key is evicted next. Some keys may no longer be in the
 * cache.
 */
interface Pool {
  readonly keys: CacheKey[];
  readonly scores: number[];
}

/**
 * How an eviction policy tracks the use of a key, and scores the key for eviction. Each cached key has one integer of
 * metadata: its last access time for LRU, or a time and a hit counter for LFU.
 */
interface Rules {
  /** Returns the metadata of a new key. */
  onInsert(around: EvictionContext): number;
  /** Returns the updated metadata of a key after a cache hit on that key. */
  onHit(note: number, around: EvictionContext): number;
  /** Returns the eviction score. Higher scores are evicted first. */
  score(note: number, around: EvictionContext): number;
}

const SAMPLES = 5;
const POOL_SIZE = 16;
const SECOND_US = 1_000_000;
const MINUTE_US = 60 * SECOND_US;

/**
 * Redis 7.0 with `allkeys-lru` (src/evict.c). Each eviction samples five keys, adds them to a pool of candidates from
 * earlier samples, and evicts the least recently used key in the pool. The clock has a resolution of one second, so
 * keys accessed in the same second tie.
 */
export const redis = createSampled({
  onInsert: secondsOf,
  onHit: (_, ctx) => secondsOf(ctx),
  score: (metadata, ctx) => secondsOf(ctx) - metadata,
});

const MAX_COUNTER = 255;
const INITIAL_COUNTER = 5;
const LOG_FACTOR = 10;

/**
 * Redis 7.0 with `allkeys-lfu`. Each key has an 8-bit logarithmic counter: the higher it is, the less likely a hit
 * increments it. It decays by one per minute. The metadata packs the minute and the counter.
 */
export const redisLfu = createSampled({
  onInsert: (ctx) => packMetadata(minutesOf(ctx), INITIAL_COUNTER),
  onHit(metadata, ctx) {
    const counter = decayedCounter(metadata, ctx);
    const isCounted = ctx.random() * (Math.max(0, counter - INITIAL_COUNTER) * LOG_FACTOR + 1) < 1;
    return packMetadata(minutesOf(ctx), isCounted ? Math.min(MAX_COUNTER, counter + 1) : counter);
  },
  score: (metadata, ctx) => MAX_COUNTER - decayedCounter(metadata, ctx),
});

function createSampled(rules: Rules): EvictionPolicy<Pool> {
  const policy: EvictionPolicy<Pool> = {
    create: () => ({ keys: [], scores: [] }),
    request(cache, key, ctx) {
      const { slots } = cache;
      const slot = findSlot(slots, key);
      if (slot !== NONE) {
        slots.meta[slot] = rules.onHit(slots.meta[slot]!, ctx);
        return true;
      }
      if (isFull(cache)) evict(policy, cache, victim(cache, rules, ctx));
      slots.meta[allocateSlot(slots, key)] = rules.onInsert(ctx);
      return false;
    },
    remove() {},
  };
  return policy;
}

function victim(cache: Replacement<CacheKey, Pool>, rules: Rules, ctx: EvictionContext): number {
  const { policyState, slots, capacity } = cache;
  for (;;) {
    for (let sample = 0; sample < SAMPLES; sample++) {
      // A full cache has a key in every slot.
      const slot = Math.floor(ctx.random() * capacity);
      offer(policyState, keyAt(slots, slot), rules.score(slots.meta[slot]!, ctx));
    }
    while (policyState.keys.length > 0) {
      policyState.scores.pop();
      const slot = findSlot(slots, policyState.keys.pop()!);
      if (slot !== NONE) return slot;
    }
  }
}

/**
 * Adds an eviction candidate to the pool. If the pool is full, the candidate replaces the one with the lowest score,
 * but only if its own score is higher.
 */
function offer({ keys, scores }: Pool, key: CacheKey, score: number): void {
  let at = 0;
  while (at < scores.length && scores[at]! < score) at++;
  if (scores.length === POOL_SIZE) {
    if (at === 0) return;
    keys.shift();
    scores.shift();
    at--;
  }
  keys.splice(at, 0, key);
  scores.splice(at, 0, score);
}

function secondsOf(ctx: EvictionContext): number {
  return Math.floor(ctx.monotonicTime() / SECOND_US);
}

function minutesOf(ctx: EvictionContext): number {
  return Math.floor(ctx.monotonicTime() / MINUTE_US);
}

function packMetadata(minutes: number, counter: number): number {
  return (minutes << 8) | counter;
}

function decayedCounter(metadata: number, ctx: EvictionContext): number {
  return Math.max(0, (metadata & MAX_COUNTER) - (minutesOf(ctx) - (metadata >> 8)));
}
