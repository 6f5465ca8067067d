import * as z from "zod";
import { duration, positiveDuration, wholeNumber } from "../../runtime/index.ts";

/** Schema of the `causal` options in a scenario. */
export const causalOptions = z.strictObject({
  dependencies: z
    .boolean()
    .default(true)
    .describe(
      "Whether a write becomes visible only after the writes that it depends on. If false, it becomes visible as soon as it arrives.",
    ),
  conflicts: z
    .enum(["lww", "arrival"])
    .default("lww")
    .describe(
      "Conflict resolution for concurrent writes. With `lww`, a replica keeps the write with the highest Lamport timestamp. With `arrival`, it keeps the write that arrived last.",
    ),
  antiEntropyInterval: positiveDuration
    .prefault("100ms")
    .describe("Time between the digests that replicas exchange to find missing writes."),
  dependencyTimeout: duration
    .prefault("100ms")
    .describe(
      "Maximum time that a request waits for the writes that its session has seen. The client is then redirected.",
    ),
  maxBatch: wholeNumber(1).prefault(64).describe("Maximum number of writes in one repair message."),
});

export type CausalOptions = z.output<typeof causalOptions>;
