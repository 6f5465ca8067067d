import * as z from "zod";
import { positiveDuration, wholeNumber, type OptionProblem, type SystemCall } from "../../runtime/index.ts";

/** Times in µs. Undefined where the store does nothing of that kind. */
export interface SingleNodeOptions {
  readonly cdc?: { readonly to: string; readonly pollInterval?: number | undefined } | undefined;
  readonly idempotency?: number | undefined;
  readonly replayTime?: number | undefined;
  readonly snapshotEvery?: number | undefined;
}

const publishes = z.strictObject({
  to: z.string().min(1).describe("the system that is told, by its key under `services`"),
  pollInterval: positiveDuration
    .optional()
    .describe(
      "interval at which it looks for new changes, as one that reads an outbox table does; at once unless given",
    ),
});

export const singleNodeOptions = z.strictObject({
  cdc: z
    .union([
      z
        .string()
        .min(1)
        .transform((to): z.output<typeof publishes> => ({ to })),
      publishes,
    ])
    .optional()
    .describe(
      "change data capture: each change goes to another system as well, in the order of the log, again and again until it is answered. An event that is written together with the data (a transactional outbox) cannot be lost",
    ),
  idempotency: positiveDuration
    .optional()
    .describe(
      "idempotency keys: for this duration after a write, by the node's wall clock, further copies of the same client operation are acknowledged but not applied. Compare-and-sets are not deduplicated",
    ),
  replayTime: positiveDuration
    .optional()
    .describe("event sourcing: time to carry out one command of the log after a restart; none unless given"),
  snapshotEvery: wholeNumber(1)
    .optional()
    .describe(
      "with `replay`: commands between two snapshots, from which a restart goes on; none unless given",
    ),
}) satisfies z.ZodType<SingleNodeOptions>;

export function singleNodeCalls({ cdc: told }: SingleNodeOptions): readonly SystemCall[] {
  return told === undefined ? [] : [{ at: ["cdc"], system: told.to, only: "writes" }];
}

export function singleNodeProblems({
  replayTime,
  snapshotEvery,
}: SingleNodeOptions): readonly OptionProblem[] {
  if (snapshotEvery === undefined || replayTime !== undefined) return [];
  const problem = "snapshots have no effect without `replayTime`: a restart takes no time";
  return [{ option: "snapshotEvery", problem, found: String(snapshotEvery), accepted: ["replayTime: 1ms"] }];
}
