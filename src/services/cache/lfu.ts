import { evict, isFull, type EvictionPolicy } from "./policy.ts";
import {
  addToQueue,
  allocateSlot,
  createQueue,
  findSlot,
  keyAt,
  newerSlot,
  NONE,
  olderSlot,
  removeFromQueue,
  type CacheKey,
  type SlotQueue,
  type Slots,
} from "./slots.ts";

/**
 * The LFU state: one queue of cache slots, ordered by access count and then by recency. Slots with the same count form
 * a group. Each group tracks its newest slot, so an access moves a slot to the next group in constant time.
 * `slots.meta` holds the group of each slot.
 */
interface Groups {
  readonly queue: SlotQueue;
  /**
   * For each group of cache slots with the same access count, that count and the group's most recently used slot. Both
   * arrays are indexed by group number.
   */
  readonly accessCounts: number[];
  readonly newest: number[];
  readonly freeGroups: number[];
  /** The access counts of removed keys, restored if they return. Null except for perfect LFU. */
  readonly retainedCounts: Map<CacheKey, number> | null;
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
      accessCounts: [],
      newest: [],
      freeGroups: [],
      retainedCounts: retainsCounts ? new Map() : null,
    }),

    request(cache, key) {
      const { policyState, slots } = cache;
      const slot = findSlot(slots, key);
      if (slot !== NONE) {
        recordAccess(policyState, slots, slot);
        return true;
      }
      if (isFull(cache)) evict(policy, cache, policyState.queue.oldest);
      const accessCount = (policyState.retainedCounts?.get(key) ?? 0) + 1;
      joinGroup(
        policyState,
        slots,
        allocateSlot(slots, key),
        accessCount,
        lastBelow(policyState, slots, accessCount),
      );
      return false;
    },

    remove({ policyState, slots }, slot) {
      policyState.retainedCounts?.set(keyAt(slots, slot), policyState.accessCounts[slots.meta[slot]!]!);
      leaveGroup(policyState, slots, slot);
      removeFromQueue(policyState.queue, slots, slot);
    },
  };
  return policy;
}

/**
 * Finds where to insert a key into the eviction queue, which is sorted by access count. Returns the last cache entry
 * (slot) whose count is below `accessCount`, or `NONE`.
 *
 * The scan takes one step per distinct lower count. It is short because keys are inserted with low counts: 1 for a new
 * key or, in perfect LFU, just above the count that was the lowest in the cache when the key was evicted.
 */
function lastBelow(policyState: Groups, slots: Slots<CacheKey>, accessCount: number): number {
  let older = NONE;
  let next = policyState.queue.oldest;
  while (next !== NONE && policyState.accessCounts[slots.meta[next]!]! < accessCount) {
    older = policyState.newest[slots.meta[next]!]!;
    next = newerSlot(slots, older);
  }
  return older;
}

function recordAccess(policyState: Groups, slots: Slots<CacheKey>, slot: number): void {
  const group = slots.meta[slot]!;
  const accessCount = policyState.accessCounts[group]! + 1;
  const isNewest = policyState.newest[group] === slot;
  const older = isNewest ? olderSlot(slots, slot) : policyState.newest[group]!;
  leaveGroup(policyState, slots, slot);
  removeFromQueue(policyState.queue, slots, slot);
  joinGroup(policyState, slots, slot, accessCount, older);
}

/**
 * Inserts a cache entry (`slot`) into the eviction queue, as the most recently used member of its group. A group is a
 * run of entries with the same access count, and is created if necessary.
 *
 * @param older - The last entry in the queue with a lower access count, or `NONE` if there is none.
 */
function joinGroup(
  policyState: Groups,
  slots: Slots<CacheKey>,
  slot: number,
  accessCount: number,
  older: number,
): void {
  const next = older === NONE ? policyState.queue.oldest : newerSlot(slots, older);
  const found = next === NONE ? NONE : slots.meta[next]!;
  const groupExists = found !== NONE && policyState.accessCounts[found] === accessCount;
  const group = groupExists ? found : (policyState.freeGroups.pop() ?? policyState.accessCounts.length);
  addToQueue(policyState.queue, slots, slot, groupExists ? policyState.newest[group] : older);
  policyState.accessCounts[group] = accessCount;
  policyState.newest[group] = slot;
  slots.meta[slot] = group;
}

function leaveGroup(policyState: Groups, slots: Slots<CacheKey>, slot: number): void {
  const group = slots.meta[slot]!;
  if (policyState.newest[group] !== slot) return;
  const older = olderSlot(slots, slot);
  if (older !== NONE && slots.meta[older] === group) policyState.newest[group] = older;
  else policyState.freeGroups.push(group);
}
