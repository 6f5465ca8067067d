/**
 * The state of the transport, as plain data.
 *
 * The runtime has one `Connection` between two nodes, which decides whether they can reach each other. Here it is a
 * `Pair`, which has any number of `Socket`s: the TCP or QUIC connections. A socket has one `Flow` per direction, and
 * each HTTP request and its response form a `Stream`.
 */
import type { Fifo } from "../base/index.ts";
import {
  NO_SPAN,
  scheduleSignal,
  type ClientRequest,
  type Cluster,
  type Connection,
  type ConnectionLimit,
  type ConnectionSpec,
  type NodeId,
  type UnsentMessage,
} from "../runtime/index.ts";
import type { CongestionWindow } from "./congestion.ts";
import type { TransportOptions } from "./options.ts";

export interface TransportState {
  /** By the ID of the `Connection`. */
  readonly pairs: Map<number, Pair>;
  /** The systems for which each client has a session ticket. */
  readonly tickets: Map<NodeId, Set<string>>;
  /** The handshakes on which a server's program is working, by socket ID. `extra` identifies the `Connection`. */
  readonly computing: Map<
    number,
    { readonly server: NodeId; readonly client: NodeId; readonly extra: number }
  >;
  /** For each server, the attempts that it received on a connection that has since closed. */
  readonly orphans: Map<NodeId, Set<string>>;
  /** The IDs of the pairs that may have a queue. */
  readonly congested: Set<number>;
  readonly counts: { handshakes: number; resumptions: number };
  /** The last ID that a socket, stream or transfer received. */
  lastId: number;
}

export interface Pair {
  readonly nodes: readonly [NodeId, NodeId];
  readonly spec: ConnectionSpec;
  readonly sockets: Map<number, Socket>;
  readonly streams: Map<number, Stream>;
  /** The IDs of the streams of each call, by client, session and call ID. */
  readonly calls: Map<string, number[]>;
  /** The sockets that each node has dialed. */
  readonly pools: Map<NodeId, Pool>;
  /** The socket for messages that belong to no stream. It stays open, so that they arrive in order. */
  main: number | undefined;
}

export interface Pool {
  /** The number of sockets that count toward `maxConnections`. */
  size: number;
  /** A stack of the sockets that may have room for a stream. */
  readonly available: number[];
  /** The streams that have no socket, in FIFO order. */
  readonly waiting: Set<number>;
}

export interface Socket {
  readonly id: number;
  readonly client: NodeId;
  readonly server: NodeId;
  /** The flow to the server, and the flow to the client. */
  readonly flows: readonly [Flow, Flow];
  readonly streams: Set<number>;
  /** The remaining round trips of the handshake. */
  readonly handshake: RoundTrip[];
  readonly isResumed: boolean;
  /** Consecutive losses of a handshake packet. */
  losses: number;
  readonly openedUs: number;
  /** The time at which its last stream ended. */
  idleSinceUs: number;
  requests: number;
  /** Whether it is in `Pool.available`. */
  isListed: boolean;
  /** Whether it takes no new streams. It closes when the last one ends. */
  isDraining: boolean;
  /** Whether the server has sent `GOAWAY` because of its idle timeout. */
  hasIdledOut?: true;
  /** The event in which the server sent `GOAWAY`, if it has. */
  goawayCause?: number;
}

export interface RoundTrip {
  readonly layer: "TCP" | "TLS" | "QUIC";
  /** The server's CPU time. */
  readonly cpuUs: number;
  /** Whether the client sends data without waiting for the reply (0-RTT). */
  readonly hasEarlyData: boolean;
}

export interface Stream {
  readonly id: number;
  readonly client: NodeId;
  readonly request: UnsentMessage & { readonly message: ClientRequest };
  socket: number | undefined;
  /** A stream is `refused` if it follows the last request of its socket, and `sent` once its request has a delivery event. */
  status: "waiting" | "refused" | "sending" | "sent" | "answered" | "abandoned";
  /** Whether the server has received its request. */
  isReceived?: true;
  /** Whether it was abandoned because of a timeout. */
  hasTimedOut?: boolean;
  /** Whether its request makes the server send `GOAWAY`. */
  isLast: boolean;
  /** The span of its current phase. */
  span: number;
}

/** One direction of a socket. */
export interface Flow {
  readonly window: CongestionWindow;
  /** Whether the handshake lets the sender send. */
  isReady: boolean;
  isFlushQueued: boolean;
  /** The transfers that have unsent bytes, in the order in which they are served. */
  readonly sending: Map<number, Transfer>;
  /** The transfers that belong to no stream. Only the first is in `sending`, so the queue holds the others. */
  readonly ordered: Fifo<Transfer>;
  hasOrdered: boolean;
  /** The transfers that were sent completely, but cannot be delivered before a lost segment. */
  blocked: Transfer[];
  readonly flights: Fifo<Flight>;
  holes: Hole[];
  /** The bytes that the sender believes to be in the network. */
  inFlightBytes: number;
  /** Whether the congestion window ended the last flight. */
  isWindowLimited: boolean;
  /** The limit of the whole socket that ended the last flight. */
  limit: ConnectionLimit | undefined;
  /** Whether the receiver has returned flow-control credit since the flow was last idle. */
  hasCredit: boolean;
  /** The number of segments sent so far, including retransmissions. */
  segments: number;
  /** The value of `segments` after the last flight whose acknowledgment was due. */
  ackedSegments: number;
  /** The value of `segments` at the last reduction of the window. Earlier losses do not reduce it again. */
  recoverySegments: number;
  /** Consecutive retransmission timeouts, and the time of the next one. */
  timeouts: number;
  timeoutAtUs: number | undefined;
  /** Whether a timeout has allowed one retransmission regardless of the window. */
  mayProbe: boolean;
  rttUs: number;
  /** The arrival times of the last segment, the last retransmission and the last acknowledgment. */
  arrivalUs: number;
  repairUs: number;
  ackUs: number;
}

/** A message on a flow. */
export interface Transfer {
  /** The ID of its stream, if it has one. */
  readonly id: number;
  readonly isStream: boolean;
  readonly unsent: UnsentMessage;
  remainingBytes: number;
  sentBytes: number;
  inFlightBytes: number;
  hasCredit: boolean;
  /** The number and the arrival time of the last segment sent. */
  sequence: number;
  arrivalUs: number;
}

/** The segments that were sent together. One event acknowledges them. */
export interface Flight {
  /** The value of `Flow.segments` after it. */
  readonly end: number;
  /** The number of the last segment that arrives, or 0 if none does. */
  readonly lastReceived: number;
  readonly receivedBytes: number;
  readonly frames: readonly (readonly [transfer: number, bytes: number])[];
  readonly usesWindow: boolean;
  readonly rttUs: number;
  /** The arrival time of its last segment. */
  readonly lastArrivalUs: number;
}

/** A lost segment. */
export interface Hole {
  /** The numbers of its first and its latest transmission. */
  readonly sequence: number;
  transmission: number;
  /** It delays the later messages with the same value: those of its stream in QUIC, and all in TCP. */
  readonly lane: number;
  readonly bytes: number;
  /** Whether the sender knows of the loss. */
  isDetected: boolean;
}

/** What the functions of the transport need to act on one pair of nodes. */
export interface Link {
  readonly cluster: Cluster;
  readonly state: TransportState;
  readonly connection: Connection;
  readonly pair: Pair;
  readonly spec: ConnectionSpec;
  readonly options: TransportOptions;
}

/** An event of a socket. */
export interface Step {
  readonly kind: "transport";
  readonly type:
    | "dial"
    | "hello"
    | "computed"
    | "reply"
    | "flush"
    | "ack"
    | "timeout"
    | "last-request"
    | "goaway";
  readonly socket: number;
  /** The node for which the event is due. */
  readonly node: NodeId;
  /** For `hello`. The server spends the CPU time even if the client has closed the socket. */
  readonly roundTrip?: RoundTrip;
}

export function schedule({ cluster, connection }: Link, dueUs: number, step: Omit<Step, "kind">): void {
  const signal: Step = { kind: "transport", ...step };
  scheduleSignal(cluster, connection, step.node, dueUs, signal);
}

/** Samples the time at which a packet without a payload arrives if it is sent now. Sets `network.dropReason`. */
export function sampleArrivalUs({ cluster: { network, nowUs } }: Link, from: NodeId, to: NodeId): number {
  network.routePacket(from, to, nowUs, "", 0);
  return nowUs + network.delayUs;
}

/** Returns the delay before a retransmission. It doubles with each failure, up to Linux's limit of 120 s. */
export function backoffUs(initialUs: number, failures: number): number {
  return Math.max(initialUs, Math.min(initialUs * (1 << Math.min(failures, 30)), 120_000_000));
}

/** Ends the span of a stream's phase, and starts the next one if it has a name. */
export function enterPhase({ cluster }: Link, stream: Stream, name?: string, error?: string): void {
  const { spans } = cluster.recorder;
  const parent = stream.request.message.span;
  if (spans === undefined || parent === undefined) return;
  spans.end(stream.span, error);
  stream.span = name === undefined ? NO_SPAN : spans.start(stream.client, { kind: "internal", name, parent });
}
