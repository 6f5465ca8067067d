import * as z from "zod";
import { duration, positiveDuration } from "../../runtime/index.ts";

/**
 * Injectable bugs.
 *
 * - `no-write-back`: a read returns its result without first writing it to a majority.
 * - `minority-quorum`: one reply fewer than a majority counts as a quorum.
 */
const BUGS = ["none", "no-write-back", "minority-quorum", "acknowledge-before-sync"] as const;

export interface AbdOptions {
  /** Time between retransmissions to nodes that have not replied, in microseconds. */
  readonly retransmitIntervalUs: number;
  /** Time after which the coordinator drops a call without responding to the client, in microseconds. */
  readonly operationTimeoutUs: number;
  readonly bug: (typeof BUGS)[number];
}

/** Schema of the `abd` options in a scenario. */
export const abdOptions = z
  .strictObject({
    retransmitInterval: positiveDuration
      .prefault("100ms")
      .describe("Time between retransmissions in a phase that does not yet have replies from a majority."),
    operationTimeout: duration
      .prefault("10s")
      .describe("Time after which the coordinator abandons an operation without responding to the client."),
    bug: z.enum(BUGS).default("none").describe("Deliberate bug to inject, for the checkers to find."),
  })
  .transform(({ retransmitInterval, operationTimeout, bug }): AbdOptions => ({
    retransmitIntervalUs: retransmitInterval,
    operationTimeoutUs: operationTimeout,
    bug,
  }));
