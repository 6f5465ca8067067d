import {
  createProgramEntry,
  type Context,
  type Durable,
  type NodeId,
  type Program,
} from "../../runtime/index.ts";
import { appliedLog, commandsOf, createLog, flush, lastIndex, onFlushed } from "../replicated-log/log.ts";
import { untriggeredBug } from "../bug.ts";
import { roleIn } from "./configuration.ts";
import { describe, describeCell, describeMessage } from "./describe.ts";
import { invariants } from "./invariants.ts";
import {
  firstConfiguration,
  masterOf,
  onFailureTimeout,
  onHeartbeat,
  onPublished,
  startMaster,
} from "./master.ts";
import {
  MEMBER_CELL,
  noteRole,
  onChainIs,
  onLeaseEnd,
  sendHeartbeats,
  TIMERS,
  type StoredMember,
} from "./membership.ts";
import { MESSAGES, sizeBytes, type AnyMessage } from "./messages.ts";
import { chainOptions, type ChainOptions, type ChainState } from "./state.ts";
import { onRequest } from "./requests.ts";
import { onDurable, onUpdate, onUpdateReply } from "./updates.ts";
import { replay } from "../replicated-log/replication.ts";

/**
 * Chain replication. Updates enter at the head and pass through every server, and the tail responds.
 *
 * Robbert van Renesse and Fred Schneider, "Chain Replication for Supporting High Throughput and Availability", OSDI
 * 2004. Section numbers (§) in this folder refer to that paper. Leases follow Cary Gray and David Cheriton, SOSP 1989.
 */
export const chain: Program<ChainState, AnyMessage, ChainOptions> = {
  name: "chain",
  messages: MESSAGES,
  timers: TIMERS,
  init: (options, ctx) => start(options, ctx),
  onRestart: (durable, ctx, options) => start(options, ctx, durable),
  onMessage,
  onTimer,
  disk: {
    onDisk(state, sync, ctx) {
      if (state.kind === "master") {
        onPublished(state, sync, ctx);
        return;
      }
      onFlushed(state.log, sync, ctx);
      onDurable(state, sync, ctx);
      flush(state.log, ctx);
    },
  },
  network: { sizeBytes },
  timing: { readsWallClock: () => false },
  config: {
    untriggeredOptions: (state, neverFired) => ({
      bug: untriggeredBug(state.kind === "master" ? {} : state.observed),
      failureTimeout: neverFired("silent", "lease"),
      reads:
        (state.kind === "master" || state.observed.hasNonTailRead !== true) &&
        "no read reached a server other than the tail",
    }),
  },
  server: { checksFences: true },
  store: {
    usesEngine: true,
    appliedLogs: (state) => (state.kind === "master" ? undefined : [appliedLog(state.log, state.applied)]),
    contents: (state) => (state.kind === "master" ? undefined : state.machine.store),
    log: (state) => (state.kind === "master" ? undefined : commandsOf(state.log)),
    committedCount: (state) => (state.kind === "master" ? 0 : state.acknowledged),
    tokens: ({ reads }) => (reads === "any" ? "ignored" : "unnecessary"),
  },
  replication: {
    roleOf: (state) =>
      state.kind === "master"
        ? { role: "master", term: state.configuration.number }
        : { role: roleIn(state.configuration, state.self), term: state.configuration.number },
    termLabel: "chain",
    roles: ["master", "head", "middle", "tail", "spare"],
    minReplicas: 2,
  },
  safety: { invariants },
  display: {
    describe,
    describeMessage,
    describeCell,
    notes: ["role", "failover", "commit"],
    keyEvents: ["failover"],
    assumptions: [
      "The first replica is the master and stores no data. In the paper, the master never fails. Here it is a single node, and while it is unavailable, the leases expire and no server responds.",
      "The master considers a server failed when its heartbeats time out. The paper assumes fail-stop servers. Here an unreachable server may keep running, so a server needs a lease to respond. Leases are safe while clock rates differ by less than 20%.",
      "The master monitors nodes, not links: if the link between two neighbors is cut, updates stop.",
      "A server that rejoins becomes the tail immediately and responds once it has caught up. In the paper, the old tail responds until then.",
      "Each server executes the command itself. In the paper, the head computes the result and forwards it.",
      "The log is never compacted, and client sessions never expire.",
    ],
  },
};

export const entry = createProgramEntry({ program: chain, options: chainOptions });

function onMessage(state: ChainState, from: NodeId, message: AnyMessage, ctx: Context): void {
  if (message.kind === "Request") onRequest(state, from, message, 0, ctx);
  else if (message.kind === "Forward") onRequest(state, message.client, message.request, message.hops, ctx);
  else if (state.kind === "master") {
    if (message.kind === "Heartbeat") onHeartbeat(state, from, message, ctx);
  } else if (message.kind === "ChainIs") onChainIs(state, message, ctx);
  else if (message.kind === "Update") onUpdate(state, from, message, ctx);
  else if (message.kind === "UpdateReply") onUpdateReply(state, from, message, ctx);
  if (state.kind === "server") flush(state.log, ctx);
}

function onTimer(state: ChainState, name: string, ctx: Context, key: number): void {
  if (state.kind === "master") {
    onFailureTimeout(state, key, ctx);
    return;
  }
  if (name === "lease") onLeaseEnd(state, key);
  else sendHeartbeats(state, ctx);
  flush(state.log, ctx);
}

/**
 * Creates the state of a node, from disk after a crash. On first start, all nodes know the initial chain and every
 * server is up to date.
 */
function start(options: ChainOptions, ctx: Context, durable?: Durable): ChainState {
  if (masterOf(ctx) === ctx.self) return startMaster(options, ctx, durable);
  const log = createLog(durable);
  const stored = durable?.cells[MEMBER_CELL] as StoredMember | undefined;
  const state: ChainState = {
    kind: "server",
    options,
    self: ctx.self,
    master: masterOf(ctx),
    observed: {},
    configuration: stored?.configuration ?? firstConfiguration(ctx),
    isCurrent: stored?.isCurrent ?? true,
    catchUpIndex: -1,
    caughtUpSync: 0,
    log,
    applied: log.durable,
    machine: replay(log, log.durable),
    matched: 0,
    acknowledged: 0,
    progress: { match: 0, next: lastIndex(log) + 1, rewindRound: 0 },
    round: 0,
    // Start at a random number, so that a reply to a heartbeat from before a restart cannot match a new heartbeat.
    lastHeartbeat: Math.floor(ctx.random() * 1_000_000_000),
    leaseHeartbeat: 0,
    expiredHeartbeat: 0,
  };
  noteRole(state, ctx);
  sendHeartbeats(state, ctx);
  flush(log, ctx);
  return state;
}
