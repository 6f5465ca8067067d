/** Connects the model of TCP, TLS, QUIC and HTTP to the runtime. See docs/transport.md for what it omits. */
import { clone, fifoLength } from "../base/index.ts";
import {
  endOf,
  closeConnection,
  dropUnsent,
  EventKind,
  markUsed,
  peerEnd,
  tryAccept,
  type Cluster,
  type Connection,
  type ConnectionEvent,
  type ConnectionLimit,
  type ConnectionQueue,
  type NodeId,
  type Transport,
} from "../runtime/index.ts";
import { Sender, transfersOf, waitingOn } from "./flow.ts";
import { onHello, onReply, sendHello, sendReply } from "./handshake.ts";
import {
  abandon,
  closeSockets,
  isHeld,
  isOrphan,
  keepsOpen,
  onDelivered,
  onGoaway,
  onLastRequest,
  onRequestSent,
  retire,
  send,
} from "./http.ts";
import type { TransportOptions } from "./options.ts";
import type { Link, Pair, Socket, Step, TransportState } from "./state.ts";

/** Creates the transport of a run. `cluster` may still be under construction. */
export function createTransport(cluster: Cluster): Transport {
  let state: TransportState = {
    pairs: new Map(),
    tickets: new Map(),
    computing: new Map(),
    orphans: new Map(),
    congested: new Set(),
    counts: { handshakes: 0, resumptions: 0 },
    lastId: 0,
  };
  /** Returns undefined if the connection has no `protocol`. */
  const linkOf = (connection: Connection | undefined): Link | undefined => {
    const pair = connection && state.pairs.get(connection.id);
    if (pair === undefined) return undefined;
    const { spec } = pair;
    return {
      cluster,
      state,
      connection: connection!,
      pair,
      spec,
      options: spec.transport as TransportOptions,
    };
  };
  return {
    get size() {
      let size = 0;
      for (const { sockets, streams, main } of state.pairs.values()) {
        size += SOCKET_SIZE * sockets.size + streams.size;
        for (const { ordered } of sockets.get(main ?? 0)?.flows ?? []) size += fifoLength(ordered);
      }
      return size + state.computing.size;
    },
    get counts() {
      return state.counts;
    },
    send(connection, from, unsent) {
      const to = peerEnd(connection, from).node;
      if (isOrphan(state, from, to, unsent.message)) {
        dropUnsent(cluster, from, to, unsent);
        if (!state.pairs.has(connection.id)) closeConnection(cluster, from, to);
        return;
      }
      if (!state.pairs.has(connection.id))
        state.pairs.set(connection.id, {
          nodes: [from, to],
          spec: cluster.network.connectionOf(from, to)!,
          sockets: new Map(),
          streams: new Map(),
          calls: new Map(),
          pools: new Map(),
          main: undefined,
        });
      send(linkOf(connection)!, from, unsent);
    },
    onSignal(packet) {
      const link = linkOf(cluster.connections!.ofPacket(packet.node, packet.peer, packet.extra));
      if (link !== undefined) onStep(link, packet);
    },
    onDelivered(connection, from, message) {
      const link = linkOf(connection);
      if (link !== undefined) onDelivered(link, from, message);
    },
    keepsOpen(connection) {
      const link = linkOf(connection);
      return link !== undefined && keepsOpen(link);
    },
    onClose(connection, node) {
      const link = linkOf(connection);
      if (link === undefined) return;
      closeSockets(link, node);
      if (connection.ends.every(({ isOpen }) => !isOpen)) state.pairs.delete(connection.id);
    },
    onCrash(node) {
      state.tickets.delete(node);
      state.orphans.delete(node);
      for (const [id, { server }] of state.computing) if (server === node) state.computing.delete(id);
    },
    endAttempt(node, peer, { session, id }, attempt, hasTimedOut) {
      const link = linkOf(cluster.connections!.at(node, peer));
      if (link !== undefined) abandon(link, node, { session, id, attempt }, hasTimedOut);
    },
    finishHandshake(token) {
      const { server, client, extra } = state.computing.get(token)!;
      state.computing.delete(token);
      const link = linkOf(cluster.connections!.ofPacket(server, client, extra));
      if (link !== undefined && endOf(link.connection, server).isOpen) sendReply(link, token);
    },
    *unsent() {
      for (const { nodes, sockets, streams } of state.pairs.values()) {
        for (const { client, server, flows } of sockets.values()) {
          for (const { unsent } of transfersOf(flows[0])) yield [client, server, unsent];
          for (const { unsent } of transfersOf(flows[1])) yield [server, client, unsent];
        }
        for (const { client, request } of Array.from(streams.values()).filter(isHeld))
          yield [client, nodes[nodes[0] === client ? 1 : 0], request];
      }
    },
    countResponses(node) {
      return Array.from(this.unsent()).filter(
        ([from, , { message }]) => from === node && message.kind === "Response",
      ).length;
    },
    queues: () =>
      Array.from(state.congested).flatMap((id) => {
        const queues = state.pairs.has(id) ? queuesOf(state.pairs.get(id)!) : [];
        if (queues.length === 0) state.congested.delete(id);
        return queues;
      }),
    checkpoint: () => clone(state),
    restore(checkpoint) {
      state = clone(checkpoint as TransportState);
    },
  };
}

/** Returns the queues of a pair, one for each sender and limit. */
function queuesOf({ nodes, spec, sockets, streams, pools }: Pair): ConnectionQueue[] {
  const queues = new Map<string, ConnectionQueue>();
  const add = (from: NodeId, limit: ConnectionLimit, count: number): void => {
    const length = count + (queues.get(`${from} ${limit}`)?.length ?? 0);
    if (length > 0)
      queues.set(`${from} ${limit}`, { from, to: nodes[nodes[0] === from ? 1 : 0], limit, length });
  };
  const { isMultiplexed, maxRequests } = spec.transport as TransportOptions;
  for (const [client, { waiting }] of pools)
    add(client, isMultiplexed ? "maxStreams" : "maxConnections", waiting.size);
  for (const socket of sockets.values()) {
    const { client, server, flows, requests } = socket;
    for (const [at, flow] of flows.entries())
      if (flow.limit !== undefined) add(at === 0 ? client : server, flow.limit, waitingOn(flow));
    if (requests > maxRequests)
      add(client, "maxRequests", Array.from(socket.streams).filter((id) => isHeld(streams.get(id)!)).length);
  }
  return Array.from(queues.values());
}

/** The memory of a socket, relative to that of a stream. */
const SOCKET_SIZE = 4;

/** Handles an event of a socket. The events that cross the network appear in the trace as timers. */
function onStep(link: Link, packet: ConnectionEvent): void {
  const { cluster, connection, pair } = link;
  const { node, type, socket: id, roundTrip } = packet.payload as Step;
  const peer = peerEnd(connection, node).node;
  if (type === "hello" && !tryAccept(cluster, cluster.connections!, packet)) return;
  const socket = pair.sockets.get(id);
  if (!endOf(connection, node).isOpen) {
    if (type === "last-request" && socket !== undefined) retire(link, socket);
    return;
  }
  // The operating system completes a TCP handshake, but everything else needs the process.
  if (roundTrip?.layer !== "TCP" && deferIfPaused(cluster, packet, node, peer)) return;
  // A paused receiver returns no flow-control credit.
  if (type === "ack" && hasFlowControl(link) && deferIfPaused(cluster, packet, peer, node)) return;
  const record = (name: "handshake" | "round-trip"): void =>
    cluster.kernel.record(
      EventKind.timer,
      node,
      node,
      cluster.tagNames.lastIndexOf(name),
      packet.cause,
      undefined,
    );
  if (type === "hello") {
    record("handshake");
    endOf(connection, node).activeUs = cluster.nowUs;
    onHello(link, id, peer, node, roundTrip!);
    return;
  }
  if (socket === undefined) return;
  const sender = new Sender(link, socket, node);
  switch (type) {
    case "dial":
      record("handshake");
      sendHello(link, socket);
      return;
    case "computed":
      sendReply(link, id);
      return;
    case "reply":
      record("handshake");
      onReply(link, socket);
      return;
    case "last-request":
      record("round-trip");
      onLastRequest(link, socket);
      return;
    case "goaway":
      onGoaway(link, socket);
      return;
    case "flush":
      sender.flow.isFlushQueued = false;
      break;
    case "ack":
      record("round-trip");
      sender.onAck();
      break;
    case "timeout":
      if (!sender.onTimeout()) return;
      record("round-trip");
  }
  flush(link, socket, sender, node);
}

function flush(link: Link, socket: Socket, sender: Sender, node: NodeId): void {
  for (const { id, isStream, arrivalUs } of sender.flush())
    if (isStream && node === socket.client)
      onRequestSent(link, socket, link.pair.streams.get(id)!, arrivalUs);
}

function hasFlowControl({ options }: Link): boolean {
  return (
    Math.min(options.streamWindowBytes, options.connectionWindowBytes, options.receiveBufferBytes) < Infinity
  );
}

/** Holds an event until `node` resumes. Returns false if it is not paused. */
function deferIfPaused(cluster: Cluster, packet: ConnectionEvent, node: NodeId, peer: NodeId): boolean {
  const { nodes, nowUs } = cluster;
  if (nodes[node]!.status !== "paused") return false;
  markUsed(cluster, nodes[node]!, "paused");
  nodes[node]!.backlog.push({ ...packet, node, peer, dueUs: nowUs, arrivalUs: nowUs });
  return true;
}
