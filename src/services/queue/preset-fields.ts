import * as z from "zod";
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

export type QueuePresetOptions = z.input<z.ZodObject<typeof queuePresetFields>>;
