import { evict, isFull, type EvictionPolicy } from "./policy.ts";
import { findSlot, NONE, allocateSlot } from "./slots.ts";

/** Evicts a key chosen uniformly at random. */
export const random: EvictionPolicy<null> = {
  create: () => null,
  request(cache, key, ctx) {
    if (findSlot(cache.slots, key) !== NONE) return true;
    // A full cache has a key in every slot.
    if (isFull(cache)) evict(random, cache, Math.floor(ctx.random() * cache.entries));
    allocateSlot(cache.slots, key);
    return false;
  },
  remove() {},
};
