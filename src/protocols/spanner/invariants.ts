import { PersistentMap } from "../../base/index.ts";
import type { Invariant } from "../../runtime/index.ts";
import type { SpannerState } from "./state.ts";

/**
 * `newest` holds the timestamp of the newest version observed, by node and key. `seen` holds the ID of the last commit
 * checked on each node.
 */
interface MonotonicTimestampsGhost {
  readonly newest: PersistentMap<string, number>[];
  readonly seen: number[];
}

export const monotonicTimestamps: Invariant<SpannerState, MonotonicTimestampsGhost> = {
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

/**
 * Each node's latest timestamp when the `one-prepared-writer` invariant last examined that node. Preparing a
 * transaction always advances the timestamp, so the invariant can skip a node whose timestamp is unchanged.
 */
interface OnePreparedWriterGhost {
  readonly lastAssigned: number[];
}

export const onePreparedWriter: Invariant<SpannerState, OnePreparedWriterGhost> = {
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

/**
 * Two timestamps per node, as of the last time that the invariant ran on that node:
 * - `promised`: the highest read timestamp of any snapshot read that the node had accepted.
 * - `lastAssigned`: the highest prepare or commit timestamp that the node had assigned or seen.
 */
interface PreparedAfterPromiseGhost {
  readonly promised: number[];
  readonly lastAssigned: number[];
}

/**
 * Checks that a shard gives each newly prepared transaction a timestamp above that of every snapshot read that it has
 * accepted. Transactions that a restarted shard recovers from disk are exempt, because they may have been prepared
 * before those reads.
 */
export const preparedAfterPromise: Invariant<SpannerState, PreparedAfterPromiseGhost> = {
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
