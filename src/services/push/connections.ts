/** The streams and polls of one replica of a push server, and the CPU that serves them in FIFO order. */
import {
  countLeading,
  dequeue,
  enqueue,
  fifoLength,
  valueAt,
  valuesOf,
  type AppendList,
  type Fifo,
} from "../../base/index.ts";
import type { Context, NodeId } from "../../runtime/index.ts";
import {
  isStreaming,
  send,
  type Outbox,
  type Address,
  type Consumed,
  type Method,
  type Push,
  type Subscribe,
} from "./messages.ts";
import type { PushServerOptions } from "./options.ts";

/**
 * Behind a long queue, several jobs finish together, so that their messages share a packet. A round ends when it
 * reaches `durationUs` or holds `fraction` of the waiting jobs. This bounds the latency error.
 */
const ROUND = { durationUs: 1_000, fraction: 0.01 };

/** An open stream, or a poll that has not been answered. */
interface Connection extends Address {
  readonly node: NodeId;
  readonly method: Method;
  readonly isNew: boolean;
  readonly resumes: boolean;
  /** The position up to which messages have been sent or skipped. */
  position: number;
  pushes: number;
  /** The messages that the stream has sent after its first response, and how many of them have been processed. */
  sent: number;
  consumed: number;
  /** Whether a job for the connection is waiting or running. */
  hasJob: boolean;
  /** Whether messages were skipped after the last one that was sent. */
  hasGap: boolean;
  /** Whether a long poll has had to wait for a message. It then needs no replay log. */
  isHeld: boolean;
  /** Whether the subscriber has been silent since the last heartbeat. */
  isSilent: boolean;
}

/** A node of subscribers. The arrays are indexed by subscriber, which is several times as fast as a large `Map`. */
interface Peer {
  readonly connections: (Connection | undefined)[];
  readonly latestIds: number[];
}

/** The work of sending one `Push`. A checkpoint copies objects, so a job has the address of its connection. */
interface Job extends Address {
  readonly node: NodeId;
  readonly kind: "accept" | "poll" | "write";
}

export interface PushServerState {
  readonly options: PushServerOptions;
  readonly outbox: Outbox;
  /** The publication time of each message, in microseconds. */
  readonly log: AppendList<number>;
  readonly peers: Map<NodeId, Peer>;
  /** The part of the log that was sent last. The `Push` messages of a fan-out share it, which saves memory. */
  slice: Pick<Push, "after" | "publishedUs">;
  readonly jobs: Fifo<Job>;
  /** The jobs that the CPU is working on, with what they will send. */
  running: { readonly job: Job; readonly push: Push | undefined }[];
  /** The number of waiting jobs of each kind. */
  readonly waiting: Record<Job["kind"], number>;
  /** The messages in all send buffers. */
  buffered: number;
  /** The number of streams and polls, and the sum of their positions. */
  readonly open: { count: number; positions: number };
  published: number;
  overflows: number;
  /** The options that have had an effect. */
  readonly triggered: Partial<Record<keyof PushServerOptions, true>>;
}

export function onSubscribe(state: PushServerState, node: NodeId, request: Subscribe, ctx: Context): void {
  const { subscriber, id, method, isNew, position, resumes } = request;
  const { peers, options, log } = state;
  if (!peers.has(node)) peers.set(node, { connections: [], latestIds: [] });
  const { connections, latestIds } = peers.get(node)!;
  while (connections.length <= subscriber) {
    connections.push(undefined);
    latestIds.push(-1);
  }
  // The network can duplicate or reorder requests.
  if (latestIds[subscriber]! >= id) return;
  latestIds[subscriber] = id;
  const previous = connections[subscriber];
  if (previous !== undefined) remove(state, previous);
  if (isNew && state.running.length > 0 && state.waiting.accept >= (options.acceptQueueSize ?? Infinity)) {
    state.triggered.acceptQueueSize = true;
    return send(state.outbox, node, { kind: "Close", subscriber, id }, ctx);
  }
  const isHeld = method === "long-polling" && !isNew && position >= log.length;
  const connection: Connection = {
    node,
    subscriber,
    id,
    method,
    isNew,
    resumes,
    position: resumes ? position : Math.max(position, log.length),
    pushes: 0,
    sent: 0,
    consumed: 0,
    hasJob: false,
    hasGap: false,
    isHeld,
    isSilent: false,
  };
  connections[subscriber] = connection;
  state.open.count++;
  state.open.positions += connection.position;
  if (!isHeld) addJob(state, connection, ctx);
}

export function onConsumed(state: PushServerState, node: NodeId, message: Consumed, ctx: Context): void {
  const { subscriber, id, count } = message;
  const connection = find(state, node, message);
  if (connection === undefined) return send(state.outbox, node, { kind: "Close", subscriber, id }, ctx);
  connection.isSilent = false;
  state.buffered -= Math.max(0, count - connection.consumed);
  connection.consumed = Math.max(count, connection.consumed);
  if (!connection.hasGap || connection.hasJob || connection.consumed < connection.sent) return;
  // No later message may follow to reveal the gap.
  connection.hasGap = false;
  send(state.outbox, node, pushOf(state, connection, connection.position, []), ctx);
  connection.pushes++;
}

export function onClose(state: PushServerState, node: NodeId, address: Address): void {
  const connection = find(state, node, address);
  if (connection !== undefined) remove(state, connection);
}

export function onDisconnect(state: PushServerState, node: NodeId): void {
  for (const connection of state.peers.get(node)?.connections ?? [])
    if (connection !== undefined) remove(state, connection);
}

/** Starts sending the new messages of the log to every connection. */
export function fanOut(state: PushServerState, ctx: Context): void {
  for (const { connections } of state.peers.values())
    for (const connection of connections)
      if (connection?.hasJob === false && connection.position < state.log.length)
        addJob(state, connection, ctx);
}

export function sendHeartbeats(state: PushServerState, ctx: Context): void {
  for (const { connections } of state.peers.values())
    for (const connection of connections) {
      if (connection === undefined) continue;
      const { node, subscriber, id, pushes } = connection;
      if (pushes === 0) {
        if (!connection.hasJob) addJob(state, connection, ctx);
      } else if (connection.isSilent) close(state, connection, ctx);
      else {
        // Server-sent events have no channel for a reply, so the server cannot notice a silent subscriber.
        connection.isSilent = connection.method === "websocket";
        send(state.outbox, node, { kind: "KeepAlive", subscriber, id, pushes }, ctx);
      }
    }
}

export function onWorkDone(state: PushServerState, ctx: Context): void {
  for (const { job, push } of state.running) finish(state, job, push, ctx);
  state.running = [];
  work(state, ctx);
}

function addJob(state: PushServerState, connection: Connection, ctx: Context): void {
  enqueueJob(state, connection);
  work(state, ctx);
}

function enqueueJob(state: PushServerState, connection: Connection): void {
  const { node, subscriber, id, pushes, isNew } = connection;
  const kind = pushes > 0 ? "write" : isNew ? "accept" : "poll";
  connection.hasJob = true;
  state.waiting[kind]++;
  enqueue(state.jobs, { node, subscriber, id, kind });
}

/** Starts the waiting jobs that fill one round. Jobs that take no time at the start of a round finish at once. */
function work(state: PushServerState, ctx: Context): void {
  if (state.running.length > 0) return;
  let roundUs = 0;
  while (roundUs < ROUND.durationUs && state.running.length < ROUND.fraction * fifoLength(state.jobs)) {
    const job = dequeue(state.jobs)!;
    state.waiting[job.kind]--;
    const connection = find(state, job.node, job);
    const push = connection && preparePush(state, connection, ctx);
    // The server learns that a subscriber has given up only after it has done the work of the request.
    const requestUs =
      job.kind === "write" ? 0 : costUs(state, job.kind === "accept" ? "acceptTime" : "pollTime", 1, ctx);
    roundUs += requestUs + costUs(state, "deliveryTime", push?.publishedUs.length ?? 0, ctx);
    if (roundUs === 0) finish(state, job, push, ctx);
    else state.running.push({ job, push });
  }
  if (roundUs > 0) ctx.setTimer("work", roundUs);
}

function costUs(
  { options, triggered }: PushServerState,
  option: "acceptTime" | "pollTime" | "deliveryTime",
  times: number,
  ctx: Context,
): number {
  const distribution = options[option];
  if (distribution === undefined || times === 0) return 0;
  triggered[option] = true;
  let totalUs = 0;
  for (let count = 0; count < times; count++) totalUs += ctx.sampleUs(distribution);
  return totalUs;
}

/** Advances a connection to the end of the log, and returns what to send to it, if anything. */
function preparePush(state: PushServerState, connection: Connection, ctx: Context): Push | undefined {
  const { log, options } = state;
  const { pushes } = connection;
  // A subscriber that comes from another replica can be ahead of this one.
  const end = Math.max(log.length, connection.position);
  let after = connection.position;
  let count = end - after;
  if (pushes === 0 && !connection.isHeld) {
    after = connection.resumes ? replayStart(state, after, ctx.monotonicTime()) : end;
    count = end - after;
  } else if (pushes > 0) {
    const free = (options.sendBuffer ?? Infinity) - (connection.sent - connection.consumed);
    connection.hasGap = count > free;
    if (connection.hasGap) {
      state.overflows++;
      state.triggered.sendBuffer = true;
      if (options.slowConsumer === "disconnect") return void close(state, connection, ctx);
      count = free;
    }
    connection.sent += count;
    state.buffered += count;
  }
  state.open.positions += end - connection.position;
  connection.position = end;
  if (pushes > 0 && count === 0) return undefined;
  if (state.slice.after !== after || state.slice.publishedUs.length !== count)
    state.slice = { after, publishedUs: count === 0 ? [] : valuesOf(log, after, after + count) };
  return pushOf(state, connection, after, state.slice.publishedUs);
}

function pushOf(
  { options }: PushServerState,
  { subscriber, id, pushes }: Connection,
  after: number,
  publishedUs: readonly number[],
): Push {
  return {
    kind: "Push",
    subscriber,
    id,
    index: pushes,
    after,
    publishedUs,
    heartbeatUs: options.heartbeatInterval,
  };
}

/** Returns the earliest position from `position` on that the replay log covers. */
function replayStart({ log, options, triggered }: PushServerState, position: number, nowUs: number): number {
  const { replaySize = Infinity, replayDuration = Infinity } = options;
  const bySize = log.length - replaySize;
  const byAge = countLeading(log.length, (index) => valueAt(log, index)! < nowUs - replayDuration);
  if (bySize > position) triggered.replaySize = true;
  if (byAge > position) triggered.replayDuration = true;
  return Math.max(position, bySize, byAge);
}

function finish(state: PushServerState, job: Job, push: Push | undefined, ctx: Context): void {
  const connection = find(state, job.node, job);
  if (connection === undefined) return;
  connection.hasJob = false;
  if (push !== undefined) {
    send(state.outbox, job.node, push, ctx);
    connection.pushes++;
  }
  if (!isStreaming(connection.method)) remove(state, connection);
  else if (connection.position < state.log.length) enqueueJob(state, connection);
}

function find({ peers }: PushServerState, node: NodeId, address: Address): Connection | undefined {
  const connection = peers.get(node)?.connections[address.subscriber];
  return connection?.id === address.id ? connection : undefined;
}

function close(state: PushServerState, connection: Connection, ctx: Context): void {
  const { node, subscriber, id } = connection;
  remove(state, connection);
  send(state.outbox, node, { kind: "Close", subscriber, id }, ctx);
}

function remove(state: PushServerState, { node, subscriber, sent, consumed, position }: Connection): void {
  state.peers.get(node)!.connections[subscriber] = undefined;
  state.buffered -= sent - consumed;
  state.open.count--;
  state.open.positions -= position;
}

/** Returns the mean number of messages that a stream or poll has yet to send, rounded. */
export function meanLag({ log, open }: PushServerState): number {
  return open.count === 0 ? 0 : Math.max(0, Math.round(log.length - open.positions / open.count));
}
