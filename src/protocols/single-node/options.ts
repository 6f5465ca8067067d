import * as z from "zod";
import { positiveDuration, wholeNumber, type OptionProblem, type SystemCall } from "../../runtime/index.ts";

/** Times in µs. Undefined where the store does nothing of that kind. */
export interface SingleNodeOptions {
  readonly publishes?: { readonly to: string; readonly every?: number | undefined } | undefined;
  readonly idempotency?: number | undefined;
  readonly replay?: number | undefined;
  readonly snapshots?: number | undefined;
}

const publishes = z.strictObject({
  to: z.string().min(1).describe("the system that is told, by its key under `services`"),
  every: positiveDuration
    .optional()
    .describe(
      "interval at which it looks for new changes, as one that reads an outbox table does; at once unless given",
    ),
});

export const singleNodeOptions = z.strictObject({
  publishes: z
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
  replay: positiveDuration
    .optional()
    .describe("event sourcing: time to carry out one command of the log after a restart; none unless given"),
  snapshots: wholeNumber(1)
    .optional()
    .describe(
      "with `replay`: commands between two snapshots, from which a restart goes on; none unless given",
    ),
}) satisfies z.ZodType<SingleNodeOptions>;

export function singleNodeCalls({ publishes: told }: SingleNodeOptions): readonly SystemCall[] {
  return told === undefined ? [] : [{ at: ["publishes"], system: told.to, only: "writes" }];
}

export function singleNodeProblems({ replay, snapshots }: SingleNodeOptions): readonly OptionProblem[] {
  if (snapshots === undefined || replay !== undefined) return [];
  const problem = "snapshots have no effect without `replay`: a restart takes no time";
  return [{ option: "snapshots", problem, found: String(snapshots), accepted: ["replay: 1ms"] }];
}
