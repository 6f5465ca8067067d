import type { Context, NodeId } from "../../runtime/index.ts";
import type { Summary } from "./messages.ts";
import type { MultiLeaderState } from "./state.ts";

/**
 * A limit on clocks that run ahead: a write with a stamp from the future would win over all later ones. A replica whose
 * clock is more than `maxSkew` ahead of most others' takes no writes, and sends clients to one of those. CockroachDB's
 * nodes go further and stop themselves (`--max-offset`); Cassandra refuses a single write by its stamp
 * (`maximum_timestamp_fail_threshold`).
 *
 * With its gossip a replica reports its clock, and the receiver's lead as seen at the previous report from there. A message's
 * delay makes a lead look smaller, so a clock within the limit is never taken for a fast one. A replica that is cut off uses
 * the reports that it heard last.
 */
export function clockReport({ leads }: MultiLeaderState, to: NodeId, ctx: Context): Pick<Summary, "clock"> {
  if (leads === undefined) return {};
  return { clock: { localUs: ctx.localTime(), leadUs: leads.get(to)?.theirsUs ?? 0 } };
}

export function hearClock(state: MultiLeaderState, from: NodeId, { clock }: Summary, ctx: Context): void {
  if (clock === undefined) return;
  const wasAhead = isTooFarAhead(state, ctx);
  state.leads?.set(from, { theirsUs: clock.localUs - ctx.localTime(), oursUs: clock.leadUs });
  const isAhead = isTooFarAhead(state, ctx);
  if (isAhead !== wasAhead)
    ctx.note("clock-limit", isAhead ? "its clock is too far ahead: takes no writes" : "takes writes again");
}

/** A replica for clients to write to instead; undefined while this one's clock is within the limit. */
export function replicaInTime(state: MultiLeaderState, ctx: Context): NodeId | undefined {
  return slowerMajority(state, ctx)[0];
}

function isTooFarAhead(state: MultiLeaderState, ctx: Context): boolean {
  return slowerMajority(state, ctx).length > 0;
}

/** The peers that this replica's clock is too far ahead of, if they are more than half of all peers. */
function slowerMajority({ options, leads }: MultiLeaderState, ctx: Context): readonly NodeId[] {
  if (leads === undefined) return [];
  const slower = ctx.peers.filter((peer) => (leads.get(peer)?.oursUs ?? 0) > options.maxSkewUs!);
  return 2 * slower.length > ctx.peers.length ? slower : [];
}
