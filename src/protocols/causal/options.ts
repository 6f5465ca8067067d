import * as z from "zod";
import { duration, positiveDuration, wholeNumber } from "../../runtime/index.ts";

/** The program's options in a scenario. */
export const causalOptions = z.strictObject({
  dependencies: z
    .boolean()
    .default(true)
    .describe("a write becomes visible after the writes that it depends on; false: as soon as it arrives"),
  conflicts: z
    .enum(["lww", "arrival"])
    .default("lww")
    .describe(
      "the concurrent write that a replica keeps: lww, the one with the greatest Lamport timestamp; arrival, the one that arrived last",
    ),
  antiEntropyInterval: positiveDuration
    .prefault("100ms")
    .describe("time between two digests, by which replicas find missing writes"),
  dependencyTimeout: duration
    .prefault("100ms")
    .describe("time that a request waits for the writes that its session has seen, before it is redirected"),
  maxBatch: wholeNumber(1).prefault(64).describe("largest number of writes in one repair message"),
});

export type CausalOptions = z.output<typeof causalOptions>;
