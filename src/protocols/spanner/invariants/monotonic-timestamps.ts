import { PersistentMap } from "../../../base/index.ts";
import type { Invariant } from "../../../runtime/index.ts";
import type { SpannerState } from "../state.ts";

/**
 * `newest` holds the timestamp of the newest version observed, by node and key. `seen` holds the ID of the last commit
 * checked on each node.
 */
interface Ghost {
  readonly newest: PersistentMap<string, number>[];
  readonly seen: number[];
}

export const monotonicTimestamps: Invariant<SpannerState, Ghost> = {
  name: "monotonic-timestamps",
  description: "The versions of a key have timestamps that increase in commit order.",
  source: "Corbett et al., OSDI 2012, §4.1.2 (monotonicity), §4.2.1",
  ghost: (nodes) => ({
    newest: Array.from({ length: nodes }, () => new PersistentMap<string, number>()),
    seen: new Array<number>(nodes).fill(0),
  }),
  check(ghost, { shard }, node, names) {
    const { newest } = shard;
    if (newest === undefined || newest.id === ghost.seen[node]) return undefined;
    ghost.seen[node] = newest.id;
    const known = ghost.newest[node]!;
    for (const key of newest.keys) {
      const before = known.get(key) ?? 0;
      if (newest.timestamp < before)
        return `${names(node)} has a version of ${key} with timestamp ${newest.timestamp} after a version with timestamp ${before}`;
      known.set(key, newest.timestamp);
    }
    return undefined;
  },
};
