import * as z from "zod";
import { positiveDuration, wholeNumber } from "../../runtime/index.ts";

const backTo = z.enum(["original", "head", "tail"]);
export type BackTo = z.output<typeof backTo>;

const back = z
  .strictObject({
    rejected: backTo.describe("after its consumer has answered with an error"),
    expired: backTo.describe("after no answer came, or its consumer was lost"),
  })
  .partial();
export type Back = z.output<typeof back>;

/** Keys of a queue in which real ones differ: a preset may have them. */
export const queueKnobs = {
  prefetch: wholeNumber(1, 100_000)
    .optional()
    .describe("messages that one consumer has at once; 1 unless given"),
  visibilityTimeout: positiveDuration
    .optional()
    .describe(
      "visibility timeout: a message returns to the queue if there is no response within this time. The delivery still counts against the `prefetch` of its consumer until the response arrives, or for three more leases. Default: 30s",
    ),
  requeue: z
    .union([backTo, back])
    .optional()
    .describe("where a message goes back to: its old place, the front or the end; place unless given"),
  maxDeliveries: wholeNumber(1)
    .optional()
    .describe(
      "delivery limit: a message that has failed so often becomes a dead letter; without it there is none",
    ),
  maxStalledCount: wholeNumber(1)
    .optional()
    .describe(
      "a separate limit for deliveries without a response; without it they count toward `deliveries`",
    ),
  lateAck: z
    .enum(["accepted", "rejected"])
    .optional()
    .describe(
      "the answer of a consumer whose lease is over still acknowledges its message, or not; accepted unless given",
    ),
};

export type QueueKnobs = z.input<z.ZodObject<typeof queueKnobs>>;
