import type { Invariant } from "../../../runtime/index.ts";
import type { SpannerState } from "../state.ts";

/**
 * Per node, as of the previous check: the highest read timestamp that it had admitted (`promised`), and its
 * `shard.lastTimestamp` (`lastAssigned`).
 */
interface Ghost {
  readonly promised: number[];
  readonly lastAssigned: number[];
}

/**
 * Checks prepare timestamps only when they are assigned, because a restart may legitimately recover older ones from
 * disk.
 */
export const preparedAfterPromise: Invariant<SpannerState, Ghost> = {
  name: "prepared-after-promise",
  description:
    "Once a shard has admitted a read at a timestamp, it never assigns a prepare timestamp at or below it, even after a crash.",
  source: "Corbett et al., OSDI 2012, §4.1.3 (safe time)",
  ghost: (nodes) => ({
    promised: new Array<number>(nodes).fill(0),
    lastAssigned: new Array<number>(nodes).fill(0),
  }),
  check(ghost, { shard }, node, names) {
    const promised = ghost.promised[node]!;
    const lastAssigned = ghost.lastAssigned[node]!;
    ghost.promised[node] = Math.max(promised, shard.promised);
    if (shard.lastTimestamp === lastAssigned) return undefined;
    ghost.lastAssigned[node] = shard.lastTimestamp;
    for (const { phase, timestamp } of shard.participations.values()) {
      if (phase === "logging" && timestamp > lastAssigned && timestamp <= promised)
        return `${names(node)} prepares at ${timestamp}, but has already admitted a read at ${promised}`;
    }
    return undefined;
  },
};
