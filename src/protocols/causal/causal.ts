import { PersistentMap, valuesOf } from "../../base/index.ts";
import {
  createProgramEntry,
  type Context,
  type Durable,
  type NodeId,
  type Program,
} from "../../runtime/index.ts";
import { describe, describeMessage } from "./describe.ts";
import { causalOrder, logMatching } from "./invariants.ts";
import { MESSAGES, sizeBytes, type CausalMessage } from "./messages.ts";
import { causalOptions, type CausalOptions, type CausalState } from "./state.ts";
import { onDigest, onWrites, onWritesDurable, sendDigests } from "./replication.ts";
import { onDependencyTimeout, onRequest } from "./requests.ts";
import { readLogs } from "./storage.ts";
import { applyReadyWrites } from "./visibility.ts";

/**
 * A causally consistent key-value store, using lazy replication of registers (Ladin, Liskov, Shrira & Ghemawat, TOCS
 * 1992).
 *
 * Every replica accepts writes and serves reads from local state, without coordination. A write carries a vector clock
 * of the writes that its session had seen (the paper's multipart timestamp), and becomes visible on another replica
 * only after those writes. Among concurrent writes to a key, the highest Lamport timestamp wins on every replica, which
 * gives the causal+ consistency of COPS (Lloyd, Freedman, Kaminsky & Andersen, SOSP 2011, §3). New writes are broadcast
 * immediately. Lost writes are repaired by exchanging digests.
 */
export const causal: Program<CausalState, CausalMessage, CausalOptions> = {
  name: "causal",
  messages: MESSAGES,
  timers: ["digest", "wait-timeout"],
  init: (options, ctx) => start(options, undefined, ctx),
  onRestart: (durable, ctx, options) => start(options, durable, ctx),
  onMessage,
  onTimer(state, name, ctx, key) {
    if (name === "digest") sendDigests(state, ctx);
    else onDependencyTimeout(state, key, ctx);
  },
  disk: { onDisk: (state, _token, ctx) => onWritesDurable(state, ctx) },
  network: { sizeBytes },
  timing: { readsWallClock: () => false },
  config: {
    ineffectiveOptions: (_, { hasSessionTokens, hasWrites, replicas }) => {
      const singleNodeReason = replicas === 1 && "the system has only one node";
      const noWrites = !hasWrites && "no client writes";
      return {
        dependencies: singleNodeReason || noWrites,
        // With a single node, the `conflicts` option normally has no effect, because one clock orders all writes.
        // Clients with `session: token` are the exception. They timestamp writes with their own Lamport clocks, so
        // their writes can conflict even on a single node.
        conflicts: (!hasSessionTokens && singleNodeReason) || noWrites,
        antiEntropyInterval: singleNodeReason,
        maxBatch: singleNodeReason || noWrites,
        dependencyTimeout:
          singleNodeReason || (!hasSessionTokens && "it requires clients with `session: token`"),
      };
    },
    untriggeredOptions: (
      { observed: { hasEarlyWrite, hasConflict, hasSessionWrite, hasFullBatch } },
      neverFired,
    ) => ({
      dependencyTimeout: neverFired("wait-timeout"),
      // The `dependencies` option can matter in two ways: a write arrives before its dependencies, or two writes
      // conflict. Report it as having no effect if neither happened.
      //
      // Conflicts matter because, with `dependencies: false`, a write is applied on arrival and again when it is
      // durable. The second application can overwrite a conflicting write that arrived in between.
      dependencies:
        hasEarlyWrite !== true && hasConflict !== true && "no write arrived before its dependencies",
      // The `conflicts` option can matter in two ways. Report it as having no effect if neither applies:
      // - Two writes conflicted.
      // - A session's writes may have arrived out of order. With `conflicts: arrival`, a replica drops a write that
      //   arrives after a later write of the same session.
      conflicts:
        !(hasEarlyWrite && hasSessionWrite) &&
        hasConflict !== true &&
        "no write arrived after a newer one of its key",
      maxBatch: hasFullBatch !== true && "no repair message was full",
    }),
  },
  store: {
    usesEngine: true,
    keepsLatestWrite: ({ conflicts }) => conflicts === "lww",
    contents: ({ store }) => new Map(Array.from(store, ([key, { value }]) => [key, value])),
    appliedLogs: ({ visible }) => visible.map((length) => ({ length })),
    tokens: () => "honored",
  },
  server: { unsupportedOperations: ["cas"] },
  safety: { invariants: [causalOrder, logMatching] },
  display: {
    describe,
    describeMessage,
    notes: ["version", "discard", "held", "session-waits"],
    keyEvents: ["held", "session-waits"],
    assumptions: [
      "Every replica holds every key.",
      "Write logs are never truncated.",
      "A client without a token is assumed to have seen everything visible at its replica; it loses that context when it switches replicas.",
      "A write without a token that is sent to two replicas is applied twice.",
      "The disk never loses a write that it has acknowledged.",
      "With `conflicts: arrival`, a replica may pick a different winner among concurrent writes after a restart.",
    ],
  },
};

export const entry = createProgramEntry({ program: causal, options: causalOptions });

function start(options: CausalOptions, durable: Durable | undefined, ctx: Context): CausalState {
  const logs = readLogs(durable, ctx);
  const state: CausalState = {
    options,
    observed: {},
    index: ctx.index,
    replicas: ctx.replicas,
    logs,
    outOfOrder: logs.map(() => new Map()),
    durable: logs.map(({ length }) => length),
    visible: logs.map(() => 0),
    syncing: null,
    clock: 0,
    store: new PersistentMap(),
    applied: new PersistentMap(),
    lastAccepted: new PersistentMap(),
    pendingWrites: [],
    waiting: [],
    waitCount: 0,
  };
  recoverFromLogs(state);
  applyReadyWrites(state);
  ctx.setTimer("digest", options.antiEntropyInterval);
  return state;
}

/** Rebuilds the Lamport clock and the table of accepted requests from the logs. */
function recoverFromLogs(state: CausalState): void {
  for (const log of state.logs) {
    for (const { origin, number, stamp, session, id } of valuesOf(log)) {
      state.clock = Math.max(state.clock, stamp.counter);
      if (origin === state.index) state.lastAccepted.set(session, { id, number });
    }
  }
}

function onMessage(state: CausalState, from: NodeId, message: CausalMessage, ctx: Context): void {
  switch (message.kind) {
    case "Writes":
      onWrites(state, from, message, ctx);
      return;
    case "Digest":
      onDigest(state, from, message, ctx);
      return;
    case "Request":
      onRequest(state, from, message, ctx);
      return;
    case "Response":
  }
}
