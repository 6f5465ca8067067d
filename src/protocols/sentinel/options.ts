import * as z from "zod";
import { positiveDuration, wholeNumber, type OptionProblem, type SystemCall } from "../../runtime/index.ts";

export interface SentinelOptions {
  /** The system that is watched, by its key under `services`. */
  readonly monitor: string;
  readonly downAfterUs: number;
  /** Watchers that must agree that the primary is down; a majority unless given. */
  readonly quorum?: number | undefined;
  readonly failoverTimeoutUs: number;
}

/** The program's options in a scenario, with the defaults of sentinel.conf. */
export const sentinelOptions = z
  .strictObject({
    monitor: z
      .string()
      .min(1)
      .default("store")
      .describe("the system that it watches, by its key under `services`"),
    downAfter: positiveDuration
      .prefault("30s")
      .describe(
        "down-after-milliseconds: time that a ping stays unanswered before a node counts as down. The next ping is sent 1 s after a reply, or after this time if it is shorter",
      ),
    quorum: wholeNumber(1)
      .optional()
      .describe(
        "watchers that must agree that the primary is down (default: a majority). A failover also needs the votes of a majority",
      ),
    failoverTimeout: positiveDuration
      .prefault("180s")
      .describe(
        "failover-timeout: limit of a failover; after a failed attempt, the next one begins twice this time after its start",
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
      problem: `there are only ${nodes.length} watchers`,
      found: String(quorum),
      accepted: [`1 to ${nodes.length}`],
    },
  ];
}

export function sentinelCalls({ monitor }: SentinelOptions): readonly SystemCall[] {
  return [{ at: ["monitor"], system: monitor, programs: ["redis"] }];
}
