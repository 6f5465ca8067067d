import {
  CLIENT_MESSAGES,
  type ClientReply,
  type ClientRequest,
  type MessageStyle,
  type NodeId,
} from "../../runtime/index.ts";

/**
 * A replica's replication ID (`history`) and offset, sent once per second and whenever the replica detects a gap
 * (`PSYNC`, `REPLCONF ACK`).
 */
export interface Sync {
  readonly kind: "Sync";
  readonly history: number;
  /** The number of commands that the replica has executed under that replication ID. */
  readonly offset: number;
}

/** Part of the replication stream sent to a replica. */
export interface Commands {
  readonly kind: "Commands";
  readonly history: number;
  /** The replication ID that the replica must have, or 0 for a full resynchronization, which replaces its data. */
  readonly follows: number;
  /** The number of commands that precede these. */
  readonly from: number;
  readonly commands: readonly ClientRequest[];
}

/** Closes a replica's replication link after it has been promoted or assigned another primary. */
export interface Close {
  readonly kind: "Close";
}

export interface Ping {
  readonly kind: "Ping";
}

export interface Pong {
  readonly kind: "Pong";
}

/** A monitor's query for a node's role. */
export interface Info {
  readonly kind: "Info";
}

export interface InfoReply {
  readonly kind: "InfoReply";
  /** The node that the sender replicates, or the sender itself if it is a primary. */
  readonly primary: NodeId;
  readonly offset: number;
}

/** A monitor's command to replicate `primary`. If that is the receiver itself, it is promoted. */
export interface ReplicaOf {
  readonly kind: "ReplicaOf";
  readonly primary: NodeId;
  /** The configuration epoch. Later configurations have higher numbers. */
  readonly epoch: number;
}

/** Messages between a Redis node and its monitor. */
export type ManagementMessage = Ping | Pong | Info | InfoReply | ReplicaOf;

export type RedisMessage = Sync | Commands | Close | ManagementMessage | ClientRequest | ClientReply;

export const MANAGEMENT_MESSAGES: Readonly<Record<ManagementMessage["kind"], MessageStyle>> = {
  Ping: { family: "other" },
  Pong: { family: "other", reply: true },
  Info: { family: "other" },
  InfoReply: { family: "other", reply: true },
  ReplicaOf: { family: "vote" },
};

export const REDIS_MESSAGES: Readonly<Record<RedisMessage["kind"], MessageStyle>> = {
  Sync: { family: "append", reply: true },
  Commands: { family: "append" },
  Close: { family: "other" },
  ...MANAGEMENT_MESSAGES,
  Request: CLIENT_MESSAGES["Request"]!,
  Response: CLIENT_MESSAGES["Response"]!,
};
