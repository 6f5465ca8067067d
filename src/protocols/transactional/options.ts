import * as z from "zod";
import { distribution, type Distribution } from "../../runtime/index.ts";

/** Isolation levels, weakest first. */
const ISOLATION = ["read-uncommitted", "read-committed", "snapshot-isolation", "serializable"] as const;

/** Injectable bugs. Each is implemented as a short check next to the rule that it breaks. */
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
      .describe("Isolation level, which determines how concurrent transactions can affect each other."),
    operationTime: distribution
      .prefault("exponential(2ms)")
      .describe("Duration of each micro-operation in a transaction."),
    bug: z.enum(BUGS).default("none").describe("Deliberate bug to inject, for the checkers to find."),
  })
  .transform((options): TransactionalOptions => options);
