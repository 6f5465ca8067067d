import type { Context } from "../../runtime/index.ts";
import type { CacheState, Entry } from "./state.ts";
import { invalidateKey, accessKey } from "./replacement.ts";

/** Stores a value, evicting another entry if the cache is full. */
export function storeEntry(state: CacheState, key: string, value: Entry["value"], ctx: Context): void {
  const ttlUs = ttlOf(state, value, ctx);
  if (ttlUs === 0) {
    deleteEntry(state, key);
    return;
  }
  accessKey(state.keys, key, ctx);
  const { evicted } = state.keys;
  if (evicted !== undefined) {
    state.entries.delete(evicted);
    state.evicted++;
  }
  const nowUs = ctx.monotonicTime();
  startTtl(state, key, { value, storedUs: nowUs }, ttlUs, nowUs);
}

/** Sets an entry and starts or restarts its TTL. */
export function startTtl(
  { entries, options: { refreshAhead, slidingTtl } }: CacheState,
  key: string,
  { value, storedUs }: Pick<Entry, "value" | "storedUs">,
  ttlUs: number,
  nowUs: number,
): void {
  const freshUntilUs = nowUs + ttlUs;
  const refreshFromUs = refreshAhead === undefined ? Infinity : nowUs + Math.round(refreshAhead * ttlUs);
  const entry = { value, storedUs, freshUntilUs, refreshFromUs };
  entries.set(key, slidingTtl === true ? { ...entry, ttlUs } : entry);
}

/**
 * Returns the TTL of a new entry. With jitter, always draws exactly one random number, even if the TTL is 0 or
 * infinite.
 */
function ttlOf({ options }: CacheState, value: Entry["value"], ctx: Context): number {
  const { ttlJitter } = options;
  const factor = ttlJitter === 0 ? 1 : 1 - ttlJitter * ctx.random();
  const us = options[lifetimeOption(options, value)] ?? Infinity;
  return us === Infinity || us === 0 ? us : Math.max(1, Math.round(us * factor));
}

/** Returns the option that sets the lifetime of an entry with this value. */
export function lifetimeOption(
  { negativeTtl }: CacheState["options"],
  value: Entry["value"],
): "ttl" | "negativeTtl" {
  return negativeTtl !== undefined && (value ?? null) === null ? "negativeTtl" : "ttl";
}

/** Looks up a key and reports a hit to the eviction policy. Returns undefined if there is no entry. */
export function accessEntry(state: CacheState, key: string, ctx: Context): Entry | undefined {
  const entry = state.entries.get(key);
  if (entry !== undefined) accessKey(state.keys, key, ctx);
  return entry;
}

export function deleteEntry(state: CacheState, key: string): void {
  if (invalidateKey(state.keys, key)) state.entries.delete(key);
}

/** Removes all entries, on an operator's command. Unflushed writes remain. */
export function purge(state: CacheState): void {
  for (const key of Array.from(state.entries.keys())) deleteEntry(state, key);
}
