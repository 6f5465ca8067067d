import type { Value } from "../../runtime/index.ts";
import type { QuorumState } from "./state.ts";
import { heldCopy } from "./storage.ts";
import { isHome } from "./placement.ts";
import { valueOf } from "./value-of.ts";

/**
 * Returns the values that this node would serve on its own. Hints are included, because a write held only by a fallback
 * replica is not lost. Returns undefined if the node replicates no keys and holds no hints.
 */
export function contents(state: QuorumState): ReadonlyMap<string, Value> | undefined {
  if (state.hints.size === 0 && !isHome(state.placement, state.self)) return undefined;
  const values = new Map<string, Value>();
  for (const byKey of [state.copies, ...state.hints.values()]) {
    for (const key of byKey.keys()) {
      if (!values.has(key)) values.set(key, valueOf(heldCopy(state, key)!));
    }
  }
  return values;
}
