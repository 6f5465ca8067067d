import type { Cluster } from "../cluster.ts";
import {
  arriveInOrder,
  endOf,
  extraOf,
  numberIn,
  reasonIn,
  type Connection,
  type ConnectionSpec,
  type ConnectionTable,
  type Popped,
} from "./connection-table.ts";
import { isStillAnswered, tellPeer, watchForSilence } from "./disconnects.ts";
import { EventKind } from "../event-kind.ts";
import { recordFate } from "./message-outcome.ts";
import { DropReason } from "./network.ts";
import type { Message, NodeId } from "../program/program.ts";

/**
 * Messages over connections: in order, each once, and late rather than lost.
 *
 * Left out: the round trip in which a connection is set up, windows and congestion control, acknowledgements as packets of
 * their own. Nothing passes either way while one way is cut, since no acknowledgement does.
 *
 * Each direction has one retransmission timer (RFC 6298). A retransmission carries all packets that wait, and succeeds or fails
 * according to the state of the link at that time, which also decides its delay.
 */

export { closeAll, hearOfDisconnect } from "./disconnects.ts";

/** Doublings of the retransmission timeout: from 200 ms to 102 s. Linux stops at 120 s (`TCP_RTO_MAX`). */
const MAX_DOUBLINGS = 9;

/** False before `loadConnections`, which never happens here: the page's engine begins with `connections.on-demand.ts`. */
export const hasConnections = (): boolean => true;

/** Has this file loaded; false when it was, as here. */
export const loadConnections = (): Promise<boolean> => Promise.resolve(false);

/** What the page says under Assumptions of a run with connections. */
export const connectionAssumptions = (): readonly string[] => [
  "Messages between nodes that have connections arrive in order; a lost one is sent again after a time-out that doubles. Others may overtake each other unless the link is fifo.",
  "Dialling a connection takes no round trip of its own. There is no routing, congestion control or flow control.",
  "While one direction of a link is cut, nothing passes over its connection in the other either.",
  "A process answers a message as soon as it takes it. A connection is given up only when something sent is not answered.",
  "The operating system of a crashed node goes on: it refuses, and tells whoever was connected. For a loss of power, isolate the node before it crashes.",
];

/** Sends a message over the connection to its receiver, dialled if there is none. */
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
  cluster.observer?.onSend(queue.nowUs, from, to);
  end.lastCause = current;
  if (end.unanswered++ > 0) return;
  end.silentSinceUs = queue.nowUs;
  end.silentCause = current;
  if (!end.isWatched) watchForSilence(cluster, connection, end, queue.nowUs + timeoutUs);
}

/** The process has taken a message: its sender's end is not silent. */
export function answer(
  cluster: Cluster,
  table: ConnectionTable,
  from: NodeId,
  to: NodeId,
  extra: number,
): void {
  const connection = table.at(from, to);
  if (connection?.id !== numberIn(extra)) return;
  const end = endOf(connection, from);
  end.unanswered--;
  end.silentSinceUs = cluster.nowUs;
  end.silentCause = end.lastCause;
}

/**
 * A packet comes to its node. True when that was all: it waits to be sent again, it was dropped, or it concerns a connection
 * that is no more. Otherwise the node hears of it as of any event.
 */
export function receivePacket(cluster: Cluster, table: ConnectionTable, packet: Popped): boolean {
  return packet.kind === EventKind.disconnect
    ? !isDisconnected(cluster, table, packet)
    : !isAccepted(cluster, table, packet);
}

/** Closes a node's end, unless it is closed already, may stay open, or the news has not got through. */
function isDisconnected(cluster: Cluster, table: ConnectionTable, packet: Popped): boolean {
  const connection = table.at(packet.node, packet.peer);
  if (connection?.id !== numberIn(packet.extra)) return false;
  if (packet.tag === cluster.tags.ofReason("silent")) {
    if (isStillAnswered(cluster, connection, packet)) return false;
    connection.isReset = true;
    cluster.network.hasClosedSilent = true;
  } else if (hasToWait(cluster, connection, packet)) return false;
  table.close(connection, packet.node);
  return true;
}

/** Whether a message has arrived. One that finds nobody, or another connection, is dropped, and its sender is told. */
function isAccepted(cluster: Cluster, table: ConnectionTable, packet: Popped): boolean {
  const { node: to, peer: from, cause } = packet;
  const id = numberIn(packet.extra);
  const mine = table.at(to, from);
  const theirs = table.at(from, to);
  const connection = mine?.id === id ? mine : theirs?.id === id ? theirs : undefined;
  if (connection === undefined || connection.isReset) return drop(cluster, packet, EventKind.dropClosed);
  if (hasToWait(cluster, connection, packet)) return false;
  const isDown = cluster.nodes[to]!.status === "down";
  if (isDown || (connection !== mine && connection.isAccepted)) {
    drop(cluster, packet, isDown ? EventKind.dropDown : EventKind.dropClosed);
    tellPeer(cluster, connection, to, connection.isAccepted ? "closed" : "refused", cause);
    return false;
  }
  if (connection === mine) return true;
  if (mine !== undefined) return hearOfCloseFirst(cluster, mine, packet);
  table.accept(connection, to);
  return true;
}

/** Whether nothing passes between two nodes now: a packet without its acknowledgement does not count. */
function isCut({ network }: Cluster, one: NodeId, other: NodeId): boolean {
  return network.dropsEverything(one, other) || network.dropsEverything(other, one);
}

/** Puts a packet back that did not get through, or that comes after one that did not. */
function hasToWait(cluster: Cluster, connection: Connection, packet: Popped): boolean {
  const { node: to, peer: from, extra } = packet;
  const { nowUs, network } = cluster;
  const end = endOf(connection, from);
  const sinceUs = cluster.kernel.queue.since[packet.slot]!;
  // A dropped packet is part of the retransmission that got through, unless that left before it was sent, as it can on a slow link.
  const isCarried =
    reasonIn(extra) !== DropReason.none &&
    end.resends === 0 &&
    nowUs <= end.resendUs &&
    sinceUs + network.drawSlowDelayUs(from, to) < end.resendUs;
  const reason = isCarried ? DropReason.none : reasonIn(extra);
  if (end.resendUs > nowUs) {
    putBack(cluster, packet, end.resendUs, reason);
    return true;
  }
  // The loss of a first transmission was drawn when it was sent; that of a retransmission is drawn now.
  const isLost = (end.resends > 0 ? network.drawPacketDrop(from, to) : reason) !== DropReason.none;
  if (isLost || isCut(cluster, from, to)) {
    // RFC 6298, section 5.5: the timeout doubles after each failure.
    const timeoutUs = network.connectionOf(from, to)!.resendUs * (1 << Math.min(end.resends, MAX_DOUBLINGS));
    end.backoffUs = (end.resends++ === 0 ? 0 : end.backoffUs) + timeoutUs;
    end.resendUs = nowUs + timeoutUs;
    network.hasRetransmitted = true;
  } else {
    if (end.resends === 0) return false;
    end.resends = 0;
    // The retransmission left `backoffUs` after the first transmission, and a `slow` fault delays it from then on.
    end.resendUs = Math.max(nowUs, sinceUs + end.backoffUs + network.drawSlowDelayUs(from, to));
    if (end.resendUs === nowUs) return false;
  }
  putBack(cluster, packet, end.resendUs);
  return true;
}

/** Among events of one time a packet keeps its rank, so the order of a connection stays. */
function putBack(cluster: Cluster, packet: Popped, timeUs: number, reason: number = DropReason.none): void {
  const { queue } = cluster.kernel;
  const sinceUs = queue.since[packet.slot]!;
  const extra = packet.extra - reasonIn(packet.extra) + reason;
  const slot = queue.scheduleRanked(timeUs, queue.sequence[packet.slot]!, { ...packet, extra });
  queue.since[slot] = sinceUs;
}

/** The first packet of a new connection tells that the old one is closed: the process hears of that first. */
function hearOfCloseFirst(cluster: Cluster, old: Connection, packet: Popped): false {
  const { queue } = cluster.kernel;
  const rank = queue.sequence[packet.slot]!;
  const end = endOf(old, packet.peer);
  end.resendUs = 0;
  end.resends = 0;
  putBack(cluster, packet, queue.nowUs);
  queue.scheduleRanked(queue.nowUs, rank - 0.5, {
    ...packet,
    kind: EventKind.disconnect,
    tag: cluster.tags.ofReason(old.isAccepted ? "closed" : "refused"),
    extra: extraOf(old),
    payload: undefined,
  });
  return false;
}

function drop(cluster: Cluster, { node, peer, tag, cause, payload }: Popped, fate: EventKind): false {
  recordFate(cluster, fate, node, peer, tag, cause, payload);
  return false;
}
