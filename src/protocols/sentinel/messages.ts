import { DIRECTORY_MESSAGES, type Named, type Subscribe } from "../../rpc/index.ts";
import type { MessageLook, NodeId } from "../../runtime/index.ts";
import { MANAGEMENT_MESSAGES, type ManagementMessage } from "../redis/messages.ts";

/** A watcher asks another whether the primary is down; a candidate also asks for its vote. */
export interface AskDown {
  readonly kind: "AskDown";
  readonly primary: NodeId;
  readonly epoch: number;
  readonly wantsVote: boolean;
}

export interface AskDownReply {
  readonly kind: "AskDownReply";
  readonly isDown: boolean;
  /** The candidate that has the answering watcher's vote, and the epoch of the vote; 0 for none. */
  readonly vote: NodeId;
  readonly voteEpoch: number;
}

/** A watcher tells the others, every two seconds, which configuration it knows. */
export interface Hello {
  readonly kind: "Hello";
  readonly epoch: number;
  readonly primary: NodeId;
  readonly configuration: number;
}

export type SentinelMessage = AskDown | AskDownReply | Hello | ManagementMessage | Subscribe | Named;

export const SENTINEL_MESSAGES: Readonly<Record<SentinelMessage["kind"], MessageLook>> = {
  AskDown: { family: "vote" },
  AskDownReply: { family: "vote", reply: true },
  Hello: { family: "other" },
  ...MANAGEMENT_MESSAGES,
  ...DIRECTORY_MESSAGES,
};
