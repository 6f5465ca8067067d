import {
  CLIENT_MESSAGES,
  type ClientReply,
  type ClientRequest,
  type Context,
  type MessageStyle,
  type NodeId,
  type Value,
} from "../../runtime/index.ts";
import type { LockMode } from "../lock-table.ts";
import { FORWARD, type Forward } from "../multi-version/requests.ts";
import type { SpannerState } from "./state.ts";

/** A key and its new value. */
export type Write = readonly [key: string, value: Value];

/** A read-write transaction's request to lock and read a key. The shard replies when the lock is granted. */
export interface Lock {
  readonly kind: "Lock";
  readonly id: number;
  /** The transaction step that needs the lock, echoed in the reply. */
  readonly step: number;
  readonly key: string;
  readonly mode: LockMode;
}

export interface LockReply {
  readonly kind: "LockReply";
  readonly id: number;
  readonly step: number;
  readonly key: string;
  readonly value: Value;
}

/**
 * A shard's request to abort a transaction, because an older transaction needs its locks or the shard has lost them.
 */
export interface Wounded {
  readonly kind: "Wounded";
  readonly id: number;
  readonly why: string;
}

/** Phase 1, with the keys read under locks on this shard and the writes to apply to it. */
export interface Prepare {
  readonly kind: "Prepare";
  readonly id: number;
  readonly reads: readonly string[];
  readonly writes: readonly Write[];
}

/** A shard's vote to commit at this timestamp or any later one. The shard resends it until it learns the outcome. */
export interface Prepared {
  readonly kind: "Prepared";
  readonly id: number;
  readonly timestamp: number;
}

/**
 * The second phase of two-phase commit: the coordinator tells a shard to apply the transaction's writes at `timestamp`.
 */
export interface Commit {
  readonly kind: "Commit";
  readonly id: number;
  readonly timestamp: number;
}

/** Acknowledges that the commit is durable on this shard, so that the coordinator can forget it. */
export interface Committed {
  readonly kind: "Committed";
  readonly id: number;
}

export interface Abort {
  readonly kind: "Abort";
  readonly id: number;
}

/**
 * Asks a shard for the values of `keys` at `timestamp`, on behalf of a read-only transaction. `number` is the sender's
 * local ID for that transaction, and is echoed in the reply.
 */
export interface Read {
  readonly kind: "Read";
  readonly number: number;
  readonly timestamp: number;
  readonly keys: readonly string[];
}

export interface ReadReply {
  readonly kind: "ReadReply";
  readonly number: number;
  readonly values: readonly Write[];
}

/** Messages between nodes, including those that a node sends to itself. */
export type SpannerMessage =
  | Forward
  | Lock
  | LockReply
  | Wounded
  | Prepare
  | Prepared
  | Commit
  | Committed
  | Abort
  | Read
  | ReadReply;

export type AnyMessage = SpannerMessage | ClientRequest | ClientReply;

export const MESSAGES: Readonly<Record<AnyMessage["kind"], MessageStyle>> = {
  Forward: FORWARD,
  Prepare: { family: "vote" },
  Prepared: { family: "vote", reply: true },
  Commit: { family: "append" },
  Committed: { family: "append", reply: true },
  Abort: { family: "append" },
  Lock: { family: "other" },
  LockReply: { family: "other", reply: true },
  Wounded: { family: "other", reply: true },
  Read: { family: "other" },
  ReadReply: { family: "other", reply: true },
  Request: CLIENT_MESSAGES["Request"]!,
  Response: CLIENT_MESSAGES["Response"]!,
};

/** Sends a message. A message to this node bypasses the network and is handled after the current handler returns. */
export function sendMessage(
  state: SpannerState,
  to: NodeId,
  message: SpannerMessage,
  ctx: Context,
  readKeys: readonly string[] = [],
): void {
  const sender = ctx.afterRead(readKeys);
  if (to === state.self && sender === ctx) state.inbox.push(message);
  else sender.send<SpannerMessage>(to, message);
}

/**
 * Starts the timer after which a shard resends `Prepared`, or a coordinator resends `Commit`, for a transaction. A
 * cluster with only one node needs no timer, because that node's messages to itself cannot be lost.
 */
export function scheduleInquiry({ options }: SpannerState, number: number, ctx: Context): void {
  if (ctx.replicas.length > 1) ctx.setTimer("inquiry", options.retransmitIntervalUs, number);
}
