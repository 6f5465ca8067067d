import { evict, isFull, type Policy, type Replacement, type Surroundings } from "./policy.ts";
import { addToQueue, createQueue, newerSlot, removeFromQueue, type SlotQueue } from "./slot-queue.ts";
import { findSlot, NONE, takeSlot, type CacheKey } from "./slots.ts";

type Segments = readonly [hot: SlotQueue, warm: SlotQueue, cold: SlotQueue];
type Cache = Replacement<CacheKey, Segments>;

// A slot's entry in `notes` packs its segment, a flag for one hit, a flag for a repeated hit, and a timestamp in
// seconds.
const HOT = 0;
const WARM = 1;
const COLD = 2;
const SEGMENT = 3;
const FETCHED = 4;
const ACTIVE = 8;
const AGE_SHIFT = 4;

const SECOND_US = 1_000_000;
/** Without segments, a key is bumped at most once in this interval. */
const UPDATE_SECONDS = 60;
const HOT_SHARE = 0.2;
const WARM_SHARE = 0.4;
/** The maximum age of a key in the hot and warm segments, as multiples of the age of the oldest cold key. */
const HOT_AGE = 0.2;
const WARM_AGE = 2;
/** The maximum number of slots examined at the tail of a segment in one pass. */
const MOST_TRIES = 5;

/**
 * The segmented LRU of Memcached 1.6 (items.c). New keys enter the hot segment, and evictions come from the cold one. A
 * key with two hits moves to the warm segment, from the tail of the hot segment or from anywhere in the cold one. Other
 * keys, and those that leave the warm segment, become cold.
 *
 * Memcached moves keys in a background thread. This model assumes that the thread keeps up with requests.
 */
export const memcached: Policy<Segments> = {
  create: () => [createQueue(), createQueue(), createQueue()],

  request(cache, key, around) {
    const { own, slots } = cache;
    const now = secondsOf(around);
    const slot = findSlot(slots, key);
    if (slot !== NONE) {
      use(cache, slot, now);
      return true;
    }
    if (isFull(cache)) {
      while (own[COLD].size === 0 && (pullHot(cache, now, 0, 0) || pullWarm(cache, now, 0, 0)));
      evict(memcached, cache, own[COLD].oldest);
    }
    const taken = takeSlot(slots, key);
    slots.notes[taken] = (now << AGE_SHIFT) | HOT;
    addToQueue(own[HOT], slots, taken);
    balance(cache, now);
    return false;
  },

  remove({ own, slots }, slot) {
    removeFromQueue(own[segmentOf(slots.notes[slot]!)], slots, slot);
  },
};

/** Memcached with `-o no_modern`: a single LRU queue in which a key moves to the front at most once per minute. */
export const memcachedFlat: Policy<SlotQueue> = {
  create: createQueue,
  request(cache, key, around) {
    const { own, slots } = cache;
    const now = secondsOf(around);
    const slot = findSlot(slots, key);
    const isStored = slot !== NONE;
    if (isStored && slots.notes[slot]! >= now - UPDATE_SECONDS) return true;
    if (isStored) removeFromQueue(own, slots, slot);
    else if (isFull(cache)) evict(memcachedFlat, cache, own.oldest);
    const renewed = isStored ? slot : takeSlot(slots, key);
    slots.notes[renewed] = now;
    addToQueue(own, slots, renewed);
    return isStored;
  },
  remove({ own, slots }, slot) {
    removeFromQueue(own, slots, slot);
  },
};

function use(cache: Cache, slot: number, now: number): void {
  const { notes } = cache.slots;
  const note = notes[slot]!;
  if ((note & ACTIVE) !== 0) return;
  if ((note & FETCHED) === 0) notes[slot] = note | FETCHED;
  else {
    notes[slot] = (now << AGE_SHIFT) | segmentOf(note) | FETCHED | ACTIVE;
    if (segmentOf(note) === COLD) move(cache, slot, WARM);
  }
}

/** Moves keys between segments until each is within its bounds. */
function balance(cache: Cache, now: number): void {
  const { own, slots } = cache;
  const coldest = own[COLD].oldest;
  const age = coldest === NONE ? 0 : ageOf(slots.notes[coldest]!, now);
  const hotAge = Math.floor(age * HOT_AGE);
  const mostHot = Math.floor(slots.size * HOT_SHARE);
  const mostWarm = Math.floor(slots.size * WARM_SHARE);
  while (pullHot(cache, now, mostHot, hotAge) || pullWarm(cache, now, mostWarm, age * WARM_AGE));
}

/** Returns whether it moved the key at the tail of the hot segment. */
function pullHot(cache: Cache, now: number, most: number, mostAge: number): boolean {
  const hot = cache.own[HOT];
  const slot = hot.oldest;
  if (slot === NONE) return false;
  const note = cache.slots.notes[slot]!;
  if ((note & ACTIVE) !== 0) move(cache, slot, WARM);
  else if (hot.size > most || ageOf(note, now) > mostAge) move(cache, slot, COLD);
  else return false;
  return true;
}

/** Returns whether it demoted a key at the tail of the warm segment or bumped an active one to the head. */
function pullWarm(cache: Cache, now: number, most: number, mostAge: number): boolean {
  const { own, slots } = cache;
  const warm = own[WARM];
  let slot = warm.oldest;
  let tries = 0;
  for (; tries < MOST_TRIES && slot !== NONE; tries++) {
    const note = slots.notes[slot]!;
    const newer = newerSlot(slots, slot);
    if ((note & ACTIVE) === 0) {
      if (warm.size <= most && ageOf(note, now) <= mostAge) break;
      move(cache, slot, COLD);
      return true;
    }
    move(cache, slot, WARM);
    slot = newer;
  }
  return tries > 0;
}

function move({ own, slots }: Cache, slot: number, segment: typeof WARM | typeof COLD): void {
  const note = slots.notes[slot]!;
  removeFromQueue(own[segmentOf(note)], slots, slot);
  addToQueue(own[segment], slots, slot);
  slots.notes[slot] = (note & ~(SEGMENT | ACTIVE)) | segment;
}

function segmentOf(note: number): typeof HOT | typeof WARM | typeof COLD {
  return (note & SEGMENT) as typeof HOT | typeof WARM | typeof COLD;
}

function ageOf(note: number, now: number): number {
  return now - (note >> AGE_SHIFT);
}

function secondsOf(around: Surroundings): number {
  return Math.floor(around.monotonicTime() / SECOND_US);
}
