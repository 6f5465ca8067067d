import { policies, type PolicyName } from "./policies.ts";
import type { EvictionPolicy, Replacement, EvictionContext } from "./policy.ts";
import { createSlots, findSlot, NONE, releaseSlot, type CacheKey } from "./slots.ts";

/** Creates an empty cache with a capacity of at least one key. Memory is allocated as keys are added. */
export function createReplacement<K extends CacheKey>(policy: PolicyName, capacity: number): Replacement<K> {
  return {
    policy,
    capacity,
    slots: createSlots(capacity),
    policyState: policies[policy].create(capacity),
    evicted: undefined,
  };
}

/**
 * Accesses a key and returns whether it was a hit. On a miss, inserts the key and sets `cache.evicted` to the evicted
 * key, if any.
 */
export function accessKey<K extends CacheKey>(cache: Replacement<K>, key: K, ctx: EvictionContext): boolean {
  cache.evicted = undefined;
  return policyOf(cache).request(cache, key, ctx);
}

/** Removes a key, as for an invalidation. Returns whether it was present. */
export function invalidateKey<K extends CacheKey>(cache: Replacement<K>, key: K): boolean {
  const slot = findSlot(cache.slots, key);
  if (slot === NONE) return false;
  policyOf(cache).remove(cache, slot);
  releaseSlot(cache.slots, slot);
  return true;
}

function policyOf({ policy }: Replacement): EvictionPolicy<unknown> {
  return policies[policy as PolicyName];
}
