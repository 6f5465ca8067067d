import type { Context, NodeId } from "../../runtime/index.ts";
import type { Stamp } from "../crdt/lww-register.ts";
import { receiveHybrid, receiveLamport, tickHybrid, tickLamport, type HybridStamp } from "../timestamps.ts";
import type { Summary } from "./messages.ts";
import type { MultiLeaderState } from "./state.ts";

/** The clocks that can timestamp writes: physical, Lamport or hybrid logical. */
export const CLOCKS = ["physical", "lamport", "hybrid"] as const;

export type ClockKind = (typeof CLOCKS)[number];

/**
 * Advances the clock for a write. If a physical clock shows the same time as at the previous write, the logical
 * component `c` is incremented to break the tie.
 */
export function tick(kind: ClockKind, clock: HybridStamp, ctx: Context): HybridStamp {
  switch (kind) {
    case "lamport":
      return { l: tickLamport(clock.l), c: 0 };
    case "hybrid":
      return tickHybrid(clock, ctx.localTime());
    case "physical": {
      const localUs = ctx.localTime();
      return { l: localUs, c: localUs === clock.l ? clock.c + 1 : 0 };
    }
  }
}

/** Advances the clock on receiving a write. A physical clock is unaffected. */
export function receiveStamp(kind: ClockKind, clock: HybridStamp, stamp: Stamp, ctx: Context): HybridStamp {
  switch (kind) {
    case "lamport":
      return { l: receiveLamport(clock.l, stamp.l), c: 0 };
    case "hybrid":
      return receiveHybrid(clock, stamp, ctx.localTime());
    case "physical":
      return clock;
  }
}

/**
 * Returns the clock readings to attach to a gossip message for the peer `to`, so that the peer can tell how far its
 * clock is ahead (see `ClockReport`). Message delay can only make the measured lead too small, so it never causes a
 * false alarm.
 *
 * A replica whose clock is more than `maxSkew` ahead of most of its peers redirects writes to one of them. Otherwise
 * its future timestamps would win over later writes. During a partition, it relies on the last readings that it
 * received. For comparison, CockroachDB nodes shut down (`--max-offset`), and Cassandra rejects individual writes by
 * timestamp (`maximum_timestamp_fail_threshold`).
 */
export function clockReport({ leads }: MultiLeaderState, to: NodeId, ctx: Context): Pick<Summary, "clock"> {
  if (leads === undefined) return {};
  return { clock: { localUs: ctx.localTime(), leadUs: leads.get(to)?.theirsUs ?? 0 } };
}

export function onClockReport(state: MultiLeaderState, from: NodeId, { clock }: Summary, ctx: Context): void {
  if (clock === undefined) return;
  const wasAhead = isTooFarAhead(state, ctx);
  state.leads?.set(from, { theirsUs: clock.localUs - ctx.localTime(), oursUs: clock.leadUs });
  const isAhead = isTooFarAhead(state, ctx);
  if (isAhead !== wasAhead)
    ctx.annotate(
      "clock-limit",
      isAhead ? "its clock is too far ahead: stops accepting writes" : "accepts writes again",
    );
}

/**
 * If this replica's clock is more than `maxSkew` ahead of most of its peers' clocks, returns one of those peers to
 * redirect writes to. Otherwise returns undefined.
 */
export function skewRedirectTarget(state: MultiLeaderState, ctx: Context): NodeId | undefined {
  return slowerMajority(state, ctx)[0];
}

function isTooFarAhead(state: MultiLeaderState, ctx: Context): boolean {
  return slowerMajority(state, ctx).length > 0;
}

/**
 * If this replica's clock is more than `maxSkew` ahead of the clocks of a majority of its peers, returns those peers.
 * Otherwise returns an empty list.
 */
function slowerMajority({ options, leads }: MultiLeaderState, ctx: Context): readonly NodeId[] {
  if (leads === undefined) return [];
  const slower = ctx.peers.filter((peer) => (leads.get(peer)?.oursUs ?? 0) > options.maxSkewUs!);
  return 2 * slower.length > ctx.peers.length ? slower : [];
}
