import { hashText } from "../../base/index.ts";
import { rendezvousScore } from "./rendezvous.ts";
import { MAX_SCANNED_BACKENDS } from "./servers.ts";

/**
 * A tenant's shuffle shard: a small subset of backends derived from its name. Two tenants rarely share all of their
 * backends, so a tenant that overloads its own has little effect on others.
 *
 * Source: MacCárthaigh 2014, "Shuffle sharding: massive and magical fault isolation", AWS Architecture Blog.
 */
export interface Shard {
  /** The indexes of the shard's backends, in ascending order. */
  readonly backends: readonly number[];
  /** The position of the round robin over this tenant's backends. Each tenant has its own position. */
  turn: number;
}

interface Weighted {
  readonly weight: number;
}

/** Maps each tenant to its shuffle shard, which is the subset of backends that serves the tenant. */
export type Shards = Map<string, Shard>;

/** @param start - The fraction of a round at which the round robin of a new shard starts, in [0, 1). */
export function shuffleShardOf(
  shards: Shards,
  tenant: string,
  size: number,
  nodes: readonly Weighted[],
  start = 0,
): Shard {
  let shard = shards.get(tenant);
  if (shard === undefined) {
    const backends = selectBackends(tenant, size, nodes);
    shards.set(tenant, (shard = { backends, turn: backends[Math.floor(start * backends.length)] ?? 0 }));
  }
  return shard;
}

/**
 * Selects the `size` backends that serve a tenant under shuffle sharding, so that every combination is equally likely.
 * Excludes backends with weight 0.
 */
function selectBackends(tenant: string, size: number, nodes: readonly Weighted[]): readonly number[] {
  const drawn = nodes.length > MAX_SCANNED_BACKENDS ? drawBackends(tenant, size, nodes) : undefined;
  return (drawn ?? rankBackends(tenant, nodes).slice(0, size)).sort((a, b) => a - b);
}

/** Orders the backends by their rendezvous score for a tenant, highest first. All backends have the same chance. */
function rankBackends(tenant: string, nodes: readonly Weighted[]): number[] {
  const scores = nodes.map((_, index) => rendezvousScore(index, tenant));
  return Array.from(scores.keys())
    .filter((index) => nodes[index]!.weight > 0)
    .sort((a, b) => scores[b]! - scores[a]! || a - b);
}

/** Draws distinct backends by rejection sampling. Returns undefined if that takes more draws than there are backends. */
function drawBackends(tenant: string, size: number, nodes: readonly Weighted[]): number[] | undefined {
  const drawn = new Set<number>();
  for (let draw = 0; draw < nodes.length && drawn.size < size; draw++) {
    const index = hashText(`${draw} ${tenant}`) % nodes.length;
    if (nodes[index]!.weight > 0) drawn.add(index);
  }
  return drawn.size === size ? Array.from(drawn) : undefined;
}
