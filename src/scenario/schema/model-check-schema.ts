import * as z from "zod";
import { wholeNumber } from "../../runtime/index.ts";
import type { workloads } from "../../workloads/index.ts";
import { operationOf } from "./fault-schema.ts";

/** The number of nodes that are up and in one of these roles, against a number. */
export interface RoleCount {
  readonly roles: readonly string[];
  readonly sign: "==" | "!=" | "<=" | ">=" | "<" | ">";
  readonly count: number;
}

/** A condition on one state of the cluster: all of these counts hold. */
export interface StateCondition {
  readonly text: string;
  readonly counts: readonly RoleCount[];
}

const COUNT = /^([a-z-]+(?:\s*\+\s*[a-z-]+)*)\s*(==|!=|<=|>=|<|>)\s*(\d{1,6})$/;
const FORMS = ["leader <= 1", "committed + aborted == 3", "leader == 1 and candidate == 0"];

const condition = z
  .string()
  .transform((text, context): StateCondition => {
    const found = text.split(/\s+and\s+/).map((part) => COUNT.exec(part.trim()));
    const counts = found.flatMap((match) =>
      match === null
        ? []
        : [
            {
              roles: match[1]!.split(/\s*\+\s*/),
              sign: match[2] as RoleCount["sign"],
              count: Number(match[3]),
            },
          ],
    );
    if (counts.length === found.length) return { text, counts };
    const params = { found: JSON.stringify(text), accepted: FORMS };
    context.addIssue({
      code: "custom",
      message: "a condition must compare the number of nodes in a role",
      params,
    });
    return z.NEVER;
  })
  .meta({ title: "a condition", forms: FORMS });

const conditions = z.array(condition).default([]);

/** Seven bits count each of these in a state. */
const few = wholeNumber(0, 100);

/** Bounds and properties of `lightcone model-check`. */
export const exploreFor = (known: typeof workloads) =>
  z.strictObject({
    messages: z
      .enum(["late", "once", "lossy", "set"])
      .default("late")
      .describe(
        "once: each message arrives once, at any time; late: the same, without steps in which a node ignores what arrives, which is faster and misses no violation (with `eventually` it is as once); lossy: as once, and a loss is a step of its own; set: a message stays under way and may arrive any number of times, as in most TLA+ specifications",
      ),
    operations: z
      .array(operationOf(known))
      .max(8)
      .default([])
      .describe("operations of clients, each of which arrives at most once, at any time and any replica"),
    maxCrashes: few.default(0).describe("most crashes; a node that is down may restart at any time"),
    maxDuplicates: few.default(0).describe("most messages that arrive twice"),
    maxTimeouts: few
      .optional()
      .describe("most timers that fire, of all nodes together; any number unless given"),
    maxTerms: wholeNumber(0).optional().describe("highest term, ballot or epoch; any unless given"),
    maxEntries: wholeNumber(0)
      .optional()
      .describe("most entries in the log of a node; any number unless given"),
    symmetry: z
      .boolean()
      .default(false)
      .describe(
        "true: states that differ only by which of several interchangeable nodes is which count as one",
      ),
    always: conditions.describe("conditions that hold in every state, such as `leader <= 1`"),
    sometimes: conditions.describe("conditions that hold in some state"),
    eventually: conditions.describe(
      "conditions that come to hold, whatever happens first, once no further crash, loss or restart interferes and nothing that can happen again and again is passed over for ever",
    ),
  });
