import {
  CLIENT_MESSAGES,
  DEFAULT_MESSAGE_BYTES,
  type ClientReply,
  type ClientRequest,
  type MessageStyle,
} from "../../runtime/index.ts";
import { MANAGEMENT_MESSAGES, type ManagementMessage } from "../management.ts";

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
  /**
   * `initial` until the replica has first synchronized at the start of the run, and `gap` if it has missed part of the
   * stream. Undefined for a periodic report.
   */
  readonly reason?: "initial" | "gap" | undefined;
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

export type RedisMessage = Sync | Commands | Close | ManagementMessage | ClientRequest | ClientReply;

export const REDIS_MESSAGES: Readonly<Record<RedisMessage["kind"], MessageStyle>> = {
  Sync: { family: "append", reply: true },
  Commands: { family: "append" },
  Close: { family: "other" },
  ...MANAGEMENT_MESSAGES,
  Request: CLIENT_MESSAGES["Request"]!,
  Response: CLIENT_MESSAGES["Response"]!,
};

export function sizeBytes(message: RedisMessage, valueBytes = 0): number {
  return DEFAULT_MESSAGE_BYTES + (message.kind === "Commands" ? valueBytes * message.commands.length : 0);
}
