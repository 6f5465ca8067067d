/** The handshakes of TCP (RFC 9293), TLS 1.2 (RFC 5246), TLS 1.3 (RFC 8446) and QUIC (RFC 9001). */
import { extraOf, isCut, markUsed, type NodeId } from "../runtime/index.ts";
import { createFlow, Sender } from "./flow.ts";
import {
  backoffUs,
  enterPhase,
  sampleArrivalUs,
  schedule,
  type Link,
  type RoundTrip,
  type Socket,
} from "./state.ts";

/** The retransmission timeout before the first measurement of the round-trip time (RFC 6298, RFC 9002). */
const INITIAL_TIMEOUT_US = 1_000_000;

/** Creates a socket and starts its handshake. */
export function dial(link: Link, client: NodeId, server: NodeId): Socket {
  const { cluster, state, options, pair } = link;
  const isResumed =
    state.tickets.get(client)?.has(issuerOf(link, server)) === true && options.resumption !== "none";
  state.counts.handshakes++;
  if (isResumed) cluster.network.triggered.add("resumption").add("resumptionCpuTime");
  const socket: Socket = {
    id: ++state.lastId,
    client,
    server,
    flows: [createFlow(options), createFlow(options)],
    streams: new Set(),
    handshake: roundTripsOf(link, isResumed),
    isResumed,
    losses: 0,
    openedUs: cluster.nowUs,
    idleSinceUs: cluster.nowUs,
    requests: 0,
    isListed: false,
    isDraining: false,
  };
  pair.sockets.set(socket.id, socket);
  sendHello(link, socket);
  return socket;
}

/** The replicas of a system share their ticket keys, and keep them across restarts. */
function issuerOf({ cluster }: Link, server: NodeId): string {
  return cluster.nodes[server]!.spec.group ?? "";
}

function roundTripsOf({ options }: Link, isResumed: boolean): RoundTrip[] {
  const tcp: RoundTrip = { layer: "TCP", cpuUs: 0, hasEarlyData: false };
  const tls: RoundTrip = {
    layer: "TLS",
    cpuUs: isResumed ? options.resumptionCpuUs : options.handshakeCpuUs,
    hasEarlyData: isResumed && options.resumption === "0-rtt",
  };
  if (options.protocol === "http3") return [{ ...tls, layer: "QUIC" }];
  if (options.tls === "none") return [tcp];
  return options.tls === "1.2" && !isResumed ? [tcp, tls, { ...tls, cpuUs: 0 }] : [tcp, tls];
}

/** Returns the name of the phase that a request on the socket is in. */
export function phaseOf({ flows, handshake }: Socket): string {
  return flows[0].isReady ? "send request" : `${handshake[0]!.layer} handshake`;
}

/** Sends the client's packet of the next round trip. If it or the reply is lost, the client repeats it after a timeout. */
export function sendHello(link: Link, socket: Socket): void {
  const { id, client, server, handshake } = socket;
  const roundTrip = handshake[0]!;
  if (roundTrip.hasEarlyData) new Sender(link, socket, client).start();
  const arrivalUs = sampleArrivalUs(link, client, server);
  if (!retryIfLost(link, socket, client, server))
    schedule(link, arrivalUs, { type: "hello", socket: id, node: server, roundTrip });
}

/** Decides whether the packet that was just routed is lost, and schedules the repetition if so. */
function retryIfLost(link: Link, socket: Socket, from: NodeId, to: NodeId): boolean {
  const { cluster, connection } = link;
  const { network, nowUs } = cluster;
  if (!(
    network.dropReason ||
    network.sampleFilterDrop(connection, from, to) ||
    isCut(cluster, connection, from) ||
    // For faults that affect only new connections, use the time at which the socket opened.
    network.blocks({ ...connection, openedUs: socket.openedUs })
  ))
    return false;
  // The server does not compute its reply again.
  if (from === socket.server) socket.handshake[0] = { ...socket.handshake[0]!, cpuUs: 0 };
  const dueUs = nowUs + backoffUs(INITIAL_TIMEOUT_US, socket.losses++);
  schedule(link, dueUs, { type: "dial", socket: socket.id, node: socket.client });
  return true;
}

/** Spends the server's CPU time on a handshake, and then replies. */
export function onHello(link: Link, id: number, client: NodeId, server: NodeId, { cpuUs }: RoundTrip): void {
  const { cluster, state, connection } = link;
  const { nowUs } = cluster;
  const node = cluster.nodes[server]!;
  const capability = node.program.network;
  const workUs = Math.round(cpuUs * node.costFactor);
  let doneUs = nowUs + workUs;
  if (cpuUs === 0 || node.spec.hasFreeHandshakes === true) {
    sendReply(link, id);
    return;
  }
  node.handshakeUs += workUs;
  if (workUs !== cpuUs) markUsed(cluster, node, "cost");
  if (capability?.onHandshake === undefined) {
    doneUs = node.busyUntilUs = Math.max(nowUs, node.busyUntilUs) + workUs;
  } else if (capability.onHandshake(node.state, cpuUs, id, node.context)) {
    state.computing.set(id, { server, client, extra: extraOf(connection) });
    return;
  }
  schedule(link, doneUs, { type: "computed", socket: id, node: server });
}

/** Sends the server's packet of the current round trip, unless the client has closed the socket. */
export function sendReply(link: Link, id: number): void {
  const socket = link.pair.sockets.get(id);
  if (socket === undefined) return;
  const { client, server, handshake } = socket;
  if (handshake[0]!.hasEarlyData) new Sender(link, socket, server).start();
  const arrivalUs = sampleArrivalUs(link, server, client);
  if (!retryIfLost(link, socket, server, client))
    schedule(link, arrivalUs, { type: "reply", socket: id, node: client });
}

/** Continues or completes the handshake at the client. */
export function onReply(link: Link, socket: Socket): void {
  const { state, options, pair } = link;
  const { client, server, handshake } = socket;
  const previous = phaseOf(socket);
  handshake.shift();
  socket.losses = 0;
  if (handshake.length > 0) sendHello(link, socket);
  else {
    for (const node of [client, server]) new Sender(link, socket, node).start();
    socket.idleSinceUs = link.cluster.nowUs;
    if (socket.isResumed) state.counts.resumptions++;
    if (options.resumption !== "none")
      state.tickets.set(client, (state.tickets.get(client) ?? new Set<string>()).add(issuerOf(link, server)));
  }
  const phase = phaseOf(socket);
  if (phase !== previous) for (const id of socket.streams) enterPhase(link, pair.streams.get(id)!, phase);
}
