import {
  CLIENT_MESSAGES,
  type ClientReply,
  type ClientRequest,
  type MessageLook,
  type NodeId,
} from "../../runtime/index.ts";

/** A replica says what it has, once a second and when something is missing (PSYNC, REPLCONF ACK). */
export interface Sync {
  readonly kind: "Sync";
  readonly history: number;
  /** Commands of that history that it has carried out. */
  readonly offset: number;
}

/** Commands for a replica. */
export interface Commands {
  readonly kind: "Commands";
  readonly history: number;
  /** The history that a replica must have for these to follow; 0 for a full copy, which replaces whatever it has. */
  readonly follows: number;
  /** Number of commands before these. */
  readonly from: number;
  readonly commands: readonly ClientRequest[];
}

/** A replica closes its replication link, because it was given another primary or was promoted. */
export interface Close {
  readonly kind: "Close";
}

export interface Ping {
  readonly kind: "Ping";
}

export interface Pong {
  readonly kind: "Pong";
}

/** A monitor asks for a node's role. */
export interface Info {
  readonly kind: "Info";
}

export interface InfoReply {
  readonly kind: "InfoReply";
  /** The node that the sender replicates; the sender itself if it is a primary. */
  readonly primary: NodeId;
  readonly offset: number;
}

/** A monitor makes a node a replica of `primary`, or the primary itself. */
export interface ReplicaOf {
  readonly kind: "ReplicaOf";
  readonly primary: NodeId;
  /** Number of the configuration; later ones are higher. */
  readonly epoch: number;
}

/** Messages between a store and the monitor that watches it. */
export type ManagementMessage = Ping | Pong | Info | InfoReply | ReplicaOf;

export type RedisMessage = Sync | Commands | Close | ManagementMessage | ClientRequest | ClientReply;

export const MANAGEMENT_MESSAGES: Readonly<Record<ManagementMessage["kind"], MessageLook>> = {
  Ping: { family: "other" },
  Pong: { family: "other", reply: true },
  Info: { family: "other" },
  InfoReply: { family: "other", reply: true },
  ReplicaOf: { family: "vote" },
};

export const REDIS_MESSAGES: Readonly<Record<RedisMessage["kind"], MessageLook>> = {
  Sync: { family: "append", reply: true },
  Commands: { family: "append" },
  Close: { family: "other" },
  ...MANAGEMENT_MESSAGES,
  Request: CLIENT_MESSAGES["Request"]!,
  Response: CLIENT_MESSAGES["Response"]!,
};
