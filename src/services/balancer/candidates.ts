import type { Context } from "../../cluster/index.ts";
import { choose, type Choice } from "./choose.ts";
import type { Retries } from "./options.ts";
import type { Pending } from "./pending.ts";
import { shardOf, type Shard } from "./shards.ts";
import type { BalancerState } from "./state.ts";

/** The node that a request goes to, by the rule. */
export function chooseFor(state: BalancerState, pending: Pending, ctx: Context): Choice {
  const { servers, options } = state;
  const { key } = pending.request;
  if (retriesSameNode(pending, options.retries)) return pending.failedAt.at(-1)!;
  const shard = shardFor(state, pending, ctx);
  if (shard === undefined && pending.failedAt.length === 0) return choose(servers, options, key, ctx);
  const turns = shard ?? servers;
  const some = { ...servers, alive: candidatesFor(state, pending, ctx), turn: turns.turn };
  const chosen = choose(some, options, key, ctx);
  turns.turn = some.turn;
  return chosen;
}

/** True if the current attempt is a retry that must go to the node at which the previous one failed. */
export function retriesSameNode({ retries }: Pending, { to, most }: Retries): boolean {
  return retries > 0 && (to === "same" || (to === "same-then-rule" && retries < most));
}

/** Nodes that may get a request: those of its tenant, and where each is asked once, those at which it has not failed. */
export function candidatesFor(state: BalancerState, pending: Pending, ctx: Context): number[] {
  const own = shardFor(state, pending, ctx)?.places;
  const except = state.options.retries.to === "another" ? pending.failedAt : [];
  return state.servers.alive.filter((place) => own?.includes(place) !== false && !except.includes(place));
}

function shardFor(
  { shards, servers, options }: BalancerState,
  { client, request }: Pending,
  ctx: Context,
): Shard | undefined {
  if (options.shards === undefined) return undefined;
  // The name is hashed, because node ids change when systems are added.
  return shardOf(shards, request.tenant ?? ctx.nameOf(client!), options.shards, servers.all);
}
