import type { Context } from "../../runtime/index.ts";
import { choose, type Choice } from "./choose.ts";
import type { Pending } from "./pending.ts";
import { shardOf, type Shard } from "./shards.ts";
import type { BalancerState } from "./state.ts";

/** Selects the backend for a request with the configured algorithm. */
export function chooseBackend(state: BalancerState, pending: Pending, ctx: Context): Choice {
  const { servers, options } = state;
  const { key } = pending.request;
  const shard = shardFor(state, pending, ctx);
  if (shard === undefined && pending.failedBackends.length === 0) return choose(servers, options, key, ctx);
  const rotation = shard ?? servers;
  const candidates = { ...servers, alive: candidatesFor(state, pending, ctx), turn: rotation.turn };
  // As in HAProxy's redispatch, a retry returns to the backend where it just failed only if no other is available.
  const avoided = options.algorithm === "hash" ? undefined : pending.failedBackends.at(-1);
  if (
    avoided !== undefined &&
    candidates.alive.some((server) => server !== avoided && !isFull(state, server))
  )
    candidates.alive = candidates.alive.filter((server) => server !== avoided);
  const chosen = choose(candidates, options, key, ctx);
  rotation.turn = candidates.turn;
  return chosen;
}

/**
 * Returns the backends eligible for a request: those in rotation that are in its tenant's shard. With
 * `retries.to: another`, excludes the backends at which the request has failed.
 */
export function candidatesFor(state: BalancerState, pending: Pending, ctx: Context): number[] {
  const shardBackends = shardFor(state, pending, ctx)?.backends;
  const except = state.options.retries.to === "another" ? pending.failedBackends : [];
  return state.servers.alive.filter(
    (index) => shardBackends?.includes(index) !== false && !except.includes(index),
  );
}

export function isFull({ servers, options: { connections } }: BalancerState, server: number): boolean {
  return connections !== undefined && servers.all[server]!.inFlight >= connections.max;
}

function shardFor(
  { shards, servers, options }: BalancerState,
  { client, request }: Pending,
  ctx: Context,
): Shard | undefined {
  if (options.shuffleShardSize === undefined) return undefined;
  // Hash the name, because node ids change when systems are added.
  return shardOf(shards, request.tenant ?? ctx.nameOf(client!), options.shuffleShardSize, servers.all);
}
