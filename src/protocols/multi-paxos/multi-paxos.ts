import type { Context, Durable, NodeId, Program } from "../../runtime/index.ts";
import { untriggeredBug } from "../bug.ts";
import { onAccept, onPrepare } from "./acceptor.ts";
import { describe, describeMessage, roleOf } from "./describe.ts";
import { invariants } from "./invariants.ts";
import { onChosen, onLearn } from "./learner.ts";
import { MESSAGES, sizeBytes, type AnyMessage, type PaxosMessage } from "./messages.ts";
import type { PaxosOptions } from "./options.ts";
import {
  sendHeartbeat,
  noteRole,
  onAcceptReply,
  onHeartbeat,
  onNack,
  onPromise,
  onResend,
  prepare,
} from "./proposer.ts";
import { onRequest, onRetry } from "./requests.ts";
import type { PaxosState } from "./state.ts";
import { createState, readState } from "./storage.ts";
import { armTimeout, HEARTBEAT, RESEND, RETRY, TIMEOUT, TIMERS } from "./timers.ts";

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
  onDisk,
  describe,
  describeMessage,
  sizeBytes,
  roleOf,
  termLabel: "ballot",
  needsMajority: () => true,
  usesConsensus: true,
  contents: ({ machine }) => machine.store,
  appliedLogs: ({ log }) => [{ length: log.length }],
  // A command may be chosen and acknowledged before this node learns of it.
  pendingWrites: ({ accepted, ahead }) =>
    [...Array.from(accepted.values(), ({ command }) => command), ...ahead.values()].filter(
      (command) => command !== null,
    ),
  roles: ["leader", "candidate", "follower", "proposer", "preparing", "acceptor"],
  notes: ["role", "elected", "prepare", "commit"],
  invariants,
  assumptions: [
    "Membership never changes (§3 reconfigures through the log).",
    "The log is never compacted, and client sessions never expire.",
    "The paper does not specify how to elect the distinguished proposer; this model uses heartbeats and randomized timeouts.",
    "Reads are commands in the log.",
    "A node that missed a chosen command learns it from the next heartbeat or, with `proposers: any`, from the next command.",
  ],
  readsWallClock: () => false,
  untriggeredOptions: ({ observed }, neverFired) => ({
    retransmitInterval: neverFired(RESEND),
    bug: untriggeredBug(observed),
  }),
  ineffectiveOptions: ({ proposers, bug }, { replicas, restarts }) => {
    const isAlone = replicas === 1 && "the system has only one node";
    const hasNoLeader = proposers === "any" && "it applies only to `proposers: distinguished`";
    return {
      initialLeader: hasNoLeader,
      retransmitInterval: isAlone,
      bug:
        (bug === "forget-promise" && !restarts && "no node restarts") ||
        ((bug === "accept-anything" || !restarts) && isAlone),
      heartbeatInterval: hasNoLeader || isAlone,
      electionTimeout: hasNoLeader,
      backoff: (proposers !== "any" && "it applies only to `proposers: any`") || isAlone,
    };
  },
};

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
