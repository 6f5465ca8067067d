import { createFifo, fifoLength, type Fifo } from "../../base/index.ts";
import { NO_CAUSE, type EventFields } from "../../kernel/index.ts";
import { DropReason } from "./network.ts";
import type { Message, NodeId } from "../program/program.ts";
import type { Transport } from "./transport.ts";

/** Settings of the connections over a link. */
export interface ConnectionSpec {
  /** A process closes a connection if none of its outstanding messages has been acknowledged for this duration. */
  readonly timeoutUs: number;
  /** The initial retransmission timeout. It doubles after each further failure. */
  readonly resendUs: number;
  /** The most bytes that one end may have sent and the other process not yet read. Default: unlimited. */
  readonly receiveBufferBytes?: number | undefined;
  /** Each end pings the other at this interval, and closes the connection if the reply takes longer than the timeout. */
  readonly keepalive?: { readonly intervalUs: number; readonly timeoutUs: number } | undefined;
  /** The age at which the dialer replaces the connection. */
  readonly maxAgeUs?: number | undefined;
  /** The dialed process closes the connection after it has neither sent nor received a message for this duration. */
  readonly idleTimeoutUs?: number | undefined;
  /** Whether a caller closes the connection when a request on it times out. */
  readonly closeOnTimeout?: boolean | undefined;
  /** If set, the run's `Transport` carries the messages. Only it reads these settings. */
  readonly transport?: object;
}

/** A message that a process has sent, and that waits there for space in its peer's receive buffer. */
export interface UnsentMessage {
  readonly tag: number;
  readonly sizeBytes: number;
  readonly cause: number;
  readonly message: Message;
}

/** One endpoint of a connection, with the state of its outgoing packets. */
export interface ConnectionEnd {
  readonly node: NodeId;
  /** Whether this end is open: its process has neither closed the connection nor crashed. */
  isOpen: boolean;
  /** Whether the peer's operating system has sent this end a notification that the connection is closed. */
  isCloseNotified: boolean;
  /**
   * `unacknowledged` is the number of sent messages that the peer process has not yet received. While it is nonzero,
   * `silentSinceUs` is the start of the current period in which the peer has received nothing.
   */
  unacknowledged: number;
  silentSinceUs: number;
  /**
   * Indexes of events that sent messages from this endpoint, kept so that the trace can show what caused a connection
   * timeout:
   * - `silentCause`: the send that a timeout names as its cause. That message is still unacknowledged.
   * - `lastCause`: the most recent send. It becomes `silentCause` when an acknowledgment restarts the timeout.
   */
  silentCause: number;
  lastCause: number;
  /** Whether a timeout check is in the event queue. */
  isTimeoutCheckQueued: boolean;
  /**
   * The time at which the last packet that this endpoint sent arrives at the peer, in microseconds. Packets sent
   * afterward arrive no earlier, which keeps the connection in order.
   */
  lastArrivalUs: number;
  /**
   * The time of the pending retransmission of a lost packet, in microseconds. Later packets that arrive before this
   * time wait for it (head-of-line blocking).
   */
  resendUs: number;
  /** Consecutive failed transmissions since the last packet got through. */
  resends: number;
  /**
   * The sum of the retransmission timeouts that followed the failed transmissions counted in `resends`, in
   * microseconds.
   */
  backoffUs: number;
  /** The part of the peer's receive buffer that this end considers full, in bytes. */
  bufferedBytes: number;
  unsent: Fifo<UnsentMessage> | undefined;
  /** The send time of the keepalive ping that awaits a reply, if there is one. */
  pingSentUs: number | undefined;
  /** The last time at which the process sent or received a message. */
  activeUs: number;
}

/** A connection between two nodes, as plain data. */
export interface Connection {
  /** Assigned in dial order, starting at 1. */
  readonly id: number;
  /** The two ends. The first belongs to the node that sent the first message. */
  readonly ends: readonly [ConnectionEnd, ConnectionEnd];
  /** The node that dialed. A server never dials its caller, so a connection that begins with a response is the caller's. */
  readonly dialer: NodeId;
  /** The time at which the connection was dialed, or last replaced because of its age. */
  openedUs: number;
  /** Whether the process at `ends[1]` has accepted the connection. */
  isAccepted: boolean;
  /** Whether a process has timed out and reset the connection. All packets in flight on it are lost. */
  isReset: boolean;
}

/** A connection event that has been popped from `slot` of the event queue. */
export interface ConnectionEvent extends EventFields {
  readonly slot: number;
}

/**
 * The number of low bits of a connection event's `extra` field that hold the `DropReason`. The connection ID is in the
 * remaining bits.
 */
const REASON_BITS = 3;
const REASONS = 1 << REASON_BITS;

export function extraOf({ id }: Connection): number {
  return id << REASON_BITS;
}

/**
 * Returns the connection ID that is packed into the `extra` field of a queued event, or 0 for a connectionless message.
 */
export function connectionIdOf(extra: number): number {
  return extra >> REASON_BITS;
}

/**
 * Returns true if a connectionless message will be dropped. On a connection, a lost packet is retransmitted instead.
 */
export function willBeDropped(extra: number): boolean {
  return connectionIdOf(extra) === 0 && extra !== DropReason.none;
}

/** Returns the `DropReason` in `extra`. */
export function dropReasonOf(extra: number): number {
  return extra & (REASONS - 1);
}

export interface ConnectionsCheckpoint {
  readonly count: number;
  readonly connections: readonly Connection[];
  readonly transport: unknown;
}

/**
 * The open connections. A node has at most one connection to each peer and keeps it until it learns that it is closed,
 * so the two ends may temporarily disagree. Memory use is proportional to the connections dialed, not to the pairs of
 * nodes.
 */
export class ConnectionTable {
  /** Indexed by node ID, then by peer ID. */
  readonly #open: (Map<NodeId, Connection> | undefined)[] = [];
  #count = 0;
  /** The number of open connection ends. */
  size = 0;
  /** The number of unsent messages at all open ends. */
  unsentCount = 0;
  /** Undefined if no link has a `protocol`. */
  readonly transport: Transport | undefined;

  constructor(transport?: Transport) {
    this.transport = transport;
  }

  /** Returns the connection to `peer` that `node` considers open, if any. */
  at(node: NodeId, peer: NodeId): Connection | undefined {
    return this.#open[node]?.get(peer);
  }

  /** Returns the connection of a packet between two nodes, if either still has it open. */
  ofPacket(node: NodeId, peer: NodeId, extra: number): Connection | undefined {
    const id = connectionIdOf(extra);
    const own = this.at(node, peer);
    if (own?.id === id) return own;
    const theirs = this.at(peer, node);
    return theirs?.id === id ? theirs : undefined;
  }

  /** Returns all open connections of a node, ordered by peer ID. */
  allAt(node: NodeId): readonly Connection[] {
    const open = Array.from(this.#open[node] ?? []);
    return open.sort(([one], [other]) => one - other).map(([, connection]) => connection);
  }

  /** Opens a connection for a message that `from` is about to send. */
  dial(from: NodeId, to: NodeId, dialer: NodeId, openedUs: number): Connection {
    const ends = [createEnd(from), createEnd(to)] as const;
    const connection = { id: ++this.#count, ends, dialer, openedUs, isAccepted: false, isReset: false };
    this.#put(connection, from);
    return connection;
  }

  /** Returns the open ends that have unsent messages, each with its peer. */
  *backlogs(): Generator<readonly [end: ConnectionEnd, peer: NodeId]> {
    if (this.unsentCount === 0) return;
    for (const [node, open] of this.#open.entries())
      for (const [peer, connection] of open ?? [])
        if (endOf(connection, node).unsent !== undefined) yield [endOf(connection, node), peer];
  }

  accept(connection: Connection, node: NodeId): void {
    connection.isAccepted = true;
    this.#put(connection, node);
  }

  /** Closes a node's end of a connection. */
  close(connection: Connection, node: NodeId): void {
    endOf(connection, node).isOpen = false;
    if (this.#open[node]!.delete(peerEnd(connection, node).node)) this.size--;
    this.transport?.onClose(connection, node);
  }

  checkpoint(): ConnectionsCheckpoint {
    const connections: Connection[] = [];
    this.#open.forEach((open, node) => {
      for (const connection of open!.values()) {
        const [dialer] = connection.ends;
        if (dialer.node === node || !dialer.isOpen) connections.push(copyOf(connection));
      }
    });
    return { count: this.#count, connections, transport: this.transport?.checkpoint() };
  }

  restore({ count, connections, transport }: ConnectionsCheckpoint): void {
    this.transport?.restore(transport);
    this.#count = count;
    for (const connection of connections.map(copyOf))
      for (const { node, isOpen } of connection.ends) if (isOpen) this.#put(connection, node);
  }

  #put(connection: Connection, node: NodeId): void {
    const end = endOf(connection, node);
    end.isOpen = true;
    if (end.unsent !== undefined) this.unsentCount += fifoLength(end.unsent);
    this.size++;
    (this.#open[node] ??= new Map()).set(peerEnd(connection, node).node, connection);
  }
}

export function endOf({ ends }: Connection, node: NodeId): ConnectionEnd {
  return ends[0].node === node ? ends[0] : ends[1];
}

/** Returns the end opposite to `node`. */
export function peerEnd({ ends }: Connection, node: NodeId): ConnectionEnd {
  return ends[0].node === node ? ends[1] : ends[0];
}

/**
 * Returns the arrival time for a packet sent from the connection endpoint `end`, and records it there. The result is
 * `timeUs`, unless that would overtake the previous packet. In that case it is the previous packet's arrival time.
 */
export function arriveInOrder(end: ConnectionEnd, timeUs: number): number {
  end.lastArrivalUs = Math.max(timeUs, end.lastArrivalUs);
  return end.lastArrivalUs;
}

/** Copies a connection by hand for speed, because a checkpoint of a large cluster has thousands. */
function copyOf(connection: Connection): Connection {
  const [dialer, other] = connection.ends;
  return { ...connection, ends: [copyEnd(dialer), copyEnd(other)] };
}

function copyEnd(end: ConnectionEnd): ConnectionEnd {
  const { unsent } = end;
  return { ...end, unsent: unsent && { ...createFifo(), items: unsent.items.slice(unsent.head) } };
}

function createEnd(node: NodeId): ConnectionEnd {
  return {
    node,
    isOpen: false,
    isCloseNotified: false,
    unacknowledged: 0,
    silentSinceUs: 0,
    silentCause: NO_CAUSE,
    lastCause: NO_CAUSE,
    isTimeoutCheckQueued: false,
    lastArrivalUs: 0,
    resendUs: 0,
    resends: 0,
    backoffUs: 0,
    bufferedBytes: 0,
    unsent: undefined,
    pingSentUs: undefined,
    activeUs: 0,
  };
}
