import * as z from "zod";
import { distribution, duration } from "../../runtime/index.ts";

/** Injectable bugs. Each is implemented as a one-line check next to the rule that it breaks. */
const BUGS = ["none", "unilateral-abort", "send-before-sync"] as const;

/** Schema of the `two-phase-commit` options in a scenario. */
export const twoPhaseOptions = z.strictObject({
  prepareTime: distribution
    .prefault("20ms")
    .describe("Time that a resource manager spends on its part of the transaction before it prepares."),
  participantTimeout: duration
    .prefault("1s")
    .describe("Time after which a resource manager that has not yet prepared aborts unilaterally."),
  decisionTime: duration
    .prefault("1ms")
    .describe("Time from the last vote to the transaction manager's decision to commit."),
  coordinatorTimeout: duration
    .prefault("2s")
    .describe("Time after which the transaction manager aborts if it has not yet decided."),
  bug: z.enum(BUGS).default("none").describe("Deliberate bug to inject, for the checkers to find."),
});

export type TwoPhaseOptions = z.output<typeof twoPhaseOptions>;
