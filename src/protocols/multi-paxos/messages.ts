import {
  CLIENT_MESSAGES,
  isReadOnly,
  type ClientReply,
  type ClientRequest,
  type MessageStyle,
  type NodeId,
} from "../../runtime/index.ts";

/** The content of a log slot: a client request, or null for a no-op that fills a gap (§3). */
export type Command = ClientRequest | null;

export function isSameCommand(a: Command, b: Command): boolean {
  if (a === null || b === null) return a === b;
  return a.session === b.session && a.id === b.id;
}

/** An acceptor's vote for a slot. */
export interface Accepted {
  readonly ballot: Ballot;
  readonly command: Command;
}

/** Phase 1a (§2.2), covering all slots starting at `from` in one message (§3). */
export interface Prepare {
  readonly kind: "Prepare";
  readonly ballot: Ballot;
  readonly from: number;
}

/**
 * Phase 1b. The acceptor promises to reject lower ballots, and reports its votes for slots that it does not know to be
 * chosen.
 */
export interface Promise {
  readonly kind: "Promise";
  readonly ballot: Ballot;
  readonly accepted: readonly (readonly [slot: number, accepted: Accepted])[];
  /** The acceptor knows that all slots up to this one are chosen. */
  readonly learned: number;
}

/** Phase 2a. */
export interface Accept {
  readonly kind: "Accept";
  readonly ballot: Ballot;
  readonly slot: number;
  readonly command: Command;
}

/** Phase 2b. */
export interface AcceptReply {
  readonly kind: "AcceptReply";
  readonly ballot: Ballot;
  readonly slot: number;
}

/**
 * A rejection from an acceptor that has promised a higher ballot. Ignoring the request would be correct but slower
 * (§2.4).
 */
export interface Nack {
  readonly kind: "Nack";
  readonly ballot: Ballot;
  readonly promised: Ballot;
}

/** Announces the commands chosen for consecutive slots, starting at `slot` (§2.3). */
export interface Chosen {
  readonly kind: "Chosen";
  readonly slot: number;
  readonly commands: readonly Command[];
}

/** Requests the chosen commands, starting at `slot`. */
export interface Learn {
  readonly kind: "Learn";
  readonly slot: number;
}

/** Announces that the distinguished proposer is alive (§2.4) and that all slots up to `learned` are chosen. */
export interface Heartbeat {
  readonly kind: "Heartbeat";
  readonly ballot: Ballot;
  readonly learned: number;
}

export type PaxosMessage = Prepare | Promise | Accept | AcceptReply | Nack | Chosen | Learn | Heartbeat;
export type AnyMessage = PaxosMessage | ClientRequest | ClientReply;

export const MESSAGES: Readonly<Record<string, MessageStyle>> = {
  Prepare: { family: "vote" },
  Promise: { family: "vote", reply: true },
  Accept: { family: "append" },
  AcceptReply: { family: "append", reply: true },
  Nack: { family: "other", reply: true },
  Chosen: { family: "append" },
  Learn: { family: "other" },
  Heartbeat: { family: "other" },
  ...CLIENT_MESSAGES,
};

const HEADER_BYTES = 40;
const COMMAND_BYTES = 60;

export function sizeBytes(message: AnyMessage, valueBytes = COMMAND_BYTES): number {
  const add = (sum: number, command: Command): number =>
    sum + (command === null || isReadOnly(command) ? COMMAND_BYTES : valueBytes);
  if (message.kind === "Promise")
    return message.accepted.map(([, { command }]) => command).reduce(add, HEADER_BYTES);
  if (message.kind === "Chosen") return message.commands.reduce(add, HEADER_BYTES);
  return message.kind === "Accept" ? add(HEADER_BYTES, message.command) : HEADER_BYTES;
}

/** A proposal number (§2.2), ordered by round and then by proposer, so that each is unique to one proposer. */
export interface Ballot {
  readonly round: number;
  readonly node: NodeId;
}

/** A ballot lower than that of any proposal. */
export const NO_BALLOT: Ballot = { round: 0, node: -1 };

export function isLower(a: Ballot, b: Ballot): boolean {
  return a.round !== b.round ? a.round < b.round : a.node < b.node;
}

export function isSameBallot(a: Ballot, b: Ballot): boolean {
  return a.round === b.round && a.node === b.node;
}
