import * as z from "zod";
import { distribution, duration } from "../../runtime/index.ts";

/** Deliberate mistakes, each one line at the rule that it breaks. */
const BUGS = ["none", "unilateral-abort", "send-before-sync"] as const;

/** The options as a scenario writes them. */
export const twoPhaseOptions = z.strictObject({
  prepareTime: distribution
    .prefault("20ms")
    .describe("time that a resource manager works on its part before it is prepared"),
  participantTimeout: duration
    .prefault("1s")
    .describe("time after which a resource manager that is not prepared yet aborts by itself"),
  decisionTime: duration
    .prefault("1ms")
    .describe("time from the last vote to the transaction manager's decision to commit"),
  coordinatorTimeout: duration
    .prefault("2s")
    .describe("time after which the transaction manager aborts when it has not decided yet"),
  bug: z.enum(BUGS).default("none").describe("a deliberate mistake, for checkers to find"),
});

export type TwoPhaseOptions = z.output<typeof twoPhaseOptions>;
