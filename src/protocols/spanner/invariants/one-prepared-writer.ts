import type { Invariant } from "../../../runtime/index.ts";
import type { SpannerState } from "../state.ts";

/** The last timestamp that each node had assigned at the previous check. Every prepare assigns a new one. */
interface Ghost {
  readonly lastAssigned: number[];
}

export const onePreparedWriter: Invariant<SpannerState, Ghost> = {
  name: "one-prepared-writer",
  description: "No two transactions that are prepared at a shard write the same key.",
  source: "Corbett et al., OSDI 2012, §4.2.1 (two-phase locking)",
  ghost: (nodes) => ({ lastAssigned: new Array<number>(nodes).fill(0) }),
  check({ lastAssigned }, { shard }, node, names) {
    if (shard.lastTimestamp === lastAssigned[node]) return undefined;
    lastAssigned[node] = shard.lastTimestamp;
    const written = new Set<string>();
    for (const { timestamp, writes } of shard.participations.values()) {
      if (timestamp === 0) continue;
      for (const [key] of writes) {
        if (written.has(key)) return `${names(node)} has prepared two transactions that write ${key}`;
        written.add(key);
      }
    }
    return undefined;
  },
};
