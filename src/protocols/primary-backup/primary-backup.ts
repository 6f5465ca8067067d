import {
  createProgramEntry,
  type Context,
  type Durable,
  type NodeId,
  type Program,
} from "../../runtime/index.ts";
import {
  appliedLog,
  commandsOf,
  createLog,
  epochAt,
  flush,
  lastIndex,
  onFlushed,
  sendDurably,
  type DurableLog,
} from "../replicated-log/log.ts";
import { triggersBug, untriggeredBug } from "../bug.ts";
import { acknowledge, applyUpTo, sendHeartbeats, shipTo, skipCountdowns } from "./replication.ts";
import { primaryBackupDemand } from "./demand.ts";
import { describe, describeCell, describeMessage, displayedState } from "./describe.ts";
import { invariants } from "./invariants.ts";
import {
  onDetached,
  onLinkClosed,
  onManagementMessage,
  promote,
  refusesEntries,
  setReplicationStopped,
} from "./managed.ts";
import { MESSAGES, sizeBytes, type AnyMessage, type Append, type AppendReply } from "./messages.ts";
import { primaryBackupOptions, primaryBackupProblems, type PrimaryBackupOptions } from "./options.ts";
import {
  lastWriterOf,
  onMessageWhileRebuilding,
  onRebuildCommand,
  onRebuilt,
  REBUILD_CELL,
  startRebuild,
} from "./rebuild.ts";
import { onRequest, serveConfirmedReads } from "./requests.ts";
import {
  adoptEpoch,
  armFailover,
  armTakeover,
  becomeBackup,
  EPOCH_CELL,
  hasLongSilence,
  lead,
  noteRole,
  roleOf,
  TIMERS,
} from "./roles.ts";
import { NO_NODE } from "../management.ts";
import { ownerOf, type PrimaryBackupState } from "./state.ts";
import { onEpochDurable, onFailoverTimeout, onTakeover, onTakeoverReply, startTakeover } from "./takeover.ts";
import { onWarmUpStep } from "./warm-up.ts";
import {
  advanceProgress,
  matchesPrevEntry,
  replay,
  resendIndexOf,
  rewindProgress,
  store,
} from "../replicated-log/replication.ts";
import { createSessionStore } from "../state-machine.ts";

/** The admin command that makes a backup take over. */
const PROMOTE = "promote";
/** The admin commands that close and reopen a managed backup's replication link. */
const STOP_REPLICATION = "stop-replication";
const START_REPLICATION = "start-replication";
const REBUILD = "rebuild";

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
  onTimer(state, name, ctx, key) {
    if (name === "heartbeat") sendHeartbeats(state, ctx);
    else if (name === "detach") onDetached(state, ctx);
    else if (name === "rebuild") onRebuilt(state, ctx);
    else if (name === "warm-up") onWarmUpStep(state, key, ctx);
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
  network: {
    sizeBytes,
    onDisconnect(state, peer, reason) {
      if (reason !== "silent") onLinkClosed(state, peer);
    },
  },
  timing: { readsWallClock: ({ unreachable }) => unreachable !== "block" },
  admin: {
    onCommand(state, request, _about, ctx) {
      const problem = onCommand(state, request, ctx);
      flush(state.log, ctx);
      return problem;
    },
    commands: [PROMOTE, STOP_REPLICATION, START_REPLICATION, REBUILD],
    undoCommands: { [STOP_REPLICATION]: START_REPLICATION },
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
          failover === "managed"
            ? state.observed.hasManager !== true &&
              // This mode also turns fencing off, so the primary no longer confirms reads.
              (mode === "async" || hasPrimaryRead !== true) &&
              "no manager contacted the store"
            : neverFired("failover") !== false &&
              !hasLongSilence(state, nowUs) &&
              "no backup went `failoverTimeout` without a primary",
        detachDelay: neverFired("detach") !== false && "no backup left its primary",
        warmUp: state.observed.hasWarmUp !== true && "no cold node became the primary",
        rebuild: state.rebuiltEpoch === undefined && "no backup was rebuilt",
        unreachable: unreachable === "skip" && hasSkipped !== true && "no backup skipped",
        // `failoverTimeout` has two uses: it sets the `failover` timer, and it determines when the primary skips a
        // silent backup. Report it as unused if the timer never fired and no backup was skipped. Omit the report with
        // manual failover, where the timer is normally not set at all.
        failoverTimeout: failover === "automatic" && hasSkipped !== true && neverFired("failover"),
      };
    },
    ineffectiveOptions: (
      { mode, acks, fencing, bug, failover, unreachable },
      { replicas, hasReads, restarts, mayStall },
    ) => {
      const isManaged =
        failover === "managed" && "with `failover: managed`, the manager decides who takes over";
      const noBackup = replicas === 1 && "the system has only one node";
      // With a single node, `failoverTimeout` and `reads` have no effect unless the node restarts. A restarted node is
      // a backup until `failoverTimeout` has passed, and `reads` determines whether it serves reads during that time.
      const alwaysPrimary = !restarts && noBackup;
      const noAcks =
        (mode === "async" && "`mode: async`") || (mode === "semi-sync" && acks === 0 && "`acks: 0`");
      const waits =
        failover === "managed"
          ? "a write waits only for a manager's `synchronous` standby, which this option does not affect"
          : "no write waits for a backup";
      const noWait = noAcks && `with ${noAcks}, ${waits}`;
      return {
        mode: noBackup,
        heartbeatInterval: noBackup,
        rebuild: alwaysPrimary,
        warmUp: alwaysPrimary || (!mayStall && "it requires `cpuPerEvent`"),
        fencing: noBackup || isManaged,
        failover: failover !== "managed" && noBackup,
        failoverTimeout: alwaysPrimary || (unreachable === "block" && isManaged),
        detachDelay: noBackup || (failover !== "managed" && "it requires `failover: managed`"),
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
  server: { checksFences: true },
  store: {
    usesEngine: true,
    contents: ({ machine }) => machine.store,
    displayedState,
    appliedLogs: ({ log, acknowledged }) => [appliedLog(log, acknowledged)],
    log: ({ log }) => commandsOf(log),
    committedCount: ({ acknowledged }) => acknowledged,
    tokens: () => "honored",
  },
  replication: {
    roleOf,
    termLabel: "epoch",
    needsMajority: ({ mode, fencing }) => mode === "semi-sync" || fencing,
    managedFeatures: ({ failover }) => (failover === "managed" ? ["roles", "synchronous"] : []),
    roles: ["backup", "candidate", "primary"],
  },
  recovery: {
    countdowns: skipCountdowns,
    pendingChange: ({ isRebuilding }) => isRebuilding && "a backup is being rebuilt",
  },
  safety: { invariants },
  display: {
    describe,
    describeMessage,
    describeCell,
    notes: [
      "role",
      "elected",
      "failover",
      "step-down",
      "fenced",
      "refused",
      "truncate",
      "skip",
      "commit",
      "rebuild",
    ],
    keyEvents: ["fenced", "truncate", "step-down", "skip", "rebuild"],
    assumptions: [
      "Membership never changes, the log is never compacted, and client sessions never expire.",
      "Synchronous replication waits for every backup: while one is unreachable, no write is acknowledged, unless `unreachable: skip` is set.",
      "A backup applies an entry before it has synced it, so a stalled disk delays its acknowledgments but does not make its reads stale.",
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
  demand: primaryBackupDemand,
});

/** Executes an admin command. If it has no effect, returns the reason. */
function onCommand(state: PrimaryBackupState, command: string, ctx: Context): string | undefined {
  if (state.isRebuilding) return `${ctx.nameOf(ctx.self)} is being rebuilt`;
  if (command === REBUILD) return onRebuildCommand(state, ctx);
  if (command !== PROMOTE) return setReplicationStopped(state, command === STOP_REPLICATION, ctx);
  if (state.role === "primary") return `${ctx.nameOf(ctx.self)} is already the primary`;
  if (state.managed === undefined) {
    state.promotion = "first";
    startTakeover(state, ctx);
  } else promote(state, ctx);
  return undefined;
}

function onMessage(state: PrimaryBackupState, from: NodeId, message: AnyMessage, ctx: Context): void {
  if (state.isRebuilding) {
    onMessageWhileRebuilding(state, from, message, ctx);
    return;
  }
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
    case "Close":
      onLinkClosed(state, from);
      return;
    case "Response":
      return;
    default:
      onManagementMessage(state, from, message, ctx);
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
  if (state.managed !== undefined) progress.repliedUs = ctx.monotonicTime();
  progress.acceptedRound = Math.max(progress.acceptedRound, message.round);
  if (message.success) advanceProgress(progress, message.index);
  else if (message.index > 0 && rewindProgress(progress, message.round, message.index, state.round + 1))
    shipTo(state, from, ctx);
  acknowledge(state, ctx);
  serveConfirmedReads(state, ctx);
  if (message.success && progress.next <= lastIndex(state.log)) shipTo(state, from, ctx);
}

/**
 * Creates the initial state. Every node knows the initial primary. The first epoch number is that primary's one-based
 * position among the replicas.
 */
export function start(options: PrimaryBackupOptions, ctx: Context): PrimaryBackupState {
  const state = createState(options, createLog(), firstEpoch(options, ctx), ctx);
  if (ownerOf(state.epoch, ctx.replicas) === ctx.self) {
    if (options.warmUp !== undefined) state.isWarm = true;
    lead(state, ctx);
  } else {
    noteRole(state, ctx);
    becomeBackup(state, ownerOf(state.epoch, ctx.replicas), ctx);
  }
  return state;
}

/**
 * Restores a node as a backup after a crash. A former primary cannot resume its old epoch, because its backups may have
 * entries that it lost. Instead, it waits to hear from a new primary, with a longer failover timeout than any other
 * node. If that timeout expires, it takes over in a new epoch.
 *
 * A managed backup replicates its last primary again, and a managed primary waits for its manager.
 */
export function restart(durable: Durable, ctx: Context, options: PrimaryBackupOptions): PrimaryBackupState {
  const log = createLog(durable);
  const stored = (durable.cells[EPOCH_CELL] as number | undefined) ?? firstEpoch(options, ctx);
  const state = createState(options, log, Math.max(stored, epochAt(log, lastIndex(log))), ctx);
  noteRole(state, ctx);
  const owner = ownerOf(state.epoch, ctx.replicas);
  const isManaged = state.managed !== undefined;
  becomeBackup(state, isManaged && owner !== ctx.self ? owner : NO_NODE, ctx);
  if (owner === ctx.self && !isManaged) armTakeover(state, ctx);
  if (durable.cells[REBUILD_CELL] === true && options.rebuild !== undefined)
    startRebuild(state, "a crash interrupted the last one", ctx);
  flush(log, ctx);
  return state;
}

function firstEpoch({ initialPrimary }: PrimaryBackupOptions, ctx: Context): number {
  const position = ctx.replicas.findIndex((node) => ctx.nameOf(node) === initialPrimary);
  return Math.max(0, position) + 1;
}

function createState(
  options: PrimaryBackupOptions,
  log: DurableLog,
  epoch: number,
  ctx: Context,
): PrimaryBackupState {
  return {
    options,
    self: ctx.self,
    observed: {},
    replicas: ctx.replicas,
    role: "backup",
    epoch,
    epochSync: 0,
    primary: NO_NODE,
    log,
    acknowledged: 0,
    machine: createSessionStore(),
    requestedEpoch: 0,
    promises: [],
    progress: [],
    round: 0,
    firstIndex: 0,
    waitingReads: [],
    ...(options.failover === "managed" && {
      managed: {
        configuration: 0,
        synchronous: undefined,
        pausedUntilUs: 0,
        isStopped: false,
        nextPrimary: undefined,
      },
    }),
  };
}

/** Handles the primary's log entries on a backup. */
function onAppend(state: PrimaryBackupState, from: NodeId, message: Append, ctx: Context): void {
  if (refusesEntries(state, from, ctx)) return;
  if (message.epoch < state.epoch && !acceptsEarlierEpoch(state)) {
    ctx.annotate("fenced", `rejects ${ctx.nameOf(from)} of epoch ${message.epoch}`, message.epoch);
    // Reject this message from an old epoch. Reply with round 0, which confirms nothing, instead of echoing the
    // message's round number.
    //
    // A primary takes an echoed round as proof that it still leads and may serve reads. If the sender has since become
    // primary again, its round numbers have started over, and it could mistake the old number for a new one.
    reply(state, from, { ...message, round: 0 }, { epoch: state.epoch, success: false, index: 0 }, ctx);
    return;
  }
  followPrimary(state, from, message, ctx);
  const { log } = state;
  const { epoch, prevIndex, entries, acknowledged } = message;
  if (!matchesPrevEntry(log, message)) {
    reply(state, from, message, { epoch, success: false, index: resendIndexOf(log, message) }, ctx);
    return;
  }
  const rebuildReason = storeEntries(state, from, message, ctx);
  const match = prevIndex + entries.length;
  applyUpTo(state, Math.min(acknowledged, match), ctx);
  if (rebuildReason === undefined) reply(state, from, message, { epoch, success: true, index: match }, ctx);
  else startRebuild(state, rebuildReason, ctx);
}

/** Stores the entries of a message. If the node must now be rebuilt, returns the reason. */
function storeEntries(
  state: PrimaryBackupState,
  from: NodeId,
  message: Append,
  ctx: Context,
): string | undefined {
  const { log, options, role, rebuiltEpoch, epoch } = state;
  const { truncations } = log;
  const followsSender = (): boolean =>
    options.rebuild?.trigger === "failover" && lastWriterOf(state, firstEpoch(options, ctx)) === from;
  const hasFollowed = followsSender();
  store(log, message, (index) => rollBack(state, index, ctx), ctx);
  if (options.rebuild === undefined || role !== "backup" || rebuiltEpoch === epoch) return undefined;
  if (log.truncations > truncations) return `its log diverged from that of ${ctx.nameOf(from)}`;
  return !hasFollowed && followsSender() ? `${ctx.nameOf(from)} is the new primary` : undefined;
}

/**
 * Returns whether this node accepts log entries from a primary whose epoch is older than this node's. Only a backup
 * accepts them, and only if fencing is off or the `ignore-epoch` bug is injected.
 */
function acceptsEarlierEpoch(state: PrimaryBackupState): boolean {
  return state.role === "backup" && (!state.options.fencing || triggersBug(state, "ignore-epoch"));
}

function followPrimary(state: PrimaryBackupState, from: NodeId, { epoch }: Append, ctx: Context): void {
  // When an operator has promoted this node and the old primary is still sending entries, store the entries but remain
  // a candidate. Other nodes may already have promised to reject the old primary, so the takeover must continue.
  if (state.promotion !== undefined && epoch === state.epoch) return;
  if (epoch > state.epoch) adoptEpoch(state, epoch, ctx);
  if (state.role === "backup" && state.primary === from) armFailover(state, ctx);
  else becomeBackup(state, from, ctx);
}

/** Rolls back the entries from `index` on. Commands cannot be undone, so the remaining ones are replayed. */
function rollBack(state: PrimaryBackupState, index: number, ctx: Context): void {
  const count = lastIndex(state.log) - index + 1;
  const lost = Math.max(0, state.acknowledged - index + 1);
  const text = `drops ${count === 1 ? "1 entry" : `${count} entries`} from index ${index} on`;
  ctx.annotate("truncate", lost > 0 ? `${text}, ${lost} of them committed` : text, lost);
  if (lost === 0) return;
  state.acknowledged = index - 1;
  state.machine = replay(state.log, index - 1);
}

/** Sends an `AppendReply` once everything that it reports is durable. */
function reply(
  state: PrimaryBackupState,
  to: NodeId,
  { round }: Append,
  rest: Pick<AppendReply, "epoch" | "success" | "index">,
  ctx: Context,
): void {
  sendDurably<AppendReply>(state.log, to, { kind: "AppendReply", round, ...rest }, ctx);
}
