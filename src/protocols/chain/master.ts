import type { Context, Durable, NodeId } from "../../runtime/index.ts";
import {
  createConfiguration,
  withNewTail,
  sinceOf,
  withoutMember,
  type Configuration,
} from "./configuration.ts";
import type { ChainIs, Heartbeat } from "./messages.ts";
import type { ChainOptions, MasterState } from "./state.ts";

const CELL = "chain";

/**
 * Returns the master, which is the first replica. All other replicas are servers (§3: "a single process ... that never
 * fails").
 */
export function masterOf(ctx: Context): NodeId {
  return ctx.replicas[0]!;
}

export function firstConfiguration(ctx: Context): Configuration {
  return createConfiguration(ctx.replicas.slice(1));
}

export function startMaster(options: ChainOptions, ctx: Context, durable?: Durable): MasterState {
  const stored = durable?.cells[CELL] as Configuration | undefined;
  const configuration = stored ?? firstConfiguration(ctx);
  const caughtUp = stored === undefined ? configuration.members.slice() : [];
  ctx.annotate("role", "master", configuration.number);
  for (const member of configuration.members) resetFailureTimer(options, member, ctx);
  return { kind: "master", options, self: ctx.self, configuration, published: configuration, caughtUp };
}

export function onHeartbeat(state: MasterState, from: NodeId, message: Heartbeat, ctx: Context): void {
  resetFailureTimer(state.options, from, ctx);
  const since = sinceOf(state.configuration, from);
  if (since === 0)
    reconfigure(state, withNewTail(state.configuration, from), `${ctx.nameOf(from)} joins`, ctx);
  else if (message.since === since && message.isCurrent && !state.caughtUp.includes(from))
    state.caughtUp.push(from);
  sendConfiguration(state, from, message.round, message.since === since ? since : 0, ctx);
}

/** Removes a server whose heartbeats have timed out (§3). The last server that has caught up is never removed. */
export function onFailureTimeout(state: MasterState, node: NodeId, ctx: Context): void {
  const others = state.caughtUp.filter((member) => member !== node);
  if (sinceOf(state.configuration, node) === 0) return;
  if (others.length === 0) {
    resetFailureTimer(state.options, node, ctx);
    return;
  }
  state.caughtUp = others;
  reconfigure(state, withoutMember(state.configuration, node), `${ctx.nameOf(node)} is removed`, ctx);
}

/** Switches to a new configuration, which is published once it is durable. */
function reconfigure(state: MasterState, configuration: Configuration, reason: string, ctx: Context): void {
  state.configuration = configuration;
  ctx.annotate("role", "master", configuration.number);
  ctx.annotate("failover", `chain ${configuration.number}: ${reason}`, configuration.number);
  ctx.disk.write(CELL, configuration);
  ctx.disk.sync(configuration.number);
}

export function onPublished(state: MasterState, number: number, ctx: Context): void {
  if (number < state.configuration.number) return;
  state.published = state.configuration;
  for (const server of ctx.peers) sendConfiguration(state, server, 0, 0, ctx);
}

function sendConfiguration(
  state: MasterState,
  to: NodeId,
  round: number,
  leaseSince: number,
  ctx: Context,
): void {
  ctx.send<ChainIs>(to, { kind: "ChainIs", configuration: state.published, round, leaseSince });
}

function resetFailureTimer({ failureTimeoutUs }: ChainOptions, node: NodeId, ctx: Context): void {
  ctx.setTimer("silent", failureTimeoutUs, node);
}
