import { hashText } from "../../base/index.ts";

/**
 * Shuffle sharding: each tenant has a few nodes of its own, which follow from its name. What one tenant does to its nodes hardly anybody
 * else feels, since two tenants rarely have all of them in common.
 *
 * Source: MacCárthaigh 2014, "Shuffle sharding: massive and magical fault isolation", AWS Architecture Blog.
 */
export interface Shard {
  /** Places of its nodes. */
  readonly places: readonly number[];
  /** As in `Servers`. */
  turn: number;
}

interface Weighted {
  readonly weight: number;
}

/** By tenant. */
export type Shards = Map<string, Shard>;

export function shardOf(shards: Shards, tenant: string, size: number, nodes: readonly Weighted[]): Shard {
  let shard = shards.get(tenant);
  if (shard === undefined) shards.set(tenant, (shard = { places: placesFor(tenant, size, nodes), turn: 0 }));
  return shard;
}

/** Returns the nodes with the smallest hashes for the tenant, so every subset is equally likely. Nodes of weight 0 are excluded. */
function placesFor(tenant: string, size: number, nodes: readonly Weighted[]): readonly number[] {
  const hashes = nodes.map((_, place) => hashText(`${place} ${tenant}`));
  return Array.from(hashes.keys())
    .filter((place) => nodes[place]!.weight > 0)
    .sort((a, b) => hashes[a]! - hashes[b]! || a - b)
    .slice(0, size);
}
