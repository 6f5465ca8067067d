import type { Context } from "../../runtime/index.ts";
import { releaseSlot, type CacheKey, type Slots } from "./slots.ts";

/** The keys of a cache and the state of its eviction policy. Plain data, so that checkpoints can copy it. */
export interface Replacement<K extends CacheKey = CacheKey, Own = unknown> {
  readonly policy: string;
  /** The capacity in keys. */
  readonly capacity: number;
  readonly slots: Slots<K>;
  /** The policy-specific state. */
  readonly policyState: Own;
  /** The key evicted by the last request, or undefined if there was no eviction. */
  evicted: K | undefined;
}

/** The subset of `Context` that an eviction policy needs. */
export type EvictionContext = Pick<Context, "random" | "monotonicTime">;

/** An eviction policy, as functions over its own state. */
export interface EvictionPolicy<Own> {
  create(entries: number): Own;
  /**
   * Accesses a key and returns whether it was a hit. On a miss, inserts the key and sets `cache.evicted` to the evicted
   * key, if any.
   */
  request<K extends CacheKey>(cache: Replacement<K, Own>, key: K, around: EvictionContext): boolean;
  /** Removes a slot from the policy's state before the slot is released. */
  remove(cache: Replacement<CacheKey, Own>, slot: number): void;
}

export function isFull({ slots, capacity }: Replacement): boolean {
  return slots.size === capacity;
}

/** Evicts the key in a slot to free it for a new key. */
export function evict<K extends CacheKey, Own>(
  policy: EvictionPolicy<Own>,
  cache: Replacement<K, Own>,
  slot: number,
): void {
  policy.remove(cache, slot);
  cache.evicted = releaseSlot(cache.slots, slot);
}
