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
  readonly calls: string;
  readonly prefetch: number;
  readonly lease: number;
  readonly back: Readonly<Record<keyof Back, BackTo>>;
  readonly deliveries: number;
  readonly expiries: number;
  readonly late: "accepted" | "refused";
  readonly pause: number;
  readonly acknowledges: "after" | "before";
  readonly perKey: boolean;
  readonly order: "fifo" | "priority";
  readonly delay: number;
  readonly ttl: number;
  readonly room: number;
  readonly overflow: "refuse" | "drop-oldest" | "drop-newest" | "wait";
  readonly deduplicates: number;
  readonly durable: boolean;
}

/** A queue as documents describe it. */
export const queueOptions = z.strictObject({
  calls: z
    .string()
    .min(1)
    .describe(
      "the consumers: the system whose nodes get the messages, each as a call; a good answer acknowledges it",
    ),
  like: like
    .optional()
    .describe(
      "a queue whose behaviour is meant: rabbitmq, beanstalkd, bullmq, jetstream. All other keys override it",
    ),
  ...queueKnobs,
  pause: duration
    .optional()
    .describe(
      "wait before a message can be delivered again after an error or an expired lease. Default: none",
    ),
  acknowledges: z
    .enum(["after", "before"])
    .optional()
    .describe(
      "a message is forgotten after its consumer has answered (at least once), or before, when it is sent (at most once); after unless given",
    ),
  perKey: z
    .boolean()
    .optional()
    .describe(
      "messages of one key are delivered one after another, each when the one before is done; false unless given",
    ),
  order: z
    .enum(["fifo", "priority"])
    .optional()
    .describe("priority: messages of clients with priority 0 first, 9 last; fifo unless given"),
  delay: duration.optional().describe("time before a new message can be delivered; none unless given"),
  ttl: positiveDuration
    .optional()
    .describe(
      "a waiting message is dropped as soon as it is older than this. By default, messages do not expire",
    ),
  room: wholeNumber(1)
    .optional()
    .describe(
      "waiting messages at which the queue is full; redeliveries and redriven dead letters can exceed it. Without it there is no bound",
    ),
  overflow: z
    .enum(["refuse", "drop-oldest", "drop-newest", "wait"])
    .optional()
    .describe(
      "what happens to a new message when the queue is full (`room`): it is refused (the default), replaces the oldest waiting message, is dropped silently, or blocks its sender (backpressure)",
    ),
  deduplicates: duration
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

export function completeQueue({ like: preset = {}, ...own }: WrittenQueue): QueueOptions {
  const given = override<Partial<WrittenQueue>>(preset, own);
  return {
    calls: own.calls,
    prefetch: given.prefetch ?? 1,
    lease: given.lease ?? 30_000_000,
    back: completeBack(given.back),
    deliveries: given.deliveries ?? Infinity,
    expiries: given.expiries ?? Infinity,
    late: given.late ?? "accepted",
    pause: given.pause ?? 0,
    acknowledges: given.acknowledges ?? "after",
    perKey: given.perKey ?? false,
    order: given.order ?? "fifo",
    delay: given.delay ?? 0,
    ttl: given.ttl ?? Infinity,
    room: given.room ?? Infinity,
    overflow: given.overflow ?? "refuse",
    deduplicates: given.deduplicates ?? 0,
    durable: given.durable ?? true,
  };
}

function completeBack(written: BackTo | Back = "place"): QueueOptions["back"] {
  if (typeof written === "string") return { rejected: written, expired: written };
  return { rejected: written.rejected ?? "place", expired: written.expired ?? "place" };
}

export function queueCalls(written: WrittenQueue): readonly SystemCall[] {
  const { calls, lease, acknowledges, prefetch, deliveries } = completeQueue(written);
  const warnings = (_: readonly string[], answerUs: number): string[] =>
    lease >= answerUs || acknowledges === "before"
      ? []
      : [
          `A lease of ${formatDuration(lease)} is over before "${calls}" can answer (${formatDuration(answerUs)}): every message goes back to the queue while it is being processed. \`lease: ${formatDuration(10 * answerUs)}\` leaves time for it.`,
        ];
  const bound = acknowledges === "after" ? { limit: prefetch, timeoutUs: lease } : undefined;
  return [
    {
      at: ["calls"],
      system: calls,
      only: "writes",
      concurrency: { option: "prefetch", bound },
      retriesForever: acknowledges === "after" && deliveries === Infinity,
      warnings,
    },
  ];
}

/** Settings for what follows a delivery that has failed. */
const AFTER_FAILURES = ["deliveries", "expiries", "back", "late", "pause"] as const;

/** Settings that have no effect beside others, or contradict them. */
export function queueProblems(written: WrittenQueue): readonly OptionProblem[] {
  const { room, overflow, acknowledges, perKey, order, delay = 0, ttl = Infinity } = written;
  const problems: OptionProblem[] = [];
  if (overflow !== undefined && room === undefined)
    problems.push({
      option: "overflow",
      problem: "a queue without `room` never overflows",
      found: overflow,
      accepted: ["room: 1000"],
    });
  if (ttl < delay)
    problems.push({
      option: "ttl",
      problem: `every message is dropped: none can be delivered before its \`delay\` of ${formatDuration(delay)} is over`,
      found: formatDuration(ttl),
      accepted: [`ttl: ${formatDuration(10 * delay)}`],
    });
  for (const option of AFTER_FAILURES)
    if (acknowledges === "before" && written[option] !== undefined)
      problems.push({
        option,
        problem: `${option} has no effect: a message that is forgotten when it is sent is delivered once at most`,
        found: option,
        accepted: ["acknowledges: after"],
      });
  if (perKey === true && acknowledges === "before")
    problems.push({
      option: "perKey",
      problem:
        "perKey has no effect: a message that is acknowledged when it is sent does not hold back the next one of its key",
      found: "true",
      accepted: ["acknowledges: after"],
    });
  if (perKey === true && order === "priority")
    problems.push({
      option: "order",
      problem: "messages of one key that are delivered in order cannot overtake each other",
      found: "priority",
      accepted: ["fifo"],
    });
  return problems;
}
