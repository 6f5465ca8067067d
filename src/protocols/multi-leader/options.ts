import * as z from "zod";
import { formatDuration } from "../../base/index.ts";
import { duration, positiveDuration, type OptionProblem } from "../../runtime/index.ts";
import { BUGS, dataTypesWith } from "./bugs.ts";
import { CLOCKS } from "./clock.ts";
import { DATA_TYPES, type DataName } from "./data-types.ts";

const DATA = Object.keys(DATA_TYPES) as [DataName, ...DataName[]];

/** Schema of the `multi-leader` options in a scenario. */
export const multiLeaderOptions = z
  .strictObject({
    crdt: z
      .enum(DATA)
      .default("lww-register")
      .describe("Conflict-free replicated data type (CRDT) that each key holds."),
    replication: z
      .enum(["state", "operation"])
      .default("operation")
      .describe(
        "Replication mode. With `operation`, each update is broadcast to all replicas. With `state`, replicas gossip and merge the state of changed keys.",
      ),
    clock: z
      .enum(CLOCKS)
      .default("physical")
      .describe(
        "Clock that timestamps writes to determine the last writer. Applies only to `crdt: lww-register`.",
      ),
    maxSkew: duration
      .optional()
      .describe(
        "Maximum clock skew. A replica whose clock is further ahead of most of its peers redirects writes. Applies only to `crdt: lww-register`. Default: no limit.",
      ),
    gossipInterval: positiveDuration
      .prefault("50ms")
      .describe(
        "Time between a replica's gossip rounds. Each round contacts the next peer in round-robin order.",
      ),
    bug: z.enum(BUGS).default("none").describe("Deliberate bug to inject, for the checkers to find."),
  })
  .transform(({ gossipInterval, maxSkew, ...rest }) => {
    const limit: { readonly maxSkewUs?: number } = maxSkew === undefined ? {} : { maxSkewUs: maxSkew };
    return { intervalUs: gossipInterval, ...limit, ...rest };
  });

export type MultiLeaderOptions = z.output<typeof multiLeaderOptions>;

/**
 * Reports two invalid combinations: a `bug` that does not apply to the chosen data type, and a `maxSkew` without a
 * clock that uses physical time.
 */
export function multiLeaderProblems(options: MultiLeaderOptions): readonly OptionProblem[] {
  return [...bugProblems(options), ...skewProblems(options)];
}

function skewProblems({ crdt, clock, maxSkewUs }: MultiLeaderOptions): readonly OptionProblem[] {
  if (maxSkewUs === undefined || (crdt === "lww-register" && clock !== "lamport")) return [];
  const subject = crdt === "lww-register" ? "a lamport clock" : `the data type ${crdt}`;
  return [
    {
      option: "maxSkew",
      problem: `\`maxSkew\` has no effect: ${subject} does not use wall-clock time`,
      found: formatDuration(maxSkewUs),
      accepted: ["crdt: lww-register with clock: physical or hybrid"],
    },
  ];
}

function bugProblems({ crdt, bug }: MultiLeaderOptions): readonly OptionProblem[] {
  if (bug === "none" || dataTypesWith(bug).includes(crdt)) return [];
  const accepted = BUGS.filter((one) => one === "none" || dataTypesWith(one).includes(crdt));
  return [
    {
      option: "bug",
      problem: `the bug ${bug} does not apply to the data type ${crdt}`,
      found: bug,
      accepted,
    },
  ];
}
