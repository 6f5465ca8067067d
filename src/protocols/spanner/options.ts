import * as z from "zod";
import { duration, positiveDuration } from "../../runtime/index.ts";

/** The placement of keys. */
const PLACEMENT = ["letter", "hash"] as const;

/** Deliberate mistakes, each one line at the rule it breaks. */
const BUGS = ["none", "read-past-prepared", "forget-prepared"] as const;

export interface SpannerOptions {
  /** The largest error that a clock is believed to have, µs. */
  readonly clockUncertaintyUs: number;
  readonly commitWait: boolean;
  readonly placement: (typeof PLACEMENT)[number];
  /** A transaction that is not decided after this is aborted, µs. */
  readonly timeoutUs: number;
  /** A shard that has prepared asks for the outcome this often, µs. */
  readonly retransmitIntervalUs: number;
  readonly bug: (typeof BUGS)[number];
}

export const spannerOptions = z
  .strictObject({
    clockUncertainty: duration
      .prefault("4ms")
      .describe("largest believed difference between a clock and true time (TrueTime's ε)"),
    commitWait: z
      .boolean()
      .default(true)
      .describe("a commit is acknowledged only when its timestamp has certainly passed (§4.1.2)"),
    placement: z
      .enum(PLACEMENT)
      .default("letter")
      .describe(
        "node that holds a key: letter, by the key's last character (x y z are n1 n2 n3 of three); hash, by its hash",
      ),
    timeout: duration
      .prefault("1s")
      .describe(
        "time after which an undecided read-write transaction is aborted, and an unfinished read-only one is dropped without a response",
      ),
    retransmitInterval: positiveDuration
      .prefault("100ms")
      .describe(
        "time after which a prepared shard asks for the outcome again, and a coordinator repeats an unacknowledged commit",
      ),
    bug: z.enum(BUGS).default("none").describe("a deliberate mistake, for checkers to find"),
  })
  .transform(({ clockUncertainty, timeout, retransmitInterval, ...rest }): SpannerOptions => ({
    clockUncertaintyUs: clockUncertainty,
    timeoutUs: timeout,
    retransmitIntervalUs: retransmitInterval,
    ...rest,
  }));
