/** The subscribers on one node: their requests, their processing of messages, and their reconnects. */
import { createFifo, dequeue, enqueue, type Fifo } from "../../base/index.ts";
import { retryBackoffUs } from "../../rpc/index.ts";
import { NO_NODE, type Context, type NodeId } from "../../runtime/index.ts";
import { flush, isStreaming, send, type Outbox, type Push, type SubscriptionMessage } from "./messages.ts";
import { resolveReconnect, type Reconnect, type SubscribersOptions } from "./options.ts";

interface Subscriber {
  readonly index: number;
  /** The replica of the latest request. */
  server: NodeId;
  /** The ID and start time of the latest request. */
  id: number;
  startedUs: number;
  /** Whether that request can still get a `Push`. */
  isOpen: boolean;
  /** A response makes a subscriber `connected`, and a failure `reconnecting`. It stays connected between two polls. */
  status: "starting" | "connected" | "reconnecting";
  /** The number of the last message that was processed or missed. Undefined before the first response. */
  position: number | undefined;
  /** The `Push` messages of the request that have arrived in order, and the count to report in `Consumed`. */
  pushes: number;
  consumed: number;
  /** `Push` messages that arrived out of order, by index. This happens only without `network.connections`. */
  early: Map<number, Push> | undefined;
  /** The `Push` that is being processed, the number of its messages that are done, and those that wait behind it. */
  current: Push | undefined;
  done: number;
  inbox: Fifo<Push> | undefined;
  /** The messages of `current` and `inbox` that are not processed yet. */
  unprocessed: number;
  /** The time at which an open request fails unless something arrives. Its timer is moved only when it fires. */
  deadlineUs: number;
  heartbeatUs: number;
  /** The number of backoffs since the last response, and the length of the latest. */
  backoffs: number;
  backoffUs: number;
}

export interface SubscribersState {
  readonly options: SubscribersOptions;
  readonly outbox: Outbox;
  readonly reconnect: Reconnect;
  readonly subscribers: readonly Subscriber[];
  /** The indexes of the subscribers with an open request, by replica. */
  readonly open: Map<NodeId, Set<number>>;
  connected: number;
  reconnecting: number;
  delivered: number;
  /** The messages that have arrived in order and are not processed yet. */
  unprocessed: number;
  /** The number of subscribers that have such messages. */
  busy: number;
  /** Since when a failure has left no subscriber connected. */
  offlineSinceUs: number | undefined;
  missed: number;
  requests: number;
  reconnects: number;
  failures: number;
  /** The sum of the delivery latencies. */
  latencyUs: number;
  /** The greatest latency of the deliveries at `peakAtUs`, which is the time of the latest delivery. */
  peakLatencyUs: number;
  peakAtUs: number;
  /** Describes the first response that repeated or reordered messages. */
  violation: string | undefined;
}

/** Creates this node's share of the subscribers, and schedules their first requests. */
export function createSubscribers(options: SubscribersOptions, ctx: Context): SubscribersState {
  const { count, method, pollInterval, rampUp = method === "polling" ? pollInterval : 0 } = options;
  const nodes = ctx.replicas.length;
  const subscribers = Array.from(
    { length: Math.ceil((count - ctx.index) / nodes) },
    (_, index): Subscriber => {
      ctx.setTimer("request", Math.floor((rampUp * (index * nodes + ctx.index)) / count), index);
      return {
        index,
        server: NO_NODE,
        id: -1,
        startedUs: 0,
        isOpen: false,
        status: "starting",
        position: undefined,
        pushes: 0,
        consumed: 0,
        early: undefined,
        current: undefined,
        done: 0,
        inbox: undefined,
        unprocessed: 0,
        deadlineUs: 0,
        heartbeatUs: 0,
        backoffs: 0,
        backoffUs: 0,
      };
    },
  );
  return {
    options,
    outbox: { to: NO_NODE, parts: [] },
    reconnect: resolveReconnect(options),
    subscribers,
    open: new Map(),
    connected: 0,
    reconnecting: 0,
    delivered: 0,
    unprocessed: 0,
    busy: 0,
    offlineSinceUs: undefined,
    missed: 0,
    requests: 0,
    reconnects: 0,
    failures: 0,
    latencyUs: 0,
    peakLatencyUs: 0,
    peakAtUs: 0,
    violation: undefined,
  };
}

export function onMessage(
  state: SubscribersState,
  from: NodeId,
  message: SubscriptionMessage,
  ctx: Context,
): void {
  const { kind, subscriber, id } = message;
  const one = state.subscribers[subscriber]!;
  if (!one.isOpen || one.id !== id) {
    // The server still has a stream that the subscriber has left.
    if (kind !== "Close" && isStreaming(state.options.method))
      send(state.outbox, from, { kind: "Close", subscriber, id }, ctx);
  } else if (kind === "Push") onPush(state, one, message, ctx);
  else if (kind === "Close") fail(state, one, ctx);
  // After a lost `Push`, nothing else arrives in order, so the stream counts as silent.
  else if (kind === "KeepAlive" && message.pushes <= one.pushes) {
    extendDeadline(state, one, ctx);
    if (state.options.method === "websocket") sendConsumed(state, one, ctx);
  }
}

export function onTimer(state: SubscribersState, name: string, ctx: Context, index: number): void {
  const one = state.subscribers[index]!;
  if (name === "request") sendRequest(state, one, ctx);
  else if (name === "process") {
    deliver(state, one, ctx);
    processMessages(state, one, ctx);
  } else if (one.deadlineUs > ctx.monotonicTime())
    ctx.setTimer(name, one.deadlineUs - ctx.monotonicTime(), index);
  else {
    send(state.outbox, one.server, { kind: "Close", subscriber: index, id: one.id }, ctx);
    flush(state.outbox, ctx);
    ctx.redial?.(one.server);
    fail(state, one, ctx);
  }
}

export function onDisconnect(state: SubscribersState, server: NodeId, _reason: string, ctx: Context): void {
  for (const index of state.open.get(server) ?? []) fail(state, state.subscribers[index]!, ctx);
}

function sendRequest(state: SubscribersState, one: Subscriber, ctx: Context): void {
  const { calls, method, timeout, resume = method !== "websocket" } = state.options;
  const nowUs = ctx.monotonicTime();
  const isNew = one.status !== "connected";
  if (isNew) {
    const servers = ctx.resolve(calls);
    one.server = servers[servers.length === 1 ? 0 : Math.floor(ctx.random() * servers.length)]!;
    if (one.status === "reconnecting") state.reconnects++;
  }
  state.requests++;
  one.id = Math.max(one.id + 1, nowUs);
  one.startedUs = nowUs;
  one.isOpen = true;
  one.pushes = one.consumed = 0;
  if (!state.open.has(one.server)) state.open.set(one.server, new Set());
  state.open.get(one.server)!.add(one.index);
  const waitUs = timeout + (method === "long-polling" && !isNew ? one.heartbeatUs : 0);
  one.deadlineUs = nowUs + waitUs;
  ctx.setTimer("timeout", waitUs, one.index);
  send(
    state.outbox,
    one.server,
    {
      kind: "Subscribe",
      subscriber: one.index,
      id: one.id,
      method,
      isNew,
      position: one.position ?? 0,
      resumes: one.position !== undefined && (resume || !isNew),
    },
    ctx,
  );
}

function onPush(state: SubscribersState, one: Subscriber, push: Push, ctx: Context): void {
  if (push.index > one.pushes) (one.early ??= new Map()).set(push.index, push);
  if (push.index !== one.pushes) return;
  setStatus(state, one, "connected");
  state.offlineSinceUs = undefined;
  one.backoffs = 0;
  one.heartbeatUs = push.heartbeatUs;
  if (isStreaming(state.options.method)) extendDeadline(state, one, ctx);
  else endRequest(state, one, ctx);
  const isIdle = one.current === undefined;
  for (let next: Push | undefined = push; next !== undefined; next = one.early?.get(one.pushes)) {
    one.early?.delete(one.pushes);
    one.pushes++;
    addUnprocessed(state, one, next.publishedUs.length);
    if (one.current === undefined) begin(state, one, next);
    else enqueue((one.inbox ??= createFifo()), next);
  }
  if (isIdle) processMessages(state, one, ctx);
}

/** Makes a `Push` the current one, and counts the gap before it. */
function begin(state: SubscribersState, one: Subscriber, push: Push): void {
  const { position = push.after } = one;
  if (push.after < position)
    state.violation ??= `subscriber ${one.index + 1} got message ${push.after + 1} after message ${position}`;
  else state.missed += push.after - position;
  one.position = push.after;
  one.current = push;
  one.done = 0;
}

/** Processes messages until one takes time. After the response to a poll, starts the next poll. */
function processMessages(state: SubscribersState, one: Subscriber, ctx: Context): void {
  const { method, processingTime, pollInterval } = state.options;
  while (one.current !== undefined) {
    if (one.done === one.current.publishedUs.length) {
      if (one.current.index > 0) sendConsumed(state, one, ctx);
      one.current = undefined;
      const next = one.inbox && dequeue(one.inbox);
      if (next !== undefined) begin(state, one, next);
    } else if (processingTime === undefined) deliver(state, one, ctx);
    else return ctx.setTimer("process", ctx.sampleUs(processingTime), one.index);
  }
  if (method === "long-polling") sendRequest(state, one, ctx);
  else if (method === "polling")
    ctx.setTimer("request", one.startedUs + pollInterval - ctx.monotonicTime(), one.index);
}

function deliver(state: SubscribersState, one: Subscriber, ctx: Context): void {
  const { publishedUs, after, index } = one.current!;
  const nowUs = ctx.monotonicTime();
  const latencyUs = nowUs - publishedUs[one.done++]!;
  one.position = after + one.done;
  if (index > 0) one.consumed++;
  state.delivered++;
  addUnprocessed(state, one, -1);
  state.latencyUs += latencyUs;
  state.peakLatencyUs = Math.max(latencyUs, state.peakAtUs === nowUs ? state.peakLatencyUs : 0);
  state.peakAtUs = nowUs;
}

function addUnprocessed(state: SubscribersState, one: Subscriber, count: number): void {
  state.busy += Math.sign(one.unprocessed + count) - Math.sign(one.unprocessed);
  one.unprocessed += count;
  state.unprocessed += count;
}

function setStatus(state: SubscribersState, one: Subscriber, status: "connected" | "reconnecting"): void {
  if (one.status !== "starting") state[one.status]--;
  state[status]++;
  one.status = status;
}

function sendConsumed(
  state: SubscribersState,
  { server, index, id, consumed }: Subscriber,
  ctx: Context,
): void {
  send(state.outbox, server, { kind: "Consumed", subscriber: index, id, count: consumed }, ctx);
}

function extendDeadline({ options }: SubscribersState, one: Subscriber, ctx: Context): void {
  one.deadlineUs = ctx.monotonicTime() + one.heartbeatUs + options.timeout;
}

function endRequest({ open }: SubscribersState, one: Subscriber, ctx: Context): void {
  one.isOpen = false;
  open.get(one.server)!.delete(one.index);
  ctx.cancelTimer("timeout", one.index);
}

/** Ends a subscriber's open request, discards the messages that it has not processed, and schedules a reconnect. */
function fail(state: SubscribersState, one: Subscriber, ctx: Context): void {
  const { retry, backoffFrom } = state.reconnect;
  const wasConnected = one.status === "connected";
  endRequest(state, one, ctx);
  ctx.cancelTimer("process", one.index);
  one.current = one.inbox = one.early = undefined;
  addUnprocessed(state, one, -one.unprocessed);
  setStatus(state, one, "reconnecting");
  if (state.connected === 0) state.offlineSinceUs ??= ctx.monotonicTime();
  state.failures++;
  if (wasConnected && backoffFrom === "attempt") return ctx.setTimer("request", 0, one.index);
  one.backoffUs = retryBackoffUs(retry, ++one.backoffs, false, one.backoffUs, ctx.random(), 0);
  const elapsedUs = backoffFrom === "attempt" ? ctx.monotonicTime() - one.startedUs : 0;
  // Jitter can reduce a backoff to 0, and simulated time must advance.
  ctx.setTimer("request", Math.max(1, Math.round(one.backoffUs) - elapsedUs), one.index);
}
