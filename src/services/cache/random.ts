import { evict, isFull, type Policy } from "./policy.ts";
import { findSlot, NONE, takeSlot } from "./slots.ts";

/** Evicts a key chosen uniformly at random. */
export const random: Policy<null> = {
  create: () => null,
  request(cache, key, around) {
    if (findSlot(cache.slots, key) !== NONE) return true;
    // A full cache has a key in every slot.
    if (isFull(cache)) evict(random, cache, Math.floor(around.random() * cache.entries));
    takeSlot(cache.slots, key);
    return false;
  },
  remove() {},
};
