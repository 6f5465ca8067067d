import { NO_CAUSE, type EventFields } from "../../kernel/index.ts";
import { DropReason } from "./network.ts";
import type { NodeId } from "../program/program.ts";

/** Settings of the connections over a link. */
export interface ConnectionSpec {
  /** A process closes a connection when nothing that it sent was answered for so long. */
  readonly timeoutUs: number;
  /** The wait before a lost packet is sent again; twice as long each further time. */
  readonly resendUs: number;
}

/** One end of a connection, and the way of its packets to the other end. */
export interface ConnectionEnd {
  readonly node: NodeId;
  /** Its process neither closed the connection nor crashed since. */
  isOpen: boolean;
  /** The other end's operating system has told it, or is about to, that the connection is closed. */
  isTold: boolean;
  /** Messages sent that the other process has not taken yet; while there are any, since when it has taken none, µs. */
  unanswered: number;
  silentSinceUs: number;
  /** The events that sent a message which is unanswered since then, and the last one. */
  silentCause: number;
  lastCause: number;
  /** A check for silence is in the queue. */
  isWatched: boolean;
  /** Arrival of its last packet, µs: none that is sent later comes earlier. */
  lastArrivalUs: number;
  /** Packets that arrive before this time wait for it, µs: one before them was lost, and is sent again then. */
  resendUs: number;
  /** Consecutive failed transmissions since the last packet got through. */
  resends: number;
  /** The sum of the timeouts that followed those failures, µs. */
  backoffUs: number;
}

/** A connection between two nodes: plain data. */
export interface Connection {
  /** From 1, in the order of dialling. */
  readonly id: number;
  /** The one that dialled comes first. */
  readonly ends: readonly [ConnectionEnd, ConnectionEnd];
  /** Both processes have had it. */
  isAccepted: boolean;
  /** A process gave it up: whatever is under way on it is lost. */
  isReset: boolean;
}

/** A queued event that concerns a connection, as it was popped from `slot`. */
export interface Popped extends EventFields {
  readonly slot: number;
}

/** Such an event has the connection's number in `extra`, above the bits of a `DropReason`. */
const REASON_BITS = 3;
const REASONS = 1 << REASON_BITS;

export function extraOf({ id }: Connection): number {
  return id << REASON_BITS;
}

/** The connection's number; 0 for a message that travels alone. */
export function numberIn(extra: number): number {
  return extra >> REASON_BITS;
}

/** True of a message that travels alone and will not arrive. On a connection, what is lost is sent again. */
export function willBeDropped(extra: number): boolean {
  return numberIn(extra) === 0 && extra !== DropReason.none;
}

/** The `DropReason`. */
export function reasonIn(extra: number): number {
  return extra & (REASONS - 1);
}

export interface ConnectionsCheckpoint {
  readonly count: number;
  readonly connections: readonly Connection[];
}

/**
 * The connections in use. A node has one at most to each other node, and keeps it until it hears that it is closed; the
 * two ends may disagree meanwhile. Costs memory for connections that were dialled, not for pairs of nodes.
 */
export class ConnectionTable {
  /** By node, then by the other one. */
  readonly #open: (Map<NodeId, Connection> | undefined)[] = [];
  #count = 0;

  /** The connection that a node has to another, as far as it knows. */
  at(node: NodeId, peer: NodeId): Connection | undefined {
    return this.#open[node]?.get(peer);
  }

  /** All that a node has, by the other node's id. */
  allAt(node: NodeId): readonly Connection[] {
    const open = Array.from(this.#open[node] ?? []);
    return open.sort(([one], [other]) => one - other).map(([, connection]) => connection);
  }

  /** A node begins a connection; two that dial each other at once share one. */
  dial(from: NodeId, to: NodeId): Connection {
    const theirs = this.at(to, from);
    if (theirs !== undefined && !theirs.isAccepted && !endOf(theirs, to).isTold) {
      this.accept(theirs, from);
      return theirs;
    }
    const ends = [createEnd(from), createEnd(to)] as const;
    const connection = { id: ++this.#count, ends, isAccepted: false, isReset: false };
    this.#put(connection, from);
    return connection;
  }

  accept(connection: Connection, node: NodeId): void {
    connection.isAccepted = true;
    this.#put(connection, node);
  }

  /** A node has the connection no longer. */
  close(connection: Connection, node: NodeId): void {
    endOf(connection, node).isOpen = false;
    this.#open[node]!.delete(peerEnd(connection, node).node);
  }

  checkpoint(): ConnectionsCheckpoint {
    const connections: Connection[] = [];
    this.#open.forEach((open, node) => {
      for (const connection of open!.values()) {
        const [dialler] = connection.ends;
        if (dialler.node === node || !dialler.isOpen) connections.push(copyOf(connection));
      }
    });
    return { count: this.#count, connections };
  }

  restore({ count, connections }: ConnectionsCheckpoint): void {
    this.#count = count;
    for (const connection of connections.map(copyOf))
      for (const { node, isOpen } of connection.ends) if (isOpen) this.#put(connection, node);
  }

  #put(connection: Connection, node: NodeId): void {
    endOf(connection, node).isOpen = true;
    (this.#open[node] ??= new Map()).set(peerEnd(connection, node).node, connection);
  }
}

export function endOf({ ends }: Connection, node: NodeId): ConnectionEnd {
  return ends[0].node === node ? ends[0] : ends[1];
}

/** The other end than a node's. */
export function peerEnd({ ends }: Connection, node: NodeId): ConnectionEnd {
  return ends[0].node === node ? ends[1] : ends[0];
}

/** The arrival of an end's next packet, which would be at `timeUs` if there were no others. */
export function arriveInOrder(end: ConnectionEnd, timeUs: number): number {
  end.lastArrivalUs = Math.max(timeUs, end.lastArrivalUs);
  return end.lastArrivalUs;
}

/** Written out: a checkpoint of a crowd has thousands. */
function copyOf(connection: Connection): Connection {
  const [dialler, other] = connection.ends;
  return { ...connection, ends: [{ ...dialler }, { ...other }] };
}

function createEnd(node: NodeId): ConnectionEnd {
  return {
    node,
    isOpen: false,
    isTold: false,
    unanswered: 0,
    silentSinceUs: 0,
    silentCause: NO_CAUSE,
    lastCause: NO_CAUSE,
    isWatched: false,
    lastArrivalUs: 0,
    resendUs: 0,
    resends: 0,
    backoffUs: 0,
  };
}
