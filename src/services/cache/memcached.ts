import { evict, isFull, type EvictionPolicy, type Replacement, type EvictionContext } from "./policy.ts";
import {
  addToQueue,
  allocateSlot,
  createQueue,
  findSlot,
  newerSlot,
  NONE,
  removeFromQueue,
  type CacheKey,
  type SlotQueue,
} from "./slots.ts";

type Segments = readonly [hot: SlotQueue, warm: SlotQueue, cold: SlotQueue];
type Cache = Replacement<CacheKey, Segments>;

// For each cached key, `slots.meta` packs the key's segment, a flag for one hit (`FETCHED`), a flag for a repeated hit
// (`ACTIVE`), and a timestamp in seconds.
const HOT = 0;
const WARM = 1;
const COLD = 2;
const SEGMENT = 3;
const FETCHED = 4;
const ACTIVE = 8;
const AGE_SHIFT = 4;

const SECOND_US = 1_000_000;
/**
 * In Memcached's single-queue LRU mode (`memcachedFlat`), a key moves to the front of the queue at most once in this
 * interval.
 */
const UPDATE_SECONDS = 60;
const HOT_FRACTION = 0.2;
const WARM_FRACTION = 0.4;
/** The maximum age of a key in the hot and warm segments, as multiples of the age of the oldest cold key. */
const HOT_AGE = 0.2;
const WARM_AGE = 2;
/** The maximum number of slots examined at the tail of a segment in one pass. */
const MAX_SCAN = 5;

/**
 * The segmented LRU of Memcached 1.6 (items.c), which has a hot, a warm and a cold segment.
 *
 * - New keys enter the hot segment, and evictions come from the cold segment.
 * - A key with two hits moves to the warm segment, either from the tail of the hot segment or from anywhere in the cold
 *   segment.
 * - Any other key that leaves the hot or warm segment moves to the cold segment.
 *
 * Memcached moves keys in a background thread. This model assumes that the thread keeps up with requests.
 */
export const memcached: EvictionPolicy<Segments> = {
  create: () => [createQueue(), createQueue(), createQueue()],

  request(cache, key, ctx) {
    const { policyState, slots } = cache;
    const now = secondsOf(ctx);
    const slot = findSlot(slots, key);
    if (slot !== NONE) {
      recordHit(cache, slot, now);
      return true;
    }
    if (isFull(cache)) {
      while (policyState[COLD].size === 0 && (pullHot(cache, now, 0, 0) || pullWarm(cache, now, 0, 0)));
      evict(memcached, cache, policyState[COLD].oldest);
    }
    const newSlot = allocateSlot(slots, key);
    slots.meta[newSlot] = (now << AGE_SHIFT) | HOT;
    addToQueue(policyState[HOT], slots, newSlot);
    balance(cache, now);
    return false;
  },

  remove({ policyState, slots }, slot) {
    removeFromQueue(policyState[segmentOf(slots.meta[slot]!)], slots, slot);
  },
};

/** Memcached with `-o no_modern`: a single LRU queue in which a key moves to the front at most once per minute. */
export const memcachedFlat: EvictionPolicy<SlotQueue> = {
  create: createQueue,
  request(cache, key, ctx) {
    const { policyState, slots } = cache;
    const now = secondsOf(ctx);
    const slot = findSlot(slots, key);
    const isStored = slot !== NONE;
    if (isStored && slots.meta[slot]! >= now - UPDATE_SECONDS) return true;
    if (isStored) removeFromQueue(policyState, slots, slot);
    else if (isFull(cache)) evict(memcachedFlat, cache, policyState.oldest);
    const renewed = isStored ? slot : allocateSlot(slots, key);
    slots.meta[renewed] = now;
    addToQueue(policyState, slots, renewed);
    return isStored;
  },
  remove({ policyState, slots }, slot) {
    removeFromQueue(policyState, slots, slot);
  },
};

function recordHit(cache: Cache, slot: number, now: number): void {
  const { meta } = cache.slots;
  const metadata = meta[slot]!;
  if ((metadata & ACTIVE) !== 0) return;
  if ((metadata & FETCHED) === 0) meta[slot] = metadata | FETCHED;
  else {
    meta[slot] = (now << AGE_SHIFT) | segmentOf(metadata) | FETCHED | ACTIVE;
    if (segmentOf(metadata) === COLD) move(cache, slot, WARM);
  }
}

/** Moves keys between segments until each is within its bounds. */
function balance(cache: Cache, now: number): void {
  const { policyState, slots } = cache;
  const coldest = policyState[COLD].oldest;
  const age = coldest === NONE ? 0 : ageOf(slots.meta[coldest]!, now);
  const hotAge = Math.floor(age * HOT_AGE);
  const maxHot = Math.floor(slots.size * HOT_FRACTION);
  const maxWarm = Math.floor(slots.size * WARM_FRACTION);
  while (pullHot(cache, now, maxHot, hotAge) || pullWarm(cache, now, maxWarm, age * WARM_AGE));
}

/**
 * Moves the key at the tail of the hot segment to the warm segment if it is active, or to the cold segment if a size or
 * age limit is exceeded. Returns whether the key moved.
 */
function pullHot(cache: Cache, now: number, maxSize: number, maxAge: number): boolean {
  const hot = cache.policyState[HOT];
  const slot = hot.oldest;
  if (slot === NONE) return false;
  const metadata = cache.slots.meta[slot]!;
  if ((metadata & ACTIVE) !== 0) move(cache, slot, WARM);
  else if (hot.size > maxSize || ageOf(metadata, now) > maxAge) move(cache, slot, COLD);
  else return false;
  return true;
}

/**
 * Scans the tail of the warm segment. Moves active keys back to the head, and demotes an inactive key to the cold
 * segment if a size or age limit is exceeded. Returns whether any key moved.
 */
function pullWarm(cache: Cache, now: number, maxSize: number, maxAge: number): boolean {
  const { policyState, slots } = cache;
  const warm = policyState[WARM];
  let slot = warm.oldest;
  let tries = 0;
  for (; tries < MAX_SCAN && slot !== NONE; tries++) {
    const metadata = slots.meta[slot]!;
    const newer = newerSlot(slots, slot);
    if ((metadata & ACTIVE) === 0) {
      if (warm.size <= maxSize && ageOf(metadata, now) <= maxAge) break;
      move(cache, slot, COLD);
      return true;
    }
    move(cache, slot, WARM);
    slot = newer;
  }
  return tries > 0;
}

function move({ policyState, slots }: Cache, slot: number, segment: typeof WARM | typeof COLD): void {
  const metadata = slots.meta[slot]!;
  removeFromQueue(policyState[segmentOf(metadata)], slots, slot);
  addToQueue(policyState[segment], slots, slot);
  slots.meta[slot] = (metadata & ~(SEGMENT | ACTIVE)) | segment;
}

function segmentOf(metadata: number): typeof HOT | typeof WARM | typeof COLD {
  return (metadata & SEGMENT) as typeof HOT | typeof WARM | typeof COLD;
}

function ageOf(metadata: number, now: number): number {
  return now - (metadata >> AGE_SHIFT);
}

function secondsOf(ctx: EvictionContext): number {
  return Math.floor(ctx.monotonicTime() / SECOND_US);
}
