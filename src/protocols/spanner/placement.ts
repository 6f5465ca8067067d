import { hashText } from "../../base/index.ts";
import type { NodeId } from "../../runtime/index.ts";
import type { SpannerState } from "./state.ts";

/** Returns the node that stores a key. */
export function shardOf({ options, replicas }: SpannerState, key: string): NodeId {
  if (options.placement === "hash") return replicas[hashText(key) % replicas.length]!;
  return replicas[key === "" ? 0 : key.charCodeAt(key.length - 1) % replicas.length]!;
}

/** Returns a transaction's coordinator, whose index is the ID modulo the number of nodes. */
export function coordinatorOf({ replicas }: SpannerState, id: number): NodeId {
  return replicas.at(id % replicas.length)!;
}

/**
 * Returns a new transaction ID based on the node's clock. IDs are unique and increasing, even if the clock is stepped
 * while the node runs.
 */
export function nextId(state: SpannerState, localUs: number): number {
  state.lastIdTime = Math.max(state.lastIdTime + 1, localUs);
  return state.lastIdTime * state.replicas.length + state.index;
}

/** Groups keys by shard, with shards in order of first appearance. */
export function groupByShard(state: SpannerState, keys: Iterable<string>): Map<NodeId, string[]> {
  const groups = new Map<NodeId, string[]>();
  for (const key of keys) {
    const shard = shardOf(state, key);
    const group = groups.get(shard);
    if (group === undefined) groups.set(shard, [key]);
    else if (!group.includes(key)) group.push(key);
  }
  return groups;
}
