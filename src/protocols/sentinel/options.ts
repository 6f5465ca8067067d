import * as z from "zod";
import { positiveDuration, wholeNumber, type OptionProblem, type SystemCall } from "../../runtime/index.ts";

export interface SentinelOptions {
  /** The monitored system, by its key under `services`. */
  readonly monitor: string;
  readonly downAfterUs: number;
  /** The number of sentinels that must agree that the primary is down. Default: a majority. */
  readonly quorum?: number | undefined;
  readonly failoverTimeoutUs: number;
}

/** Schema of the `sentinel` options in a scenario, with the defaults of sentinel.conf. */
export const sentinelOptions = z
  .strictObject({
    monitor: z.string().min(1).default("store").describe("System to monitor, by its key under `services`."),
    downAfter: positiveDuration
      .prefault("30s")
      .describe(
        "Time without a reply to a ping after which a node is considered down. The next ping is sent 1 s after a reply, or after this time if it is shorter. Corresponds to `down-after-milliseconds` in Redis Sentinel.",
      ),
    quorum: wholeNumber(1)
      .optional()
      .describe(
        "Number of sentinels that must agree that the primary is down. A failover also requires the votes of a majority. Default: a majority.",
      ),
    failoverTimeout: positiveDuration
      .prefault("180s")
      .describe(
        "Time limit for a failover. After a failed attempt, the next one starts twice this time after the failed attempt began. Corresponds to `failover-timeout` in Redis Sentinel.",
      ),
  })
  .transform(({ downAfter, failoverTimeout, ...rest }): SentinelOptions => ({
    downAfterUs: downAfter,
    failoverTimeoutUs: failoverTimeout,
    ...rest,
  }));

export function sentinelProblems(
  { quorum }: SentinelOptions,
  nodes: readonly string[],
): readonly OptionProblem[] {
  if (quorum === undefined || quorum <= nodes.length) return [];
  return [
    {
      option: "quorum",
      problem: `\`quorum\` must not exceed the number of sentinels (${nodes.length})`,
      found: String(quorum),
      accepted: [`1 to ${nodes.length}`],
    },
  ];
}

export function sentinelCalls({ monitor }: SentinelOptions): readonly SystemCall[] {
  return [
    {
      at: ["monitor"],
      system: monitor,
      accepts: ({ messages }) => ["Info", "Sync"].every((kind) => Object.hasOwn(messages, kind)),
    },
  ];
}
