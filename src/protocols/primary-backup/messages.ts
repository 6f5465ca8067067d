import {
  CLIENT_MESSAGES,
  type ClientReply,
  type ClientRequest,
  type MessageStyle,
} from "../../runtime/index.ts";
import { MANAGEMENT_MESSAGES, type ManagementMessage } from "../management.ts";
import type { Batch } from "../replicated-log/replication.ts";

/** Log entries from the primary. An empty batch serves as a heartbeat. */
export interface Append extends Batch {
  readonly kind: "Append";
  readonly epoch: number;
  /** The primary's send counter, echoed in the reply. */
  readonly round: number;
  /**
   * The primary's commit index: the last log index that enough replicas have stored for the primary to acknowledge it
   * to clients.
   */
  readonly acknowledged: number;
}

export interface AppendReply {
  readonly kind: "AppendReply";
  /** The backup's epoch. If it is later than the primary's, the primary has been deposed. */
  readonly epoch: number;
  readonly round: number;
  readonly success: boolean;
  /** On success, the last index that matches the primary's log and is durable. On failure, the index to resend from. */
  readonly index: number;
}

/** A backup's request to become primary of `epoch`, with the position of its last log entry. */
export interface Takeover {
  readonly kind: "Takeover";
  readonly epoch: number;
  readonly lastIndex: number;
  readonly lastEpoch: number;
}

/**
 * The reply to a `Takeover`. A node that grants the takeover ignores earlier epochs from then on. A node refuses if its
 * log is more recent than the candidate's, or if it already knows a later epoch.
 */
export interface TakeoverReply {
  readonly kind: "TakeoverReply";
  readonly epoch: number;
  readonly granted: boolean;
}

/** The reply to an `Append` from a managed node that does not replicate the sender. */
export interface Close {
  readonly kind: "Close";
}

export type AnyMessage =
  | Append
  | AppendReply
  | Takeover
  | TakeoverReply
  | Close
  | ManagementMessage
  | ClientRequest
  | ClientReply;

export const MESSAGES: Readonly<Record<AnyMessage["kind"], MessageStyle>> = {
  Append: { family: "append" },
  AppendReply: { family: "append", reply: true },
  Takeover: { family: "vote" },
  TakeoverReply: { family: "vote", reply: true },
  Request: CLIENT_MESSAGES["Request"]!,
  Response: CLIENT_MESSAGES["Response"]!,
  Close: { family: "other", reply: true },
  ...MANAGEMENT_MESSAGES,
};

const HEADER_BYTES = 100;
const ENTRY_BYTES = 64;

export function sizeBytes(message: AnyMessage, valueBytes = ENTRY_BYTES): number {
  return HEADER_BYTES + (message.kind === "Append" ? valueBytes * message.entries.length : 0);
}
