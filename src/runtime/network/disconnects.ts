import { dequeue } from "../../base/index.ts";
import type { Cluster } from "../cluster.ts";
import { endOf, connectionIdOf, peerEnd, type Connection, type UnsentMessage } from "./connection-table.ts";
import { DropReason } from "./network.ts";
import { sendPacket } from "./packets.ts";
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
  cluster.connections?.transport?.onCrash(node.id);
  for (const connection of cluster.connections?.allAt(node.id) ?? []) {
    closeEnd(cluster, connection, node.id);
    notifyPeerOfClose(cluster, connection, node.id, "closed", cluster.kernel.current);
  }
}

/** Closes a node's end of a connection. Its unsent messages are lost. */
export function closeEnd(cluster: Cluster, connection: Connection, node: NodeId): void {
  const end = endOf(connection, node);
  for (let one = end.unsent && dequeue(end.unsent); one !== undefined; one = dequeue(end.unsent!)) {
    dropUnsent(cluster, node, peerEnd(connection, node).node, one);
    cluster.connections!.unsentCount--;
  }
  end.unsent = undefined;
  cluster.connections!.close(connection, node);
}

/** Records a message that was never sent completely as dropped. */
export function dropUnsent(
  { kernel: { queue } }: Cluster,
  from: NodeId,
  to: NodeId,
  { tag, cause, message }: UnsentMessage,
): void {
  queue.schedule(queue.nowUs, EventKind.deliver, to, from, tag, DropReason.closed, cause, message);
}

/** Implements `Context.closeAfterTimeout`. */
export function closeAfterTimeout(cluster: Cluster, node: NodeId, peer: NodeId): boolean {
  const connection = cluster.connections?.at(node, peer);
  if (connection === undefined || cluster.network.connectionOf(node, peer)!.closeOnTimeout !== true)
    return false;
  cluster.network.triggered.add("closeOnTimeout");
  closeConnection(cluster, node, peer);
  return true;
}

/** Implements `Context.closeConnection`. */
export function closeConnection(cluster: Cluster, node: NodeId, peer: NodeId): void {
  const connection = cluster.connections?.at(node, peer);
  if (connection === undefined) return;
  connection.isReset = true;
  closeEnd(cluster, connection, node);
  notifyPeerOfClose(cluster, connection, node, "closed", cluster.kernel.current);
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
  sendPacket(cluster, connection, from, EventKind.disconnect, cluster.tags.ofReason(reason), cause);
}

/**
 * Notifies a process that a connection has closed. If this process closed the connection itself (reason `silent` or
 * `idle`), also sends the peer a close notification.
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
  if ((reason === "silent" || reason === "idle") && other?.id === connectionIdOf(extra))
    notifyPeerOfClose(cluster, other, node.id, "closed", cluster.kernel.current);
  node.program.network?.onDisconnect?.(node.state, peer, reason, cluster.contexts[node.id]!);
}
