import type { Cluster } from "../cluster.ts";
import {
  arriveInOrder,
  endOf,
  extraOf,
  connectionIdOf,
  dropReasonOf,
  type Connection,
  type ConnectionSpec,
  type ConnectionTable,
  type ConnectionEvent,
} from "./connection-table.ts";
import { isPeerResponsive, notifyPeerOfClose, scheduleTimeoutCheck } from "./disconnects.ts";
import { EventKind } from "../event-kind.ts";
import { recordMessageOutcome } from "./message-outcome.ts";
import { DropReason } from "./network.ts";
import type { Message, NodeId } from "../program/program.ts";

/**
 * Delivers messages over TCP-like connections: in order and without duplicates, with packet loss appearing as delay.
 *
 * The model omits the handshake round trip, flow and congestion control, and acknowledgments as separate packets. If
 * one direction is cut, nothing passes in either direction, because acknowledgments cannot get back.
 *
 * Each direction has one retransmission timer (RFC 6298). A retransmission carries all waiting packets. Its success and
 * its delay depend on the state of the link at the time of the retransmission.
 */

export { closeAll, deliverDisconnect } from "./disconnects.ts";

/**
 * The maximum number of times that the retransmission timeout doubles, which takes it from 200 ms to 102 s. Linux caps
 * it at 120 s (`TCP_RTO_MAX`).
 */
const MAX_DOUBLINGS = 9;

/** Returns the model assumptions that the web app lists for a run with connections. */
export const connectionAssumptions = (): readonly string[] => [
  "Messages on a connection arrive in order, and a lost message is retransmitted after a timeout that doubles each time. Other messages may be reordered unless the link is FIFO.",
  "Opening a connection takes no extra round trip. There is no routing, congestion control or flow control.",
  "While one direction of a link is cut, its connection is blocked in both directions.",
  "A process acknowledges a message as soon as it receives it. A connection times out only if a sent message is not acknowledged.",
  "The operating system of a crashed node keeps running: it refuses new connections and notifies connected peers. To model a power failure, isolate the node before it crashes.",
];

/** Sends a message over the connection to its receiver, and dials one if there is none. */
export function sendConnected(
  cluster: Cluster,
  table: ConnectionTable,
  { timeoutUs }: ConnectionSpec,
  from: NodeId,
  to: NodeId,
  tag: number,
  sizeBytes: number,
  message: Message,
): void {
  const { queue, current } = cluster.kernel;
  const connection = table.at(from, to) ?? table.dial(from, to);
  const end = endOf(connection, from);
  const { network } = cluster;
  network.routePacket(from, to, queue.nowUs, message.kind, sizeBytes);
  const extra = extraOf(connection) | network.dropReason;
  const arrivalUs = arriveInOrder(end, queue.nowUs + network.delayUs);
  queue.schedule(arrivalUs, EventKind.deliver, to, from, tag, extra, current, message);
  end.lastCause = current;
  if (end.unacknowledged++ > 0) return;
  end.silentSinceUs = queue.nowUs;
  end.silentCause = current;
  if (!end.isTimeoutCheckQueued) scheduleTimeoutCheck(cluster, connection, end, queue.nowUs + timeoutUs);
}

/** Acknowledges a message that the receiving process has consumed, which resets the sender's timeout. */
export function acknowledge(
  cluster: Cluster,
  table: ConnectionTable,
  from: NodeId,
  to: NodeId,
  extra: number,
): void {
  const connection = table.at(from, to);
  if (connection?.id !== connectionIdOf(extra)) return;
  const end = endOf(connection, from);
  end.unacknowledged--;
  end.silentSinceUs = cluster.nowUs;
  end.silentCause = end.lastCause;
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
 * Handles a disconnect event, which is either a check of the node's connection timeout or a close notification from the
 * peer. Closes the node's end of the connection and returns true, except in these cases:
 * - The end is already closed.
 * - The timeout check finds that the connection has not timed out.
 * - The close notification is held up by packet loss or a blocked link. It is then requeued to arrive later.
 */
function tryDisconnect(cluster: Cluster, table: ConnectionTable, packet: ConnectionEvent): boolean {
  const connection = table.at(packet.node, packet.peer);
  if (connection?.id !== connectionIdOf(packet.extra)) return false;
  if (packet.tag === cluster.tags.ofReason("silent")) {
    if (isPeerResponsive(cluster, connection, packet)) return false;
    connection.isReset = true;
    cluster.network.hasClosedSilent = true;
  } else if (deferPacket(cluster, connection, packet)) return false;
  table.close(connection, packet.node);
  return true;
}

/**
 * Returns true if a message is accepted for delivery. If its destination is down or no longer has the connection, the
 * message is dropped and the sender is notified.
 */
function tryAccept(cluster: Cluster, table: ConnectionTable, packet: ConnectionEvent): boolean {
  const { node: to, peer: from, cause } = packet;
  const id = connectionIdOf(packet.extra);
  const receiverConnection = table.at(to, from);
  const senderConnection = table.at(from, to);
  const connection =
    receiverConnection?.id === id
      ? receiverConnection
      : senderConnection?.id === id
        ? senderConnection
        : undefined;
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
  return true;
}

/**
 * Returns true if the link between two nodes drops every packet in at least one direction. That is enough to block a
 * connection, because packets travel in one direction and their acknowledgments in the other.
 */
function isCut({ network }: Cluster, one: NodeId, other: NodeId): boolean {
  return network.dropsEverything(one, other) || network.dropsEverything(other, one);
}

/**
 * Postpones a packet that cannot be delivered yet, and returns true if it did so. A lost or blocked packet waits for
 * its retransmission. All later packets in the same direction wait behind it (head-of-line blocking).
 */
function deferPacket(cluster: Cluster, connection: Connection, packet: ConnectionEvent): boolean {
  const { node: to, peer: from, extra } = packet;
  const { nowUs, network } = cluster;
  const end = endOf(connection, from);
  const sinceUs = cluster.kernel.queue.scheduledAtUs[packet.slot]!;
  // A retransmission includes every unacknowledged packet, so a dropped packet may not need one of its own. `isCarried`
  // is true if this packet was dropped but is part of a successful retransmission that an earlier packet triggered. On
  // a slow link, that retransmission may have been in flight for a while, so check that this packet was sent before it.
  const isCarried =
    dropReasonOf(extra) !== DropReason.none &&
    end.resends === 0 &&
    nowUs <= end.resendUs &&
    sinceUs + network.sampleSlowDelayUs(from, to) < end.resendUs;
  const reason = isCarried ? DropReason.none : dropReasonOf(extra);
  if (end.resendUs > nowUs) {
    requeuePacket(cluster, packet, end.resendUs, reason);
    return true;
  }
  // Decide whether this transmission is lost. For a packet's first transmission, use the outcome that was drawn when
  // the packet was sent (`reason`). For a retransmission, draw the outcome from the link's current state.
  const isLost = (end.resends > 0 ? network.samplePacketDrop(from, to) : reason) !== DropReason.none;
  if (isLost || isCut(cluster, from, to)) {
    // RFC 6298, section 5.5: the timeout doubles after each failure.
    const timeoutUs = network.connectionOf(from, to)!.resendUs * (1 << Math.min(end.resends, MAX_DOUBLINGS));
    end.backoffUs = (end.resends++ === 0 ? 0 : end.backoffUs) + timeoutUs;
    end.resendUs = nowUs + timeoutUs;
    network.hasRetransmitted = true;
  } else {
    if (end.resends === 0) return false;
    end.resends = 0;
    // The retransmission got through, so compute when it arrives. It was sent `backoffUs` after the packet's first
    // transmission (`sinceUs`). The time to cross the link is normally already included in the current time, `nowUs`. A
    // delay from a `slow-link` fault is not, so add it.
    end.resendUs = Math.max(nowUs, sinceUs + end.backoffUs + network.sampleSlowDelayUs(from, to));
    if (end.resendUs === nowUs) return false;
  }
  requeuePacket(cluster, packet, end.resendUs);
  return true;
}

/**
 * Puts a packet back into the event queue with its original sequence number. Events at the same time run in sequence
 * number order, so the packets of a connection still arrive in the order in which they were sent.
 */
function requeuePacket(
  cluster: Cluster,
  packet: ConnectionEvent,
  timeUs: number,
  reason: number = DropReason.none,
): void {
  const { queue } = cluster.kernel;
  const sinceUs = queue.scheduledAtUs[packet.slot]!;
  const extra = packet.extra - dropReasonOf(packet.extra) + reason;
  const slot = queue.scheduleRanked(timeUs, queue.sequence[packet.slot]!, { ...packet, extra });
  queue.scheduledAtUs[slot] = sinceUs;
}

/**
 * Handles the first packet of a new connection while the receiver still has the old one open. The packet implies that
 * the old connection is closed, so a disconnect is delivered first.
 */
function deliverDisconnectFirst(cluster: Cluster, old: Connection, packet: ConnectionEvent): false {
  const { queue } = cluster.kernel;
  const rank = queue.sequence[packet.slot]!;
  const end = endOf(old, packet.peer);
  end.resendUs = 0;
  end.resends = 0;
  requeuePacket(cluster, packet, queue.nowUs);
  queue.scheduleRanked(queue.nowUs, rank - 0.5, {
    ...packet,
    kind: EventKind.disconnect,
    tag: cluster.tags.ofReason(old.isAccepted ? "closed" : "refused"),
    extra: extraOf(old),
    payload: undefined,
  });
  return false;
}

function drop(
  cluster: Cluster,
  { node, peer, tag, cause, payload }: ConnectionEvent,
  outcome: EventKind,
): false {
  recordMessageOutcome(cluster, outcome, node, peer, tag, cause, payload);
  return false;
}
