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
  use(own: QueuePolicyState, slots: Slots<CacheKey>, slot: number): void;
  victim(own: QueuePolicyState, slots: Slots<CacheKey>): number;
}

/** Evicts the oldest key, regardless of accesses. */
export const fifo = createQueuePolicy({ use() {}, victim: oldest });

/** Evicts the least recently used key. */
export const lru = createQueuePolicy({
  use({ queue }, slots, slot) {
    moveToNewest(queue, slots, slot);
  },
  victim: oldest,
});

/** CLOCK (Corbató 1968): FIFO with a second chance for keys accessed since they were last examined. */
export const clock = createQueuePolicy({
  use: mark,
  victim({ queue }, slots) {
    while (slots.notes[queue.oldest] === 1) {
      slots.notes[queue.oldest] = 0;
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
  use: mark,
  victim(own, slots) {
    let slot = own.hand === NONE ? own.queue.oldest : own.hand;
    while (slots.notes[slot] === 1) {
      slots.notes[slot] = 0;
      const newer = newerSlot(slots, slot);
      slot = newer === NONE ? own.queue.oldest : newer;
    }
    own.hand = slot;
    return slot;
  },
});

function createQueuePolicy({ use, victim }: Rules): EvictionPolicy<QueuePolicyState> {
  return {
    create: () => ({ queue: createQueue(), hand: NONE }),
    request(cache, key) {
      const { own, slots } = cache;
      const slot = findSlot(slots, key);
      if (slot !== NONE) {
        use(own, slots, slot);
        return true;
      }
      if (isFull(cache)) replace(cache, victim(own, slots), key);
      else addToQueue(own.queue, slots, allocateSlot(slots, key));
      return false;
    },
    remove({ own, slots }, slot) {
      if (slot === own.hand) own.hand = newerSlot(slots, slot);
      removeFromQueue(own.queue, slots, slot);
    },
  };
}

function oldest({ queue }: QueuePolicyState): number {
  return queue.oldest;
}

function mark(_: QueuePolicyState, slots: Slots<CacheKey>, slot: number): void {
  slots.notes[slot] = 1;
}

/** Evicts the key in a slot and reuses the slot as the newest for `key`. */
function replace<K extends CacheKey>(cache: Replacement<K, QueuePolicyState>, slot: number, key: K): void {
  const { own, slots } = cache;
  if (slot === own.hand) own.hand = newerSlot(slots, slot);
  cache.evicted = replaceKey(slots, slot, key);
  moveToNewest(own.queue, slots, slot);
}
