import {
  CLIENT_MESSAGES,
  type ClientReply,
  type ClientRequest,
  type Message,
  type MessageStyle,
  type WrittenValue,
} from "../../runtime/index.ts";
import type { LamportStamp, VectorClock } from "../timestamps.ts";

/** An immutable write, shared by all replicas that hold it. `origin` and `number` identify it permanently. */
export interface Write extends WrittenValue {
  /** Index in the group of the replica that accepted the write from a client. */
  readonly origin: number;
  /** Sequence number among the origin's writes, starting at 1. */
  readonly number: number;
  /** The writes that must be visible first, as a count per replica. Earlier writes of the same origin are implied. */
  readonly dependencies: VectorClock;
  /**
   * Lamport timestamp, greater than that of every dependency. Between two writes to a key, the greater timestamp wins
   * on every replica.
   */
  readonly stamp: LamportStamp;
  readonly key: string;
  readonly session: number;
  readonly id: number;
}

/**
 * A batch of writes. It holds either new writes broadcast by the replica that accepted them, or the writes that the
 * receiver's digest showed to be missing.
 */
export interface Writes extends Message {
  readonly kind: "Writes";
  readonly writes: readonly Write[];
  /** Whether the batch was full, in which case the receiver should immediately send another digest. */
  readonly hasMore: boolean;
}

/** The number of writes that the sender has received from each replica. */
export interface Digest extends Message {
  readonly kind: "Digest";
  readonly received: VectorClock;
}

export type CausalMessage = Writes | Digest | ClientRequest | ClientReply;

export const MESSAGES: Readonly<Record<CausalMessage["kind"], MessageStyle>> = {
  Writes: { family: "append" },
  Digest: { family: "other" },
  Request: CLIENT_MESSAGES["Request"]!,
  Response: CLIENT_MESSAGES["Response"]!,
};

const HEADER_BYTES = 100;
const WRITE_BYTES = 64;
const ENTRY_BYTES = 8;

/**
 * Returns an approximate message size. It grows with the number of writes and, per write, with the number of replicas.
 */
export function sizeBytes(message: CausalMessage, valueBytes = WRITE_BYTES): number {
  switch (message.kind) {
    case "Writes":
      return message.writes.reduce(
        (sum, { dependencies }) => sum + valueBytes + ENTRY_BYTES * dependencies.length,
        HEADER_BYTES,
      );
    case "Digest":
      return HEADER_BYTES + ENTRY_BYTES * message.received.length;
    default:
      return HEADER_BYTES;
  }
}
