import {
  CLIENT_MESSAGES,
  DEFAULT_MESSAGE_BYTES,
  type ClientReply,
  type ClientRequest,
  type MessageStyle,
} from "../../runtime/index.ts";
import type { Version } from "./state.ts";

/** Requests a replica's version of a key. This is the first phase of every read and write. */
export interface Query {
  readonly kind: "Query";
  readonly call: number;
  readonly key: string;
}

export interface QueryReply {
  readonly kind: "QueryReply";
  readonly call: number;
  readonly version: Version;
}

/**
 * Requests that a replica store a version unless it has a newer one. This is the second phase: it carries the written
 * value, or the value that a read is about to return.
 */
export interface Update {
  readonly kind: "Update";
  readonly call: number;
  readonly key: string;
  readonly version: Version;
}

/** Acknowledges that the version, or a newer one, is on the replica's disk. */
export interface UpdateReply {
  readonly kind: "UpdateReply";
  readonly call: number;
}

export type AbdMessage = Query | QueryReply | Update | UpdateReply;
export type AnyMessage = AbdMessage | ClientRequest | ClientReply;

export const MESSAGES: Readonly<Record<string, MessageStyle>> = {
  Query: { family: "other" },
  QueryReply: { family: "other", reply: true },
  Update: { family: "append" },
  UpdateReply: { family: "append", reply: true },
  ...CLIENT_MESSAGES,
};

export function sizeBytes(message: AnyMessage, valueBytes = 0): number {
  return (
    DEFAULT_MESSAGE_BYTES + (message.kind === "QueryReply" || message.kind === "Update" ? valueBytes : 0)
  );
}
