import type { PersistentMap } from "./persistent-map.ts";
import type { DenseMap } from "./dense-map.ts";

/**
 * Checks the `kind` tag instead of using `instanceof`, because a dynamically loaded program may bundle its own copy of
 * this module.
 */
export function isPersistentMap(value: object): value is PersistentMap<unknown, unknown> {
  return (value as { kind?: unknown }).kind === "persistent-map";
}

/** Checks the `kind` tag instead of using `instanceof`. See `isPersistentMap`. */
export function isDenseMap(value: object): value is DenseMap<unknown> {
  return (value as { kind?: unknown }).kind === "dense-map";
}
