/**
 * Assigns requests to sockets. An HTTP/1.1 connection carries one request at a time (RFC 9112), and an HTTP/2 or HTTP/3
 * connection carries concurrent streams (RFC 9113, RFC 9114).
 */
import { addToGroup } from "../base/index.ts";
import {
  addToTotals,
  awaitAcknowledgment,
  closeConnection,
  EventKind,
  extraOf,
  dropUnsent,
  isCut,
  isHeartbeat,
  isSuccess,
  NO_SPAN,
  peerEnd,
  transmit,
  type Cancel,
  type ClientReply,
  type ClientRequest,
  type Message,
  type NodeId,
  type UnsentMessage,
} from "../runtime/index.ts";
import { Sender } from "./flow.ts";
import { dial, phaseOf } from "./handshake.ts";
import {
  enterPhase,
  sampleArrivalUs,
  schedule,
  type Link,
  type Pool,
  type Socket,
  type Stream,
  type TransportState,
} from "./state.ts";

type Attempt = Pick<ClientRequest, "session" | "id"> & { readonly attempt?: number | undefined };

/** Sends a message on its stream, or on the main socket if it has none. */
export function send(link: Link, from: NodeId, unsent: UnsentMessage): void {
  const { cluster, connection, options, pair } = link;
  const { message } = unsent;
  const to = peerEnd(connection, from).node;
  const [sender, receiver] = [cluster.nodes[from]!.spec, cluster.nodes[to]!.spec];
  // A replica that forwards a request to another one may never see the response.
  const isInternal = sender.kind === receiver.kind && sender.group === receiver.group;
  // Heartbeats do not wait for a stream, and their sender accepts a response at any time.
  if (options.protocol !== "tcp" && !isInternal && !isHeartbeat(message)) {
    if (message.kind === "Request" && openStream(link, from, unsent as Stream["request"])) return;
    if (message.kind === "Response" && respond(link, from, to, unsent)) return;
    if (message.kind === "Cancel") {
      const status = findStream(link, from, message as Cancel)?.status;
      if (status === "sent" || status === "abandoned") {
        cluster.recorder.usage?.onSend(cluster.nowUs, from, to, unsent.sizeBytes);
        transmit(cluster, link.spec, connection, from, unsent);
      } else dropUnsent(cluster, from, to, unsent);
      return;
    }
  }
  pair.main ??= (
    Array.from(pair.sockets.values()).find(({ isDraining }) => !isDraining) ?? addSocket(link, from)
  ).id;
  new Sender(link, pair.sockets.get(pair.main)!, from).write(unsent);
}

/** Returns false for the retransmission of a request that has a stream. */
function openStream(link: Link, client: NodeId, request: Stream["request"]): boolean {
  const { state, pair } = link;
  if (findStream(link, client, request.message) !== undefined) return false;
  const stream: Stream = {
    id: ++state.lastId,
    client,
    request,
    socket: undefined,
    status: "waiting",
    isLast: false,
    span: NO_SPAN,
  };
  pair.streams.set(stream.id, stream);
  addToGroup(pair.calls, keyOf(client, request.message), stream.id);
  enqueueStream(link, stream);
  return true;
}

function keyOf(client: NodeId, { session, id }: Attempt): string {
  return `${client} ${session} ${id}`;
}

/** Returns the stream of an attempt. A response without an attempt number belongs to the call's latest stream. */
function findStream({ pair }: Link, client: NodeId, call: Attempt): Stream | undefined {
  return pair.calls
    .get(keyOf(client, call))
    ?.map((id) => pair.streams.get(id)!)
    .findLast(({ request, status }) =>
      call.attempt === undefined ? RECEIVED.includes(status) : request.message.attempt === call.attempt,
    );
}

const RECEIVED: readonly Stream["status"][] = ["sent", "answered", "abandoned"];

/** Returns false if the response has no stream, because it is a second one or another replica received the request. */
function respond(link: Link, server: NodeId, client: NodeId, response: UnsentMessage): boolean {
  const stream = findStream(link, client, response.message as ClientReply);
  if (stream?.status === "abandoned") {
    if (stream.hasTimedOut === true && isSuccess(response.message as ClientReply)) countLate(link, client);
    dropUnsent(link.cluster, server, client, response);
    forget(link, stream);
    return true;
  }
  if (stream?.status !== "sent") return false;
  stream.status = "answered";
  enterPhase(link, stream, "receive response");
  new Sender(link, link.pair.sockets.get(stream.socket!)!, server).write(response, stream.id);
  return true;
}

/** Counts a late response at a caller whose program never sees it. */
function countLate({ cluster }: Link, client: NodeId): void {
  const node = cluster.nodes[client]!;
  cluster.samples.beforeChange(client, cluster.nowUs);
  addToTotals(node, (measure) => Number(measure === node.program.metrics!.measures["late"]));
}

/** Returns whether a message answers a request whose connection has closed. A server does not dial its caller. */
export function isOrphan({ orphans }: TransportState, from: NodeId, to: NodeId, message: Message): boolean {
  if (message.kind !== "Response") return false;
  const reply = message as ClientReply;
  return orphans.get(from)?.delete(`${keyOf(to, reply)} ${reply.attempt}`) === true;
}

/**
 * Returns whether the idle timeout must leave the connection open: a request is running, or the server can close it with
 * `GOAWAY` instead (see `startStream`).
 */
export function keepsOpen({ cluster, connection, options, pair }: Link): boolean {
  if (
    options.isMultiplexed &&
    pair.main === undefined &&
    connection.ends.every(({ isOpen }) => isOpen) &&
    !isCut(cluster, connection, pair.nodes[0])
  )
    return true;
  for (const { status, isReceived } of pair.streams.values())
    if (status === "sent" && isReceived) return true;
  return false;
}

function poolOf({ pair }: Link, client: NodeId): Pool {
  if (!pair.pools.has(client)) pair.pools.set(client, { size: 0, available: [], waiting: new Set() });
  return pair.pools.get(client)!;
}

function enqueueStream(link: Link, stream: Stream): void {
  stream.status = "waiting";
  poolOf(link, stream.client).waiting.add(stream.id);
  assignStreams(link, stream.client);
  if (stream.socket === undefined) enterPhase(link, stream, "wait for a connection");
}

/** Gives the waiting streams of a client the sockets that are free or may be opened. */
function assignStreams(link: Link, client: NodeId): void {
  const { cluster, connection, options, pair, state } = link;
  const pool = poolOf(link, client);
  for (const id of pool.waiting) {
    let socket = findAvailable(link, pool);
    if (socket === undefined) {
      const isFull = pool.size >= options.maxConnections;
      if (pool.size > 0) cluster.network.triggered.add("maxStreams");
      // With multiplexing, the default is 1, so opening a second socket also counts as an effect of the setting.
      if (isFull || (pool.size > 0 && options.protocol !== "http1.1"))
        cluster.network.triggered.add("maxConnections");
      if (isFull) return void state.congested.add(connection.id);
      socket = addSocket(link, client);
    }
    pool.waiting.delete(id);
    startStream(link, pair.streams.get(id)!, socket);
  }
}

/** Returns the most recently freed socket that has room for a stream. Closes those that are too old or were idle too long. */
function findAvailable(link: Link, { available }: Pool): Socket | undefined {
  const { cluster, options, pair } = link;
  const { maxAgeUs = Infinity, idleTimeoutUs = Infinity } = link.spec;
  for (; available.length > 0; available.pop()) {
    const socket = pair.sockets.get(available.at(-1)!);
    if (socket === undefined) continue;
    if (socket.streams.size < options.maxStreams && !socket.isDraining) {
      const isIdle =
        socket.streams.size === 0 &&
        socket.id !== pair.main &&
        cluster.nowUs - socket.idleSinceUs >= idleTimeoutUs;
      if (!isIdle && cluster.nowUs - socket.openedUs < maxAgeUs) return socket;
      cluster.network.triggered.add(isIdle ? "idleTimeout" : "maxAge");
      drain(link, socket);
    }
    socket.isListed = false;
  }
  return undefined;
}

function addSocket(link: Link, client: NodeId): Socket {
  const socket = dial(link, client, peerEnd(link.connection, client).node);
  poolOf(link, client).size++;
  list(link, socket);
  return socket;
}

function list(link: Link, socket: Socket): void {
  if (!socket.isListed) poolOf(link, socket.client).available.push(socket.id);
  socket.isListed = true;
}

/** Stops assigning streams to a socket, and closes it if it has none. */
function drain(link: Link, socket: Socket): void {
  if (!socket.isDraining) poolOf(link, socket.client).size--;
  socket.isDraining = true;
  if (socket.streams.size === 0 && socket.id !== link.pair.main) link.pair.sockets.delete(socket.id);
}

function startStream(link: Link, stream: Stream, socket: Socket): void {
  const { cluster, options } = link;
  // A request sent within one round trip of the idle timeout crosses the server's GOAWAY.
  const goawayUs = socket.idleSinceUs + (link.spec.idleTimeoutUs ?? Infinity);
  const isIdle = socket.streams.size === 0 && socket.requests > 0 && socket.id !== link.pair.main;
  if (
    options.isMultiplexed &&
    isIdle &&
    socket.hasIdledOut !== true &&
    cluster.nowUs + socket.flows[0].rttUs >= goawayUs
  ) {
    socket.hasIdledOut = true;
    socket.goawayCause = cluster.kernel.current;
    cluster.network.triggered.add("idleTimeout");
    schedule(link, goawayUs, { type: "goaway", socket: socket.id, node: socket.client });
  }
  stream.socket = socket.id;
  socket.streams.add(stream.id);
  enterPhase(link, stream, phaseOf(socket));
  if (++socket.requests >= options.maxRequests) cluster.network.triggered.add("maxRequests");
  if (socket.requests > options.maxRequests || socket.hasIdledOut === true) {
    // The client does not know yet that the server has sent GOAWAY, or is about to.
    stream.status = "refused";
    link.state.congested.add(link.connection.id);
    cluster.network.triggered.add("onGoaway");
    return;
  }
  stream.status = "sending";
  stream.isLast = socket.requests === options.maxRequests && options.protocol !== "http1.1";
  new Sender(link, socket, stream.client).write(stream.request, stream.id);
}

/** Notes that the request of a stream will reach the server at `arrivalUs`. */
export function onRequestSent(link: Link, socket: Socket, stream: Stream, arrivalUs: number): void {
  stream.status = "sent";
  if (stream.isLast)
    schedule(link, arrivalUs, { type: "last-request", socket: socket.id, node: socket.server });
}

/** Sends `GOAWAY` from the server. */
export function onLastRequest(link: Link, socket: Socket): void {
  const { id, client, server } = socket;
  socket.goawayCause = link.cluster.kernel.current;
  schedule(link, sampleArrivalUs(link, server, client), { type: "goaway", socket: id, node: client });
}

/** Replaces a socket whose last request did not reach the server. There is no `GOAWAY`, so the later requests are resent. */
export function retire(link: Link, { id, client }: Socket): void {
  schedule(link, link.cluster.nowUs, { type: "goaway", socket: id, node: client });
}

/** Handles `GOAWAY` at the client. The accepted streams finish on the old socket. */
export function onGoaway(link: Link, socket: Socket): void {
  const { cluster, connection, options, pair, spec } = link;
  const { client, server, goawayCause } = socket;
  const refused = Array.from(socket.streams, (id) => pair.streams.get(id)!).filter(
    ({ status }) => status === "refused",
  );
  for (const stream of refused) {
    socket.streams.delete(stream.id);
    stream.socket = undefined;
  }
  drain(link, socket);
  if (options.onGoaway === "resend" || goawayCause === undefined) {
    const { waiting } = poolOf(link, client);
    const later = Array.from(waiting);
    waiting.clear();
    for (const stream of refused) enqueueStream(link, stream);
    for (const id of later) waiting.add(id);
  } else
    for (const stream of refused) {
      const { session, id, attempt } = stream.request.message;
      const reply = {
        kind: "Response",
        session,
        id,
        attempt,
        outcome: "fail",
        value: null,
        error: "rejected",
      } satisfies Message & Partial<ClientReply>;
      enterPhase(link, stream, undefined, "rejected");
      forget(link, stream);
      dropUnsent(cluster, client, server, stream.request);
      awaitAcknowledgment(cluster, spec, connection, server, goawayCause);
      cluster.kernel.queue.schedule(
        cluster.nowUs,
        EventKind.deliver,
        client,
        server,
        cluster.tags.ofMessage("Response"),
        extraOf(connection),
        goawayCause,
        reply,
      );
    }
  assignStreams(link, client);
}

/** Ends the phase of a request or response that has arrived. A response frees its stream. */
export function onDelivered(link: Link, from: NodeId, message: Message): void {
  if (message.kind === "Request") {
    const stream = findStream(link, from, message as ClientRequest);
    if (stream?.status !== "sent") return;
    stream.isReceived = true;
    enterPhase(link, stream);
  } else if (message.kind === "Response") {
    const stream = findStream(link, peerEnd(link.connection, from).node, message as ClientReply);
    if (stream?.status !== "answered") return;
    enterPhase(link, stream);
    forget(link, stream);
    detach(link, stream, false);
  }
}

/** Ends a stream whose client no longer waits for the response. */
export function abandon(link: Link, client: NodeId, attempt: Attempt, hasTimedOut: boolean): void {
  const { cluster, connection, options, pair } = link;
  const stream = findStream(link, client, attempt);
  if (stream === undefined || stream.status === "abandoned") return;
  const { status } = stream;
  const server = peerEnd(connection, client).node;
  const isHttp1 = options.protocol === "http1.1";
  enterPhase(link, stream, undefined, "canceled");
  // The stream of a request that reaches the server is remembered, so that its response can be dropped.
  if (status === "sent") Object.assign(stream, { status: "abandoned", hasTimedOut });
  else forget(link, stream);
  if (status === "waiting" || status === "refused") dropUnsent(cluster, client, server, stream.request);
  if (status === "waiting") {
    poolOf(link, client).waiting.delete(stream.id);
    return;
  }
  const socket = pair.sockets.get(stream.socket!)!;
  if (status === "sending" && stream.isLast) retire(link, socket);
  detach(link, stream, isHttp1);
  // Faults select the runtime's connection, which all sockets share. Only a new one escapes such a fault.
  if (isHttp1 && pair.main === undefined && isCut(cluster, connection, client))
    closeConnection(cluster, client, server);
}

/** Takes a stream off its socket, and gives its place to the next one. */
function detach(link: Link, stream: Stream, closesSocket: boolean): void {
  const { cluster, options, pair } = link;
  const socket = pair.sockets.get(stream.socket!)!;
  for (const node of [socket.client, socket.server]) new Sender(link, socket, node).reset(stream.id);
  socket.streams.delete(stream.id);
  socket.idleSinceUs = cluster.nowUs;
  const isUsedUp = options.protocol === "http1.1" && socket.requests >= options.maxRequests;
  if (closesSocket || isUsedUp || socket.isDraining) drain(link, socket);
  else list(link, socket);
  assignStreams(link, stream.client);
}

function forget({ pair }: Link, { id, client, request }: Stream): void {
  const key = keyOf(client, request.message);
  const others = pair.calls.get(key)!.filter((other) => other !== id);
  if (others.length === 0) pair.calls.delete(key);
  else pair.calls.set(key, others);
  pair.streams.delete(id);
}

/** Returns whether a stream's request is held by the client instead of by a flow. */
export function isHeld({ status }: Stream): boolean {
  return status === "waiting" || status === "refused";
}

/** Drops the unsent messages of a node that has closed its end, and ends its streams. */
export function closeSockets(link: Link, node: NodeId): void {
  const { cluster, connection, pair, state } = link;
  for (const socket of pair.sockets.values()) new Sender(link, socket, node).close();
  for (const stream of pair.streams.values()) {
    if (stream.client !== node) {
      const { message } = stream.request;
      if (
        cluster.nodes[node]!.status !== "down" &&
        (stream.status === "sent" || stream.status === "abandoned")
      )
        state.orphans.set(
          node,
          (state.orphans.get(node) ?? new Set<string>()).add(
            `${keyOf(stream.client, message)} ${message.attempt}`,
          ),
        );
      continue;
    }
    if (isHeld(stream)) dropUnsent(cluster, node, peerEnd(connection, node).node, stream.request);
    enterPhase(link, stream, undefined, "disconnected");
    pair.sockets.get(stream.socket ?? 0)?.streams.delete(stream.id);
    if (stream.status === "sent" || stream.status === "abandoned") stream.status = "abandoned";
    else forget(link, stream);
  }
  pair.pools.get(node)?.waiting.clear();
}
