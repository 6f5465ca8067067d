import type { AppendList } from "../../base/index.ts";
import type { ClientRequest, NodeId } from "../../runtime/index.ts";
import type { SessionStore } from "../state-machines/sessions.ts";
import type { BugEvidence } from "../bug.ts";
import type { Ballot } from "./ballot.ts";
import type { Accepted, Command, PaxosMessage } from "./messages.ts";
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
  /** Commands chosen for slots after a gap. */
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
 * A message that is sent when the fsync numbered `sync` completes. A message to the node itself is its own promise or
 * vote.
 */
export interface Outgoing {
  readonly sync: number;
  readonly to: NodeId;
  readonly message: PaxosMessage;
}
