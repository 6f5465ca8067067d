import * as z from "zod";
import { formatDuration } from "../../base/index.ts";
import { override } from "../../rpc/index.ts";
import {
  duration,
  positiveDuration,
  wholeNumber,
  type OptionProblem,
  type SystemCall,
} from "../../runtime/index.ts";
import { like } from "./presets.ts";
import { queueKnobs, type Back, type BackTo } from "./knobs.ts";

/** A queue of messages before their consumers. Complete. Times in µs. */
export interface QueueOptions {
  readonly consumer: string;
  readonly prefetch: number;
  readonly visibilityTimeout: number;
  readonly requeue: Readonly<Record<keyof Back, BackTo>>;
  readonly maxDeliveries: number;
  readonly maxStalledCount: number;
  readonly lateAck: "accepted" | "rejected";
  readonly redeliveryDelay: number;
  readonly delivery: "at-least-once" | "at-most-once";
  readonly orderByKey: boolean;
  readonly order: "fifo" | "priority";
  readonly deliveryDelay: number;
  readonly ttl: number;
  readonly maxLength: number;
  readonly overflow: "reject" | "drop-oldest" | "drop-newest" | "block";
  readonly deduplicationWindow: number;
  readonly durable: boolean;
}

/** A queue as documents describe it. */
export const queueOptions = z.strictObject({
  consumer: z
    .string()
    .min(1)
    .describe(
      "the consumers: the system whose nodes get the messages, each as a call; a good answer acknowledges it",
    ),
  preset: like
    .optional()
    .describe(
      "a queue whose behaviour is meant: rabbitmq, beanstalkd, bullmq, jetstream. All other keys override it",
    ),
  ...queueKnobs,
  redeliveryDelay: duration
    .optional()
    .describe(
      "wait before a message can be delivered again after an error or an expired lease. Default: none",
    ),
  delivery: z
    .enum(["at-least-once", "at-most-once"])
    .optional()
    .describe(
      "a message is forgotten after its consumer has answered (at least once), or before, when it is sent (at most once); after unless given",
    ),
  orderByKey: z
    .boolean()
    .optional()
    .describe(
      "messages of one key are delivered one after another, each when the one before is done; false unless given",
    ),
  order: z
    .enum(["fifo", "priority"])
    .optional()
    .describe("priority: messages of clients with priority 0 first, 9 last; fifo unless given"),
  deliveryDelay: duration
    .optional()
    .describe("time before a new message can be delivered; none unless given"),
  ttl: positiveDuration
    .optional()
    .describe(
      "a waiting message is dropped as soon as it is older than this. By default, messages do not expire",
    ),
  maxLength: wholeNumber(1)
    .optional()
    .describe(
      "waiting messages at which the queue is full; redeliveries and redriven dead letters can exceed it. Without it there is no bound",
    ),
  overflow: z
    .enum(["reject", "drop-oldest", "drop-newest", "block"])
    .optional()
    .describe(
      "what happens to a new message when the queue is full (`room`): it is refused (the default), replaces the oldest waiting message, is dropped silently, or blocks its sender (backpressure)",
    ),
  deduplicationWindow: duration
    .optional()
    .describe(
      "deduplication window: for this long after a message is stored, further copies of the same client operation are acknowledged but not stored. Disabled by default",
    ),
  durable: z
    .boolean()
    .optional()
    .describe("messages are answered when they are on disk, and survive a crash; true unless given"),
});

export type WrittenQueue = z.output<typeof queueOptions>;

export function completeQueue({ preset: preset = {}, ...own }: WrittenQueue): QueueOptions {
  const given = override<Partial<WrittenQueue>>(preset, own);
  return {
    consumer: own.consumer,
    prefetch: given.prefetch ?? 1,
    visibilityTimeout: given.visibilityTimeout ?? 30_000_000,
    requeue: completeBack(given.requeue),
    maxDeliveries: given.maxDeliveries ?? Infinity,
    maxStalledCount: given.maxStalledCount ?? Infinity,
    lateAck: given.lateAck ?? "accepted",
    redeliveryDelay: given.redeliveryDelay ?? 0,
    delivery: given.delivery ?? "at-least-once",
    orderByKey: given.orderByKey ?? false,
    order: given.order ?? "fifo",
    deliveryDelay: given.deliveryDelay ?? 0,
    ttl: given.ttl ?? Infinity,
    maxLength: given.maxLength ?? Infinity,
    overflow: given.overflow ?? "reject",
    deduplicationWindow: given.deduplicationWindow ?? 0,
    durable: given.durable ?? true,
  };
}

function completeBack(written: BackTo | Back = "original"): QueueOptions["requeue"] {
  if (typeof written === "string") return { rejected: written, expired: written };
  return { rejected: written.rejected ?? "original", expired: written.expired ?? "original" };
}

export function queueCalls(written: WrittenQueue): readonly SystemCall[] {
  const { consumer, visibilityTimeout, delivery, prefetch, maxDeliveries } = completeQueue(written);
  const warnings = (_: readonly string[], answerUs: number): string[] =>
    visibilityTimeout >= answerUs || delivery === "at-most-once"
      ? []
      : [
          `A lease of ${formatDuration(visibilityTimeout)} is over before "${consumer}" can answer (${formatDuration(answerUs)}): every message goes back to the queue while it is being processed. \`visibilityTimeout: ${formatDuration(10 * answerUs)}\` leaves time for it.`,
        ];
  const bound = delivery === "at-least-once" ? { limit: prefetch, timeoutUs: visibilityTimeout } : undefined;
  return [
    {
      at: ["consumer"],
      system: consumer,
      only: "writes",
      concurrency: { option: "prefetch", bound },
      retriesForever: delivery === "at-least-once" && maxDeliveries === Infinity,
      warnings,
    },
  ];
}

/** Settings for what follows a delivery that has failed. */
const AFTER_FAILURES = ["maxDeliveries", "maxStalledCount", "requeue", "lateAck", "redeliveryDelay"] as const;

/** Settings that have no effect beside others, or contradict them. */
export function queueProblems(written: WrittenQueue): readonly OptionProblem[] {
  const { maxLength, overflow, delivery, orderByKey, order, deliveryDelay = 0, ttl = Infinity } = written;
  const problems: OptionProblem[] = [];
  if (overflow !== undefined && maxLength === undefined)
    problems.push({
      option: "overflow",
      problem: "a queue without `maxLength` never overflows",
      found: overflow,
      accepted: ["maxLength: 1000"],
    });
  if (ttl < deliveryDelay)
    problems.push({
      option: "ttl",
      problem: `every message is dropped: none can be delivered before its \`deliveryDelay\` of ${formatDuration(deliveryDelay)} is over`,
      found: formatDuration(ttl),
      accepted: [`ttl: ${formatDuration(10 * deliveryDelay)}`],
    });
  for (const option of AFTER_FAILURES)
    if (delivery === "at-most-once" && written[option] !== undefined)
      problems.push({
        option,
        problem: `${option} has no effect: a message that is forgotten when it is sent is delivered once at most`,
        found: option,
        accepted: ["delivery: at-least-once"],
      });
  if (orderByKey === true && delivery === "at-most-once")
    problems.push({
      option: "orderByKey",
      problem:
        "perKey has no effect: a message that is acknowledged when it is sent does not hold back the next one of its key",
      found: "true",
      accepted: ["delivery: at-least-once"],
    });
  if (orderByKey === true && order === "priority")
    problems.push({
      option: "order",
      problem: "messages of one key that are delivered in order cannot overtake each other",
      found: "priority",
      accepted: ["fifo"],
    });
  return problems;
}
