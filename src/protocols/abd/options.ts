import * as z from "zod";
import { duration, positiveDuration } from "../../runtime/index.ts";

/**
 * Deliberate mistakes. `no-write-back`: a read returns what it found without seeing to it that a majority holds it.
 * `minority-quorum`: one answer less than a majority is taken for enough.
 */
const BUGS = ["none", "no-write-back", "minority-quorum", "acknowledge-before-sync"] as const;

export interface AbdOptions {
  /** Time after which a phase asks the nodes again that have not answered, µs. */
  readonly retransmitIntervalUs: number;
  /** Time after which the coordinator forgets a call without an answer to its client, µs. */
  readonly operationTimeoutUs: number;
  readonly bug: (typeof BUGS)[number];
}

/** The program's options in a scenario. */
export const abdOptions = z
  .strictObject({
    retransmitInterval: positiveDuration
      .prefault("100ms")
      .describe("time after which a phase without a majority of answers asks again"),
    operationTimeout: duration
      .prefault("10s")
      .describe("time after which a coordinator gives an operation up"),
    bug: z.enum(BUGS).default("none").describe("a deliberate mistake, for checkers to find"),
  })
  .transform(({ retransmitInterval, operationTimeout, bug }): AbdOptions => ({
    retransmitIntervalUs: retransmitInterval,
    operationTimeoutUs: operationTimeout,
    bug,
  }));
