/**
 * A server that sends every message that is written to it to all of its subscribers, by polling, long polling,
 * server-sent events or WebSocket. See docs/real-time-delivery.md.
 */
import {
  createAppendList,
  createFifo,
  forkList,
  pushTo,
  sum,
  valuesOf,
  type AppendList,
} from "../../base/index.ts";
import { respond } from "../../rpc/index.ts";
import {
  CLIENT_MESSAGES,
  createProgramEntry,
  isProbe,
  NO_NODE,
  type ClientRequest,
  type Context,
  type NodeId,
  type Program,
} from "../../runtime/index.ts";
import {
  fanOut,
  meanLag,
  onClose,
  onConsumed,
  onDisconnect,
  onSubscribe,
  onWorkDone,
  sendHeartbeats,
  type PushServerState,
} from "./connections.ts";
import {
  flush,
  sizeBytes,
  type Packet,
  SUBSCRIPTION_MESSAGES,
  type BackplaneMessage,
  type SubscriptionMessage,
} from "./messages.ts";
import { pushServerOptions, type PushServerOptions } from "./options.ts";

/** The time between a replica's requests for broadcasts that it may have missed, in microseconds. */
const CATCH_UP_INTERVAL_US = 1_000_000;

const ACCEPTED = { outcome: "ok", isStateless: true } as const;

type ServerMessage = ClientRequest | SubscriptionMessage | BackplaneMessage;

const pushServer: Program<PushServerState, ServerMessage | Packet, PushServerOptions> = {
  name: "push-server",
  messages: {
    ...CLIENT_MESSAGES,
    ...SUBSCRIPTION_MESSAGES,
    Publish: { family: "other" },
    Published: { family: "other", reply: true },
    CatchUp: { family: "other" },
    Broadcast: { family: "append" },
  },
  timers: ["work", "heartbeat", "catch-up"],
  init: (options, ctx) => start(options, createAppendList(), ctx),
  onRestart: (_durable, ctx, options, log) =>
    start(options, log === undefined ? createAppendList() : forkList(log as AppendList<number>), ctx),
  onMessage(state, from, message, ctx) {
    for (const part of message.kind === "Packet" ? message.parts : [message]) onPart(state, from, part, ctx);
    flush(state.outbox, ctx);
  },
  onTimer(state, name, ctx) {
    if (name === "work") onWorkDone(state, ctx);
    else if (name === "heartbeat") {
      sendHeartbeats(state, ctx);
      ctx.setTimer(name, state.options.heartbeatInterval);
    } else catchUp(state, ctx);
    flush(state.outbox, ctx);
  },
  network: { onDisconnect, sizeBytes, messagesPeers: true },
  timing: { workTimers: ["work"], ignoresWallClock: true },
  server: { unsupportedOperations: ["read", "cas"] },
  config: {
    ineffectiveOptions: ({ sendBuffer }) => ({
      slowConsumer: sendBuffer === undefined && "it requires `sendBuffer`",
    }),
    untriggeredOptions: ({ triggered }) => ({
      acceptTime: !triggered.acceptTime && "no connection accepted",
      pollTime: !triggered.pollTime && "no poll on an existing connection",
      deliveryTime: !triggered.deliveryTime && "no message sent",
      acceptQueueSize: !triggered.acceptQueueSize && "no connection refused",
      sendBuffer: !triggered.sendBuffer && "no buffer overflowed",
      slowConsumer: !triggered.sendBuffer && "no buffer overflowed",
      replaySize: !triggered.replaySize && "no older message requested",
      replayDuration: !triggered.replayDuration && "no older message requested",
    }),
  },
  metrics: {
    measures: {
      "messages-published": { kind: "counter", description: "messages that were published" },
      "buffer-overflows": { kind: "counter", description: "times that a send buffer was full" },
      "buffered-messages": { kind: "gauge", description: "messages in the send buffers" },
      "queue-length": {
        kind: "gauge",
        description: "requests waiting for the CPU",
        role: "backlog",
        cause: "connections and polls arrive faster than the CPU can handle them",
        whilePaused: "requests",
      },
      "subscriber-lag": {
        kind: "gauge",
        description: "messages not yet sent, per subscriber",
        role: "backlog",
        cause: "messages are published faster than the CPU can send them",
      },
      "next-message": { kind: "gauge", description: "sequence number of the next message", role: "position" },
    },
    measure: (state) => [
      state.published,
      state.overflows,
      state.buffered,
      state.waiting.accept + state.waiting.poll,
      meanLag(state),
      state.log.length + 1,
    ],
    isSteady: () => true,
    saveAccounting: ({ log }) => log,
    measureDown: () => [0, 0, 0, 0, 0, 0],
  },
  display: {
    kind: "push-server",
    describe({ log, peers, buffered, waiting }) {
      const open = sum(Array.from(peers.values(), ({ connections }) => connections.filter(Boolean).length));
      return {
        brief: `${open} open`,
        rows: [
          ["latest message", String(log.length)],
          ["streams and polls", String(open)],
          ["waiting to be accepted", String(waiting.accept)],
          ["buffered messages", String(buffered)],
        ],
      };
    },
    assumptions: [
      "A push server has one channel and one core for each replica. Publishing and heartbeats take no CPU time.",
      "The replay log survives a crash without a disk sync, as if it were in an external store. A retried publish is a new message.",
      "The first replica orders all messages, so nothing is published while it is unavailable.",
    ],
  },
};

export const entry = createProgramEntry({
  program: pushServer,
  options: pushServerOptions,
  isFlat: true,
  metrics: [
    {
      name: "messages-published",
      kind: "counter",
      measure: "messages-published",
      description: "Messages that push servers added to their log.",
    },
    {
      name: "buffer-overflows",
      kind: "counter",
      measure: "buffer-overflows",
      description:
        "Times that a push server closed a stream or skipped messages because of its `sendBuffer`.",
    },
    {
      name: "buffered-messages max",
      kind: "max",
      measure: "buffered-messages",
      description: "The greatest number of messages in all send buffers of one replica of a push server.",
    },
    {
      name: "subscriber-lag max",
      kind: "max",
      measure: "subscriber-lag",
      description:
        "The greatest mean number of messages per subscriber that one replica of a push server has yet to send, or that one node of subscribers has received but not processed.",
    },
  ],
});

function start(options: PushServerOptions, log: AppendList<number>, ctx: Context): PushServerState {
  ctx.setTimer("heartbeat", options.heartbeatInterval);
  if (ctx.index > 0) ctx.setTimer("catch-up", 0);
  return {
    options,
    log,
    outbox: { to: NO_NODE, parts: [] },
    peers: new Map(),
    slice: { after: 0, publishedUs: [] },
    jobs: createFifo(),
    running: [],
    waiting: { accept: 0, poll: 0, write: 0 },
    buffered: 0,
    open: { count: 0, positions: 0 },
    published: 0,
    overflows: 0,
    triggered: {},
  };
}

function onPart(state: PushServerState, from: NodeId, message: ServerMessage, ctx: Context): void {
  if (message.kind === "Consumed") onConsumed(state, from, message, ctx);
  else if (message.kind === "Subscribe") onSubscribe(state, from, message, ctx);
  else if (message.kind === "Close") onClose(state, from, message);
  else if (message.kind === "Request") onRequest(state, from, message, ctx);
  else if (message.kind !== "Push" && message.kind !== "KeepAlive") onBackplane(state, from, message, ctx);
}

function onRequest(state: PushServerState, client: NodeId, request: ClientRequest, ctx: Context): void {
  if (isProbe(request)) respond(client, request, { outcome: "ok" }, ctx);
  else if (request.f !== "write") respond(client, request, { outcome: "fail", error: "unsupported" }, ctx);
  else if (ctx.index > 0) ctx.send<BackplaneMessage>(ctx.replicas[0]!, { kind: "Publish", client, request });
  else {
    respond(client, request, ACCEPTED, ctx);
    publish(state, ctx);
  }
}

function publish(state: PushServerState, ctx: Context): void {
  const broadcast = { kind: "Broadcast", after: state.log.length, publishedUs: [ctx.monotonicTime()] };
  state.published++;
  pushTo(state.log, ctx.monotonicTime());
  for (const peer of ctx.peers) ctx.send(peer, broadcast);
  fanOut(state, ctx);
}

function onBackplane(state: PushServerState, from: NodeId, message: BackplaneMessage, ctx: Context): void {
  const { log } = state;
  switch (message.kind) {
    case "Publish":
      ctx.send(from, { ...message, kind: "Published" });
      return publish(state, ctx);
    case "Published":
      return respond(message.client, message.request, ACCEPTED, ctx);
    case "CatchUp":
      if (message.after < log.length)
        ctx.send(from, { ...message, kind: "Broadcast", publishedUs: valuesOf(log, message.after) });
      return;
    case "Broadcast":
      if (message.after > log.length) return catchUp(state, ctx);
      for (const timeUs of message.publishedUs.slice(log.length - message.after)) pushTo(log, timeUs);
      fanOut(state, ctx);
  }
}

function catchUp({ log }: PushServerState, ctx: Context): void {
  ctx.send<BackplaneMessage>(ctx.replicas[0]!, { kind: "CatchUp", after: log.length });
  ctx.setTimer("catch-up", CATCH_UP_INTERVAL_US);
}
