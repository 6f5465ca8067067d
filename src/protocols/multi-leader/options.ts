import * as z from "zod";
import { formatDuration } from "../../base/index.ts";
import { duration, positiveDuration, type OptionProblem } from "../../runtime/index.ts";
import { BUGS, dataTypesWith } from "./bugs.ts";
import { CLOCKS } from "./clock.ts";
import { DATA_TYPES, type DataName } from "./data-types.ts";

const DATA = Object.keys(DATA_TYPES) as [DataName, ...DataName[]];

/** The options as a scenario writes them. */
export const multiLeaderOptions = z
  .strictObject({
    crdt: z.enum(DATA).default("lww-register").describe("what each key holds"),
    replication: z
      .enum(["state", "operation"])
      .default("operation")
      .describe(
        "operation: each update goes to all replicas; state: contents that changed are merged by gossip",
      ),
    clock: z
      .enum(CLOCKS)
      .default("physical")
      .describe("what decides which write is the last one (lww-register)"),
    maxSkew: duration
      .optional()
      .describe(
        "a replica whose clock is more than this ahead of most others' takes no writes (lww-register); no limit unless given",
      ),
    gossipInterval: positiveDuration
      .prefault("50ms")
      .describe("time between a replica's gossip, each time with the next peer in turn"),
    bug: z.enum(BUGS).default("none").describe("a deliberate mistake, for checks to find"),
  })
  .transform(({ gossipInterval, maxSkew, ...rest }) => {
    const limit: { readonly maxSkewUs?: number } = maxSkew === undefined ? {} : { maxSkewUs: maxSkew };
    return { intervalUs: gossipInterval, ...limit, ...rest };
  });

export type MultiLeaderOptions = z.output<typeof multiLeaderOptions>;

/** A mistake that the chosen data type cannot make; a limit on clocks that decide nothing. */
export function multiLeaderProblems(options: MultiLeaderOptions): readonly OptionProblem[] {
  return [...bugProblems(options), ...skewProblems(options)];
}

function skewProblems({ crdt, clock, maxSkewUs }: MultiLeaderOptions): readonly OptionProblem[] {
  if (maxSkewUs === undefined || (crdt === "lww-register" && clock !== "lamport")) return [];
  const subject = crdt === "lww-register" ? "a lamport clock" : `the data type ${crdt}`;
  return [
    {
      option: "maxSkew",
      problem: `${subject} uses no time of day, so there is no skew to limit`,
      found: formatDuration(maxSkewUs),
      accepted: ["crdt: lww-register with clock: physical or hybrid"],
    },
  ];
}

function bugProblems({ crdt, bug }: MultiLeaderOptions): readonly OptionProblem[] {
  if (bug === "none" || dataTypesWith(bug).includes(crdt)) return [];
  const accepted = BUGS.filter((one) => one === "none" || dataTypesWith(one).includes(crdt));
  return [{ option: "bug", problem: `${bug} is no mistake of the data type ${crdt}`, found: bug, accepted }];
}
