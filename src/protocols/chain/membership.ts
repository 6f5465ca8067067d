import type { Context } from "../../runtime/index.ts";
import { lastIndex, writeCell } from "../replicated-log/log.ts";
import { triggersBug } from "../bug.ts";
import { respondToClients } from "./requests.ts";
import { roleIn, sinceOf, type Configuration } from "./configuration.ts";
import type { ChainIs, Heartbeat } from "./messages.ts";
import { ship } from "./shipping.ts";
import type { ChainOptions, ServerState } from "./state.ts";

export const MEMBER_CELL = "member";

/** A server's membership record on disk. */
export interface StoredMember {
  readonly configuration: Configuration;
  readonly isCurrent: boolean;
}

/** Sends the periodic heartbeats to the master and the successor. */
export function sendHeartbeats(state: ServerState, ctx: Context): void {
  ctx.setTimer("heartbeat", state.options.heartbeatIntervalUs);
  sendHeartbeat(state, ctx);
  ship(state, ctx);
}

export function sendHeartbeat(state: ServerState, ctx: Context): void {
  state.lastHeartbeat++;
  armLease(state.options, state.lastHeartbeat, ctx);
  const since = sinceOf(state.configuration, state.self);
  const { lastHeartbeat: round, isCurrent } = state;
  ctx.send<Heartbeat>(state.master, { kind: "Heartbeat", round, since, isCurrent });
}

export function onChainIs(state: ServerState, message: ChainIs, ctx: Context): void {
  if (message.configuration.number > state.configuration.number) adopt(state, message.configuration, ctx);
  const isMember = message.leaseSince > 0 && message.leaseSince === sinceOf(state.configuration, state.self);
  if (
    isMember &&
    isFromThisIncarnation(state, message.round) &&
    message.round > Math.max(state.expiredHeartbeat, state.leaseHeartbeat)
  )
    renewLease(state, message.round, ctx);
  respondToClients(state, ctx);
}

/**
 * An upper bound on the number of heartbeats in flight. A server accepts a lease only in reply to one of its last 1,000
 * heartbeats. This filters out replies to heartbeats from before a restart, because the numbering starts at a random
 * value after each restart.
 */
const MAX_HEARTBEATS_IN_FLIGHT = 1_000;

/**
 * Returns whether the heartbeat numbered `round` was sent since this server last restarted. A lease is ended by a timer
 * that starts when the heartbeat is sent. A restart clears all timers, so a lease granted for an older heartbeat would
 * never expire.
 */
function isFromThisIncarnation({ lastHeartbeat }: ServerState, round: number): boolean {
  return round <= lastHeartbeat && round > lastHeartbeat - MAX_HEARTBEATS_IN_FLIGHT;
}

/**
 * Renews this server's lease after the master has acknowledged the heartbeat numbered `beat`.
 *
 * Each heartbeat starts its own timer when it is sent, which marks the end of the lease granted for that heartbeat.
 * Only the newest lease matters, so this function cancels the timers of earlier heartbeats.
 */
function renewLease(state: ServerState, beat: number, ctx: Context): void {
  if (state.leaseHeartbeat > 0)
    for (let earlier = state.leaseHeartbeat; earlier < beat; earlier++) ctx.cancelTimer("lease", earlier);
  state.leaseHeartbeat = beat;
}

/**
 * Handles the expiry of a heartbeat's lease timer. The lease ends unless the master has acknowledged a later heartbeat.
 */
export function onLeaseEnd(state: ServerState, beat: number): void {
  state.expiredHeartbeat = beat;
  if (state.leaseHeartbeat <= beat) state.leaseHeartbeat = 0;
}

/**
 * Adopts a new configuration (§3). A server that was out of the chain has missed updates and must catch up before it
 * responds to clients.
 */
function adopt(state: ServerState, configuration: Configuration, ctx: Context): void {
  const since = sinceOf(configuration, state.self);
  if (since !== sinceOf(state.configuration, state.self)) {
    state.isCurrent = triggersBug(state, "join-without-history");
    state.catchUpIndex = -1;
    state.caughtUpSync = 0;
    state.leaseHeartbeat = 0;
  }
  state.configuration = configuration;
  state.matched = 0;
  state.progress = { match: 0, next: lastIndex(state.log) + 1, rewindRound: 0 };
  writeMember(state, ctx);
  noteRole(state, ctx);
  ship(state, ctx);
}

export function writeMember(state: ServerState, ctx: Context): void {
  const { log, configuration } = state;
  const isCurrent = state.isCurrent || state.caughtUpSync > 0;
  writeCell(log, MEMBER_CELL, { configuration, isCurrent } satisfies StoredMember, ctx);
}

export function noteRole(state: ServerState, ctx: Context): void {
  ctx.annotate("role", roleIn(state.configuration, state.self), state.configuration.number);
}

/** The master runs one `silent` timer per member. A server runs one `lease` timer per heartbeat in flight. */
export const TIMERS = ["heartbeat", "lease", "silent"] as const;

/**
 * Starts the lease timer for a heartbeat.
 *
 * A lease lasts 80% of `failureTimeout` and starts before the heartbeat is sent, whereas the master's timeout starts
 * when the heartbeat arrives. The lease therefore expires before the master removes its holder, unless clock rates
 * differ by more than 20%.
 */
function armLease({ failureTimeoutUs }: ChainOptions, beat: number, ctx: Context): void {
  ctx.setTimer("lease", Math.floor(failureTimeoutUs * 0.8), beat);
}
