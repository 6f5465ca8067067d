import { evict, isFull, type Policy, type Replacement, type Surroundings } from "./policy.ts";
import { findSlot, keyAt, NONE, takeSlot, type CacheKey } from "./slots.ts";

/** Eviction candidates, best last. Some keys may no longer be in the cache. */
interface Pool {
  readonly keys: CacheKey[];
  readonly scores: number[];
}

/** The encoding and scoring of per-slot metadata. */
interface Rules {
  /** Returns the metadata of a new key. */
  first(around: Surroundings): number;
  /** Returns the metadata after a hit. */
  next(note: number, around: Surroundings): number;
  /** Returns the eviction score. Higher scores are evicted first. */
  score(note: number, around: Surroundings): number;
}

const SAMPLES = 5;
const POOL_SIZE = 16;
const SECOND_US = 1_000_000;
const MINUTE_US = 60 * SECOND_US;

/**
 * Redis 7.0 with `allkeys-lru` (src/evict.c). Evicts the least recently used of five sampled keys and the best
 * candidates from earlier samples. Its clock has a resolution of one second, so keys accessed in the same second tie.
 */
export const redis = createSampled({
  first: secondsOf,
  next: (_, around) => secondsOf(around),
  score: (note, around) => secondsOf(around) - note,
});

const MOST_COUNTED = 255;
const FIRST_COUNT = 5;
const LOG_FACTOR = 10;

/**
 * Redis 7.0 with `allkeys-lfu`. Each key has an 8-bit logarithmic counter: the higher it is, the less likely a hit
 * increments it. It decays by one per minute. The metadata packs the minute and the counter.
 */
export const redisLfu = createSampled({
  first: (around) => noteOf(minutesOf(around), FIRST_COUNT),
  next(note, around) {
    const counter = decayed(note, around);
    const isCounted = around.random() * (Math.max(0, counter - FIRST_COUNT) * LOG_FACTOR + 1) < 1;
    return noteOf(minutesOf(around), isCounted ? Math.min(MOST_COUNTED, counter + 1) : counter);
  },
  score: (note, around) => MOST_COUNTED - decayed(note, around),
});

function createSampled(rules: Rules): Policy<Pool> {
  const policy: Policy<Pool> = {
    create: () => ({ keys: [], scores: [] }),
    request(cache, key, around) {
      const { slots } = cache;
      const slot = findSlot(slots, key);
      if (slot !== NONE) {
        slots.notes[slot] = rules.next(slots.notes[slot]!, around);
        return true;
      }
      if (isFull(cache)) evict(policy, cache, victim(cache, rules, around));
      slots.notes[takeSlot(slots, key)] = rules.first(around);
      return false;
    },
    remove() {},
  };
  return policy;
}

function victim(cache: Replacement<CacheKey, Pool>, rules: Rules, around: Surroundings): number {
  const { own, slots, entries } = cache;
  for (;;) {
    for (let sample = 0; sample < SAMPLES; sample++) {
      // A full cache has a key in every slot.
      const slot = Math.floor(around.random() * entries);
      offer(own, keyAt(slots, slot), rules.score(slots.notes[slot]!, around));
    }
    while (own.keys.length > 0) {
      own.scores.pop();
      const slot = findSlot(slots, own.keys.pop()!);
      if (slot !== NONE) return slot;
    }
  }
}

/** Adds a candidate to the pool. If the pool is full, the candidate replaces the worst one only if it is better. */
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

function secondsOf(around: Surroundings): number {
  return Math.floor(around.monotonicTime() / SECOND_US);
}

function minutesOf(around: Surroundings): number {
  return Math.floor(around.monotonicTime() / MINUTE_US);
}

function noteOf(minutes: number, counter: number): number {
  return (minutes << 8) | counter;
}

function decayed(note: number, around: Surroundings): number {
  return Math.max(0, (note & MOST_COUNTED) - (minutesOf(around) - (note >> 8)));
}
