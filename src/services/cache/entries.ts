import type { Context } from "../../runtime/index.ts";
import type { CacheState, Entry } from "./state.ts";
import { forgetKey, requestKey } from "./replacement.ts";

/** Keeps the value of a key, in the place of another where there is no room. */
export function keep(state: CacheState, key: string, value: Entry["value"], ctx: Context): void {
  const ttlUs = ttlOf(state, value, ctx);
  if (ttlUs === 0) {
    forget(state, key);
    return;
  }
  requestKey(state.keys, key, ctx);
  const { evicted } = state.keys;
  if (evicted !== undefined) {
    state.entries.delete(evicted);
    state.evicted++;
  }
  const nowUs = ctx.monotonicTime();
  begin(state, key, { value, storedUs: nowUs }, ttlUs, nowUs);
}

/** The time to live of an entry begins, or begins anew. */
export function begin(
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

/** A draw for each entry where there is jitter, whatever its value. */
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

/** The entry of a key that is asked for; undefined when there is none. */
export function use(state: CacheState, key: string, ctx: Context): Entry | undefined {
  const entry = state.entries.get(key);
  if (entry !== undefined) requestKey(state.keys, key, ctx);
  return entry;
}

export function forget(state: CacheState, key: string): void {
  if (forgetKey(state.keys, key)) state.entries.delete(key);
}

/** Everything at once: an operator's order. Writes that the store does not have yet stay. */
export function purge(state: CacheState): void {
  for (const key of Array.from(state.entries.keys())) forget(state, key);
}
