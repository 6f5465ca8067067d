import type { Cluster } from "../cluster.ts";
import {
  arriveInOrder,
  endOf,
  extraOf,
  numberIn,
  peerEnd,
  type Connection,
  type ConnectionEnd,
  type Popped,
} from "./connection-table.ts";
import { EventKind } from "../event-kind.ts";
import type { Node } from "../node/node.ts";
import type { DisconnectReason, NodeId } from "../program/program.ts";

/**
 * The ends of connections.
 *
 * A process that is killed closes its connections: its operating system tells each other end, which hears of it after the
 * link's latency, or once the link is whole again. A process that is stopped or cut off tells nobody: the others close their
 * ends when they have waited for long enough.
 */

/** A node was killed; its connections are told in the order of their other ends. */
export function closeAll(cluster: Cluster, node: Node): void {
  const table = cluster.connections;
  for (const connection of table?.allAt(node.id) ?? []) {
    table!.close(connection, node.id);
    tellPeer(cluster, connection, node.id, "closed", cluster.kernel.current);
  }
}

/** A node's operating system tells the other end, once, that there is no connection, behind whatever was sent before. */
export function tellPeer(
  cluster: Cluster,
  connection: Connection,
  from: NodeId,
  reason: DisconnectReason,
  cause: number,
): void {
  const end = peerEnd(connection, from);
  if (!end.isOpen || end.isTold) return;
  end.isTold = true;
  const { network } = cluster;
  const { queue } = cluster.kernel;
  network.routePacket(from, end.node, queue.nowUs, "", 0);
  const extra = extraOf(connection) | network.dropReason;
  const arrivalUs = arriveInOrder(endOf(connection, from), queue.nowUs + network.delayUs);
  const tag = cluster.tags.ofReason(reason);
  queue.schedule(arrivalUs, EventKind.disconnect, end.node, from, tag, extra, cause, undefined);
}

/** Looks at an end again when it would have been silent for too long. One look is queued at most, however many messages are sent. */
export function watchForSilence(
  cluster: Cluster,
  connection: Connection,
  end: ConnectionEnd,
  dueUs: number,
): void {
  end.isWatched = true;
  const { node: peer } = peerEnd(connection, end.node);
  const tag = cluster.tags.ofReason("silent");
  const { queue } = cluster.kernel;
  const extra = extraOf(connection);
  queue.schedule(dueUs, EventKind.disconnect, end.node, peer, tag, extra, end.silentCause, undefined);
}

/** The look: false when nothing was answered for so long that the process gives the connection up now. */
export function isStillAnswered(cluster: Cluster, connection: Connection, look: Popped): boolean {
  const node = cluster.nodes[look.node]!;
  if (node.status === "paused") {
    node.backlog.push({ ...look, dueUs: cluster.nowUs, arrivalUs: cluster.nowUs });
    return true;
  }
  const end = endOf(connection, look.node);
  end.isWatched = false;
  if (end.unanswered === 0) return true;
  const dueUs = end.silentSinceUs + cluster.network.connectionOf(look.node, look.peer)!.timeoutUs;
  if (dueUs > cluster.nowUs) watchForSilence(cluster, connection, end, dueUs);
  return dueUs > cluster.nowUs;
}

/** A process hears that it has a connection no longer. If it gave it up itself, its operating system tells the other end. */
export function hearOfDisconnect(
  cluster: Cluster,
  node: Node,
  peer: NodeId,
  tag: number,
  extra: number,
): void {
  const reason = cluster.tagNames[tag] as DisconnectReason;
  const other = cluster.connections!.at(peer, node.id);
  if (reason === "silent" && other?.id === numberIn(extra))
    tellPeer(cluster, other, node.id, "closed", cluster.kernel.current);
  node.program.onDisconnect?.(node.state, peer, reason, cluster.contexts[node.id]!);
}
