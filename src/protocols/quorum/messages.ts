import {
  CLIENT_MESSAGES,
  type ClientReply,
  type ClientRequest,
  type MessageStyle,
  type NodeId,
} from "../../runtime/index.ts";
import type { Copy } from "./copies.ts";
import type { Change } from "./ring.ts";

/** Value of `hintFor` when the receiver should store the write as its own copy. */
export const OWN_COPY = -1;

/** A coordinator's request to store a copy. With `hintFor`, the receiver acts as a fallback for that node (§4.6). */
export interface Write {
  readonly kind: "Write";
  /** The coordinator's operation number, echoed in the reply. */
  readonly operation: number;
  readonly key: string;
  readonly copy: Copy;
  readonly hintFor: NodeId;
}

/** Acknowledges that a write is on the replica's disk. */
export interface WriteReply {
  readonly kind: "WriteReply";
  readonly operation: number;
}

export interface Read {
  readonly kind: "Read";
  readonly operation: number;
  readonly key: string;
}

/** The replica's copy of the key, or null if it has none. */
export interface ReadReply {
  readonly kind: "ReadReply";
  readonly operation: number;
  readonly copy: Copy | null;
}

/** A read repair for a stale replica (§5). It is not acknowledged. */
export interface Repair {
  readonly kind: "Repair";
  readonly key: string;
  readonly copy: Copy;
}

/**
 * Hinted handoff (§4.6): a fallback node sends the writes that it stored for an unreachable replica to that replica.
 * The reply lists the entries that the replica has persisted.
 */
export interface Handoff {
  readonly kind: "Handoff";
  readonly entries: readonly KeyedCopy[];
}

export interface HandoffReply {
  readonly kind: "HandoffReply";
  readonly entries: readonly KeyedCopy[];
}

/** Digests of selected Merkle tree nodes on one level (§4.7). */
export interface Digests {
  readonly kind: "Digests";
  readonly level: number;
  readonly places: readonly number[];
  /**
   * The hash of each selected Merkle tree node. `digests[i]` belongs to the node at position `places[i]` on level
   * `level`.
   */
  readonly digests: readonly number[];
}

/**
 * The last step of anti-entropy. `leaves` lists the Merkle tree leaves whose hashes differ between the two nodes, and
 * `entries` holds the sender's data for the keys in those leaves. A reply (`isReply`) contains only the keys for which
 * its sender has newer data.
 */
export interface Leaves {
  readonly kind: "Leaves";
  readonly leaves: readonly number[];
  readonly entries: readonly KeyedCopy[];
  readonly isReply: boolean;
}

/** The first phase of a repair: asks for the receiver's copies of the keys that both nodes replicate. */
interface Scan {
  readonly kind: "Scan";
  readonly operation: number;
}

/**
 * The other messages of a repair that carry data. `ScanReply` has the sender's copies, `Sync` the merged copies that the
 * receiver lacks, and `Purge` the tombstones that all replicas have persisted.
 */
export interface RepairData {
  readonly kind: "ScanReply" | "Sync" | "Purge";
  readonly operation: number;
  readonly entries: readonly KeyedCopy[];
}

interface SyncReply {
  readonly kind: "SyncReply";
  readonly operation: number;
}

export type RepairMessage = Scan | RepairData | SyncReply;

/** Value of `operation` in a `RingMessage` that only exchanges views. */
export const NO_ROUND = -1;

/** The sender's view of the ring, as gossip or as part of a round of a ring change. */
export interface RingMessage {
  readonly kind: "Ring" | "RingReply";
  /** The round's operation number. A reply echoes it only if its sender is ready for the next round. */
  readonly operation: number;
  readonly changes: readonly Change[];
  /** Whether the reply should contain the receiver's copies of the keys that move. */
  readonly isCollecting?: boolean;
  /** The streamed copies. */
  readonly entries: readonly KeyedCopy[];
}

/** A message that is sent only once the sender's writes are durable. */
export type Acknowledgment = WriteReply | HandoffReply | SyncReply | RingMessage;

export type KeyedCopy = readonly [key: string, copy: Copy];

export type ReplicaMessage =
  | Write
  | WriteReply
  | Read
  | ReadReply
  | Repair
  | Handoff
  | HandoffReply
  | Digests
  | Leaves
  | RepairMessage
  | RingMessage;

export type AnyMessage = ReplicaMessage | ClientRequest | ClientReply;

export const MESSAGES: Readonly<Record<AnyMessage["kind"], MessageStyle>> = {
  Write: { family: "append" },
  WriteReply: { family: "append", reply: true },
  Read: { family: "vote" },
  ReadReply: { family: "vote", reply: true },
  Repair: { family: "other" },
  Handoff: { family: "other" },
  HandoffReply: { family: "other", reply: true },
  Digests: { family: "other" },
  Leaves: { family: "other" },
  Scan: { family: "other" },
  ScanReply: { family: "other", reply: true },
  Sync: { family: "other" },
  SyncReply: { family: "other", reply: true },
  Purge: { family: "other" },
  Request: CLIENT_MESSAGES["Request"]!,
  Response: CLIENT_MESSAGES["Response"]!,
  Ring: { family: "other" },
  RingReply: { family: "other", reply: true },
};

const HEADER_BYTES = 100;
const VERSION_BYTES = 64;
const ENTRY_BYTES = 8;

/** Returns an approximate message size that grows with the number of versions and the size of their vectors. */
export function sizeBytes(message: AnyMessage, valueBytes?: number): number {
  switch (message.kind) {
    case "Write":
    case "Repair":
      return HEADER_BYTES + copyBytes(message.copy, valueBytes);
    case "ReadReply":
      // A run starts with an empty store. As in the response to the client, a stated size applies to every key.
      return HEADER_BYTES + (message.copy === null ? (valueBytes ?? 0) : copyBytes(message.copy, valueBytes));
    case "Digests":
      return HEADER_BYTES + ENTRY_BYTES * message.digests.length;
    case "Handoff":
    case "Leaves":
    case "ScanReply":
    case "Sync":
    case "Purge":
    case "Ring":
    case "RingReply":
      return HEADER_BYTES + message.entries.reduce((sum, [, copy]) => sum + copyBytes(copy, valueBytes), 0);
    default:
      return HEADER_BYTES;
  }
}

export function copyBytes({ versions, seen }: Copy, valueBytes = VERSION_BYTES): number {
  return valueBytes * versions.length + ENTRY_BYTES * seen.length;
}
