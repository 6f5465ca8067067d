import * as z from "zod";
import { distribution, type Distribution } from "../../runtime/index.ts";

/** Isolation levels, the weakest first. */
const ISOLATION = ["read-uncommitted", "read-committed", "snapshot-isolation", "serializable"] as const;

/** Deliberate mistakes, each one line at the rule it breaks. */
const BUGS = [
  "none",
  "no-write-conflict-check",
  "moving-snapshot",
  "dirty-read",
  "no-read-locks",
  "ack-before-sync",
] as const;

export interface TransactionalOptions {
  readonly isolation: (typeof ISOLATION)[number];
  /** The time that each micro-operation takes. */
  readonly operationTime: Distribution;
  readonly bug: (typeof BUGS)[number];
}

export const transactionalOptions = z
  .strictObject({
    isolation: z
      .enum(ISOLATION)
      .default("serializable")
      .describe("isolation level: the effects of concurrent transactions on each other"),
    operationTime: distribution.prefault("exponential(2ms)").describe("duration of each micro-operation"),
    bug: z.enum(BUGS).default("none").describe("a deliberate mistake, for checkers to find"),
  })
  .transform((options): TransactionalOptions => options);
