import * as z from "zod";
import { positiveDuration } from "../../runtime/index.ts";

/** Injectable bugs. Each is a single line next to the rule that it breaks. */
const BUGS = ["none", "respond-before-tail", "ignore-lease", "join-without-history"] as const;

export interface ChainOptions {
  readonly heartbeatIntervalUs: number;
  readonly failureTimeoutUs: number;
  readonly reads: "tail" | "any";
  readonly bug: (typeof BUGS)[number];
}

/** Schema of the `chain` options in a scenario. */
export const chainOptions = z
  .strictObject({
    heartbeatInterval: positiveDuration
      .prefault("50ms")
      .describe("Time between a server's heartbeats to the master and to its successor."),
    failureTimeout: positiveDuration
      .prefault("300ms")
      .describe("Time without a heartbeat after which the master removes a server from the chain."),
    reads: z
      .enum(["tail", "any"])
      .default("tail")
      .describe(
        "Which server handles reads. With `any`, a server other than the tail may return stale or unacknowledged values.",
      ),
    bug: z.enum(BUGS).default("none").describe("Deliberate bug to inject, for the checkers to find."),
  })
  .transform(({ heartbeatInterval, failureTimeout, ...rest }): ChainOptions => ({
    heartbeatIntervalUs: heartbeatInterval,
    failureTimeoutUs: failureTimeout,
    ...rest,
  }));
