import {
  createProgramEntry,
  type Context,
  type Durable,
  type Invariant,
  type NodeId,
  type Program,
} from "../../runtime/index.ts";
import { newestValues } from "../multi-version/versions.ts";
import { untriggeredBug } from "../bug.ts";
import { onLockReply, onReadReply, onRequest, onWounded } from "./coordinate.ts";
import { describe, describeMessage } from "./describe.ts";
import { monotonicTimestamps, onePreparedWriter, preparedAfterPromise } from "./invariants.ts";
import { onSynced, type DeferredStep } from "./log.ts";
import { MESSAGES, sendMessage, type AnyMessage } from "./messages.ts";
import {
  spannerOptions,
  type CoordinatedTransaction,
  type SpannerOptions,
  type SpannerState,
} from "./state.ts";
import { coordinatorOf, shardOf } from "./placement.ts";
import {
  findParticipation,
  onAbort,
  onCommit,
  onLock,
  onPrepare,
  onPrepareDurable,
  onRead,
  requestAbort,
  sendPrepared,
} from "./participant.ts";
import { restart, start } from "./start.ts";
import {
  abort,
  awaitCommitTimestamp,
  onAbortDurable,
  onCommitted,
  onPrepared,
  sendCommit,
} from "./two-phase-commit.ts";

/**
 * The names of a node's timers.
 *
 * - `give-up`: a transaction has timed out on its coordinator.
 * - `lease`: a transaction has timed out on a shard before preparing.
 * - `inquiry`: a prepared shard has no outcome yet, or a coordinator is missing the acknowledgment of a commit.
 * - `commit-wait`: a commit timestamp has passed on this node's clock.
 */
const TIMERS = ["give-up", "lease", "inquiry", "commit-wait"];

function onTimer(state: SpannerState, name: string, ctx: Context, number: number): void {
  switch (name) {
    case "give-up":
      onTransactionTimeout(state, number, ctx);
      return;
    case "lease":
      onLease(state, number, ctx);
      return;
    case "inquiry":
      onInquiry(state, number, ctx);
      return;
    default:
      onCommitWait(state, number, ctx);
  }
}

function onTransactionTimeout(state: SpannerState, number: number, ctx: Context): void {
  if (state.readers.delete(number)) return;
  const transaction = findCoordinated(state, number);
  if (transaction !== undefined) abort(state, transaction, "it took too long", ctx);
}

function onLease(state: SpannerState, number: number, ctx: Context): void {
  const part = findParticipation(state, number);
  if (part !== undefined) requestAbort(state, part, "it took too long at a shard", ctx);
}

function onInquiry(state: SpannerState, number: number, ctx: Context): void {
  const part = findParticipation(state, number);
  const transaction = findCoordinated(state, number);
  if (part !== undefined) sendPrepared(state, part, ctx);
  else if (transaction?.phase === "finishing") sendCommit(state, transaction, ctx);
}

function onCommitWait(state: SpannerState, number: number, ctx: Context): void {
  const transaction = findCoordinated(state, number);
  if (transaction !== undefined) awaitCommitTimestamp(state, transaction, ctx);
}

function findCoordinated({ coordinated }: SpannerState, number: number): CoordinatedTransaction | undefined {
  for (const transaction of coordinated.values()) if (transaction.number === number) return transaction;
  return undefined;
}

/**
 * Spanner: externally consistent transactions across shards.
 *
 * Read-write transactions use locking and two-phase commit, and are assigned a timestamp. Commit wait ensures that this
 * timestamp has passed before the commit is visible. Read-only transactions read at their own timestamp without locks.
 *
 * James C. Corbett et al., "Spanner: Google's Globally-Distributed Database", OSDI 2012. Section numbers (§) in this
 * folder refer to that paper.
 */
export const spanner: Program<SpannerState, AnyMessage, SpannerOptions> = {
  name: "spanner",
  messages: MESSAGES,
  timers: TIMERS,
  init: start,
  onRestart(durable: Durable, ctx, options) {
    const state = restart(durable, ctx, options);
    drainInbox(state, ctx);
    return state;
  },
  onMessage(state, from, message, ctx) {
    onMessage(state, from, message, ctx);
    drainInbox(state, ctx);
  },
  onTimer(state, name, ctx, number) {
    onTimer(state, name, ctx, number);
    drainInbox(state, ctx);
  },
  disk: {
    onDisk(state, _token, ctx) {
      for (const due of onSynced(state.log, ctx)) onDurable(state, due, ctx);
      drainInbox(state, ctx);
    },
  },
  timing: { usesTimeOfDay: () => true },
  config: {
    sharedOptions: ["placement"],
    untriggeredOptions: ({ observed }, neverFired) => ({
      bug: untriggeredBug(observed),
      timeout: neverFired("give-up", "lease"),
      retransmitInterval: neverFired("inquiry"),
    }),
    ineffectiveOptions: (
      { bug, commitWait },
      { replicas, restarts, hasReads, hasWrites, hasNodeOptions, hasClockBehind },
    ) => {
      const isAlone = replicas === 1 && "the system has only one node";
      const noWrites = !hasWrites && "no client writes";
      return {
        // Without commit wait, the uncertainty ε normally has no effect. A timestamp is a clock reading plus ε, so
        // changing ε shifts all timestamps equally and preserves their order. The exceptions are:
        // - A shard restarts. It then resumes from its clock reading plus 3ε (see `restoreReadPromise`).
        // - The nodes have different options, so their values of ε may differ.
        // - A clock can read less than 0. A new shard's timestamps start at 0 regardless of ε.
        clockUncertainty:
          noWrites ||
          (!(commitWait || restarts || hasNodeOptions || hasClockBehind) &&
            "with `commitWait: false` and no restarts, it shifts all timestamps equally"),
        commitWait: noWrites,
        placement: isAlone,
        retransmitInterval: isAlone || noWrites,
        bug:
          noWrites ||
          (bug === "forget-prepared" && !restarts && "no node restarts") ||
          (bug === "read-past-prepared" && !hasReads && "no client reads"),
      };
    },
  },
  store: {
    usesEngine: true,
    contents: ({ shard }) => newestValues(shard.versions),
    ownsKey: (state, key) => shardOf(state, key) === state.self,
  },
  replication: { roleOf: () => ({ role: "shard", term: 0 }), roles: ["shard"] },
  server: {
    unsupportedOperations: ["cas", "scan"],
    workloads: () => ["key-value", "write-then-read", "transactions"],
  },
  safety: {
    invariants: [monotonicTimestamps, onePreparedWriter, preparedAfterPromise] as readonly Invariant[],
  },
  display: {
    describe,
    describeMessage,
    notes: ["role", "read", "commit", "commit-wait", "abort", "blocked-read"],
    keyEvents: ["abort", "blocked-read", "commit-wait"],
    assumptions: [
      "Each shard is one node with one disk: there is no Paxos group behind it, so a crash makes its keys unavailable.",
      "Clock uncertainty is constant; TrueTime's grows between synchronizations.",
      "A transaction's coordinator is the shard of the first key that it writes. The coordinator prepares like any other participant, and other shards forward the request to it.",
      "A client sends its whole transaction in one request, and the coordinator executes its steps sequentially.",
      "A read-only transaction reads at TT.now().latest, even if it reads only one shard.",
      "Versions older than 10 s are dropped, the log is never compacted, and client sessions never expire.",
    ],
  },
};

export const entry = createProgramEntry({ program: spanner, options: spannerOptions });

function drainInbox(state: SpannerState, ctx: Context): void {
  while (state.inbox.length > 0) onMessage(state, state.self, state.inbox.shift()!, ctx);
}

function onMessage(state: SpannerState, from: NodeId, message: AnyMessage, ctx: Context): void {
  switch (message.kind) {
    case "Request":
      onRequest(state, from, message, ctx);
      return;
    case "Forward":
      onRequest(state, message.client, message.request, ctx);
      return;
    case "Lock":
      onLock(state, message, ctx);
      return;
    case "LockReply":
      onLockReply(state, from, message, ctx);
      return;
    case "Wounded":
      onWounded(state, message, ctx);
      return;
    case "Prepare":
      onPrepare(state, message, ctx);
      return;
    case "Prepared":
      onPrepared(state, from, message, ctx);
      return;
    case "Commit":
      onCommit(state, from, message, ctx);
      return;
    case "Committed":
      onCommitted(state, from, message, ctx);
      return;
    case "Abort":
      onAbort(state, message, ctx);
      return;
    case "Read":
      onRead(state, from, message, ctx);
      return;
    case "ReadReply":
      onReadReply(state, from, message, ctx);
      return;
    case "Response":
  }
}

/** Continues a transaction after one of its log records has become durable. */
function onDurable(state: SpannerState, { kind, id }: DeferredStep, ctx: Context): void {
  const part = state.shard.participations.get(id);
  const transaction = state.coordinated.get(id);
  if (kind === "prepared" && part?.phase === "logging") onPrepareDurable(state, part, ctx);
  else if (kind === "applied") sendMessage(state, coordinatorOf(state, id), { kind: "Committed", id }, ctx);
  else if (kind === "decided" && transaction !== undefined) awaitCommitTimestamp(state, transaction, ctx);
  else if (kind === "aborted" && transaction !== undefined) onAbortDurable(state, transaction, ctx);
}
