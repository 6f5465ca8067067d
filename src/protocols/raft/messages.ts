import {
  CLIENT_MESSAGES,
  isReadOnly,
  type ClientReply,
  type ClientRequest,
  type ClientResponse,
  type MessageStyle,
} from "../../runtime/index.ts";
import type { Entry, Snapshot } from "./log.ts";

/**
 * The RequestVote RPC. Messages follow Figure 2 and the thesis, but omit `candidateId` and `leaderId`, which are the
 * sender.
 */
export interface RequestVote {
  readonly kind: "RequestVote";
  readonly term: number;
  readonly lastLogIndex: number;
  readonly lastLogTerm: number;
  /**
   * Whether the leader requested this election (thesis §3.10). If so, nodes vote even while in contact with that
   * leader.
   */
  readonly isTransfer: boolean;
}

export interface RequestVoteReply {
  readonly kind: "RequestVoteReply";
  readonly term: number;
  readonly granted: boolean;
}

/** A query for whether the receiver would grant its vote (thesis §9.6). `term` is the term of the proposed election. */
export interface RequestPreVote {
  readonly kind: "RequestPreVote";
  readonly term: number;
  readonly lastLogIndex: number;
  readonly lastLogTerm: number;
}

export interface RequestPreVoteReply {
  readonly kind: "RequestPreVoteReply";
  /** The voter's current term. */
  readonly term: number;
  /** The term of the proposed election. */
  readonly forTerm: number;
  readonly granted: boolean;
}

export interface AppendEntries {
  readonly kind: "AppendEntries";
  readonly term: number;
  readonly prevLogIndex: number;
  readonly prevLogTerm: number;
  /** Empty for a heartbeat. */
  readonly entries: readonly Entry[];
  readonly leaderCommit: number;
  /** The leader's latest heartbeat round (thesis §6.4), echoed in the reply. */
  readonly round: number;
}

export interface AppendEntriesReply {
  readonly kind: "AppendEntriesReply";
  readonly term: number;
  readonly success: boolean;
  /** Copied from the request, so that the leader can recognize a stale reply. */
  readonly prevLogIndex: number;
  readonly round: number;
  /** On success, the last index that matches the leader's log and is durable. */
  readonly matchIndex: number;
  /** On rejection, the term of the conflicting entry (0 if there is none) and the first index of that term (§5.3). */
  readonly conflictTerm: number;
  readonly conflictIndex: number;
}

/** The InstallSnapshot RPC (Figure 13). As in etcd, its reply is an `AppendEntriesReply`. */
export interface InstallSnapshot {
  readonly kind: "InstallSnapshot";
  readonly term: number;
  readonly snapshot: Snapshot;
  readonly round: number;
}

/** A client's request, which a follower passes on to the leader (thesis §6.2). */
export interface Forward {
  readonly kind: "Forward";
  readonly request: ClientRequest;
}

export interface ForwardReply {
  readonly kind: "ForwardReply";
  readonly response: ClientResponse;
}

/** An instruction to start an election immediately (thesis §3.10). */
export interface TimeoutNow {
  readonly kind: "TimeoutNow";
  readonly term: number;
  /** The ID of the operator's command. */
  readonly command?: number | undefined;
}

/** Messages that carry the sender's term. */
export type RaftMessage =
  | RequestVote
  | RequestVoteReply
  | RequestPreVote
  | RequestPreVoteReply
  | AppendEntries
  | AppendEntriesReply
  | InstallSnapshot
  | TimeoutNow;

export type AnyMessage = RaftMessage | Forward | ForwardReply | ClientRequest | ClientReply;

export const MESSAGES: Readonly<Record<AnyMessage["kind"], MessageStyle>> = {
  RequestVote: { family: "vote" },
  RequestVoteReply: { family: "vote", reply: true },
  RequestPreVote: { family: "vote" },
  RequestPreVoteReply: { family: "vote", reply: true },
  AppendEntries: { family: "append" },
  AppendEntriesReply: { family: "append", reply: true },
  TimeoutNow: { family: "vote" },
  Request: CLIENT_MESSAGES["Request"]!,
  Response: CLIENT_MESSAGES["Response"]!,
  InstallSnapshot: { family: "append" },
  Forward: { family: "client" },
  ForwardReply: { family: "client", reply: true },
};

const HEADER_BYTES = 100;
const ENTRY_BYTES = 64;

/** Returns an approximate message size that grows with the number of entries, or of keys and sessions. */
export function sizeBytes(message: AnyMessage, valueBytes = ENTRY_BYTES): number {
  if (message.kind === "InstallSnapshot") {
    const { store, sessions } = message.snapshot.machine;
    return HEADER_BYTES + valueBytes * store.size + ENTRY_BYTES * sessions.size;
  }
  if (message.kind !== "AppendEntries") return HEADER_BYTES;
  return message.entries.reduce(
    (sum, { command }) => sum + (command === null || isReadOnly(command) ? ENTRY_BYTES : valueBytes),
    HEADER_BYTES,
  );
}
