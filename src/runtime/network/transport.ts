/** The interface through which the runtime uses the model of TCP, TLS, QUIC and HTTP, which loads on demand. */
import type { ClientRequest, Message, NodeId } from "../program/program.ts";
import type { Connection, ConnectionEvent, UnsentMessage } from "./connection-table.ts";

/** The setting that makes messages wait at their sender. `congestion` stands for the congestion window. */
export type ConnectionLimit =
  | "maxConnections"
  | "maxStreams"
  | "maxRequests"
  | "streamWindow"
  | "connectionWindow"
  | "receiveBuffer"
  | "bandwidth"
  | "congestion";

/** The messages that a limit of the connections between two nodes holds back. */
export interface ConnectionQueue {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly limit: ConnectionLimit;
  readonly length: number;
}

/** Carries the messages of the connections that have a `protocol`. Each run has its own instance. */
export interface Transport {
  /** The number of sockets, streams and messages that it holds, for the memory limit. */
  readonly size: number;
  /** The numbers of handshakes that clients have started, and of those that have completed and resumed a TLS session. */
  readonly counts: { readonly handshakes: number; readonly resumptions: number };
  send(connection: Connection, from: NodeId, unsent: UnsentMessage): void;
  /** Handles a signal of the kind `transport`. */
  onSignal(packet: ConnectionEvent): void;
  /** Called before a process handles a message. */
  onDelivered(connection: Connection, from: NodeId, message: Message): void;
  /** Returns whether the idle timeout must leave a connection open, because it is in use or the transport closes it. */
  keepsOpen(connection: Connection): boolean;
  /** Called after a node has closed its end. */
  onClose(connection: Connection, node: NodeId): void;
  onCrash(node: NodeId): void;
  /** See `Context.endAttempt`. */
  endAttempt(
    node: NodeId,
    peer: NodeId,
    call: Pick<ClientRequest, "session" | "id">,
    attempt: number,
    hasTimedOut: boolean,
  ): void;
  /** See `Context.finishHandshake`. */
  finishHandshake(token: number): void;
  /** Returns the messages that have no delivery event yet. */
  unsent(): Iterable<readonly [from: NodeId, to: NodeId, unsent: UnsentMessage]>;
  /** Returns the number of responses that a node is still sending. */
  countResponses(node: NodeId): number;
  /** Returns the queues that are not empty. */
  queues(): ConnectionQueue[];
  checkpoint(): unknown;
  restore(checkpoint: unknown): void;
}
