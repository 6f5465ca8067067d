import { untriggeredBug } from "../bug.ts";
import {
  multiLeaderOptions,
  multiLeaderProblems,
  REQUIRED_REPLICATION,
  type MultiLeaderOptions,
} from "./options.ts";
import type { DataName } from "./data-types.ts";
import {
  createProgramEntry,
  type Context,
  type Durable,
  type NodeId,
  type Program,
} from "../../runtime/index.ts";
import { onSummary, onUpdates, replay, sendSummary } from "./operation-based.ts";
import { onContents, onContentsReply, recover, sendContents } from "./state-based.ts";
import { onRequest } from "./client-requests.ts";
import { onClockReport } from "./clock.ts";
import { valuesOfKeys } from "./contents.ts";
import { describe, describeCell, describeMessage } from "./describe.ts";
import { MESSAGES, sizeBytes, type AnyMessage } from "./messages.ts";
import { createStorage, onSyncCompleted, syncWrites, type Lead, type MultiLeaderState } from "./state.ts";
import { PersistentMap } from "../../base/index.ts";
import { HYBRID_START } from "../timestamps.ts";

/** The workload kinds that each data type supports. */
const WORKLOADS: Readonly<Record<DataName, readonly string[]>> = {
  "lww-register": ["key-value", "write-then-read"],
  "g-counter": ["counter"],
  "pn-counter": ["counter"],
  "or-set": ["set"],
  text: ["text"],
};

/**
 * Multi-leader replication with conflict-free replicated data types (CRDTs). Every replica accepts updates and responds
 * without coordination. Replicas converge eventually, and the data type resolves concurrent updates.
 *
 * Marc Shapiro, Nuno Preguiça, Carlos Baquero and Marek Zawirski, "A comprehensive study of Convergent and Commutative
 * Replicated Data Types", 2011. Each data type in `../crdt` cites its own sources.
 */
export const multiLeader: Program<MultiLeaderState, AnyMessage, MultiLeaderOptions> = {
  name: "multi-leader",
  messages: MESSAGES,
  timers: ["gossip"],
  init: start,
  onRestart: restart,
  onMessage,
  onTimer: onGossip,
  disk: { onDisk: onSyncCompleted },
  network: { sizeBytes },
  timing: {
    readsWallClock: ({ crdt, clock }) => crdt === "lww-register" && clock !== "lamport",
    usesTimeOfDay: ({ crdt, clock }) => crdt === "lww-register" && clock !== "lamport",
  },
  config: {
    sharedOptions: ["crdt", "replication"],
    untriggeredOptions: ({ observed }, _neverFired, _nowUs, hasClockSteppedBack) => ({
      // The choice of `clock` matters only when writes from different replicas are compared, or when a wall clock steps
      // backward. Otherwise, every clock type puts a replica's writes in the same order.
      clock:
        observed.hasSeveralWriters !== true &&
        !hasClockSteppedBack &&
        "no writes of different replicas compared",
      bug: untriggeredBug(observed),
      maxSkew: observed.hasRedirected !== true && "no write redirected",
    }),
    ineffectiveOptions: ({ crdt, bug, replication }, { replicas, hasWrites, hasDeletes }) => {
      const singleNodeReason = replicas === 1 && "the system has only one node";
      const noWrites = !hasWrites && "no client writes";
      const required = REQUIRED_REPLICATION[bug] ?? replication;
      return {
        clock: (crdt !== "lww-register" && "it applies only to `crdt: lww-register`") || noWrites,
        replication: singleNodeReason,
        maxSkew: singleNodeReason,
        gossipInterval: singleNodeReason,
        bug:
          // Most injected bugs can take effect only in a system with several nodes. The exception is `tie-by-arrival`,
          // which resolves equal timestamps by arrival order: even two writes on one node can have the same timestamp.
          (bug !== "tie-by-arrival" && singleNodeReason) ||
          (required !== replication && `it applies only to \`replication: ${required}\``) ||
          noWrites ||
          (bug === "remove-by-value" && !hasDeletes && "no client removes an element"),
      };
    },
  },
  store: {
    usesEngine: true,
    contents: valuesOfKeys,
    appliedLogs: ({ options, operationBased }) =>
      options.replication === "operation" ? operationBased.logs : undefined,
    tokens: () => "ignored",
    keepsLatestWrite: ({ crdt }) => crdt === "lww-register",
  },
  server: { unsupportedOperations: ["cas"], workloads: ({ crdt }) => WORKLOADS[crdt] },
  display: {
    describe,
    describeMessage,
    describeCell,
    notes: ["version", "discard", "conflict", "held", "clock-limit", "tag"],
    keyEvents: ["conflict", "held", "clock-limit"],
    assumptions: [
      "Replicas keep every update and every tombstone forever.",
      "A client's sessions never expire.",
      "A client retries an update at another replica when the first one times out. The update may then be applied twice, unless operation-based replication had already delivered it there.",
      "With state-based replication, a message carries the full state of each changed key, regardless of its size.",
    ],
  },
};

export const entry = createProgramEntry({
  program: multiLeader,
  options: multiLeaderOptions,
  problems: multiLeaderProblems,
});

function onMessage(state: MultiLeaderState, from: NodeId, message: AnyMessage, ctx: Context): void {
  switch (message.kind) {
    case "Request":
      onRequest(state, from, message, ctx);
      break;
    case "Updates":
      onUpdates(state, message, ctx);
      break;
    case "Summary":
      onClockReport(state, from, message, ctx);
      onSummary(state, from, message, ctx);
      break;
    case "Contents":
      onContents(state, from, message, ctx);
      break;
    case "ContentsReply":
      onContentsReply(state, from, message);
      break;
    case "Response":
  }
  syncWrites(state, ctx);
}

function onGossip(state: MultiLeaderState, _name: string, ctx: Context): void {
  ctx.setTimer("gossip", state.options.intervalUs);
  const { peers } = ctx;
  if (peers.length === 0) return;
  const peer = peers[state.rounds++ % peers.length]!;
  const { replication, maxSkewUs } = state.options;
  if (replication === "operation" || maxSkewUs !== undefined) sendSummary(state, peer, ctx);
  if (replication === "state") sendContents(state, peer, ctx);
}

function start(options: MultiLeaderOptions, ctx: Context): MultiLeaderState {
  ctx.setTimer("gossip", options.intervalUs);
  return {
    options,
    self: ctx.self,
    observed: {},
    contents: new PersistentMap(),
    sessions: new PersistentMap(),
    count: 0,
    clock: HYBRID_START,
    ...(options.maxSkewUs === undefined ? {} : { leads: new Map<NodeId, Lead>() }),
    rounds: 0,
    storage: createStorage(),
    operationBased: { logs: [], waiting: [] },
    stateBased: { version: 0, changed: new PersistentMap(), acknowledged: [] },
  };
}

/** Restores a replica from disk after a crash. Gossip recovers the rest. */
function restart(durable: Durable, ctx: Context, options: MultiLeaderOptions): MultiLeaderState {
  const state = start(options, ctx);
  if (options.replication === "state") {
    recover(state, durable, ctx);
  } else {
    replay(state, durable, ctx);
    state.count = state.operationBased.logs[ctx.self]?.length ?? 0;
  }
  return state;
}
