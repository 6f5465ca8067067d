import { isFull, type EvictionPolicy, type Replacement } from "./policy.ts";
import {
  addToQueue,
  createQueue,
  newerSlot,
  removeFromQueue,
  moveToNewest,
  type SlotQueue,
} from "./slot-queue.ts";
import { findSlot, NONE, replaceKey, allocateSlot, type CacheKey, type Slots } from "./slots.ts";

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
