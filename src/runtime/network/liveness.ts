/**
 * The timers with which a process ends a connection: the acknowledgment timeout, keepalive, the maximum age and the idle
 * timeout. Only they end a half-open connection, whose peer is gone or unreachable without having closed it.
 *
 * Keepalive follows gRPC (proposal A8) and HTTP/2 `PING`: the peer's process replies, not its operating system.
 */
import type { Cluster } from "../cluster.ts";
import { EventKind } from "../event-kind.ts";
import type { NodeId } from "../program/program.ts";
import {
  endOf,
  extraOf,
  peerEnd,
  type Connection,
  type ConnectionEnd,
  type ConnectionEvent,
} from "./connection-table.ts";
import { isCut, sendPacket } from "./packets.ts";

/** A timer or control packet of a connection. It is a `disconnect` event, which is recorded only if it closes the connection. */
export type Signal =
  | { readonly kind: "timeout" | "keepalive" | "ping" | "pong" | "maxAge" | "idleTimeout" | "superseded" }
  | { readonly kind: "transport" }
  | { readonly kind: "ping-timeout"; readonly sentUs: number }
  | { readonly kind: "window-update"; readonly bytes: number };

const TIMEOUT: Signal = { kind: "timeout" };

/** Starts the timers of an end that has just opened. */
export function startTimers(cluster: Cluster, connection: Connection, node: NodeId): void {
  const { nowUs, network } = cluster;
  const { keepalive, maxAgeUs, idleTimeoutUs } = network.connectionOf(node, peerEnd(connection, node).node)!;
  const start = (kind: "keepalive" | "maxAge" | "idleTimeout", delayUs: number | undefined): void => {
    if (delayUs !== undefined) scheduleSignal(cluster, connection, node, nowUs + delayUs, { kind });
  };
  endOf(connection, node).activeUs = nowUs;
  start("keepalive", keepalive?.intervalUs);
  if (node === connection.dialer) start("maxAge", maxAgeUs);
  else start("idleTimeout", idleTimeoutUs);
}

export function scheduleSignal(
  { kernel, tags }: Cluster,
  connection: Connection,
  node: NodeId,
  dueUs: number,
  signal: Signal,
  cause = endOf(connection, node).lastCause,
): void {
  const { node: peer } = peerEnd(connection, node);
  const tag = tags.ofReason(signal.kind === "idleTimeout" ? "idle" : "silent");
  kernel.queue.schedule(dueUs, EventKind.disconnect, node, peer, tag, extraOf(connection), cause, signal);
}

/** Schedules a timeout check. At most one is queued per end, regardless of how many messages are sent. */
export function scheduleTimeoutCheck(
  cluster: Cluster,
  connection: Connection,
  end: ConnectionEnd,
  dueUs: number,
): void {
  end.isTimeoutCheckQueued = true;
  scheduleSignal(cluster, connection, end.node, dueUs, TIMEOUT, end.silentCause);
}

/** Handles a signal at a running process. If the process must close its end, returns the setting that requires it. */
export function onSignal(
  cluster: Cluster,
  connection: Connection,
  { node, peer, tag, cause }: ConnectionEvent,
  signal: Signal,
): string | undefined {
  const { nowUs, network } = cluster;
  const { timeoutUs, keepalive, maxAgeUs, idleTimeoutUs } = network.connectionOf(node, peer)!;
  const end = endOf(connection, node);
  const schedule = (dueUs: number, next: Signal): void =>
    scheduleSignal(cluster, connection, node, Math.max(nowUs, dueUs), next);
  const send = (packet: Signal): void =>
    sendPacket(cluster, connection, node, EventKind.disconnect, tag, cause, packet);
  switch (signal.kind) {
    case "timeout":
      end.isTimeoutCheckQueued = false;
      if (end.unacknowledged === 0) break;
      if (end.silentSinceUs + timeoutUs <= nowUs) return "timeout";
      scheduleTimeoutCheck(cluster, connection, end, end.silentSinceUs + timeoutUs);
      break;
    case "keepalive":
      end.pingSentUs = nowUs;
      send({ kind: "ping" });
      schedule(nowUs + keepalive!.timeoutUs, { kind: "ping-timeout", sentUs: nowUs });
      break;
    case "ping":
      if (!connection.isReset) send({ kind: "pong" });
      break;
    case "pong":
      schedule(end.pingSentUs! + keepalive!.intervalUs, { kind: "keepalive" });
      end.pingSentUs = undefined;
      break;
    case "ping-timeout":
      return end.pingSentUs === signal.sentUs ? "keepalive" : undefined;
    case "maxAge":
      if (connection.isReset || isCut(cluster, connection, node)) return "maxAge";
      // A working connection is drained and replaced without losing a message, so only its age changes.
      connection.openedUs = nowUs;
      network.triggered.add("maxAge");
      schedule(nowUs + maxAgeUs!, signal);
      break;
    case "idleTimeout":
      if (cluster.connections!.transport?.keepsOpen(connection) && end.activeUs + idleTimeoutUs! <= nowUs)
        end.activeUs = nowUs;
      if (end.activeUs + idleTimeoutUs! <= nowUs) return "idleTimeout";
      schedule(end.activeUs + idleTimeoutUs!, signal);
      break;
    default:
  }
  return undefined;
}
