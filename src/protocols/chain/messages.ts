import {
  CLIENT_MESSAGES,
  type ClientReply,
  type ClientRequest,
  type MessageStyle,
  type NodeId,
} from "../../runtime/index.ts";
import type { Batch } from "../replicated-log/replication.ts";
import type { Configuration } from "./configuration.ts";

/** A liveness message from a server to the master. */
export interface Heartbeat {
  readonly kind: "Heartbeat";
  /**
   * The server's heartbeat number, echoed in the reply. A lease is measured from the time that the heartbeat was sent.
   */
  readonly round: number;
  /**
   * The number of the configuration in which the sender joined the chain, or 0 if it is not a member. The value comes
   * from the sender's own copy of the configuration, which may be out of date.
   */
  readonly since: number;
  /** Whether the sender of this heartbeat has finished copying the updates from before it joined the chain. */
  readonly isCurrent: boolean;
}

/** The current configuration, sent by the master to a server. */
export interface ChainIs {
  readonly kind: "ChainIs";
  readonly configuration: Configuration;
  /**
   * These two fields grant the server a lease, during which the master will not remove it from the chain. Only a reply
   * to a heartbeat grants a lease.
   * - `round` is the number of the heartbeat being acknowledged, or 0 if this message is not such a reply.
   * - `leaseSince` is the number of the configuration in which the server joined the chain. If the server's own
   *   configuration gives a different number, for example because it has left and rejoined, it ignores the lease.
   */
  readonly round: number;
  readonly leaseSince: number;
}

/** Ordered updates from a server to its successor (§3). An empty batch serves as a heartbeat. */
export interface Update extends Batch {
  readonly kind: "Update";
  readonly configuration: number;
  readonly round: number;
  /**
   * The sender's last log index. A successor that has just joined the chain takes this value from the first `Update`
   * that it receives as its catch-up target. It serves clients only after it has stored all entries up to that index.
   */
  readonly lastIndex: number;
}

/** A successor's reply to an `Update`. */
export interface UpdateReply {
  readonly kind: "UpdateReply";
  readonly configuration: number;
  readonly round: number;
  readonly success: boolean;
  /** On success, the last index stored. On failure, the index to resend from. */
  readonly index: number;
  /** The last index that the tail has processed (§3). */
  readonly acknowledged: number;
}

/** A client request forwarded to the head or the tail (§2). */
export interface Forward {
  readonly kind: "Forward";
  readonly request: ClientRequest;
  readonly client: NodeId;
  readonly hops: number;
}

export type AnyMessage = Heartbeat | ChainIs | Update | UpdateReply | Forward | ClientRequest | ClientReply;

export const MESSAGES: Readonly<Record<AnyMessage["kind"], MessageStyle>> = {
  Update: { family: "append" },
  UpdateReply: { family: "append", reply: true },
  Forward: { family: "client" },
  Heartbeat: { family: "other" },
  ChainIs: { family: "other", reply: true },
  Request: CLIENT_MESSAGES["Request"]!,
  Response: CLIENT_MESSAGES["Response"]!,
};

const HEADER_BYTES = 100;
const ENTRY_BYTES = 64;

export function sizeBytes(message: AnyMessage, valueBytes = ENTRY_BYTES): number {
  return HEADER_BYTES + (message.kind === "Update" ? valueBytes * message.entries.length : 0);
}
