import * as z from "zod";
import { findPreset, type Versioned } from "../../rpc/index.ts";
import { positiveDuration, wholeNumber } from "../../runtime/index.ts";

const requeuePosition = z.enum(["original", "head", "tail"]);
export type RequeuePosition = z.output<typeof requeuePosition>;

const requeueByCause = z
  .strictObject({
    rejected: requeuePosition.describe(
      "Position after the consumer responds with an error. Default: original.",
    ),
    expired: requeuePosition.describe(
      "Position after the visibility timeout expires or the consumer is lost. Default: original.",
    ),
  })
  .partial();
export type RequeueByCause = z.output<typeof requeueByCause>;

/** The queue options in which real brokers differ, and which a preset can set. */
export const queuePresetFields = {
  prefetch: wholeNumber(1, 100_000)
    .optional()
    .describe("Maximum number of deliveries in flight per consumer. Default: 1."),
  visibilityTimeout: positiveDuration
    .optional()
    .describe(
      "Time after which a delivered message returns to the queue if there is no response. The delivery still counts against its consumer's `prefetch` until the response arrives, or for three more visibility timeouts. Default: 30s.",
    ),
  requeue: z
    .union([requeuePosition, requeueByCause])
    .optional()
    .describe(
      "Position at which a message is requeued after a failed delivery: its `original` position, the `head` or the `tail`. Can be set separately for `rejected` and `expired` deliveries. Default: original.",
    ),
  maxDeliveries: wholeNumber(1)
    .optional()
    .describe("Number of failed deliveries after which a message is dead-lettered. Default: unlimited."),
  maxStalledCount: wholeNumber(1)
    .optional()
    .describe(
      "Number of deliveries without a response after which a message is dead-lettered. If omitted, these deliveries count toward `maxDeliveries`.",
    ),
  lateAck: z
    .enum(["accepted", "rejected"])
    .optional()
    .describe(
      "Whether an acknowledgment that arrives after the visibility timeout is `accepted` or `rejected`. Default: accepted.",
    ),
};

type QueuePresetOptions = z.input<z.ZodObject<typeof queuePresetFields>>;

/** The default behavior of a real message broker, expressed as scenario options. */
export interface QueuePreset extends Versioned {
  readonly server: string;
  readonly options: QueuePresetOptions;
}

export const QUEUE_PRESETS: Readonly<Record<string, QueuePreset>> = {
  // RabbitMQ detects a dead consumer when its connection closes or, failing that, when heartbeats time out after a
  // minute.
  rabbitmq: {
    server: "RabbitMQ, a quorum queue",
    versions: ["3.10.8"],
    options: {
      visibilityTimeout: "60s",
      requeue: { rejected: "tail", expired: "head" },
      lateAck: "rejected",
    },
  },
  beanstalkd: {
    server: "beanstalkd",
    versions: ["1.12"],
    options: { visibilityTimeout: "60s", requeue: "original", lateAck: "rejected" },
  },
  bullmq: {
    server: "BullMQ",
    versions: ["6.7.12"],
    options: {
      visibilityTimeout: "30s",
      requeue: { rejected: "tail", expired: "head" },
      lateAck: "rejected",
      maxDeliveries: 1,
      maxStalledCount: 2,
    },
  },
  jetstream: {
    server: "NATS JetStream, a work queue",
    versions: ["2.9.10"],
    options: { visibilityTimeout: "30s", requeue: "head", lateAck: "accepted" },
  },
};

const presetOptions = z.strictObject(queuePresetFields);

/** Resolves a preset name such as `rabbitmq` or `rabbitmq@3.10` to its settings. */
export const queuePresetSchema = z.string().transform((presetName, context) => {
  const preset = findPreset(QUEUE_PRESETS, presetName);
  if ("options" in preset) return presetOptions.parse(preset.options);
  const { problem, found, accepted } = preset;
  context.addIssue({ code: "custom", message: problem, params: { found, accepted, names: accepted } });
  return z.NEVER;
});
