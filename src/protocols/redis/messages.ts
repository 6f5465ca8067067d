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
  /**
   * The replica's replication offset: the number of commands that it has executed from the stream identified by
   * `history`.
   */
  readonly offset: number;
}

/** Part of the replication stream sent to a replica. */
export interface Commands {
  readonly kind: "Commands";
  readonly history: number;
  /**
   * The replica applies these commands only if its current replication ID equals this value. 0 means a full
   * resynchronization, which replaces the replica's data.
   */
  readonly follows: number;
  /** The replication offset at which `commands` starts: the number of earlier commands in the replication stream. */
  readonly from: number;
  readonly commands: readonly ClientRequest[];
}

/**
 * Sent by a replica to its former primary to close the replication link, when the replica is promoted or assigned
 * another primary.
 */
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
