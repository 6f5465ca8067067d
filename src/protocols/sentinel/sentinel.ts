import {
  createProgramEntry,
  type Context,
  type NodeDescription,
  type NodeId,
  type NodeNames,
  type Program,
} from "../../runtime/index.ts";
import { describeMessage as describeManagement } from "../redis/redis.ts";
import { manageFailover, onAskDown, onAskDownReply, onHello, onSubscribe } from "./failover.ts";
import { SENTINEL_MESSAGES, type SentinelMessage } from "./messages.ts";
import { sentinelCalls, sentinelOptions, sentinelProblems, type SentinelOptions } from "./options.ts";
import { createSentinelState, isPrimaryDown, type SentinelState, watchedNode } from "./state.ts";
import { onConnectionLost, onPong, onReport, watchStore } from "./watch.ts";

/**
 * Redis Sentinel. Sentinels ping the nodes of a store, agree that the primary is down, elect a leader, promote a
 * replica and announce it to clients.
 *
 * Redis documentation, "High availability with Redis Sentinel" (version 7.0). Intervals come from sentinel.c. A
 * sentinel's timer runs at a random rate of 10 to 19 Hz, and a failover advances by one step per tick.
 */
export const sentinel: Program<SentinelState, SentinelMessage, SentinelOptions> = {
  name: "sentinel",
  messages: SENTINEL_MESSAGES,
  timers: ["tick"],
  init: start,
  onRestart: (_durable, ctx, options) => start(options, ctx),
  onMessage,
  onTimer(state, _name, ctx) {
    watchStore(state, ctx);
    manageFailover(state, ctx);
    scheduleTick(ctx);
  },
  network: { onDisconnect: (state, peer) => onConnectionLost(state, peer) },
  config: {
    untriggeredOptions: ({ observed: { hasPrimaryDown, hasFailover, hasMisconfiguredReplica } }) => ({
      quorum: hasPrimaryDown !== true && "the primary was never considered down",
      failoverTimeout: hasFailover !== true && hasMisconfiguredReplica !== true && "no failover attempted",
    }),
  },
  recovery: {
    countdowns(state, localUs) {
      const { pendingSinceUs = -1, isDown = false } = watchedNode(state, state.primary) ?? {};
      const elapsedUs = pendingSinceUs < 0 ? 0 : localUs - pendingSinceUs;
      if (!isDown) return [{ name: "`downAfter` timeout", elapsedUs }];
      return localUs < state.nextFailoverUs ? [{ name: "next failover attempt", elapsedUs }] : [];
    },
  },
  display: {
    describe,
    describeMessage,
    notes: ["sdown", "alive", "odown", "voted", "aborted", "named", "leader-heard", "demoted"],
    keyEvents: ["odown", "named", "demoted"],
    assumptions: [
      "A sentinel that restarts forgets its vote and which node was the primary.",
      "Sentinels know each other and all nodes of the store from the start.",
      "The replica with the most data is promoted; priorities and staleness are ignored.",
    ],
  },
};

export const entry = createProgramEntry({
  program: sentinel,
  options: sentinelOptions,
  problems: sentinelProblems,
  calls: sentinelCalls,
});

function start(options: SentinelOptions, ctx: Context): SentinelState {
  scheduleTick(ctx);
  return createSentinelState(options, ctx);
}

/** Schedules the next tick. `hz` is randomized each time, so that sentinels do not synchronize. */
function scheduleTick(ctx: Context): void {
  const hz = 10 + Math.floor(ctx.random() * 10);
  ctx.setTimer("tick", Math.round(1_000_000 / hz));
}

function onMessage(state: SentinelState, from: NodeId, message: SentinelMessage, ctx: Context): void {
  switch (message.kind) {
    case "Pong":
      onPong(state, from, ctx);
      return;
    case "InfoReply":
      onReport(state, from, message, ctx);
      return;
    case "AskDown":
      onAskDown(state, from, message, ctx);
      return;
    case "AskDownReply":
      onAskDownReply(state, from, message, ctx);
      return;
    case "Hello":
      onHello(state, message, ctx);
      return;
    case "Subscribe":
      onSubscribe(state, from, ctx);
      return;
    case "Ping":
    case "Info":
    case "ReplicaOf":
    case "Named":
  }
}

function describe(state: SentinelState, names: NodeNames): NodeDescription {
  const { primary, configuration, epoch, watched, failover } = state;
  const down = watched.filter(({ isDown }) => isDown).map(({ node }) => names(node));
  return {
    brief: isPrimaryDown(state) ? `lost ${names(primary)}` : `→ ${names(primary)}`,
    rows: [
      ["primary", `${names(primary)}, configuration ${configuration}`],
      ["considered down", down.length === 0 ? "none" : down.join(" ")],
      ["epoch", String(epoch)],
      ...(failover === undefined ? [] : [["failover", failover.step] as const]),
    ],
  };
}

function describeMessage(message: SentinelMessage, names: NodeNames): string {
  switch (message.kind) {
    case "AskDown":
      return `is ${names(message.primary)} down?${message.wantsVote ? ` Vote for me, epoch ${message.epoch}` : ""}`;
    case "AskDownReply":
      return message.isDown ? "down" : "not down";
    case "Hello":
      return `${names(message.primary)}, configuration ${message.configuration}`;
    case "Subscribe":
      return "who is the primary?";
    case "Named":
      return `primary is ${names(message.node)}`;
    default:
      return describeManagement(message, names);
  }
}
