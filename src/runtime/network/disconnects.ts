import type { Cluster } from "../cluster.ts";
import {
  arriveInOrder,
  endOf,
  extraOf,
  connectionIdOf,
  peerEnd,
  type Connection,
  type ConnectionEnd,
  type ConnectionEvent,
} from "./connection-table.ts";
import { EventKind } from "../event-kind.ts";
import type { Node } from "../node/node.ts";
import type { DisconnectReason, NodeId } from "../program/program.ts";

/**
 * Connection teardown.
 *
 * When a process is killed, its operating system closes its connections and notifies each peer. The peer learns of it
 * after the link's latency, or once the link has healed. A paused or partitioned process notifies no peer, so the peers
 * close their ends after a timeout.
 */

/** Closes all connections of a node that was killed, and notifies the peers in ID order. */
export function closeAll(cluster: Cluster, node: Node): void {
  const table = cluster.connections;
  for (const connection of table?.allAt(node.id) ?? []) {
    table!.close(connection, node.id);
    notifyPeerOfClose(cluster, connection, node.id, "closed", cluster.kernel.current);
  }
}

/**
 * Sends the peer a close notification from a node's operating system. It is sent at most once, and arrives after all
 * earlier packets.
 */
export function notifyPeerOfClose(
  cluster: Cluster,
  connection: Connection,
  from: NodeId,
  reason: DisconnectReason,
  cause: number,
): void {
  const end = peerEnd(connection, from);
  if (!end.isOpen || end.isCloseNotified) return;
  end.isCloseNotified = true;
  const { network } = cluster;
  const { queue } = cluster.kernel;
  network.routePacket(from, end.node, queue.nowUs, "", 0);
  const extra = extraOf(connection) | network.dropReason;
  const arrivalUs = arriveInOrder(endOf(connection, from), queue.nowUs + network.delayUs);
  const tag = cluster.tags.ofReason(reason);
  queue.schedule(arrivalUs, EventKind.disconnect, end.node, from, tag, extra, cause, undefined);
}

/**
 * Schedules a timeout check for one end of a connection. At most one check is queued per end, regardless of how many
 * messages are sent.
 */
export function scheduleTimeoutCheck(
  cluster: Cluster,
  connection: Connection,
  end: ConnectionEnd,
  dueUs: number,
): void {
  end.isTimeoutCheckQueued = true;
  const { node: peer } = peerEnd(connection, end.node);
  const tag = cluster.tags.ofReason("silent");
  const { queue } = cluster.kernel;
  const extra = extraOf(connection);
  queue.schedule(dueUs, EventKind.disconnect, end.node, peer, tag, extra, end.silentCause, undefined);
}

/**
 * Checks a connection for a timeout. Returns false if the node has unacknowledged messages and the peer has
 * acknowledged none within the connection's timeout. The caller must then close the node's end of the connection.
 */
export function isPeerResponsive(cluster: Cluster, connection: Connection, check: ConnectionEvent): boolean {
  const node = cluster.nodes[check.node]!;
  if (node.status === "paused") {
    node.backlog.push({ ...check, dueUs: cluster.nowUs, arrivalUs: cluster.nowUs });
    return true;
  }
  const end = endOf(connection, check.node);
  end.isTimeoutCheckQueued = false;
  if (end.unacknowledged === 0) return true;
  const dueUs = end.silentSinceUs + cluster.network.connectionOf(check.node, check.peer)!.timeoutUs;
  if (dueUs > cluster.nowUs) scheduleTimeoutCheck(cluster, connection, end, dueUs);
  return dueUs > cluster.nowUs;
}

/**
 * Notifies a process that a connection has closed. If this process closed the connection because the peer stopped
 * acknowledging messages (reason `silent`), also sends the peer a close notification.
 */
export function deliverDisconnect(
  cluster: Cluster,
  node: Node,
  peer: NodeId,
  tag: number,
  extra: number,
): void {
  const reason = cluster.tagNames[tag] as DisconnectReason;
  const other = cluster.connections!.at(peer, node.id);
  if (reason === "silent" && other?.id === connectionIdOf(extra))
    notifyPeerOfClose(cluster, other, node.id, "closed", cluster.kernel.current);
  node.program.network?.onDisconnect?.(node.state, peer, reason, cluster.contexts[node.id]!);
}
