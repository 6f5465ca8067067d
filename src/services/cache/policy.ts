import type { Context } from "../../runtime/index.ts";
import { releaseSlot, type CacheKey, type Slots } from "./slots.ts";

/** The keys of a cache, and what its policy knows of them: plain data, which a checkpoint copies. */
export interface Replacement<K extends CacheKey = CacheKey, Own = unknown> {
  readonly policy: string;
  /** Keys that there is room for. */
  readonly entries: number;
  readonly slots: Slots<K>;
  /** What the policy keeps beside the slots. */
  readonly own: Own;
  /** The key that made room for the last key stored; undefined when there was room. */
  evicted: K | undefined;
}

/** All that a policy sees of the world; a node's context has it. */
export type Surroundings = Pick<Context, "random" | "monotonicTime">;

/** A policy of replacement: functions over its own data. */
export interface Policy<Own> {
  create(entries: number): Own;
  /** See `requestKey`. */
  request<K extends CacheKey>(cache: Replacement<K, Own>, key: K, around: Surroundings): boolean;
  /** A slot is about to lose its key: it leaves the policy's own data. */
  remove(cache: Replacement<CacheKey, Own>, slot: number): void;
}

export function isFull({ slots, entries }: Replacement): boolean {
  return slots.size === entries;
}

/** Empties a slot for the key that is being stored. */
export function evict<K extends CacheKey, Own>(
  policy: Policy<Own>,
  cache: Replacement<K, Own>,
  slot: number,
): void {
  policy.remove(cache, slot);
  cache.evicted = releaseSlot(cache.slots, slot);
}
