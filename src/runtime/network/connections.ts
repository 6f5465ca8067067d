import { createFifo, dequeue, enqueue, fifoLength } from "../../base/index.ts";
import type { Cluster } from "../cluster.ts";
import {
  endOf,
  extraOf,
  connectionIdOf,
  type Connection,
  type ConnectionSpec,
  type ConnectionTable,
  type ConnectionEvent,
  type UnsentMessage,
} from "./connection-table.ts";
import { closeEnd, notifyPeerOfClose } from "./disconnects.ts";
import { onSignal, scheduleSignal, scheduleTimeoutCheck, startTimers, type Signal } from "./liveness.ts";
import { deferPacket, requeuePacket, sendPacket } from "./packets.ts";
import { EventKind } from "../event-kind.ts";
import { recordMessageOutcome } from "./message-outcome.ts";
import type { Message, NodeId } from "../program/program.ts";

/**
 * Delivers messages over TCP-like connections: in order and without duplicates, with packet loss appearing as delay.
 *
 * Handshakes and congestion control require a `Transport`. Acknowledgments are not separate packets. If
 * one direction is cut, nothing passes in either direction, because acknowledgments cannot get back.
 */

export { closeAfterTimeout, closeAll, closeConnection, deliverDisconnect } from "./disconnects.ts";

/** Returns the model assumptions that the web app lists for a run with connections. */
export const connectionAssumptions = (): readonly string[] => [
  "Messages on a connection arrive in order, and a lost message is retransmitted after a timeout that doubles each time. Other messages may be reordered unless the link is FIFO.",
  "Without a `protocol`, two nodes share one connection, which has no handshake or congestion control. There is no routing.",
  "While one direction of a link is cut, its connection is blocked in both directions.",
  "A process acknowledges a message as soon as it receives it. A connection times out only if a sent message or a keepalive ping is not acknowledged.",
  "The operating system of a crashed node keeps running: it refuses new connections and notifies connected peers. To model a power failure, isolate the node before it crashes.",
];

/** Sends a message over the connection to its receiver, and dials one if there is none. */
export function sendConnected(
  cluster: Cluster,
  table: ConnectionTable,
  spec: ConnectionSpec,
  from: NodeId,
  to: NodeId,
  tag: number,
  sizeBytes: number,
  message: Message,
): void {
  const connection = table.at(from, to) ?? dial(cluster, table, from, to, message);
  const end = endOf(connection, from);
  const unsent = { tag, sizeBytes, cause: cluster.kernel.current, message };
  end.activeUs = cluster.nowUs;
  if (spec.transport !== undefined) {
    table.transport!.send(connection, from, unsent);
    return;
  }
  if (end.unsent === undefined && fits(spec, end.bufferedBytes, sizeBytes)) {
    transmit(cluster, spec, connection, from, unsent);
    return;
  }
  enqueue((end.unsent ??= createFifo()), unsent);
  table.unsentCount++;
  cluster.network.triggered.add("receiveBuffer");
}

/** Opens a connection. Two nodes that dial each other concurrently share one, unless a fault tells theirs apart. */
function dial(
  cluster: Cluster,
  table: ConnectionTable,
  from: NodeId,
  to: NodeId,
  { kind }: Message,
): Connection {
  const theirs = table.at(to, from);
  const isShared =
    theirs?.isAccepted === false && !endOf(theirs, to).isCloseNotified && !cluster.network.isFiltered(theirs);
  const connection = isShared ? theirs : table.dial(from, to, kind === "Response" ? to : from, cluster.nowUs);
  if (isShared) table.accept(connection, from);
  startTimers(cluster, connection, from);
  return connection;
}

/** A message that is larger than the receive buffer is sent when the buffer is empty. */
function fits(
  { receiveBufferBytes = Infinity }: ConnectionSpec,
  bufferedBytes: number,
  sizeBytes: number,
): boolean {
  return bufferedBytes <= 0 || bufferedBytes + sizeBytes <= receiveBufferBytes;
}

/** Sends a message as one packet. */
export function transmit(
  cluster: Cluster,
  spec: ConnectionSpec,
  connection: Connection,
  from: NodeId,
  { tag, sizeBytes, cause, message }: UnsentMessage,
): void {
  sendPacket(cluster, connection, from, EventKind.deliver, tag, cause, message, sizeBytes);
  if (spec.receiveBufferBytes !== undefined) endOf(connection, from).bufferedBytes += sizeBytes;
  awaitAcknowledgment(cluster, spec, connection, from, cause);
}

/** Counts a message that the event `cause` has sent as unacknowledged, and starts the connection's timeout. */
export function awaitAcknowledgment(
  cluster: Cluster,
  { timeoutUs }: ConnectionSpec,
  connection: Connection,
  from: NodeId,
  cause: number,
): void {
  const end = endOf(connection, from);
  end.lastCause = cause;
  if (end.unacknowledged++ > 0) return;
  end.silentSinceUs = cluster.nowUs;
  end.silentCause = cause;
  if (!end.isTimeoutCheckQueued) scheduleTimeoutCheck(cluster, connection, end, cluster.nowUs + timeoutUs);
}

/**
 * Acknowledges a message that the receiving process has consumed, which resets the sender's timeout. The sender learns
 * of the free space in the receive buffer after the link's latency.
 */
export function acknowledge(
  cluster: Cluster,
  table: ConnectionTable,
  from: NodeId,
  to: NodeId,
  extra: number,
  message: Message,
): void {
  const { network, nowUs } = cluster;
  const connection = table.at(from, to);
  if (connection?.id !== connectionIdOf(extra)) return;
  table.transport?.onDelivered(connection, from, message);
  const end = endOf(connection, from);
  end.unacknowledged--;
  end.silentSinceUs = nowUs;
  end.silentCause = end.lastCause;
  endOf(connection, to).activeUs = nowUs;
  if (end.bufferedBytes <= 0) return;
  network.routePacket(to, from, nowUs, "", 0);
  const update = { kind: "window-update", bytes: cluster.sizeOf(from, message) } as const;
  scheduleSignal(cluster, connection, from, nowUs + network.delayUs, update);
}

/** Sends the unsent messages that now fit into the peer's receive buffer. */
function onWindowUpdate(
  cluster: Cluster,
  connection: Connection,
  { node, peer }: ConnectionEvent,
  bytes: number,
): void {
  const spec = cluster.network.connectionOf(node, peer)!;
  const end = endOf(connection, node);
  end.bufferedBytes -= bytes;
  while (
    end.unsent !== undefined &&
    fits(spec, end.bufferedBytes, end.unsent.items[end.unsent.head]!.sizeBytes)
  ) {
    transmit(cluster, spec, connection, node, dequeue(end.unsent)!);
    cluster.connections!.unsentCount--;
    if (fifoLength(end.unsent) === 0) end.unsent = undefined;
  }
}

/**
 * Processes a packet that reaches its node. Returns true if the packet needs no further handling: it awaits
 * retransmission, was dropped, or belongs to a connection that no longer exists. Otherwise, the caller delivers it like
 * any other event.
 */
export function receivePacket(cluster: Cluster, table: ConnectionTable, packet: ConnectionEvent): boolean {
  return packet.kind === EventKind.disconnect
    ? !tryDisconnect(cluster, table, packet)
    : !tryAccept(cluster, table, packet);
}

/**
 * Handles a disconnect event, which is either a `Signal` or a close notification from the peer. Closes the node's end of
 * the connection and returns true, except in these cases:
 * - The end is already closed.
 * - The signal does not close the connection.
 * - The event must wait for a retransmission or for the node to resume. It then occurs again later.
 */
function tryDisconnect(cluster: Cluster, table: ConnectionTable, packet: ConnectionEvent): boolean {
  const signal = packet.payload as Signal | undefined;
  if (signal?.kind === "transport") {
    table.transport!.onSignal(packet);
    return false;
  }
  const connection = table.ofPacket(packet.node, packet.peer, packet.extra);
  if (connection === undefined) return false;
  const { isOpen } = endOf(connection, packet.node);
  // A ping may be behind the first message, so it must wait even if its receiver has not accepted the connection yet.
  const isPacket = signal === undefined ? isOpen : signal.kind === "ping" || signal.kind === "pong";
  if ((isPacket && deferPacket(cluster, connection, packet)) || !isOpen) return false;
  if (signal !== undefined && signal.kind !== "superseded") {
    const node = cluster.nodes[packet.node]!;
    if (node.status === "paused") {
      node.backlog.push({ ...packet, dueUs: cluster.nowUs, arrivalUs: cluster.nowUs });
      return false;
    }
    if (signal.kind === "window-update") onWindowUpdate(cluster, connection, packet, signal.bytes);
    const setting = onSignal(cluster, connection, packet, signal);
    if (setting === undefined) return false;
    cluster.network.triggered.add(setting);
    connection.isReset ||= setting !== "idleTimeout";
  }
  closeEnd(cluster, connection, packet.node);
  return true;
}

/**
 * Returns true if a message or a handshake packet is accepted. If its destination is down or no longer has the connection, the
 * message is dropped and the sender is notified.
 */
export function tryAccept(cluster: Cluster, table: ConnectionTable, packet: ConnectionEvent): boolean {
  const { node: to, peer: from, cause } = packet;
  const receiverConnection = table.at(to, from);
  const connection = table.ofPacket(packet.node, packet.peer, packet.extra);
  if (connection === undefined || connection.isReset) return drop(cluster, packet, EventKind.dropClosed);
  if (deferPacket(cluster, connection, packet)) return false;
  const isDown = cluster.nodes[to]!.status === "down";
  if (isDown || (connection !== receiverConnection && connection.isAccepted)) {
    drop(cluster, packet, isDown ? EventKind.dropDown : EventKind.dropClosed);
    notifyPeerOfClose(cluster, connection, to, connection.isAccepted ? "closed" : "refused", cause);
    return false;
  }
  if (connection === receiverConnection) return true;
  if (receiverConnection !== undefined) return deliverDisconnectFirst(cluster, receiverConnection, packet);
  table.accept(connection, to);
  startTimers(cluster, connection, to);
  return true;
}

/**
 * Handles the first packet of a new connection while the receiver still has the old one open. The packet implies that
 * the old connection is closed, so a disconnect is delivered first.
 */
function deliverDisconnectFirst(cluster: Cluster, old: Connection, packet: ConnectionEvent): false {
  const { queue } = cluster.kernel;
  const rank = queue.sequence[packet.slot]!;
  requeuePacket(cluster, packet, queue.nowUs);
  queue.scheduleRanked(queue.nowUs, rank - 0.5, {
    ...packet,
    kind: EventKind.disconnect,
    tag: cluster.tags.ofReason(old.isAccepted ? "closed" : "refused"),
    extra: extraOf(old),
    payload: { kind: "superseded" } satisfies Signal,
  });
  return false;
}

function drop(
  cluster: Cluster,
  { kind, node, peer, tag, cause, payload }: ConnectionEvent,
  outcome: EventKind,
): false {
  if (kind === EventKind.deliver) recordMessageOutcome(cluster, outcome, node, peer, tag, cause, payload);
  return false;
}
