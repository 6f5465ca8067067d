import { evict, isFull, type EvictionPolicy, type Replacement } from "./policy.ts";
import { addToQueue, createQueue, removeFromQueue, type SlotQueue } from "./slot-queue.ts";
import {
  createSlots,
  findSlot,
  keyAt,
  NONE,
  releaseSlot,
  allocateSlot,
  type CacheKey,
  type Slots,
} from "./slots.ts";

const SMALL_FRACTION = 0.1;
const MAX_HITS = 3;
/** The number of hits that promote a key from the small queue to the main queue. */
const PROMOTION_HITS = 2;
/** A flag bit in a slot's metadata, above the hit count. Set if the key is in the main queue. */
const IN_MAIN = 4;

interface Queues {
  readonly small: SlotQueue;
  readonly main: SlotQueue;
  /** Keys recently evicted from the small queue. */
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
    // One extra slot, because a new ghost is added before the oldest is removed.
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
    if (isFull(cache)) evict(s3Fifo, cache, victim(cache));
    const newSlot = allocateSlot(slots, key);
    if (isGhost) slots.meta[newSlot] = IN_MAIN;
    addToQueue(isGhost ? policyState.main : policyState.small, slots, newSlot);
    return false;
  },

  remove({ policyState, slots }, slot) {
    removeFromQueue(slots.meta[slot]! >= IN_MAIN ? policyState.main : policyState.small, slots, slot);
  },
};

function victim({ policyState, slots, capacity }: Replacement<CacheKey, Queues>): number {
  const smallEntries = Math.floor(capacity * SMALL_FRACTION);
  const hasLargeMain = policyState.main.size > capacity - smallEntries;
  const slot = hasLargeMain ? NONE : victimOfSmall(policyState, slots);
  if (slot === NONE) return victimOfMain(policyState, slots);
  addGhost(policyState, keyAt(slots, slot), ghostCapacity(capacity));
  return slot;
}

/** Promotes keys until it finds one to evict. Returns `NONE` if the small queue becomes empty. */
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
