/**
 * Sends the messages of one direction of a socket in flights. A flight has as many segments as the windows allow, and
 * one event acknowledges it. Loss is drawn for each segment. A message gets its delivery event as soon as no lost
 * segment precedes it.
 *
 * The sender detects a loss when a later segment is acknowledged (RFC 8985), and otherwise after a timeout (RFC 6298).
 */
import { createFifo, dequeue, enqueue, fifoLength } from "../base/index.ts";
import {
  awaitAcknowledgment,
  dropUnsent,
  endOf,
  EventKind,
  extraOf,
  isCut,
  meanUs,
  type NodeId,
  type UnsentMessage,
} from "../runtime/index.ts";
import { createWindow, decayWindow, growWindow, reduceWindow } from "./congestion.ts";
import type { TransportOptions } from "./options.ts";
import {
  backoffUs,
  sampleArrivalUs,
  schedule,
  type Flow,
  type Hole,
  type Link,
  type Socket,
  type Transfer,
} from "./state.ts";

/** The default maximum size of an HTTP/2 frame. */
const FRAME_BYTES = 16_384;

/**
 * The part of a flow-control window that is usable during a transfer. A receiver such as nghttp2 returns credit once it
 * has consumed half of the window, so on average it withholds a quarter.
 */
const USABLE_WINDOW = 0.75;

/** The limit that a send buffer puts on the congestion window. It also bounds the work of one event. */
const MAX_WINDOW_BYTES = 16 * 1024 * 1024;

export function createFlow(options: TransportOptions): Flow {
  return {
    window: createWindow(options),
    isReady: false,
    isFlushQueued: false,
    sending: new Map(),
    ordered: createFifo(),
    hasOrdered: false,
    blocked: [],
    flights: createFifo(),
    holes: [],
    inFlightBytes: 0,
    isWindowLimited: false,
    limit: undefined,
    hasCredit: false,
    segments: 0,
    ackedSegments: 0,
    recoverySegments: 0,
    mayProbe: false,
    timeouts: 0,
    timeoutAtUs: undefined,
    rttUs: 0,
    arrivalUs: 0,
    repairUs: 0,
    ackUs: 0,
  };
}

/** Returns the messages of a flow that have no delivery event yet. */
export function transfersOf({ blocked, sending, ordered }: Flow): Transfer[] {
  return [...blocked, ...sending.values(), ...ordered.items.slice(ordered.head)];
}

/** Returns the number of messages that wait for, or share the window with, the first one on a flow. */
export function waitingOn({ sending, ordered }: Flow): number {
  return Math.max(0, sending.size - 1) + fifoLength(ordered);
}

/** The sending end of a socket. It holds no state of its own. */
export class Sender {
  readonly flow: Flow;
  readonly #link: Link;
  readonly #socket: Socket;
  readonly #from: NodeId;
  readonly #to: NodeId;

  constructor(link: Link, socket: Socket, from: NodeId) {
    const isClient = from === socket.client;
    this.flow = socket.flows[isClient ? 0 : 1];
    this.#link = link;
    this.#socket = socket;
    this.#from = from;
    this.#to = isClient ? socket.server : socket.client;
  }

  /** Queues a message. Those without a stream are delivered in order. */
  write(unsent: UnsentMessage, stream?: number): void {
    const { flow } = this;
    const { cluster, spec, connection, state } = this.#link;
    const transfer: Transfer = {
      id: stream ?? ++state.lastId,
      isStream: stream !== undefined,
      unsent,
      remainingBytes: Math.max(1, Math.ceil(unsent.sizeBytes)),
      sentBytes: 0,
      inFlightBytes: 0,
      hasCredit: false,
      sequence: 0,
      arrivalUs: 0,
    };
    if (!transfer.isStream && flow.hasOrdered) enqueue(flow.ordered, transfer);
    else flow.sending.set(transfer.id, transfer);
    flow.hasOrdered ||= !transfer.isStream;
    awaitAcknowledgment(cluster, spec, connection, this.#from, unsent.cause);
    this.#queueFlush();
  }

  /** Lets the flow send, because the handshake has progressed far enough. */
  start(): void {
    this.flow.isReady = true;
    this.#queueFlush();
  }

  /** Drops the message of a stream, unless it already has a delivery event. */
  reset(stream: number): void {
    const { flow } = this;
    const transfer = this.#find(stream);
    if (transfer === undefined) return;
    if (!flow.sending.delete(stream)) flow.blocked = flow.blocked.filter((other) => other !== transfer);
    endOf(this.#link.connection, this.#from).unacknowledged--;
    dropUnsent(this.#link.cluster, this.#from, this.#to, transfer.unsent);
  }

  #find(stream: number): Transfer | undefined {
    return this.flow.sending.get(stream) ?? this.flow.blocked.find(({ id }) => id === stream);
  }

  /** Drops all messages, because the sender has closed its end. */
  close(): void {
    const { flow } = this;
    for (const { unsent } of transfersOf(flow)) dropUnsent(this.#link.cluster, this.#from, this.#to, unsent);
    Object.assign(flow, createFlow(this.#link.options));
  }

  /** Defers sending to the end of the current instant, so that concurrent messages share a flight. */
  #queueFlush(): void {
    const { flow } = this;
    if (!flow.isReady || flow.isFlushQueued || flow.sending.size === 0) return;
    flow.isFlushQueued = true;
    this.#schedule("flush", this.#link.cluster.nowUs);
  }

  #schedule(type: "flush" | "ack" | "timeout", dueUs: number): void {
    schedule(this.#link, dueUs, { type, socket: this.#socket.id, node: this.#from });
  }

  #trigger(...keys: string[]): void {
    for (const key of keys) this.#link.cluster.network.triggered.add(key);
  }

  /** Handles the acknowledgment of the oldest flight. */
  onAck(): void {
    const { flow } = this;
    const { cluster, connection, options, spec } = this.#link;
    const { nowUs } = cluster;
    const flight = dequeue(flow.flights)!;
    flow.inFlightBytes -= flight.receivedBytes;
    flow.rttUs = flight.rttUs;
    flow.hasCredit = true;
    for (const [id, bytes] of flight.frames) {
      const transfer = flow.sending.get(id);
      if (transfer === undefined) continue;
      transfer.inFlightBytes -= bytes;
      transfer.hasCredit = true;
    }
    if (flight.lastReceived > 0) {
      flow.timeouts = 0;
      flow.timeoutAtUs = undefined;
      // On a slow link, the flight's other segments are acknowledged one by one until the last has arrived.
      if (cluster.nodes[this.#to]!.status === "up")
        endOf(connection, this.#from).silentSinceUs = Math.max(nowUs, flight.lastArrivalUs);
      const { bandwidth, latency } = cluster.network.stateOf(this.#from, this.#to).spec;
      const sentUs =
        bandwidth === undefined ? nowUs - flight.rttUs : Math.round(flight.lastArrivalUs - meanUs(latency));
      for (const end of connection.ends)
        end.activeUs = Math.max(end.activeUs, end.node === this.#from ? sentUs : flight.lastArrivalUs);
      this.#detectLosses(flight.lastReceived);
      const canGrow = flight.usesWindow && flight.end > flow.recoverySegments;
      const limit = Math.max(flow.window.cwnd, this.#maxWindow());
      growWindow(flow.window, options, canGrow ? flight.receivedBytes : 0, nowUs, flight.rttUs);
      flow.window.cwnd = Math.min(flow.window.cwnd, limit);
    }
    flow.ackedSegments = flight.end;
    if (
      flow.timeoutAtUs === undefined &&
      flow.holes.some((hole) => !hole.isDetected && hole.transmission <= flight.end)
    ) {
      flow.timeoutAtUs = nowUs + backoffUs(spec.resendUs, flow.timeouts);
      this.#schedule("timeout", flow.timeoutAtUs);
    }
  }

  /** Handles the retransmission timer. Returns false if an acknowledgment has stopped it. */
  onTimeout(): boolean {
    const { flow } = this;
    if ((flow.timeoutAtUs ?? Infinity) > this.#link.cluster.nowUs) return false;
    flow.timeoutAtUs = undefined;
    this.#trigger("retransmitTimeout");
    this.#detectLosses(flow.ackedSegments);
    // The first timeout stands for a tail loss probe, which does not restart slow start.
    if (flow.timeouts++ > 0) flow.window.cwnd = this.#link.options.segmentBytes;
    flow.mayProbe = true;
    return true;
  }

  /** Marks the lost segments up to the number `last` for retransmission, and reduces the window once per round trip. */
  #detectLosses(last: number): void {
    const { flow } = this;
    for (const hole of flow.holes) {
      if (hole.isDetected || hole.transmission > last) continue;
      hole.isDetected = true;
      flow.inFlightBytes -= hole.bytes;
      if (hole.transmission <= flow.recoverySegments) continue;
      flow.recoverySegments = flow.segments;
      if (flow.timeouts > 0) continue;
      this.#trigger("congestion");
      if (reduceWindow(flow.window, this.#link.options)) this.#trigger("fastConvergence");
    }
  }

  /** The link's buffer never overflows, so the window instead stops growing at twice the bandwidth-delay product. */
  #maxWindow(): number {
    const { network } = this.#link.cluster;
    const { bandwidth, latency } = network.stateOf(this.#from, this.#to).spec;
    if (bandwidth === undefined) return MAX_WINDOW_BYTES;
    const rttUs = meanUs(latency) + meanUs(network.stateOf(this.#to, this.#from).spec.latency);
    return Math.min(MAX_WINDOW_BYTES, 2 * bandwidth * rttUs);
  }

  /** Sends a flight, if the windows allow it. Returns the transfers that received their delivery event. */
  flush(): Transfer[] {
    const { flow } = this;
    const { cluster, connection, options, state } = this.#link;
    const { segmentBytes } = options;
    if (flow.sending.size === 0 && flow.holes.length === 0) return [];
    if (flow.inFlightBytes === 0 && flow.holes.length === 0 && flow.ackUs < cluster.nowUs)
      this.#endIdlePeriod();
    const wasLimited = flow.isWindowLimited;
    const flight: OpenFlight = {
      cwnd: Math.floor(flow.window.cwnd / segmentBytes) * segmentBytes,
      lastReceived: 0,
      receivedBytes: 0,
      frames: [],
      arrivalUs: 0,
      path: undefined,
    };
    flow.isWindowLimited = false;
    flow.limit = undefined;
    this.#retransmit(flight);
    if (!flow.isWindowLimited) this.#sendFrames(flight);
    if (flow.isWindowLimited) {
      this.#trigger("initialWindow", "segmentSize");
      const { bandwidth } = cluster.network.stateOf(this.#from, this.#to).spec;
      const isLinkFull = bandwidth !== undefined && flow.window.cwnd >= this.#maxWindow();
      flow.limit = isLinkFull ? "bandwidth" : "congestion";
    }
    if (flow.limit !== undefined && waitingOn(flow) > 0) state.congested.add(connection.id);
    const { path, lastReceived, receivedBytes, frames } = flight;
    if (path === undefined) return [];
    const { cwnd, ssthresh } = flow.window;
    const usesWindow =
      wasLimited || flow.isWindowLimited || (cwnd < ssthresh && 2 * flow.inFlightBytes > cwnd);
    const { rttUs } = path;
    enqueue(flow.flights, {
      end: flow.segments,
      lastReceived,
      receivedBytes,
      frames,
      usesWindow,
      rttUs,
      lastArrivalUs: flow.arrivalUs,
    });
    flow.ackUs = Math.max(flow.ackUs, cluster.nowUs + rttUs);
    this.#schedule("ack", flow.ackUs);
    return this.#deliver();
  }

  #endIdlePeriod(): void {
    const { window, ackUs, rttUs } = this.flow;
    const { cluster, options, spec } = this.#link;
    this.flow.hasCredit = false;
    growWindow(window, options, 0, cluster.nowUs, rttUs);
    const timeouts = Math.floor((cluster.nowUs - ackUs) / (rttUs + spec.resendUs));
    if (timeouts === 0 || window.cwnd <= options.initialWindowBytes) return;
    this.#trigger("slowStartAfterIdle");
    if (options.slowStartAfterIdle) decayWindow(window, options, timeouts);
  }

  #retransmit(flight: OpenFlight): void {
    const { flow } = this;
    flow.holes = flow.holes.filter((hole) => {
      if (!hole.isDetected) return true;
      flow.isWindowLimited ||= !flow.mayProbe && flow.inFlightBytes + hole.bytes > flight.cwnd;
      if (flow.isWindowLimited) return true;
      flow.mayProbe = false;
      const isLost = this.#transmit(flight, hole.bytes, "").length > 0;
      hole.isDetected = false;
      hole.transmission = flow.segments;
      if (isLost) return true;
      if (hole.lane === 0) flow.repairUs = flow.arrivalUs;
      else {
        const transfer = this.#find(hole.lane);
        if (transfer !== undefined) transfer.arrivalUs = Math.max(transfer.arrivalUs, flight.arrivalUs);
      }
      return false;
    });
  }

  #sendFrames(flight: OpenFlight): void {
    const { flow } = this;
    const { options } = this.#link;
    const { segmentBytes } = options;
    const turnBytes = Math.max(FRAME_BYTES - (FRAME_BYTES % segmentBytes), segmentBytes);
    // A transfer that is moved to the end of the map is visited again.
    for (const transfer of flow.sending.values()) {
      const isCompeting = flow.sending.size > 1 && transfer.remainingBytes > FRAME_BYTES;
      if (isCompeting) this.#trigger("streamScheduling");
      const takesTurns = isCompeting && options.streamScheduling === "round-robin";
      const wanted = Math.min(
        transfer.remainingBytes,
        takesTurns ? turnBytes - (transfer.sentBytes % turnBytes) : Infinity,
      );
      const ofStream = this.#credit("streamWindow", options.streamWindowBytes, transfer, wanted);
      // The messages without a stream share one window.
      if (ofStream < wanted && !transfer.isStream) flow.limit = "streamWindow";
      if (ofStream <= 0) continue;
      const ofConnection = this.#credit("connectionWindow", options.connectionWindowBytes, flow, ofStream);
      const allowed = this.#credit(
        "receiveBuffer",
        options.receiveBufferBytes,
        { hasCredit: false, inFlightBytes: flow.inFlightBytes },
        ofConnection,
      );
      if (allowed < ofStream) flow.limit = allowed < ofConnection ? "receiveBuffer" : "connectionWindow";
      if (allowed <= 0) return;
      const room = flight.cwnd - flow.inFlightBytes;
      flow.isWindowLimited = room < allowed;
      const bytes = flow.isWindowLimited ? room - (room % segmentBytes) : allowed;
      if (bytes > 0) this.#sendFrame(flight, transfer, bytes);
      if (takesTurns && bytes === wanted && flow.sending.delete(transfer.id))
        flow.sending.set(transfer.id, transfer);
      if (flow.isWindowLimited) return;
    }
  }

  /** Returns how many of `bytes` a flow-control window admits. */
  #credit(
    key: string,
    windowBytes: number,
    user: Pick<Transfer, "hasCredit" | "inFlightBytes">,
    bytes: number,
  ): number {
    const credit = Math.floor(windowBytes * (user.hasCredit ? USABLE_WINDOW : 1)) - user.inFlightBytes;
    if (credit < bytes) this.#trigger(key);
    return Math.min(credit, bytes);
  }

  #sendFrame(flight: OpenFlight, transfer: Transfer, bytes: number): void {
    const { flow } = this;
    const lane = this.#laneOf(transfer);
    for (const lost of this.#transmit(flight, bytes, transfer.unsent.message.kind))
      flow.holes.push({ ...lost, transmission: lost.sequence, lane, isDetected: false });
    flight.frames.push([transfer.id, bytes]);
    transfer.remainingBytes -= bytes;
    transfer.sentBytes += bytes;
    transfer.inFlightBytes += bytes;
    transfer.sequence = flow.segments;
    transfer.arrivalUs = lane === 0 ? flow.arrivalUs : Math.max(transfer.arrivalUs, flight.arrivalUs);
    if (transfer.remainingBytes > 0) return;
    flow.sending.delete(transfer.id);
    flow.blocked.push(transfer);
    if (transfer.isStream) return;
    flow.hasOrdered = fifoLength(flow.ordered) > 0;
    const next = dequeue(flow.ordered);
    if (next !== undefined) flow.sending.set(next.id, next);
  }

  #laneOf({ id, isStream }: Transfer): number {
    return isStream && this.#link.options.protocol === "http3" ? id : 0;
  }

  /** Puts bytes on the link, and returns the segments that it loses. `kind` is the message kind. */
  #transmit(flight: OpenFlight, bytes: number, kind: string): Pick<Hole, "sequence" | "bytes">[] {
    const { flow } = this;
    const { cluster, connection, options } = this.#link;
    const { network, nowUs } = cluster;
    const { segmentBytes, lossInterval } = options;
    const [from, to] = [this.#from, this.#to];
    const path = (flight.path ??= this.#samplePath());
    network.routePacket(from, to, nowUs, kind, bytes);
    cluster.recorder.usage?.onSend(nowUs, from, to, bytes);
    flight.arrivalUs = nowUs + network.delayUs;
    flow.arrivalUs = Math.max(flow.arrivalUs, flight.arrivalUs);
    flow.inFlightBytes += bytes;
    if (bytes > segmentBytes) this.#trigger("segmentSize");
    const lost: Pick<Hole, "sequence" | "bytes">[] = [];
    if (!path.isCut && !path.isLossy && lossInterval === Infinity) {
      flight.lastReceived = flow.segments += Math.ceil(bytes / segmentBytes);
      flight.receivedBytes += bytes;
      return lost;
    }
    for (let rest = bytes; rest > 0; rest -= segmentBytes) {
      const segment = { sequence: ++flow.segments, bytes: Math.min(rest, segmentBytes) };
      const isDue = segment.sequence % lossInterval === 0;
      if (isDue) this.#trigger("lossInterval");
      if (
        isDue ||
        path.isCut ||
        network.samplePacketDrop(from, to) ||
        network.sampleFilterDrop(connection, from, to)
      )
        lost.push(segment);
      else {
        flight.lastReceived = segment.sequence;
        flight.receivedBytes += segment.bytes;
      }
    }
    return lost;
  }

  /** The acknowledgment of a flight's first segment releases the next flight, so a link with a bandwidth stays busy. */
  #samplePath(): Path {
    const link = this.#link;
    const { cluster, connection } = link;
    const { network, nowUs } = cluster;
    const receivedUs = sampleArrivalUs(link, this.#from, this.#to);
    return {
      rttUs: receivedUs + sampleArrivalUs(link, this.#to, this.#from) - 2 * nowUs,
      isCut: isCut(cluster, connection, this.#from),
      isLossy: network.stateOf(this.#from, this.#to).loss > 0 || network.isFiltered(connection),
    };
  }

  /** Schedules the delivery of the complete messages that no lost segment precedes, and returns them. */
  #deliver(): Transfer[] {
    const { flow } = this;
    const { cluster, connection } = this.#link;
    const end = endOf(connection, this.#from);
    const firstHoles = new Map(flow.holes.toReversed().map(({ lane, sequence }) => [lane, sequence]));
    const { ready = [], blocked = [] } = Object.groupBy(flow.blocked, (transfer) =>
      transfer.sequence < (firstHoles.get(this.#laneOf(transfer)) ?? Infinity) ? "ready" : "blocked",
    );
    flow.blocked = blocked;
    for (const transfer of ready) {
      const { tag, cause, message } = transfer.unsent;
      if (this.#laneOf(transfer) === 0) transfer.arrivalUs = Math.max(transfer.arrivalUs, flow.repairUs);
      end.lastArrivalUs = Math.max(end.lastArrivalUs, transfer.arrivalUs);
      cluster.kernel.queue.schedule(
        transfer.arrivalUs,
        EventKind.deliver,
        this.#to,
        this.#from,
        tag,
        extraOf(connection),
        cause,
        message,
      );
    }
    return ready;
  }
}

/** The network conditions for one flight. */
interface Path {
  readonly rttUs: number;
  readonly isCut: boolean;
  readonly isLossy: boolean;
}

/** A flight that is being filled. */
interface OpenFlight {
  /** The congestion window, rounded down to whole segments. */
  readonly cwnd: number;
  lastReceived: number;
  receivedBytes: number;
  readonly frames: [transfer: number, bytes: number][];
  /** When its latest frame arrives, regardless of earlier frames. */
  arrivalUs: number;
  /** Undefined while the flight is empty. */
  path: Path | undefined;
}
