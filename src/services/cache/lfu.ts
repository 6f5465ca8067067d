import { evict, isFull, type EvictionPolicy } from "./policy.ts";
import {
  addToQueue,
  createQueue,
  newerSlot,
  olderSlot,
  removeFromQueue,
  type SlotQueue,
} from "./slot-queue.ts";
import { findSlot, keyAt, NONE, allocateSlot, type CacheKey, type Slots } from "./slots.ts";

/**
 * The LFU state: one queue of cache slots, ordered by access count and then by recency. Slots with the same count form
 * a group. Each group tracks its newest slot, so an access moves a slot to the next group in constant time.
 * `slots.meta` holds the group of each slot.
 */
interface Groups {
  readonly queue: SlotQueue;
  /** The access count and the newest slot of each group. */
  readonly requests: number[];
  readonly newest: number[];
  readonly empty: number[];
  /** The access counts of removed keys, restored if they return. Null except for perfect LFU. */
  readonly past: Map<CacheKey, number> | null;
}

/** Evicts the key with the fewest accesses since it was stored, breaking ties by LRU. */
export const lfu = createLfu(false);

/**
 * LFU with access counts that survive eviction (Breslau et al., INFOCOM 1999). It is nearly optimal for independent
 * requests, but needs a counter for every key ever accessed.
 */
export const perfectLfu = createLfu(true);

function createLfu(retainsCounts: boolean): EvictionPolicy<Groups> {
  const policy: EvictionPolicy<Groups> = {
    create: () => ({
      queue: createQueue(),
      requests: [],
      newest: [],
      empty: [],
      past: retainsCounts ? new Map() : null,
    }),

    request(cache, key) {
      const { own, slots } = cache;
      const slot = findSlot(slots, key);
      if (slot !== NONE) {
        recordAccess(own, slots, slot);
        return true;
      }
      if (isFull(cache)) evict(policy, cache, own.queue.oldest);
      const requests = (own.past?.get(key) ?? 0) + 1;
      joinGroup(own, slots, allocateSlot(slots, key), requests, lastBelow(own, slots, requests));
      return false;
    },

    remove({ own, slots }, slot) {
      own.past?.set(keyAt(slots, slot), own.requests[slots.notes[slot]!]!);
      leaveGroup(own, slots, slot);
      removeFromQueue(own.queue, slots, slot);
    },
  };
  return policy;
}

/**
 * Returns the last slot in the queue whose access count is below `accessCount`, or `NONE`. The scan is short, because a
 * key that returns to the cache had a low count when it was evicted.
 */
function lastBelow(own: Groups, slots: Slots<CacheKey>, requests: number): number {
  let older = NONE;
  let next = own.queue.oldest;
  while (next !== NONE && own.requests[slots.notes[next]!]! < requests) {
    older = own.newest[slots.notes[next]!]!;
    next = newerSlot(slots, older);
  }
  return older;
}

function recordAccess(own: Groups, slots: Slots<CacheKey>, slot: number): void {
  const group = slots.notes[slot]!;
  const requests = own.requests[group]! + 1;
  const isNewest = own.newest[group] === slot;
  const older = isNewest ? olderSlot(slots, slot) : own.newest[group]!;
  leaveGroup(own, slots, slot);
  removeFromQueue(own.queue, slots, slot);
  joinGroup(own, slots, slot, requests, older);
}

/**
 * Adds a slot to the group with the given access count, creating the group if necessary. `older` is the queue slot just
 * before that group, or `NONE` if the group comes first.
 */
function joinGroup(own: Groups, slots: Slots<CacheKey>, slot: number, requests: number, older: number): void {
  const next = older === NONE ? own.queue.oldest : newerSlot(slots, older);
  const found = next === NONE ? NONE : slots.notes[next]!;
  const groupExists = found !== NONE && own.requests[found] === requests;
  const group = groupExists ? found : (own.empty.pop() ?? own.requests.length);
  addToQueue(own.queue, slots, slot, groupExists ? own.newest[group] : older);
  own.requests[group] = requests;
  own.newest[group] = slot;
  slots.notes[slot] = group;
}

function leaveGroup(own: Groups, slots: Slots<CacheKey>, slot: number): void {
  const group = slots.notes[slot]!;
  if (own.newest[group] !== slot) return;
  const older = olderSlot(slots, slot);
  if (older !== NONE && slots.notes[older] === group) own.newest[group] = older;
  else own.empty.push(group);
}
