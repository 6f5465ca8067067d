import { pluralize } from "../../../base/index.ts";
import type { ClientRequest, Message, MessageStyle, NodeId } from "../../../runtime/index.ts";
import type { LogRecord } from "../partition-log.ts";
import type { Metadata, TopicConfig } from "./metadata.ts";
import type { ReplicationOptions } from "./options.ts";

/** A producer's write, on its way to the leader. The reply repeats it, so the stream keeps no state for it. */
export interface Produce {
  readonly kind: "Produce";
  readonly partition: number;
  readonly client: NodeId;
  readonly request: ClientRequest;
  readonly acks: ReplicationOptions["acks"];
}

/** Has the message and its offset, or else an error. After an error, the message may still be in the log. */
export interface ProduceReply extends Omit<Produce, "kind" | "acks"> {
  readonly kind: "ProduceReply";
  readonly result: { readonly offset: number; readonly record: LogRecord } | "no-leader" | "unknown";
}

/** Asks a leader for the messages from `offset` on. It also tells the leader that the sender has all earlier ones. */
export interface Fetch {
  readonly kind: "Fetch";
  readonly partition: number;
  readonly leaderEpoch: number;
  readonly offset: number;
  /** The leader epoch of the message before `offset`, or -1 if there is none. */
  readonly lastEpoch: number;
  /** Set by a follower. Without it, the sender is a consumer, which gets only committed messages. */
  readonly follower?: { readonly broker: number; readonly incarnation: number };
}

export interface FetchReply {
  readonly kind: "FetchReply";
  readonly fetch: Fetch;
  readonly records: readonly LogRecord[];
  readonly highWatermark: number;
  /** The length of the leader's log when it was elected. */
  readonly epochStart: number;
  /** Set if the logs differ: the leader's latest epoch up to `lastEpoch`, and the offset at which it ends. */
  readonly divergence?: { readonly epoch: number; readonly endOffset: number };
}

/** Asks the controller for metadata that is newer than `version`. From a broker, it also renews the session. */
export interface Heartbeat {
  readonly kind: "BrokerHeartbeat";
  readonly version: number;
  readonly sender?: { readonly broker: number; readonly incarnation: number };
  /** From the stream: an operator's latest change. Every heartbeat repeats it, so it survives a controller outage. */
  readonly config?: TopicConfig | undefined;
}

export interface MetadataUpdate {
  readonly kind: "Metadata";
  readonly metadata: Metadata;
}

/** A leader's request to change in-sync replica sets (KIP-497). The next metadata is its answer. */
export interface AlterPartition {
  readonly kind: "AlterPartition";
  readonly changes: readonly IsrChange[];
}

export interface IsrChange {
  readonly partition: number;
  readonly partitionEpoch: number;
  readonly isr: readonly number[];
  /** The incarnation of the follower that joins, if one does. */
  readonly incarnation?: number;
}

export type ReplicationMessage =
  | Produce
  | ProduceReply
  | Fetch
  | FetchReply
  | Heartbeat
  | MetadataUpdate
  | AlterPartition;

export const REPLICATION_MESSAGES: Readonly<Record<ReplicationMessage["kind"], MessageStyle>> = {
  Produce: { family: "client" },
  ProduceReply: { family: "client", reply: true },
  Fetch: { family: "append" },
  FetchReply: { family: "append", reply: true },
  BrokerHeartbeat: { family: "other" },
  Metadata: { family: "vote", reply: true },
  AlterPartition: { family: "vote" },
};

const BYTES_PER_RECORD = 100;

export function sizeBytes(message: Message, valueBytes = BYTES_PER_RECORD): number {
  if (message.kind === "Produce") return valueBytes;
  return (
    BYTES_PER_RECORD +
    (message.kind === "FetchReply" ? valueBytes * (message as FetchReply).records.length : 0)
  );
}

export function describeMessage(message: ReplicationMessage): string {
  switch (message.kind) {
    case "Produce":
      return `${message.request.key} to partition ${message.partition}`;
    case "ProduceReply":
      return typeof message.result === "string" ? message.result : `offset ${message.result.offset}`;
    case "Fetch":
      return `partition ${message.partition} from ${message.offset}`;
    case "FetchReply":
      return message.divergence === undefined
        ? `${pluralize(message.records.length, "message")}, high watermark ${message.highWatermark}`
        : `epoch ${message.divergence.epoch} ends at ${message.divergence.endOffset}`;
    case "BrokerHeartbeat":
      return `has version ${message.version}`;
    case "Metadata":
      return `version ${message.metadata.version}`;
    case "AlterPartition":
      return pluralize(message.changes.length, "partition");
  }
}
