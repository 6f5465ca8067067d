/**
 * The protocol between subscribers and a push server. Published messages have sequence numbers from 1, and a position
 * is the number of the last message before it. See docs/real-time-delivery.md.
 */
import { sum } from "../../base/index.ts";
import {
  DEFAULT_MESSAGE_BYTES,
  type ClientRequest,
  type Context,
  type MessageStyle,
  type NodeId,
} from "../../runtime/index.ts";

export const METHODS = ["polling", "long-polling", "sse", "websocket"] as const;
export type Method = (typeof METHODS)[number];

/** Returns whether one request carries many responses. Otherwise, each response ends its request. */
export function isStreaming(method: Method): boolean {
  return method === "sse" || method === "websocket";
}

/** Identifies a stream or a poll. Many subscribers share a node, and with it the network's connection to a server. */
export interface Address {
  /** The index of the subscriber on its node. */
  readonly subscriber: number;
  /** Increases with each request of the subscriber, even across a restart. */
  readonly id: number;
}

/** Opens a stream, or polls. */
export interface Subscribe extends Address {
  readonly kind: "Subscribe";
  readonly method: Method;
  /** False for a poll that follows a successful one, and so reuses its connection. */
  readonly isNew: boolean;
  /** The subscriber's position, like `Last-Event-ID`. It is 0 before the first response. */
  readonly position: number;
  /** Whether to send the messages after `position`. Otherwise, only future messages are sent. */
  readonly resumes: boolean;
}

/** Consecutive messages for one subscriber. It can be empty if it is the first response, or marks a gap. */
export interface Push extends Address {
  readonly kind: "Push";
  /** The number of earlier `Push` messages for the same request. */
  readonly index: number;
  /** The position before the first message. If the subscriber is behind it, it has missed the messages in between. */
  readonly after: number;
  /** The time at which each message was published, in microseconds. Only metrics use it. */
  readonly publishedUs: readonly number[];
  /** The server's `heartbeatInterval`. */
  readonly heartbeatUs: number;
}

/** A TCP window update or a WebSocket pong. */
export interface Consumed extends Address {
  readonly kind: "Consumed";
  /** The number of messages of the stream that the subscriber has processed, without those of its first response. */
  readonly count: number;
}

interface KeepAlive extends Address {
  readonly kind: "KeepAlive";
  /** The number of `Push` messages of the stream so far. */
  readonly pushes: number;
}

/** Refuses a request or ends a stream. Either side can send it. */
interface Close extends Address {
  readonly kind: "Close";
}

export type SubscriptionMessage = Subscribe | Push | Consumed | KeepAlive | Close;

/** Messages for one node that are sent at the same instant. They share one network delay, which makes fan-out cheap. */
export interface Packet {
  readonly kind: "Packet";
  readonly parts: readonly SubscriptionMessage[];
}

const MAX_PARTS = 128;

/** The packet that a node is filling. Every handler ends with `flush`, so it is empty between events. */
export interface Outbox {
  to: NodeId;
  parts: SubscriptionMessage[];
}

export function send(outbox: Outbox, to: NodeId, message: SubscriptionMessage, ctx: Context): void {
  if (to !== outbox.to || outbox.parts.length === MAX_PARTS) flush(outbox, ctx);
  outbox.to = to;
  outbox.parts.push(message);
}

export function flush(outbox: Outbox, ctx: Context): void {
  const { to, parts } = outbox;
  if (parts.length === 0) return;
  ctx.send<SubscriptionMessage | Packet>(to, parts.length === 1 ? parts[0]! : { kind: "Packet", parts });
  outbox.parts = [];
}

/** The messages between the replicas of a push server. The first replica assigns the sequence numbers. */
export type BackplaneMessage =
  | { readonly kind: "Publish" | "Published"; readonly client: NodeId; readonly request: ClientRequest }
  | { readonly kind: "CatchUp"; readonly after: number }
  | { readonly kind: "Broadcast"; readonly after: number; readonly publishedUs: readonly number[] };

export const SUBSCRIPTION_MESSAGES: Readonly<Record<(SubscriptionMessage | Packet)["kind"], MessageStyle>> = {
  Subscribe: { family: "vote" },
  Push: { family: "append" },
  Packet: { family: "append" },
  Consumed: { family: "append", reply: true },
  KeepAlive: { family: "other" },
  Close: { family: "vote", reply: true },
};

/** Returns the size of a network message in bytes: a fixed envelope, and `valueBytes` for each published message in it. */
export function sizeBytes(message: { readonly kind: string }, valueBytes = DEFAULT_MESSAGE_BYTES): number {
  if (message.kind === "Packet")
    return sum((message as Packet).parts.map((part) => sizeBytes(part, valueBytes)));
  return DEFAULT_MESSAGE_BYTES + valueBytes * ((message as Partial<Push>).publishedUs?.length ?? 0);
}
