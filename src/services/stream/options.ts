import * as z from "zod";
import { counted, formatDuration } from "../../base/index.ts";
import {
  duration,
  positiveDuration,
  wholeNumber,
  type OptionProblem,
  type SystemCall,
} from "../../runtime/index.ts";
import { MOST_SYSTEMS } from "../../rpc/index.ts";
import { assignors } from "./assignors.ts";

/** Consumers that share the messages of a stream: the nodes of one system. */
export interface GroupOptions {
  /** The consumers' key under `services`. */
  readonly consumer: string;
  readonly assignor: keyof typeof assignors;
  /** A consumer's offset is committed before it gets a message (at most once), or after it has processed it (at least once). */
  readonly commit: "before" | "after";
  readonly commitInterval: number;
  readonly sessionTimeout: number;
  readonly maxPollInterval: number;
  readonly maxPollRecords: number;
  readonly rebalance: "eager" | "cooperative";
  readonly rebalanceDuration: number;
  readonly retryBackoff: number;
}

/** Messages that a partition keeps. */
export interface Retention {
  readonly duration: number;
  readonly messages: number;
}

export interface StreamOptions {
  readonly partitions: number;
  /** All messages are kept unless given. */
  readonly retention?: Retention | undefined;
  readonly durable: boolean;
  readonly consumerGroups: Readonly<Record<string, GroupOptions>>;
}

const fields = z.strictObject({
  consumer: z.string().min(1).describe("the consumers: a system whose program is `service`"),
  assignor: z
    .enum(Object.keys(assignors) as [keyof typeof assignors])
    .default("range")
    .describe(
      "rule by which consumers share the partitions: range, neighbours for each; round-robin, in turn; sticky, evenly, and each keeps what it had",
    ),
  commit: z
    .enum(["before", "after"])
    .default("after")
    .describe(
      "before: an offset is committed when its message is sent, so a message is processed at most once. after: when it was processed, at least once",
    ),
  commitInterval: duration
    .optional()
    .describe(
      "time between two commits, with `commit: after`; what a consumer has processed since the last one is delivered again when it dies; 5s unless given",
    ),
  sessionTimeout: positiveDuration
    .prefault("45s")
    .describe("a consumer that answers no heartbeat for so long is dead"),
  maxPollInterval: positiveDuration
    .prefault("5min")
    .describe("a consumer that takes longer to process a message leaves the group until it is done"),
  maxPollRecords: wholeNumber(1, 1_000)
    .prefault(1)
    .describe(
      "messages of a partition that a consumer has at once. With more than one, several slots change their order, and one that fails is processed after those behind it",
    ),
  rebalance: z
    .enum(["eager", "cooperative"])
    .default("eager")
    .describe(
      "partitions that stand still when consumers come or go: eager, all; cooperative, those that get another consumer",
    ),
  rebalanceDuration: duration.prefault("1s").describe("time for which they stand still"),
  retryBackoff: positiveDuration
    .optional()
    .describe(
      "backoff before a message is redelivered after an error, with `commit: after`. The message counts against `inFlight` meanwhile. Default: 100ms",
    ),
});

const group = fields
  .superRefine(({ commit, ...given }, context) => {
    for (const option of ["commitInterval", "retryBackoff"] as const)
      if (commit === "before" && given[option] !== undefined)
        context.addIssue({
          code: "custom",
          path: [option],
          message: `${option} has no effect: a message whose offset is committed when it is sent is never delivered again`,
          params: { accepted: ["commit: after"] },
        });
  })
  .transform(({ commitInterval = 5_000_000, retryBackoff = 100_000, ...others }): GroupOptions => ({
    ...others,
    commitInterval,
    retryBackoff,
  }));

export const streamOptions = z.strictObject({
  partitions: wholeNumber(1, 100_000)
    .prefault(1)
    .describe("parts of the log; the messages of one key are all in one of them, in order"),
  retention: z
    .union([
      positiveDuration.transform((us): Retention => ({ duration: us, messages: Infinity })),
      z
        .strictObject({
          duration: positiveDuration.optional().describe("a message is kept for so long"),
          messages: wholeNumber(1).optional().describe("newest messages of each partition that are kept"),
        })
        .refine((written) => Object.keys(written).length > 0, "a retention requires `duration` or `messages`")
        .transform((written): Retention => ({
          duration: written.duration ?? Infinity,
          messages: written.messages ?? Infinity,
        })),
    ])
    .optional()
    .describe(
      "time for which messages are kept, or their number in each partition; groups that are later lose them. All are kept unless given",
    ),
  durable: z
    .boolean()
    .default(false)
    .describe("a message is acknowledged when it is on disk; before that unless given"),
  consumerGroups: z
    .record(z.string().min(1), group)
    .default({})
    .describe("groups of consumers, by name; each group gets every message"),
});

export function streamCalls({ consumerGroups, partitions }: StreamOptions): readonly SystemCall[] {
  return Object.entries(consumerGroups).map(
    ([name, { consumer, commit, maxPollInterval, sessionTimeout, maxPollRecords }]) => ({
      at: ["consumerGroups", name, "consumer"],
      system: consumer,
      programs: ["service"],
      only: "writes",
      retriesForever: commit === "after",
      concurrency: {
        bound: { limit: partitions * maxPollRecords, timeoutUs: Math.min(maxPollInterval, sessionTimeout) },
        option: maxPollRecords === 1 ? "partitions" : `groups.${name}.inFlight`,
      },
      warnings: ({ length }, answerUs) => [
        ...(length <= partitions
          ? []
          : [
              `The group "${name}" has ${counted(length, "consumer")} for ${counted(partitions, "partition")}: ` +
                `${length - partitions} will have nothing to do. With \`partitions: ${length}\` all have one.`,
            ]),
        ...(maxPollInterval >= answerUs
          ? []
          : [
              `Consumers of the group "${name}" leave it with every message: none is processed within ${formatDuration(maxPollInterval)}, the \`maxPollInterval\`, ` +
                `but after ${formatDuration(answerUs)} at the earliest. \`maxPollInterval: ${formatDuration(10 * answerUs)}\` leaves time for it.`,
            ]),
      ],
    }),
  );
}

export function streamProblems(
  { consumerGroups }: StreamOptions,
  replicas: readonly string[],
): readonly OptionProblem[] {
  const problems: OptionProblem[] = [];
  if (replicas.length > 1)
    problems.push({
      option: "replicas",
      problem: "a stream is one node: its partitions are not copied",
      found: String(replicas.length),
      accepted: ["1"],
    });
  const names = Object.keys(consumerGroups);
  if (names.length > MOST_SYSTEMS)
    problems.push({
      option: "consumerGroups",
      key: names[MOST_SYSTEMS]!,
      problem: `a stream has at most ${MOST_SYSTEMS} groups`,
      found: String(names.length),
      accepted: [`${MOST_SYSTEMS} or fewer`],
    });
  return problems;
}
