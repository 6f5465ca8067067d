import { evict, isFull, type EvictionPolicy, type Replacement } from "./policy.ts";
import {
  addToQueue,
  allocateSlot,
  createQueue,
  createSlots,
  findSlot,
  keyAt,
  moveToNewest,
  newerSlot,
  NONE,
  releaseSlot,
  removeFromQueue,
  replaceKey,
  type CacheKey,
  type SlotQueue,
  type Slots,
} from "./slots.ts";

interface QueuePolicyState {
  readonly queue: SlotQueue;
  /** For SIEVE, the slot at which the next eviction scan starts, or `NONE` for the oldest. */
  hand: number;
}

/** The hit handler and victim selection of a single-queue policy. */
interface Rules {
  onHit(own: QueuePolicyState, slots: Slots<CacheKey>, slot: number): void;
  victim(own: QueuePolicyState, slots: Slots<CacheKey>): number;
}

/** Evicts the oldest key, regardless of accesses. */
export const fifo = createQueuePolicy({ onHit() {}, victim: oldest });

/** Evicts the least recently used key. */
export const lru = createQueuePolicy({
  onHit({ queue }, slots, slot) {
    moveToNewest(queue, slots, slot);
  },
  victim: oldest,
});

/** CLOCK (Corbató 1968): FIFO with a second chance for keys accessed since they were last examined. */
export const clock = createQueuePolicy({
  onHit: mark,
  victim({ queue }, slots) {
    while (slots.meta[queue.oldest] === 1) {
      slots.meta[queue.oldest] = 0;
      moveToNewest(queue, slots, queue.oldest);
    }
    return queue.oldest;
  },
});

/**
 * SIEVE (Zhang et al., NSDI 2024): like CLOCK, but surviving keys keep their positions, and the hand moves from old
 * keys to new ones.
 */
export const sieve = createQueuePolicy({
  onHit: mark,
  victim(policyState, slots) {
    let slot = policyState.hand === NONE ? policyState.queue.oldest : policyState.hand;
    while (slots.meta[slot] === 1) {
      slots.meta[slot] = 0;
      const newer = newerSlot(slots, slot);
      slot = newer === NONE ? policyState.queue.oldest : newer;
    }
    policyState.hand = slot;
    return slot;
  },
});

function createQueuePolicy({ onHit, victim }: Rules): EvictionPolicy<QueuePolicyState> {
  return {
    create: () => ({ queue: createQueue(), hand: NONE }),
    request(cache, key) {
      const { policyState, slots } = cache;
      const slot = findSlot(slots, key);
      if (slot !== NONE) {
        onHit(policyState, slots, slot);
        return true;
      }
      if (isFull(cache)) replace(cache, victim(policyState, slots), key);
      else addToQueue(policyState.queue, slots, allocateSlot(slots, key));
      return false;
    },
    remove({ policyState, slots }, slot) {
      if (slot === policyState.hand) policyState.hand = newerSlot(slots, slot);
      removeFromQueue(policyState.queue, slots, slot);
    },
  };
}

function oldest({ queue }: QueuePolicyState): number {
  return queue.oldest;
}

function mark(_: QueuePolicyState, slots: Slots<CacheKey>, slot: number): void {
  slots.meta[slot] = 1;
}

/** Evicts the key in a slot and reuses the slot as the newest for `key`. */
function replace<K extends CacheKey>(cache: Replacement<K, QueuePolicyState>, slot: number, key: K): void {
  const { policyState, slots } = cache;
  if (slot === policyState.hand) policyState.hand = newerSlot(slots, slot);
  cache.evicted = replaceKey(slots, slot, key);
  moveToNewest(policyState.queue, slots, slot);
}

const SMALL_FRACTION = 0.1;
const MAX_HITS = 3;
/** The number of hits that promote a key from the small queue to the main queue. */
const PROMOTION_HITS = 2;
/** A flag bit in a slot's metadata, above the hit count. Set if the key is in the main queue. */
const IN_MAIN = 4;

interface Queues {
  readonly small: SlotQueue;
  readonly main: SlotQueue;
  /**
   * The keys, without values, that S3-FIFO recently evicted from its small queue, where new keys start. If such a key
   * is requested again, it goes directly to the main queue.
   */
  readonly ghosts: Slots<CacheKey>;
  readonly ghostQueue: SlotQueue;
}

/**
 * S3-FIFO (Yang et al., SOSP 2023). New keys enter a small queue that holds 10% of the cache. Keys with enough hits
 * move to the main queue. The rest are evicted and tracked in a ghost queue, and go directly to the main queue if they
 * return.
 */
export const s3Fifo: EvictionPolicy<Queues> = {
  create: (capacity) => ({
    small: createQueue(),
    main: createQueue(),
    // The list of recently evicted keys (ghosts) needs one slot more than its capacity, because a new key is added
    // before the oldest is removed.
    ghosts: createSlots(ghostCapacity(capacity) + 1),
    ghostQueue: createQueue(),
  }),

  request(cache, key) {
    const { policyState, slots } = cache;
    const slot = findSlot(slots, key);
    if (slot !== NONE) {
      if ((slots.meta[slot]! & MAX_HITS) < MAX_HITS) slots.meta[slot]!++;
      return true;
    }
    const isGhost = removeGhost(policyState, findSlot(policyState.ghosts, key));
    if (isFull(cache)) evict(s3Fifo, cache, s3FifoVictim(cache));
    const newSlot = allocateSlot(slots, key);
    if (isGhost) slots.meta[newSlot] = IN_MAIN;
    addToQueue(isGhost ? policyState.main : policyState.small, slots, newSlot);
    return false;
  },

  remove({ policyState, slots }, slot) {
    removeFromQueue(slots.meta[slot]! >= IN_MAIN ? policyState.main : policyState.small, slots, slot);
  },
};

function s3FifoVictim({ policyState, slots, capacity }: Replacement<CacheKey, Queues>): number {
  const smallEntries = Math.floor(capacity * SMALL_FRACTION);
  const hasLargeMain = policyState.main.size > capacity - smallEntries;
  const slot = hasLargeMain ? NONE : victimOfSmall(policyState, slots);
  if (slot === NONE) return victimOfMain(policyState, slots);
  addGhost(policyState, keyAt(slots, slot), ghostCapacity(capacity));
  return slot;
}

/**
 * Returns the slot to evict from S3-FIFO's small queue, where new keys start. Scans from the oldest key, and moves keys
 * with enough hits to the main queue instead of evicting them. Returns `NONE` if the small queue becomes empty.
 */
function victimOfSmall({ small, main }: Queues, slots: Slots<CacheKey>): number {
  while (small.size > 0 && slots.meta[small.oldest]! >= PROMOTION_HITS) {
    const slot = small.oldest;
    removeFromQueue(small, slots, slot);
    slots.meta[slot] = IN_MAIN;
    addToQueue(main, slots, slot);
  }
  return small.oldest;
}

function victimOfMain({ main }: Queues, slots: Slots<CacheKey>): number {
  while (slots.meta[main.oldest] !== IN_MAIN) {
    const slot = main.oldest;
    slots.meta[slot]!--;
    removeFromQueue(main, slots, slot);
    addToQueue(main, slots, slot);
  }
  return main.oldest;
}

function ghostCapacity(capacity: number): number {
  return Math.floor(capacity * (1 - SMALL_FRACTION));
}

function addGhost({ ghosts, ghostQueue }: Queues, key: CacheKey, maxGhosts: number): void {
  addToQueue(ghostQueue, ghosts, allocateSlot(ghosts, key));
  if (ghosts.size > maxGhosts) removeGhost({ ghosts, ghostQueue }, ghostQueue.oldest);
}

/** Removes a ghost entry. Returns false if `slot` is `NONE`. */
function removeGhost({ ghosts, ghostQueue }: Pick<Queues, "ghosts" | "ghostQueue">, slot: number): boolean {
  if (slot === NONE) return false;
  removeFromQueue(ghostQueue, ghosts, slot);
  releaseSlot(ghosts, slot);
  return true;
}
