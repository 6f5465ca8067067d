import * as z from "zod";
import { positiveDuration } from "../../runtime/index.ts";

/** Deliberate mistakes, each one line at the rule it breaks. */
const BUGS = ["none", "respond-before-tail", "ignore-lease", "join-without-history"] as const;

export interface ChainOptions {
  readonly heartbeatIntervalUs: number;
  readonly failureTimeoutUs: number;
  readonly reads: "tail" | "any";
  readonly bug: (typeof BUGS)[number];
}

/** The program's options in a scenario. */
export const chainOptions = z
  .strictObject({
    heartbeatInterval: positiveDuration
      .prefault("50ms")
      .describe("time between a server's heartbeats to the master and to its successor"),
    failureTimeout: positiveDuration
      .prefault("300ms")
      .describe("time without a heartbeat after which the master removes a server from the chain"),
    reads: z
      .enum(["tail", "any"])
      .default("tail")
      .describe(
        "the server that answers reads; another one than the tail may return old or unacknowledged values",
      ),
    bug: z.enum(BUGS).default("none").describe("a deliberate mistake, for checkers to find"),
  })
  .transform(({ heartbeatInterval, failureTimeout, ...rest }): ChainOptions => ({
    heartbeatIntervalUs: heartbeatInterval,
    failureTimeoutUs: failureTimeout,
    ...rest,
  }));
