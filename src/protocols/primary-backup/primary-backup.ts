import { createProgramEntry, type Context, type NodeId, type Program } from "../../runtime/index.ts";
import { appliedLog, commandsOf, flush, lastIndex, onFlushed } from "../replicated-log/log.ts";
import { untriggeredBug } from "../bug.ts";
import { acknowledge, skipCountdowns } from "./acknowledge.ts";
import { onAppend } from "./append.ts";
import { describe, describeCell, describeMessage } from "./describe.ts";
import { invariants } from "./invariants/index.ts";
import { MESSAGES, sizeBytes, type AnyMessage, type AppendReply } from "./messages.ts";
import { primaryBackupOptions, primaryBackupProblems, type PrimaryBackupOptions } from "./options.ts";
import { serveConfirmedReads } from "./reads.ts";
import { sendHeartbeats, shipTo } from "./replication.ts";
import { onRequest } from "./requests.ts";
import { adoptEpoch, becomeBackup, roleOf } from "./roles.ts";
import { restart, start } from "./start.ts";
import { NO_NODE, type PrimaryBackupState } from "./state.ts";
import { onEpochDurable, onFailoverTimeout, onTakeover, onTakeoverReply, startTakeover } from "./takeover.ts";
import { hasLongSilence, TIMERS } from "./timers.ts";
import { advanceProgress, rewindProgress } from "../replicated-log/replication.ts";

/** The admin command that makes a backup take over. */
const PROMOTE = "promote";

/**
 * Primary-backup replication. One node orders all writes and ships its log to the others. The terms sync, semi-sync and
 * async follow MySQL and PostgreSQL.
 *
 * - Peter Alsberg and John Day, "A Principle for Resilient Sharing of Distributed Resources", ICSE 1976: the client
 *   gets its response once a second host has the update.
 * - Navin Budhiraja, Keith Marzullo, Fred Schneider and Sam Toueg, "The Primary-Backup Approach", 1993: at most one
 *   primary at any time, and the cost of that guarantee.
 * - Barbara Liskov and James Cowling, "Viewstamped Replication Revisited", 2012, §4.2: a majority agrees on numbered
 *   epochs (views), and the log with the latest epoch and the most entries wins.
 */
export const primaryBackup: Program<PrimaryBackupState, AnyMessage, PrimaryBackupOptions> = {
  name: "primary-backup",
  messages: MESSAGES,
  timers: TIMERS,
  init: start,
  onRestart: restart,
  onMessage,
  onTimer(state, name, ctx) {
    if (name === "heartbeat") sendHeartbeats(state, ctx);
    else onFailoverTimeout(state, ctx);
    flush(state.log, ctx);
  },
  disk: {
    onDisk(state, sync, ctx) {
      onFlushed(state.log, sync, ctx);
      onEpochDurable(state, sync, ctx);
      flush(state.log, ctx);
      if (state.role !== "primary") return;
      acknowledge(state, ctx);
      serveConfirmedReads(state, ctx);
    },
  },
  network: { sizeBytes },
  timing: { readsWallClock: ({ unreachable }) => unreachable !== "block" },
  admin: {
    onCommand(state, _request, _about, ctx) {
      if (state.role === "primary") return `${ctx.nameOf(ctx.self)} is already the primary`;
      state.promotion = "first";
      startTakeover(state, ctx);
      flush(state.log, ctx);
      return undefined;
    },
    commands: [PROMOTE],
    takeoverCommand: PROMOTE,
  },
  config: {
    untriggeredOptions: (state, neverFired, nowUs) => {
      const { mode, failover, unreachable } = state.options;
      const { hasSkipped, hasBackupRead, hasLogEntry, hasPrimaryRead, hasTakeover } = state.observed;
      return {
        bug: untriggeredBug(state.observed),
        acks: hasLogEntry !== true && "no log entry to acknowledge",
        fencing:
          hasTakeover !== true &&
          (mode === "async" || hasPrimaryRead !== true) &&
          "no takeover, and no read to confirm",
        reads: hasBackupRead !== true && "no read reached a backup",
        failover:
          neverFired("failover") !== false &&
          !hasLongSilence(state, nowUs) &&
          "no backup went `failoverTimeout` without a primary",
        unreachable: unreachable === "skip" && hasSkipped !== true && "no backup skipped",
        // The `failover` timer is set only with automatic failover.
        failoverTimeout: failover === "automatic" && hasSkipped !== true && neverFired("failover"),
      };
    },
    ineffectiveOptions: ({ mode, acks, fencing, bug }, { replicas, hasReads, restarts }) => {
      const noBackup = replicas === 1 && "the system has only one node";
      // A restarted primary waits for `failoverTimeout` before it takes over, even if it is the only node.
      const alwaysPrimary = !restarts && noBackup;
      const noWait =
        (mode === "async" && "with `mode: async`, no write waits for a backup") ||
        (mode === "semi-sync" && acks === 0 && "with `acks: 0`, no write waits for a backup");
      return {
        mode: noBackup,
        heartbeatInterval: noBackup,
        fencing: noBackup,
        failover: noBackup,
        failoverTimeout: alwaysPrimary,
        acks: mode !== "semi-sync" && "it applies only to `mode: semi-sync`",
        unreachable: noBackup || noWait,
        reads: alwaysPrimary || (!hasReads && "no client reads"),
        bug:
          noBackup ||
          (bug === "ack-before-backup" && noWait) ||
          ((bug === "ignore-epoch" || bug === "shorter-log-takes-over") &&
            !fencing &&
            "it requires `fencing`"),
      };
    },
  },
  store: {
    contents: ({ machine }) => machine.store,
    appliedLogs: ({ log, acknowledged }) => [appliedLog(log, acknowledged)],
    log: ({ log }) => commandsOf(log),
    committedCount: ({ acknowledged }) => acknowledged,
    tokens: () => "kept",
  },
  replication: {
    roleOf,
    termLabel: "epoch",
    needsMajority: ({ mode, fencing }) => mode === "semi-sync" || fencing,
    roles: ["backup", "candidate", "primary"],
  },
  recovery: { countdowns: skipCountdowns },
  safety: { invariants },
  display: {
    describe,
    describeMessage,
    describeCell,
    notes: ["role", "elected", "failover", "step-down", "fenced", "refused", "truncate", "skip", "commit"],
    keyEvents: ["fenced", "truncate", "step-down", "skip"],
    assumptions: [
      "Membership never changes, the log is never compacted, and client sessions never expire.",
      "Synchronous replication waits for every backup: while one is unreachable, no write is acknowledged, unless `unreachable: skip` is set.",
      "Fencing relies on promises from a majority of the replicas; there is no lock service, and the old primary is not powered off.",
      "An asynchronous primary responds without contacting a backup, so fencing stops it only once it learns of the later epoch.",
      "Without fencing, a backup follows any primary that contacts it, and two primaries that reach each other keep the later epoch's log.",
      "A client does not compare epochs itself; its session token carries the latest epoch to the node that it contacts.",
    ],
  },
};

export const entry = createProgramEntry({
  program: primaryBackup,
  options: primaryBackupOptions,
  problems: primaryBackupProblems,
});

function onMessage(state: PrimaryBackupState, from: NodeId, message: AnyMessage, ctx: Context): void {
  switch (message.kind) {
    case "Append":
      onAppend(state, from, message, ctx);
      break;
    case "AppendReply":
      onAppendReply(state, from, message, ctx);
      break;
    case "Takeover":
      onTakeover(state, from, message, ctx);
      break;
    case "TakeoverReply":
      onTakeoverReply(state, from, message, ctx);
      break;
    case "Request":
      onRequest(state, from, message, ctx);
      break;
    case "Response":
      return;
  }
  flush(state.log, ctx);
}

/** Handles a backup's reply on the primary. */
function onAppendReply(state: PrimaryBackupState, from: NodeId, message: AppendReply, ctx: Context): void {
  if (message.epoch > state.epoch) {
    adoptEpoch(state, message.epoch, ctx);
    becomeBackup(state, NO_NODE, ctx);
    return;
  }
  if (state.role !== "primary" || message.epoch < state.epoch) return;
  const progress = state.progress[from]!;
  progress.heardUs = ctx.intervalStart();
  progress.acceptedRound = Math.max(progress.acceptedRound, message.round);
  if (message.success) advanceProgress(progress, message.index);
  else if (message.index > 0 && rewindProgress(progress, message.round, message.index, state.round + 1))
    shipTo(state, from, ctx);
  acknowledge(state, ctx);
  serveConfirmedReads(state, ctx);
  if (message.success && progress.next <= lastIndex(state.log)) shipTo(state, from, ctx);
}
