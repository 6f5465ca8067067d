import { PersistentMap } from "../../base/index.ts";
import type { Invariant } from "../../runtime/index.ts";
import { subsumes, type Copy } from "./copies.ts";
import type { QuorumState } from "./state.ts";

/** Each node's copy of each key at the previous check. */
interface Held {
  readonly byNode: PersistentMap<string, Copy>[];
}

/** Holds only between restarts, because a restart loses versions that were not yet durable. */
const monotonicVersions: Invariant<QuorumState, Held> = {
  name: "monotonic-versions",
  description:
    "A replica never replaces its copy of a key with one that does not supersede it, except when it purges a tombstone.",
  source: "DeCandia et al. 2007, §4.4",
  ghost: (nodes) => ({ byNode: Array.from({ length: nodes }, () => new PersistentMap<string, Copy>()) }),
  check({ byNode }, { changedKey, copies }, node) {
    const copy = copies.get(changedKey);
    const before = byNode[node]!.get(changedKey);
    if (copy === before) return undefined;
    if (copy === undefined) {
      byNode[node]!.delete(changedKey);
      return undefined;
    }
    byNode[node]!.set(changedKey, copy);
    if (before === undefined || subsumes(copy, before)) return undefined;
    return `an older version of ${changedKey} replaced a newer one`;
  },
  onRestart: ({ byNode }, node) => byNode[node]!.clear(),
};

export const invariants: readonly Invariant[] = [monotonicVersions];
