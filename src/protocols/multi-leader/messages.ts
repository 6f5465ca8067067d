import {
  CLIENT_MESSAGES,
  type ClientReply,
  type ClientRequest,
  type MessageStyle,
  type Value,
} from "../../runtime/index.ts";
import type { VectorClock } from "../timestamps.ts";

/**
 * A client's update, in the form that is replicated. The `origin` is the replica that accepted the update from the
 * client, executed it first and computed its `effect` for the other replicas to apply.
 */
export interface Update {
  readonly origin: number;
  /**
   * The update's sequence number, starting at 1, among the updates of the replica that accepted it from the client
   * (`origin`).
   */
  readonly count: number;
  /**
   * The update's causal dependencies: how many updates from each replica, including the origin, the origin had
   * delivered before this one.
   */
  readonly after: VectorClock;
  readonly key: string;
  readonly effect: unknown;
  /** The client's session and request ID, used for deduplication. */
  readonly session: number;
  readonly id: number;
  readonly answer: Value;
}

/** A batch of the sender's own or relayed updates, for operation-based replication. */
export interface Updates {
  readonly kind: "Updates";
  readonly updates: readonly Update[];
}

/**
 * An anti-entropy message for operation-based replication. `delivered` says how many updates from each replica the
 * sender has applied. The receiver replies with the updates that it has and the sender lacks.
 *
 * If the `maxSkew` option is set, the message also carries the sender's clock reading, so that replicas can measure
 * their clock skew. For that purpose, replicas that use state-based replication send this message too.
 */
export interface Summary {
  readonly kind: "Summary";
  readonly delivered: VectorClock;
  readonly clock?: ClockReport;
}

/**
 * Clock readings that two replicas exchange periodically to measure their skew. Both values are in microseconds.
 * - `localUs` is the sender's current clock reading.
 * - `leadUs` is how far the receiver's clock is ahead of the sender's. The sender measured this from the last
 *   `ClockReport` that it got from the receiver.
 */
export interface ClockReport {
  readonly localUs: number;
  readonly leadUs: number;
}

/**
 * For state-based replication: the full CRDT state of each key that has changed on the sender since the receiver's last
 * acknowledgment.
 */
export interface Contents {
  readonly kind: "Contents";
  readonly version: number;
  readonly contents: readonly (readonly [key: string, content: unknown])[];
}

/**
 * For state-based replication: acknowledges that the CRDT states in a `Contents` message are merged and durable.
 * `version` echoes that message's version, which is its sender's count of changes.
 */
export interface ContentsReply {
  readonly kind: "ContentsReply";
  readonly version: number;
}

export type ReplicaMessage = Updates | Summary | Contents | ContentsReply;

export type AnyMessage = ReplicaMessage | ClientRequest | ClientReply;

export const MESSAGES: Readonly<Record<AnyMessage["kind"], MessageStyle>> = {
  Updates: { family: "append" },
  Summary: { family: "other" },
  Contents: { family: "append" },
  ContentsReply: { family: "append", reply: true },
  Request: CLIENT_MESSAGES["Request"]!,
  Response: CLIENT_MESSAGES["Response"]!,
};

const HEADER_BYTES = 100;
const PART_BYTES = 64;

/** Returns an approximate message size that grows with the payload. */
export function sizeBytes(message: AnyMessage, valueBytes = PART_BYTES): number {
  if (message.kind === "Updates") return HEADER_BYTES + valueBytes * message.updates.length;
  return HEADER_BYTES + (message.kind === "Contents" ? valueBytes * message.contents.length : 0);
}
