import { hashText } from "../../base/index.ts";

/**
 * A tenant's shuffle shard: a small subset of backends derived from its name. Two tenants rarely share all of their
 * backends, so a tenant that overloads its own has little effect on others.
 *
 * Source: MacCárthaigh 2014, "Shuffle sharding: massive and magical fault isolation", AWS Architecture Blog.
 */
export interface Shard {
  /** The indices of the shard's backends. */
  readonly backends: readonly number[];
  /** The shard's round-robin position. */
  turn: number;
}

interface Weighted {
  readonly weight: number;
}

/** Shards by tenant. */
export type Shards = Map<string, Shard>;

export function shardOf(shards: Shards, tenant: string, size: number, nodes: readonly Weighted[]): Shard {
  let shard = shards.get(tenant);
  if (shard === undefined)
    shards.set(tenant, (shard = { backends: selectBackends(tenant, size, nodes), turn: 0 }));
  return shard;
}

/**
 * Returns the backends with the smallest hashes for the tenant, so that every subset is equally likely. Excludes
 * backends with weight 0.
 */
function selectBackends(tenant: string, size: number, nodes: readonly Weighted[]): readonly number[] {
  const hashes = nodes.map((_, index) => hashText(`${index} ${tenant}`));
  return Array.from(hashes.keys())
    .filter((index) => nodes[index]!.weight > 0)
    .sort((a, b) => hashes[a]! - hashes[b]! || a - b)
    .slice(0, size);
}
