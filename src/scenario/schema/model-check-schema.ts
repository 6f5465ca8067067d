import * as z from "zod";
import { wholeNumber } from "../../runtime/index.ts";
import type { workloads } from "../../workloads/index.ts";
import { operationSchemaFor } from "./fault-schema.ts";

export const STATE_CONDITION_EXAMPLES = [
  "leader <= 1",
  "committed + aborted == 3",
  "leader == 1 and candidate == 0",
];

/**
 * A condition as plain text. `parseStateCondition` parses it after schema validation, once the program's roles are
 * known.
 */
const condition = z.string().meta({ title: "a condition", forms: STATE_CONDITION_EXAMPLES });

const conditions = z.array(condition).default([]);

/** A count that is small enough for the model checker, which stores it in seven bits of each state. */
const smallCount = wholeNumber(0, 100);

/** Bounds and properties of `lightcone model-check`. */
export const modelCheckSchemaFor = (known: typeof workloads) =>
  z.strictObject({
    messages: z
      .enum(["late", "once", "lossy", "set"])
      .default("late")
      .describe(
        "Network model. `once`: each message is delivered once, at any time. `late`: like `once`, but skips steps in which a node ignores the message, which is faster and misses no violation; with `eventually`, it is the same as `once`. `lossy`: like `once`, and dropping a message is a separate step. `set`: a message stays in flight and can be delivered any number of times, as in most TLA+ specifications.",
      ),
    operations: z
      .array(operationSchemaFor(known))
      .max(8)
      .default([])
      .describe("Client operations. Each arrives at most once, at any time and at any replica."),
    maxCrashes: smallCount
      .default(0)
      .describe("Maximum number of crashes. A crashed node can restart at any time."),
    maxDuplicates: smallCount.default(0).describe("Maximum number of duplicated messages."),
    maxTimeouts: smallCount
      .optional()
      .describe("Maximum number of timers that fire, across all nodes. Default: unlimited."),
    maxTerms: wholeNumber(0).optional().describe("Highest term, ballot or epoch. Default: unlimited."),
    maxEntries: wholeNumber(0)
      .optional()
      .describe("Maximum number of entries in the log of a node. Default: unlimited."),
    symmetry: z
      .boolean()
      .default(false)
      .describe(
        "Whether to use symmetry reduction, which merges states that differ only by a permutation of interchangeable nodes.",
      ),
    always: conditions.describe(
      "Invariants: conditions that must hold in every state, such as `leader <= 1`.",
    ),
    sometimes: conditions.describe("Conditions that must hold in at least one reachable state."),
    eventually: conditions.describe(
      "Liveness conditions. Each must eventually hold from any state, once crashes, message losses and restarts stop. Assumes fairness: a step that is enabled repeatedly is eventually taken.",
    ),
  });
