import * as z from "zod";
import { duration, positiveDuration } from "../../runtime/index.ts";

/** Ways to assign keys to shards. */
const PLACEMENT = ["letter", "hash"] as const;

/** Injectable bugs. Each is implemented as a one-line `triggersBug` check next to the rule that it breaks. */
const BUGS = ["none", "read-past-prepared", "forget-prepared"] as const;

export interface SpannerOptions {
  /** The assumed bound on clock error, in microseconds. */
  readonly clockUncertaintyUs: number;
  readonly commitWait: boolean;
  readonly placement: (typeof PLACEMENT)[number];
  /** Time after which an undecided transaction is aborted, in microseconds. */
  readonly timeoutUs: number;
  /** Time between a prepared shard's queries for the outcome, in microseconds. */
  readonly retransmitIntervalUs: number;
  readonly bug: (typeof BUGS)[number];
}

export const spannerOptions = z
  .strictObject({
    clockUncertainty: duration
      .prefault("4ms")
      .describe("Assumed maximum difference between a clock and true time (TrueTime's ε)."),
    commitWait: z
      .boolean()
      .default(true)
      .describe(
        "Whether a commit is acknowledged only after its timestamp has definitely passed (Spanner paper, §4.1.2).",
      ),
    placement: z
      .enum(PLACEMENT)
      .default("letter")
      .describe(
        "How a key is assigned to a node. `letter` uses the key's last character, so with three nodes, x, y and z map to n1, n2 and n3. `hash` uses the key's hash.",
      ),
    timeout: duration
      .prefault("1s")
      .describe(
        "Time after which an undecided read-write transaction is aborted, and an unfinished read-only transaction is dropped without a response.",
      ),
    retransmitInterval: positiveDuration
      .prefault("100ms")
      .describe(
        "Time after which a prepared shard queries the outcome again, and a coordinator resends an unacknowledged commit.",
      ),
    bug: z.enum(BUGS).default("none").describe("Deliberate bug to inject, for the checkers to find."),
  })
  .transform(({ clockUncertainty, timeout, retransmitInterval, ...rest }): SpannerOptions => ({
    clockUncertaintyUs: clockUncertainty,
    timeoutUs: timeout,
    retransmitIntervalUs: retransmitInterval,
    ...rest,
  }));
