import * as z from "zod";
import { findPreset, policyFields, toCallPolicy, type CallPolicy } from "../../rpc/index.ts";
import {
  distribution,
  duration,
  identifier,
  positiveDuration,
  wholeNumber,
  type OptionProblem,
} from "../../runtime/index.ts";
import { METHODS } from "./messages.ts";

const MAX_SUBSCRIBERS = 200_000;

/** Each interval costs events for every subscriber, so their rate must be bounded. */
const interval = duration.refine((us) => us >= 1_000, "the duration must be at least 1ms");

export const pushServerOptions = z.strictObject({
  acceptTime: distribution
    .optional()
    .describe("CPU time to accept a new connection, including its handshake and authentication. Default: 0."),
  pollTime: distribution
    .optional()
    .describe("CPU time to answer a poll on an existing connection. Default: 0."),
  deliveryTime: distribution
    .optional()
    .describe("CPU time to send one message to one subscriber. Default: 0."),
  acceptQueueSize: wholeNumber(0)
    .optional()
    .describe(
      "Maximum number of new connections that wait for the CPU, like a listen backlog. Others are refused at no cost. Default: unlimited.",
    ),
  sendBuffer: wholeNumber(1)
    .optional()
    .describe(
      "Maximum number of messages that a stream holds for a subscriber that has not processed them. Replayed messages do not count. Default: unlimited.",
    ),
  slowConsumer: z
    .enum(["disconnect", "drop"])
    .default("disconnect")
    .describe("Action when a message does not fit into `sendBuffer`: close the stream, or skip the message."),
  replaySize: wholeNumber(0)
    .optional()
    .describe(
      "Number of latest messages that a poll or a resuming subscriber can still get. Default: unlimited.",
    ),
  replayDuration: positiveDuration
    .optional()
    .describe("Age up to which a poll or a resuming subscriber can still get a message. Default: unlimited."),
  heartbeatInterval: interval
    .prefault("25s")
    .describe(
      "Time between heartbeats. A heartbeat ends a waiting long poll, and closes a WebSocket that has been silent since the previous one.",
    ),
});

/** Times are in microseconds. */
export type PushServerOptions = z.output<typeof pushServerOptions>;

const retry = policyFields.shape.retry.unwrap().shape;

const backoff = z
  .strictObject({
    initialBackoff: interval.describe("The first backoff."),
    multiplier: retry.multiplier.describe(
      "Factor by which the backoff grows with each failure, or `linear`.",
    ),
    maxBackoff: interval.describe("Cap on the backoff."),
    jitter: retry.jitter.describe("Jitter, as in a policy's `retry.jitter`. `100%` is none."),
    capAfterJitter: retry.capAfterJitter.describe("Whether `maxBackoff` applies after jitter."),
    backoffFrom: z
      .enum(["failure", "attempt"])
      .describe(
        "When a backoff starts: at the `failure`, or at the start of the failed `attempt`. With `attempt`, the first attempt after losing a connection is immediate.",
      ),
  })
  .partial();

const constant = (initialBackoff: string) =>
  ({ initialBackoff, multiplier: 1, maxBackoff: "1h", jitter: "100%" }) as const;

const PRESETS: Readonly<Record<string, { versions: string[]; backoff: z.input<typeof backoff> }>> = {
  eventsource: { versions: ["4.1.1"], backoff: constant("3s") },
  // Source: https://github.com/grpc/grpc/blob/master/doc/connection-backoff.md
  grpc: {
    versions: [],
    backoff: {
      initialBackoff: "1s",
      multiplier: 1.6,
      maxBackoff: "120s",
      jitter: "80%..120%",
      backoffFrom: "attempt",
    },
  },
  mqtt: { versions: ["5.17.0"], backoff: constant("1s") },
  "socket.io": {
    versions: ["4.8.4"],
    backoff: {
      initialBackoff: "1s",
      multiplier: 2,
      maxBackoff: "5s",
      jitter: "50%..150%",
      capAfterJitter: true,
    },
  },
};

const preset = z.string().transform((name, context) => {
  const found = findPreset(PRESETS, name);
  if ("backoff" in found) return backoff.parse(found.backoff);
  context.addIssue({ code: "custom", message: found.problem, params: { ...found, names: found.accepted } });
  return z.NEVER;
});

export const subscribersOptions = z.strictObject({
  calls: identifier.describe("The system to subscribe to. Its program must be `push-server`."),
  count: wholeNumber(1, MAX_SUBSCRIBERS)
    .prefault(1)
    .describe("Number of subscribers. They are divided evenly among the `replicas`."),
  method: z.enum(METHODS).default("websocket").describe("How subscribers receive messages."),
  pollInterval: interval.prefault("5s").describe("Time between the starts of two polls, with `polling`."),
  rampUp: duration
    .optional()
    .describe(
      "Time over which the subscribers' first requests are spread evenly. Default: `pollInterval` with `polling`, and otherwise 0.",
    ),
  processingTime: distribution
    .optional()
    .describe("Time that a subscriber needs for a message. It processes one at a time. Default: 0."),
  resume: z
    .boolean()
    .optional()
    .describe(
      "Whether a subscriber that reconnects asks for the messages after the last one that it processed. Default: true, except with `websocket`.",
    ),
  timeout: positiveDuration
    .prefault("20s")
    .describe(
      "Maximum wait for a response. A stream or long poll fails if nothing arrives for this time plus the server's `heartbeatInterval`.",
    ),
  reconnect: z
    .strictObject({
      preset: preset
        .optional()
        .describe(
          "Client whose backoff to use: `eventsource`, `grpc`, `mqtt` or `socket.io`. The other keys override it. Default: `eventsource` with `sse`, and otherwise `socket.io`.",
        ),
      ...backoff.shape,
    })
    .optional()
    .describe("The backoff between connection attempts. Subscribers never give up."),
});

/** The options as written. Times are in microseconds. */
export type SubscribersOptions = z.output<typeof subscribersOptions>;

export interface Reconnect {
  readonly retry: NonNullable<CallPolicy["retry"]>;
  readonly backoffFrom: "failure" | "attempt";
}

/** Applies the preset of `reconnect`, and converts its backoff to a retry policy. */
export function resolveReconnect({ method, reconnect = {} }: SubscribersOptions): Reconnect {
  const { preset: named = preset.parse(method === "sse" ? "eventsource" : "socket.io"), ...own } = reconnect;
  const { backoffFrom = "failure", ...settings } = { ...named, ...own };
  return { retry: toCallPolicy({ retry: settings }).retry!, backoffFrom };
}

export function subscribersProblems(
  options: SubscribersOptions,
  { length }: readonly string[],
): OptionProblem[] {
  const { jitter, multiplier } = resolveReconnect(options).retry;
  const problems: OptionProblem[] = [];
  if (jitter === "decorrelated" && multiplier === 0)
    problems.push({
      option: ["reconnect", "multiplier"],
      problem: "decorrelated jitter multiplies the previous backoff, so `multiplier` must be a number",
      found: "linear",
      accepted: ["3"],
    });
  if (options.count < length)
    problems.push({
      option: "count",
      problem: "each replica needs a subscriber, so `count` must be at least `replicas`",
      found: String(options.count),
      accepted: [`at least ${length}`],
    });
  return problems;
}
