import {
  createProgramEntry,
  type ClientRequest,
  type Context,
  type Durable,
  type NodeId,
  type Program,
} from "../../runtime/index.ts";
import { triggersBug, untriggeredBug } from "../bug.ts";
import { describe, describeMessage, roleOf } from "./describe.ts";
import { paxosDemand } from "./demand.ts";
import { invariants } from "./invariants.ts";
import { onChosen, onLearn } from "./learner.ts";
import {
  isLower,
  MESSAGES,
  sizeBytes,
  type Accept,
  type AcceptReply,
  type AnyMessage,
  type Ballot,
  type Nack,
  type PaxosMessage,
  type Prepare,
} from "./messages.ts";
import { paxosOptions, paxosProblems, type PaxosOptions } from "./options.ts";
import {
  armTimeout,
  HEARTBEAT,
  noteRole,
  onAcceptReply,
  onHeartbeat,
  onNack,
  onPromise,
  onResend,
  prepare,
  propose,
  RESEND,
  RETRY,
  sendHeartbeat,
  stepDown,
  TIMEOUT,
  TIMERS,
} from "./proposer.ts";
import {
  createState,
  readState,
  sendWhenDurable,
  toPromise,
  writePromise,
  writeVote,
  type PaxosState,
} from "./state.ts";
import { requestErrorOf, toResponse } from "../state-machine.ts";

/**
 * Multi-Paxos: a replicated log in which each slot is a Paxos instance and a single phase 1 covers all slots.
 *
 * Leslie Lamport, "Paxos Made Simple", 2001. Section numbers (§) in this folder refer to that paper.
 *
 * Unlike in Raft, a node with an incomplete log can lead, because phase 1 reveals every command that may have been
 * chosen. Slots can be chosen out of order, and gaps are filled with no-ops.
 */
export const multiPaxos: Program<PaxosState, AnyMessage, PaxosOptions> = {
  name: "multi-paxos",
  messages: MESSAGES,
  timers: TIMERS,
  init: (options, ctx) => {
    const state = start(createState(options), ctx);
    if (options.proposers === "distinguished" && options.initialLeader === ctx.nameOf(ctx.self))
      ctx.setTimer(TIMEOUT, 0);
    return state;
  },
  onRestart: (durable: Durable, ctx, options) => start(readState(durable, options), ctx),
  onMessage,
  onTimer,
  disk: { onDisk },
  network: { sizeBytes },
  timing: { readsWallClock: () => false },
  config: {
    untriggeredOptions: ({ observed }, neverFired) => ({
      retransmitInterval: neverFired(RESEND),
      bug: untriggeredBug(observed),
    }),
    ineffectiveOptions: ({ proposers, bug }, { replicas, restarts }) => {
      const singleNodeReason = replicas === 1 && "the system has only one node";
      const hasNoLeader = proposers === "any" && "it applies only to `proposers: distinguished`";
      return {
        initialLeader: hasNoLeader,
        retransmitInterval: singleNodeReason,
        bug:
          (bug === "forget-promise" && !restarts && "no node restarts") ||
          ((bug === "accept-anything" || !restarts) && singleNodeReason),
        heartbeatInterval: hasNoLeader || singleNodeReason,
        electionTimeout: hasNoLeader,
        backoff: (proposers !== "any" && "it applies only to `proposers: any`") || singleNodeReason,
      };
    },
  },
  server: { checksFences: true },
  store: {
    usesEngine: true,
    contents: ({ machine }) => machine.store,
    appliedLogs: ({ log }) => [{ length: log.length }],
  },
  replication: {
    roleOf,
    termLabel: "ballot",
    needsMajority: () => true,
    usesConsensus: true,
    roles: ["leader", "candidate", "follower", "proposer", "preparing", "acceptor"],
  },
  forwarding: {
    // Report the commands that this node has voted for or learned but not yet executed. Any of them may already be
    // chosen and acknowledged to a client, although it is not in this node's store yet.
    pendingWrites: ({ accepted, outOfOrder }) =>
      [...Array.from(accepted.values(), ({ command }) => command), ...outOfOrder.values()].filter(
        (command) => command !== null,
      ),
  },
  safety: { invariants },
  display: {
    describe,
    describeMessage,
    notes: ["role", "elected", "prepare", "commit"],
    assumptions: [
      "Membership never changes (§3 reconfigures through the log).",
      "The log is never compacted, and client sessions never expire.",
      "The paper does not specify how to elect the distinguished proposer; this model uses heartbeats and randomized timeouts.",
      "Reads are commands in the log.",
      "A node that missed a chosen command learns it from the next heartbeat or, with `proposers: any`, from the next command.",
    ],
  },
};

export const entry = createProgramEntry({
  program: multiPaxos,
  options: paxosOptions,
  problems: paxosProblems,
  demand: paxosDemand,
});

function start(state: PaxosState, ctx: Context): PaxosState {
  noteRole(state, ctx);
  if (state.options.proposers === "distinguished") armTimeout(state, ctx);
  return state;
}

function onMessage(state: PaxosState, from: NodeId, message: AnyMessage, ctx: Context): void {
  switch (message.kind) {
    case "Prepare":
      onPrepare(state, from, message, ctx);
      return;
    case "Promise":
      onPromise(state, from, message, ctx);
      return;
    case "Accept":
      onAccept(state, from, message, ctx);
      return;
    case "AcceptReply":
      onAcceptReply(state, from, message, ctx);
      return;
    case "Nack":
      onNack(state, message, ctx);
      return;
    case "Chosen":
      onChosen(state, from, message, ctx);
      return;
    case "Learn":
      onLearn(state, from, message, ctx);
      return;
    case "Heartbeat":
      onHeartbeat(state, from, message, ctx);
      return;
    case "Request":
      onRequest(state, from, message, ctx);
      return;
    case "Response":
  }
}

function onTimer(state: PaxosState, name: string, ctx: Context): void {
  switch (name) {
    case HEARTBEAT:
      sendHeartbeat(state, ctx);
      return;
    case RESEND:
      onResend(state, ctx);
      return;
    case RETRY:
      onRetry(state, ctx);
      return;
    default:
      if (state.phase !== "leading") prepare(state, ctx);
      armTimeout(state, ctx);
  }
}

/** Sends the messages that were waiting for this fsync. The node's own promises and votes are counted at this point. */
function onDisk(state: PaxosState, token: number, ctx: Context): void {
  while (state.outbox.length > 0 && state.outbox[0]!.sync <= token) {
    const { to, message } = state.outbox.shift()!;
    if (to === ctx.self) countOwn(state, message, ctx);
    else ctx.send(to, message);
  }
}

function countOwn(state: PaxosState, message: PaxosMessage, ctx: Context): void {
  if (message.kind === "Promise") onPromise(state, ctx.self, message, ctx);
  else if (message.kind === "AcceptReply") onAcceptReply(state, ctx.self, message, ctx);
}

/** Handles a client request. Every operation, including a read, goes through the log. */
function onRequest(state: PaxosState, from: NodeId, request: ClientRequest, ctx: Context): void {
  const { session, id } = request;
  const requestError = requestErrorOf(request);
  const lastResult = state.machine.sessions.get(session);
  if (requestError !== undefined) ctx.respond(from, { session, id, outcome: "fail", error: requestError });
  else if (lastResult !== undefined && lastResult.id >= id) {
    if (lastResult.id === id) ctx.respond(from, toResponse(request, lastResult));
  } else if (mayPropose(state)) acceptRequest(state, from, request, ctx);
  else {
    const { leader } = state;
    ctx.respond(from, { session, id, outcome: "redirect", ...(leader === undefined ? {} : { leader }) });
  }
}

function mayPropose({ options, phase }: PaxosState): boolean {
  return options.proposers === "any" || phase === "leading";
}

function acceptRequest(state: PaxosState, from: NodeId, request: ClientRequest, ctx: Context): void {
  const isInFlight = state.clients.get(request.session)?.id === request.id;
  state.clients.set(request.session, { id: request.id, client: from });
  if (isInFlight) return;
  if (state.phase === "leading") {
    propose(state, request, ctx);
    return;
  }
  state.pending.push(request);
  const isFirst = state.pending.length === 1;
  if (state.phase === "idle" && isFirst) onRetry(state, ctx);
}

/** Starts phase 1 again if there are still requests to propose. */
function onRetry(state: PaxosState, ctx: Context): void {
  ctx.cancelTimer(RETRY);
  if (state.phase === "idle" && state.pending.length > 0) prepare(state, ctx);
}

/** Handles phase 1b (§2.2, P1a). Promises the ballot unless a higher one has been promised. */
function onPrepare(state: PaxosState, from: NodeId, { ballot, from: slot }: Prepare, ctx: Context): void {
  if (isLower(ballot, state.promised)) {
    sendNack(state, from, ballot, ctx);
    return;
  }
  promise(state, from, ballot, ctx);
  sendWhenDurable(state, from, toPromise(state, ballot, slot), ctx);
}

/** Handles phase 2b. Votes for the proposal unless a higher ballot has been promised (P1a). */
function onAccept(state: PaxosState, from: NodeId, message: Accept, ctx: Context): void {
  const { ballot, slot, command } = message;
  if (isLower(ballot, state.promised) && !triggersBug(state, "accept-anything")) {
    sendNack(state, from, ballot, ctx);
    return;
  }
  promise(state, from, ballot, ctx);
  if (slot > state.log.length) writeVote(state, slot, { ballot, command }, ctx);
  sendWhenDurable(state, from, { kind: "AcceptReply", ballot, slot } satisfies AcceptReply, ctx);
}

/**
 * Records a promise for the ballot. Voting for a ballot also implies this promise. A distinguished proposer steps down
 * as soon as it sees a higher ballot. With `proposers: any`, a node steps down only when it receives a `Nack`.
 */
function promise(state: PaxosState, from: NodeId, ballot: Ballot, ctx: Context): void {
  state.round = Math.max(state.round, ballot.round);
  if (isLower(state.promised, ballot)) writePromise(state, ballot, ctx);
  const isPreempted = state.phase !== "idle" && isLower(state.ballot, ballot);
  if (isPreempted && state.options.proposers === "distinguished") stepDown(state, from, ctx);
}

function sendNack({ promised }: PaxosState, to: NodeId, ballot: Ballot, ctx: Context): void {
  ctx.send<Nack>(to, { kind: "Nack", ballot, promised });
}
