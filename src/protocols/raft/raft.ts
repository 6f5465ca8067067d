import { valuesOf } from "../../base/index.ts";
import {
  createProgramEntry,
  type Context,
  type NodeId,
  type NodeNames,
  type Program,
} from "../../runtime/index.ts";
import { untriggeredBug } from "../bug.ts";
import {
  advanceCommitIndex,
  onAppendEntries,
  onAppendEntriesReply,
  updateOwnMatchIndex,
} from "./append-entries.ts";
import { beginReadRound, forwardWaiting, onForward, onRequest } from "./client-requests.ts";
import { committedConfiguration } from "./configuration.ts";
import { finish, onRequestTimeout } from "./forwarding.ts";
import { advanceMembership, changeMembership, MEMBER_COMMANDS, SET_VOTERS } from "./membership.ts";
import { describe, describeCell } from "./describe.ts";
import {
  onElectionTimeout,
  onRequestPreVote,
  onRequestPreVoteReply,
  onRequestVote,
  onRequestVoteReply,
  requestVotes,
} from "./election.ts";
import { checkAll, invariants } from "./invariants.ts";
import { isSticky, NEVER_US, onCheckQuorum, onDisconnect } from "./leader-contact.ts";
import {
  MESSAGES,
  sizeBytes,
  type AnyMessage,
  type AppendEntries,
  type AppendEntriesReply,
} from "./messages.ts";
import { raftDemand } from "./demand.ts";
import { raftOptions, raftProblems, type RaftOptions } from "./options.ts";
import { sendHeartbeats, sendSyncedEntries } from "./replication.ts";
import { onDiskTimeout } from "./roles.ts";
import { expireSessions } from "./sessions.ts";
import { onInstallSnapshot, takeSnapshotIfDue } from "./snapshot.ts";
import { formatDisk, restart, start } from "./start.ts";
import type { RaftState } from "./state.ts";
import { onSyncCompleted } from "./storage.ts";
import { TIMERS } from "./timers.ts";
import { onTimeoutNow, onTransferTimeout, startTransfer } from "./transfer.ts";
import { describeCommand } from "../state-machine.ts";

/** The admin command that transfers leadership (thesis §3.10). */
const TRANSFER_LEADERSHIP = "transfer-leadership";

/**
 * Raft: a replicated log with an elected leader.
 *
 * In this folder, "§" refers to Diego Ongaro and John Ousterhout, "In Search of an Understandable Consensus Algorithm
 * (Extended Version)", 2014, and "thesis §" to Diego Ongaro, "Consensus: Bridging Theory and Practice", 2014.
 */
export const raft: Program<RaftState, AnyMessage, RaftOptions> = {
  name: "raft",
  messages: MESSAGES,
  timers: TIMERS,
  init: start,
  onRestart: restart,
  onMessage(state, from, message, ctx) {
    onMessage(state, from, message, ctx);
    afterEvent(state, ctx);
  },
  onTimer,
  disk: { formatDisk, onDisk },
  network: { onDisconnect, sizeBytes },
  timing: {
    readsWallClock: (options) => options.tickUs !== undefined || options.preVote || isSticky(options),
    usesTimeOfDay: ({ tickUs }) => tickUs !== undefined,
  },
  admin: {
    onCommand: (state, command, target, ctx, id) =>
      command === TRANSFER_LEADERSHIP
        ? startTransfer(state, target, id, ctx)
        : changeMembership(state, command, target === undefined ? [] : [target], ctx),
    commands: [TRANSFER_LEADERSHIP, ...MEMBER_COMMANDS, SET_VOTERS],
    commandTargets: "one",
    groupCommands: [SET_VOTERS],
    onGroupCommand: changeMembership,
    membershipCommands: ({ membership }) => (membership === "fixed" ? [] : [...MEMBER_COMMANDS, SET_VOTERS]),
  },
  config: {
    sharedOptions: ["membership", "initialVoters", "initialLearners", "forwarding"],
    untriggeredOptions: ({ observed, snapshot }, neverFired) => ({
      maxBatch: observed.hasLimitedBatch !== true && "no batch limited",
      membership:
        (observed.hasChangedMembership ?? observed.hasWithheldVote) !== true && "no membership change",
      maxLearners: observed.hasLimitedLearners !== true && "no learner rejected",
      strictReconfigCheck: observed.hasFailedReconfigCheck !== true && "no change rejected",
      snapshot: snapshot === undefined && "no snapshot taken",
      sessionTimeout: observed.hasExpiredSession !== true && "no session expired",
      forwarding: observed.hasHeldRequest !== true && neverFired("request") && "no request forwarded",
      "forwarding.timeout": neverFired("request"),
      diskTimeout: neverFired("disk"),
      bug: untriggeredBug(observed),
    }),
    ineffectiveOptions: (
      { reads, bug, initialVoters, initialLearners },
      { hasConnections, hasReads, replicas, restarts },
    ) => {
      const isAlone = replicas === 1 && "the system has only one node";
      return {
        // Warn that the `reads` option has no effect if no client reads, except for `reads: lease`. That setting
        // affects elections even without reads, because followers withhold their votes while a lease may be valid.
        reads: reads !== "lease" && !hasReads && "no client reads",
        heartbeatInterval: isAlone,
        preVote: isAlone,
        checkQuorum: isAlone,
        maxBatch: isAlone,
        voteSync: isAlone,
        leaderSync: isAlone,
        initialVoters: initialVoters === replicas - initialLearners && "it equals the default",
        bug:
          (bug === "forget-vote-on-restart" && !restarts && "no node restarts") ||
          ((bug !== "commit-old-term" || !restarts) && isAlone),
        clockDriftBound: isAlone || (reads !== "lease" && "it applies only to `reads: lease`"),
        disconnectTimeout:
          isAlone ||
          (!hasConnections && "it requires `network.connections`") ||
          (reads === "lease" && "`reads: lease` ignores it"),
      };
    },
  },
  server: { checksFences: true },
  store: {
    usesEngine: true,
    contents: ({ machine }) => machine.store,
    migratesKeys: () => true,
    appliedLogs: ({ lastApplied }) => [{ length: lastApplied }],
    log: ({ log }) => valuesOf(log.entries).map(({ command }) => command),
    committedCount: ({ lastApplied }) => lastApplied,
    tokens: ({ reads }) => (reads === "local" ? "ignored" : "unnecessary"),
  },
  replication: {
    roleOf: ({ role, currentTerm }) => ({ role, term: currentTerm }),
    needsMajority: ({ membership, initialVoters, initialLearners }) =>
      membership === "fixed" && initialVoters === undefined && initialLearners === 0,
    membersOf(state) {
      const { index, voters, oldVoters = [], learners } = committedConfiguration(state);
      return { version: index, nodes: [...voters, ...oldVoters, ...learners] };
    },
    usesConsensus: true,
    roles: ["follower", "pre-candidate", "candidate", "leader"],
  },
  recovery: {
    // Heartbeats that are almost as far apart as the election timeout cause elections without a fault.
    queueModel: ({
      options: {
        electionTimeoutUs: [shortestUs],
        heartbeatIntervalUs,
        bug,
        diskTimeoutUs,
      },
    }) =>
      bug === "none" && diskTimeoutUs === undefined && shortestUs >= 3 * heartbeatIntervalUs
        ? { minTimeoutUs: shortestUs, maxTimeoutUs: Infinity }
        : undefined,
  },
  safety: { invariants, checkAll },
  modelChecking: { canonical },
  display: {
    describe,
    describeMessage,
    describeCell,
    notes: [
      "role",
      "elected",
      "vote",
      "leader-heard",
      "transfer",
      "commit",
      "configuration",
      "snapshot",
      "install-snapshot",
      "expire-sessions",
      "step-down",
    ],
    keyEvents: ["configuration", "install-snapshot", "step-down"],
    assumptions: [
      "A membership change takes effect when it is appended to a log (§6). A removed node keeps running.",
      "Taking a snapshot takes no time, and a snapshot is sent in one message (§7).",
      "Clients do not register their sessions, so a retry after `sessionTimeout` is executed again.",
      "currentTerm and votedFor are written together, atomically.",
      "Handling an event takes no CPU time unless the node is slow.",
      "A node uses its own clock to decide whether the leader is still active. This clock may drift and be stepped.",
    ],
  },
};

export const entry = createProgramEntry({
  program: raft,
  options: raftOptions,
  problems: raftProblems,
  demand: raftDemand,
});

function onMessage(state: RaftState, from: NodeId, message: AnyMessage, ctx: Context): void {
  switch (message.kind) {
    case "AppendEntries":
      onAppendEntries(state, from, message, ctx);
      return;
    case "AppendEntriesReply":
      onAppendEntriesReply(state, from, message, ctx);
      return;
    case "Request":
      onRequest(state, from, message, ctx);
      return;
    case "RequestVote":
      onRequestVote(state, from, message, ctx);
      return;
    case "RequestVoteReply":
      onRequestVoteReply(state, from, message, ctx);
      return;
    case "RequestPreVote":
      onRequestPreVote(state, from, message, ctx);
      return;
    case "RequestPreVoteReply":
      onRequestPreVoteReply(state, from, message, ctx);
      return;
    case "TimeoutNow":
      onTimeoutNow(state, message, ctx);
      return;
    case "InstallSnapshot":
      onInstallSnapshot(state, from, message, ctx);
      return;
    case "Forward":
      onForward(state, from, message, ctx);
      return;
    case "ForwardReply":
      finish(state, message.response, ctx);
      return;
    case "Response":
  }
}

/** Does the work that a new commit index or a new leader makes possible. */
function afterEvent(state: RaftState, ctx: Context): void {
  const { options } = state;
  if (options.membership !== "fixed" && state.role === "leader") advanceMembership(state, ctx);
  if (options.forwarding !== undefined) forwardWaiting(state, ctx);
  if (options.snapshot !== undefined) takeSnapshotIfDue(state, ctx);
}

function onTimer(state: RaftState, name: string, ctx: Context, key: number): void {
  switch (name) {
    case "heartbeat":
      sendHeartbeats(state, ctx);
      return;
    case "election":
      onElectionTimeout(state, ctx);
      return;
    case "check-quorum":
      onCheckQuorum(state, ctx);
      return;
    case "disk":
      onDiskTimeout(state, ctx);
      return;
    case "sessions":
      expireSessions(state, ctx);
      return;
    case "request":
      onRequestTimeout(state, key, ctx);
      return;
    default:
      onTransferTimeout(state);
  }
}

function onDisk(state: RaftState, sync: number, ctx: Context): void {
  onSyncCompleted(state, sync, ctx);
  if (state.role === "candidate") requestVotes(state, ctx);
  if (state.role === "leader") {
    updateOwnMatchIndex(state, ctx);
    if (state.options.leaderSync === "before-send") sendSyncedEntries(state, ctx);
    if (advanceCommitIndex(state, ctx)) beginReadRound(state, ctx);
  }
  afterEvent(state, ctx);
}

/** Returns a short summary of a message. Log positions are written as index/term. */
function describeMessage(message: AnyMessage, names: NodeNames): string {
  switch (message.kind) {
    case "AppendEntries":
      return describeAppendEntries(message);
    case "AppendEntriesReply":
      return describeAppendEntriesReply(message);
    case "RequestVote":
      return `term ${message.term}, log to ${message.lastLogIndex}/${message.lastLogTerm}${message.isTransfer ? ", leadership transfer" : ""}`;
    case "RequestVoteReply":
      return `term ${message.term}, ${message.granted ? "granted" : "rejected"}`;
    case "RequestPreVote":
      return `for term ${message.term}, log to ${message.lastLogIndex}/${message.lastLogTerm}`;
    case "RequestPreVoteReply":
      return `for term ${message.forTerm}, ${message.granted ? "would vote" : "would not vote"}`;
    case "TimeoutNow":
      return `term ${message.term}`;
    case "InstallSnapshot":
      return `term ${message.term}, snapshot to ${message.snapshot.index}/${message.snapshot.term}`;
    case "Forward":
      return describeCommand(message.request);
    case "ForwardReply":
      return message.response.outcome;
    case "Request":
      return describeCommand(message);
    case "Response":
      return message.outcome === "redirect" && message.leader !== undefined
        ? `redirect to ${names(message.leader)}`
        : message.outcome;
  }
}

function describeAppendEntries({
  term,
  entries,
  prevLogIndex,
  prevLogTerm,
  leaderCommit,
}: AppendEntries): string {
  const first = prevLogIndex + 1;
  const payload =
    entries.length === 0
      ? "heartbeat"
      : entries.length === 1
        ? `entry ${first}`
        : `entries ${first}–${prevLogIndex + entries.length}`;
  return `term ${term}, ${payload}, after ${prevLogIndex}/${prevLogTerm}, commit ${leaderCommit}`;
}

function describeAppendEntriesReply(message: AppendEntriesReply): string {
  const { term, success, matchIndex, conflictTerm, conflictIndex } = message;
  if (success) return `term ${term}, match ${matchIndex}`;
  if (conflictIndex === 0) return `term ${term}, rejected: stale term`;
  return conflictTerm === 0
    ? `term ${term}, rejected: log ends before ${conflictIndex}`
    : `term ${term}, rejected: term ${conflictTerm} from ${conflictIndex}`;
}

/**
 * Normalizes the parts of the state that cannot affect later events, so that the model checker sees equivalent states
 * as equal. These parts are the counters of completed fsyncs, the order of votes, and fields used only by disabled
 * options.
 */
export function canonical(state: RaftState): void {
  const { storage, options, progress, readState } = state;
  state.votes.sort((a, b) => a - b);
  if (!storage.isDirty && storage.issued === storage.completed) {
    storage.issued = 0;
    storage.completed = 0;
    storage.voteSync = 0;
    storage.syncingIndex = 0;
  }
  if (!isSticky(options) && !options.preVote) state.heardLeaderUs = NEVER_US;
  // `heardTerm` only controls what is written to the trace. Reset it, so that states that differ only in this field
  // compare equal.
  state.heardTerm = 0;
  const needsRounds = options.reads === "read-index" || options.reads === "lease";
  if (!needsRounds && state.snapshot === undefined) readState.round = 0;
  // `forEach` skips the holes for the nodes of other systems.
  progress.forEach((peerProgress) => {
    if (!needsRounds) peerProgress.ackedRound = 0;
    if (!options.checkQuorum) peerProgress.isActive = false;
  });
}
