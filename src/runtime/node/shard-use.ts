import type { Node } from "./node.ts";

/** Returns whether a node belongs to a shard that has no keys now: a reserved one, or one that a resharding removed. */
export function isUnusedShard({ inUse }: Node): boolean {
  return inUse !== undefined && inUse.at(-1)?.toUs !== Infinity;
}
