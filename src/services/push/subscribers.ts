/** A group of browsers or devices that receive the messages of a push server. See docs/real-time-delivery.md. */
import { groupDigits, sum } from "../../base/index.ts";
import { createProgramEntry, type Invariant, type Program, type ProgramMetric } from "../../runtime/index.ts";
import {
  flush,
  sizeBytes,
  SUBSCRIPTION_MESSAGES,
  type Packet,
  type SubscriptionMessage,
} from "./messages.ts";
import { subscribersOptions, subscribersProblems, type SubscribersOptions } from "./options.ts";
import {
  createSubscribers,
  onDisconnect,
  onMessage,
  onTimer,
  type SubscribersState,
} from "./subscriptions.ts";

const monotonicDelivery: Invariant<SubscribersState> = {
  name: "monotonic-delivery",
  description:
    "A subscriber processes messages in the order of publication, and none twice, even across reconnects.",
  source: "HTML Living Standard, section 9.2.4",
  ghost: () => undefined,
  check: (_ghost, { violation }) => violation,
};

const subscribers: Program<SubscribersState, SubscriptionMessage | Packet, SubscribersOptions> = {
  name: "subscribers",
  messages: SUBSCRIPTION_MESSAGES,
  timers: ["request", "timeout", "process"],
  init: createSubscribers,
  onRestart: (_durable, ctx, options) => createSubscribers(options, ctx),
  onMessage(state, from, message, ctx) {
    for (const part of message.kind === "Packet" ? message.parts : [message])
      onMessage(state, from, part, ctx);
    flush(state.outbox, ctx);
  },
  onTimer(state, name, ctx, index) {
    onTimer(state, name, ctx, index);
    flush(state.outbox, ctx);
  },
  network: { onDisconnect, sizeBytes },
  timing: { workTimers: ["process"], ignoresWallClock: true, actors: ({ count }) => count },
  safety: { invariants: [monotonicDelivery] },
  recovery: {
    shortfalls({ name, options: { count }, running, total }) {
      const [delivered, missed] = [total("messages-delivered"), total("messages-missed")];
      const offline = count - sum(running.map((one) => one.subscribers.length - one.reconnecting));
      return [
        offline > 0 && {
          title: "Subscribers are offline at the end",
          detail: `${groupDigits(offline)} of ${groupDigits(count)} in "${name}" are down, paused or reconnecting`,
        },
        missed > 0 && {
          title: "Subscribers missed messages",
          detail: `${groupDigits(missed)} of ${groupDigits(delivered + missed)} deliveries to "${name}"`,
        },
      ].filter((one) => one !== false);
    },
  },
  config: {
    sharedOptions: ["calls", "count"],
    initialOptions: ["rampUp"],
    ineffectiveOptions: ({ method }) => ({
      pollInterval: method !== "polling" && "it requires `method: polling`",
    }),
    untriggeredOptions: ({ failures, delivered, options }, neverFired) => ({
      rampUp: options.count === 1 && "the only subscriber starts at once",
      processingTime: delivered === 0 && neverFired("process") && "no message processed",
      resume: failures === 0 && "no reconnect",
      reconnect: failures === 0 && "no reconnect",
      timeout: neverFired("timeout"),
    }),
  },
  metrics: {
    measures: {
      "messages-delivered": { kind: "counter", description: "messages that subscribers processed" },
      "messages-missed": { kind: "counter", description: "messages that subscribers skipped" },
      "subscriber-requests": { kind: "counter", description: "polls and connection attempts" },
      reconnects: { kind: "counter", description: "connection attempts after a failure" },
      "delivery-latency-sum": { kind: "counter", description: "total delivery latency, µs" },
      "connected-subscribers": { kind: "gauge", description: "subscribers that are connected" },
      "reconnecting-subscribers": {
        kind: "gauge",
        description: "subscribers that have yet to reconnect after a failure",
        role: "backlog",
        cause: "subscribers cannot connect or keep losing their connections",
      },
      "subscriber-lag": {
        kind: "gauge",
        description: "messages not yet processed, per subscriber",
        role: "backlog",
        cause: "messages arrive faster than the subscribers process them",
        utilization: "busy-subscribers",
      },
      "busy-subscribers": {
        kind: "gauge",
        description: "fraction of the subscribers that process a message",
      },
      "offline-time": {
        kind: "gauge",
        description: "time for which no subscriber has been connected, µs",
        role: "lag",
      },
      "delivery-latency": { kind: "gauge", description: "latency of the deliveries at this instant, µs" },
    },
    measure: (state, nowUs) => [
      state.delivered,
      state.missed,
      state.requests,
      state.reconnects,
      state.latencyUs,
      state.connected,
      state.reconnecting,
      Math.round(state.unprocessed / state.subscribers.length),
      state.busy / state.subscribers.length,
      nowUs - (state.offlineSinceUs ?? nowUs),
      state.peakAtUs === nowUs ? state.peakLatencyUs : 0,
    ],
    isSteady: ({ peakAtUs, offlineSinceUs }, nowUs) => peakAtUs < nowUs && offlineSinceUs === undefined,
  },
  display: {
    kind: "subscribers",
    describe: ({ options, subscribers: { length }, connected, delivered, missed }) => ({
      brief: `${connected} of ${length} connected`,
      rows: [
        ["method", options.method],
        ["connected", `${connected} of ${length}`],
        ["messages delivered", String(delivered)],
        ["messages missed", String(missed)],
      ],
    }),
    assumptions: [
      "The subscribers on one node share its faults and its network connection to each replica. A restart replaces them with new subscribers.",
      "A subscriber connects directly to a random replica, without a load balancer or DNS.",
    ],
  },
};

export const entry = createProgramEntry({
  program: subscribers,
  options: subscribersOptions,
  isFlat: true,
  problems: subscribersProblems,
  calls: ({ calls }) => [
    { at: ["calls"], system: calls, accepts: ({ messages }) => "Push" in messages && "Response" in messages },
  ],
  metrics: [
    counter(
      "messages-delivered",
      "Messages that subscribers processed. A message counts once for each subscriber.",
    ),
    counter(
      "messages-missed",
      "Messages that subscribers will never get, because a send buffer was full, the replay log did not reach back, or they did not resume. A gap counts when its subscriber has processed the messages before it, or has reconnected.",
    ),
    counter("subscriber-requests", "Polls and connection attempts of subscribers."),
    counter("reconnects", "Connection attempts of subscribers after a failure, whether or not they succeed."),
    {
      name: "delivery-latency mean",
      kind: "derived",
      unit: "ms",
      description:
        "Mean time from a message's entry into the log of a push server until a subscriber has processed it, for the deliveries that end in the time span.",
      compute(span) {
        const count = span.increase("messages-delivered");
        return count ? span.increase("delivery-latency-sum")! / count / 1_000 : null;
      },
    },
    {
      name: "delivery-latency max",
      kind: "max",
      measure: "delivery-latency",
      events: "messages-delivered",
      unit: "ms",
      description: "The longest delivery that ends in the time span.",
    },
    {
      name: "connected-subscribers",
      kind: "derived",
      description:
        "Subscribers that are connected at the end of the time span, as far as they know. A subscriber that polls is connected from a response until a failure.",
      compute: (span) => span.atEnd("connected-subscribers"),
    },
    {
      name: "time-until connected-subscribers",
      kind: "time-until",
      measure: "connected-subscribers",
      description: "a given number of subscribers are connected",
    },
    {
      name: "time-until reconnects",
      kind: "time-until",
      measure: "reconnects",
      description: "subscribers have made a given number of `reconnects`",
    },
  ],
});

function counter(name: string, description: string): ProgramMetric {
  return { name, kind: "counter", measure: name, description };
}
