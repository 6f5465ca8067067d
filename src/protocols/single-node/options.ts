import * as z from "zod";
import { callPolicy, type CallPolicy } from "../../rpc/index.ts";
import {
  holding,
  inBackground,
  positiveDuration,
  splitTarget,
  wholeNumber,
  type Demand,
  type DemandContext,
  type Linked,
  type OptionProblem,
  type RequestClass,
  type SystemCall,
} from "../../runtime/index.ts";

/** The store's options. Times are in microseconds, and an undefined option disables the feature. */
export interface SingleNodeOptions {
  readonly cdc?: CdcOptions | undefined;
  readonly idempotency?: number | undefined;
  readonly replayTime?: number | undefined;
  readonly snapshotEvery?: number | undefined;
  readonly linked?: Linked | undefined;
}

export interface CdcOptions {
  readonly to: string;
  readonly pollInterval?: number | undefined;
  readonly policy?: CallPolicy | undefined;
}

const cdcOptions = z.strictObject({
  to: z
    .string()
    .min(1)
    .describe(
      "System that receives the changes. Use its key under `services`, or name one of its endpoints, such as `view.update`.",
    ),
  pollInterval: positiveDuration
    .optional()
    .describe(
      "Time between polls for new changes, as in a relay that reads an outbox table. Default: changes are published immediately.",
    ),
  policy: callPolicy
    .optional()
    .describe(
      "Call policy for each change. Has the same keys as a service's `policy`. If the call fails, the change is published again. Default: the preset `failover`.",
    ),
});

export const singleNodeOptions = z.strictObject({
  cdc: z
    .union([
      z
        .string()
        .min(1)
        .transform((to): z.output<typeof cdcOptions> => ({ to })),
      cdcOptions,
    ])
    .optional()
    .describe(
      "Change data capture. Each change is also sent to another system, in log order, and retried until it is acknowledged. As with a transactional outbox, the event is written together with the data and cannot be lost.",
    ),
  idempotency: positiveDuration
    .optional()
    .describe(
      "Retention time for idempotency keys. For this long after a write, measured on the node's wall clock, duplicates of the same client operation are acknowledged but not applied. Compare-and-set operations are not deduplicated.",
    ),
  replayTime: positiveDuration
    .optional()
    .describe(
      "Time to replay one logged command after a restart, as in event sourcing. Default: replay takes no time.",
    ),
  snapshotEvery: wholeNumber(1)
    .optional()
    .describe(
      "Number of commands between snapshots. A restart replays only the commands since the last snapshot. Requires `replayTime`. Default: no snapshots.",
    ),
}) satisfies z.ZodType<SingleNodeOptions>;

export function singleNodeCalls({ cdc }: SingleNodeOptions): readonly SystemCall[] {
  if (cdc === undefined) return [];
  const { system, endpoint } = splitTarget(cdc.to);
  return [{ at: ["cdc"], system, endpoint, only: "writes", policy: cdc.policy, policyAt: ["cdc", "policy"] }];
}

export function singleNodeDemand(
  { cdc }: SingleNodeOptions,
  { f }: RequestClass,
  context: DemandContext,
): Demand {
  if (f === "read") return context.onLeader();
  const parts = [context.sync()];
  if (cdc !== undefined) {
    if (cdc.pollInterval !== undefined) context.omitEvents("polls");
    const { system, endpoint } = splitTarget(cdc.to);
    // Changes are published one at a time.
    parts.push(inBackground(holding(context.call(system, { f, endpoint }), "cdc", 1)));
  }
  return context.onLeader(...parts);
}

export function singleNodeProblems({
  replayTime,
  snapshotEvery,
}: SingleNodeOptions): readonly OptionProblem[] {
  if (snapshotEvery === undefined || replayTime !== undefined) return [];
  const problem = "`snapshotEvery` has no effect without `replayTime`: a restart takes no time";
  return [{ option: "snapshotEvery", problem, found: String(snapshotEvery), accepted: ["replayTime: 1ms"] }];
}
