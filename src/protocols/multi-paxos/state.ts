import { createAppendList, pushTo, valuesOf, type AppendList } from "../../base/index.ts";
import type { ClientRequest, Context, Durable, NodeId } from "../../runtime/index.ts";
import { createSessionStore, executeOnce, type SessionStore } from "../state-machine.ts";
import { triggersBug, type BugEvidence } from "../bug.ts";
import {
  isLower,
  NO_BALLOT,
  type Accepted,
  type Ballot,
  type Command,
  type PaxosMessage,
  type Promise,
} from "./messages.ts";
import type { PaxosOptions } from "./options.ts";

/** The state of a node, as plain data. Each node is a proposer, an acceptor and a learner (§2.5). */
export interface PaxosState {
  readonly options: PaxosOptions;
  readonly observed: BugEvidence;

  // Acceptor state, which is durable.
  promised: Ballot;
  /** Votes for slots that are not known to be chosen (`slot > log.length`). */
  readonly accepted: Map<number, Accepted>;

  // Learner state.
  /** The gapless prefix of chosen commands, all of which have been executed. Slot i + 1 is at index i. */
  readonly log: AppendList<Command>;
  /**
   * Chosen commands that cannot be executed yet because this node has not learned the command of an earlier slot, by
   * slot.
   */
  readonly outOfOrder: Map<number, Command>;
  readonly machine: SessionStore;

  // Proposer state.
  phase: "idle" | "preparing" | "leading";
  ballot: Ballot;
  /**
   * Phase 1 results: the nodes that have promised, the highest vote reported for each slot, and the last slot known to
   * be chosen.
   */
  promisedBy: NodeId[];
  readonly reported: Map<number, Accepted>;
  chosenUpTo: number;
  /** Phase 2 proposals that are not yet chosen, by slot. */
  readonly proposals: Map<number, Proposal>;
  nextSlot: number;
  /** Requests that are waiting for phase 1 to complete. */
  pending: ClientRequest[];
  /** The client that is waiting for each session's latest request. */
  readonly clients: Map<number, WaitingClient>;

  /** The highest round seen. */
  round: number;
  /** The distinguished proposer, as far as this node knows. */
  leader: NodeId | undefined;
  /** Messages that are waiting for an fsync, oldest first. */
  readonly outbox: Outgoing[];
  syncs: number;
}

export interface Proposal {
  readonly command: Command;
  readonly acceptedBy: NodeId[];
}

export interface WaitingClient {
  readonly id: number;
  readonly client: NodeId;
}

/**
 * A message that is sent when the fsync numbered `sync` completes. If `to` is this node, nothing is sent. Instead, the
 * node then counts its own promise or vote toward the majority.
 */
export interface Outgoing {
  readonly sync: number;
  readonly to: NodeId;
  readonly message: PaxosMessage;
}

/**
 * Names of the disk cell and files.
 *
 * An acceptor must not forget its promise or its votes (§2.2: "an acceptor records … in stable storage before"). Chosen
 * commands are also stored, so that a restarted node need not relearn them, but losing them is harmless.
 */
const PROMISE_CELL = "promised";
const VOTES_FILE = "votes";
const CHOSEN_FILE = "chosen";

type StoredVote = Accepted & { readonly slot: number };

export function createState(options: PaxosOptions): PaxosState {
  return {
    options,
    observed: {},
    promised: NO_BALLOT,
    accepted: new Map(),
    log: createAppendList(),
    outOfOrder: new Map(),
    machine: createSessionStore(),
    phase: "idle",
    ballot: NO_BALLOT,
    promisedBy: [],
    reported: new Map(),
    chosenUpTo: 0,
    proposals: new Map(),
    nextSlot: 1,
    pending: [],
    clients: new Map(),
    round: 0,
    leader: undefined,
    outbox: [],
    syncs: 0,
  };
}

export function readState({ cells, files }: Durable, options: PaxosOptions): PaxosState {
  const state = createState(options);
  for (const command of valuesOf(files[CHOSEN_FILE] ?? createAppendList()) as Command[]) {
    pushTo(state.log, command);
    if (command !== null) executeOnce(state.machine, command);
  }
  state.promised = (cells[PROMISE_CELL] as Ballot | undefined) ?? NO_BALLOT;
  for (const { slot, ballot, command } of valuesOf(files[VOTES_FILE] ?? createAppendList()) as StoredVote[]) {
    if (slot > state.log.length) state.accepted.set(slot, { ballot, command });
    if (isLower(state.promised, ballot)) state.promised = ballot;
  }
  state.round = state.promised.round;
  return state;
}

export function writePromise(state: PaxosState, ballot: Ballot, ctx: Context): void {
  state.promised = ballot;
  if (!triggersBug(state, "forget-promise")) ctx.disk.write(PROMISE_CELL, ballot);
}

export function writeVote(state: PaxosState, slot: number, accepted: Accepted, ctx: Context): void {
  state.accepted.set(slot, accepted);
  if (!triggersBug(state, "forget-promise")) ctx.disk.append(VOTES_FILE, { slot, ...accepted });
}

export function writeChosen(state: PaxosState, command: Command, ctx: Context): void {
  pushTo(state.log, command);
  ctx.disk.append(CHOSEN_FILE, command);
}

/** Builds the phase 1b reply for the slots starting at `from`. */
export function toPromise(state: PaxosState, ballot: Ballot, from: number): Promise {
  const accepted = Array.from(state.accepted).filter(([slot]) => slot >= from);
  return { kind: "Promise", ballot, accepted, learned: state.log.length };
}

/** Sends a message once all disk writes so far are durable. */
export function sendWhenDurable(state: PaxosState, to: NodeId, message: PaxosMessage, ctx: Context): void {
  state.syncs++;
  state.outbox.push({ sync: state.syncs, to, message });
  ctx.disk.sync(state.syncs);
}
