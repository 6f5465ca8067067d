import {
  CLIENT_MESSAGES,
  type ClientReply,
  type ClientRequest,
  type MessageStyle,
  type Value,
} from "../../runtime/index.ts";
import type { VectorClock } from "../timestamps.ts";

/** An update, as executed by its origin. */
export interface Update {
  readonly origin: number;
  /** Sequence number among the origin's updates, starting at 1. */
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
 * The updates that the sender has delivered, for operation-based replication. The receiver replies with any that are
 * missing. With `maxSkew`, the message also carries a clock report and is sent in state-based replication too.
 */
export interface Summary {
  readonly kind: "Summary";
  readonly delivered: VectorClock;
  readonly clock?: ClockReport;
}

/**
 * `localUs` is the sender's clock reading. `leadUs` is how far the receiver's clock was ahead of the sender's when the
 * receiver's last report arrived. Both are in microseconds.
 */
export interface ClockReport {
  readonly localUs: number;
  readonly leadUs: number;
}

/** The contents that changed on the sender since the receiver's last acknowledgment, for state-based replication. */
export interface Contents {
  readonly kind: "Contents";
  readonly version: number;
  readonly contents: readonly (readonly [key: string, content: unknown])[];
}

/** Acknowledges that all contents up to `version` are merged and durable, for state-based replication. */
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
export function sizeBytes(message: AnyMessage): number {
  if (message.kind === "Updates") return HEADER_BYTES + PART_BYTES * message.updates.length;
  return HEADER_BYTES + (message.kind === "Contents" ? PART_BYTES * message.contents.length : 0);
}
