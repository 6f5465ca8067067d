import * as z from "zod";
import { formatDuration } from "../../base/index.ts";
import { duration, positiveDuration, toCanonicalJson, type OptionProblem } from "../../runtime/index.ts";
import { CLOCKS } from "./clock.ts";
import { DATA_TYPES, type DataName, type DataType } from "./data-types.ts";
import type { GCounter, PnCounter } from "../crdt/counters.ts";
import type { LwwRegister } from "../crdt/lww-register.ts";
import { memberOf, withMember, type OrSet, type SetEffect } from "../crdt/or-set.ts";
import { compareHybrid, entryOf } from "../timestamps.ts";

/** Injectable bugs for testing the checkers. Each breaks one rule of a data type. */
const BUGS = ["none", "merge-by-sum", "remove-by-value", "tie-by-arrival", "no-causal-order"] as const;

export type Bug = (typeof BUGS)[number];

/**
 * Some of the deliberate bugs that the `bug` option injects have an effect in only one replication mode. This table
 * gives that mode. For example, `remove-by-value` misbehaves only when a removal is sent to another replica as an
 * operation.
 */
export const REQUIRED_REPLICATION: Readonly<Partial<Record<Bug, "state" | "operation">>> = {
  "merge-by-sum": "state",
  "remove-by-value": "operation",
  "no-causal-order": "operation",
};

/** Returns the data type with the given bug injected. */
export function dataTypeOf(data: DataName, bug: Bug): DataType {
  const type: DataType = DATA_TYPES[data];
  return bug === "none" ? type : { ...type, ...bugOverrides[bug][data] };
}

/** Returns the names of the data types that a bug applies to. */
function dataTypesWith(bug: Exclude<Bug, "none">): readonly string[] {
  return Object.keys(bugOverrides[bug]);
}

type BugOverrides = Partial<Record<DataName, Rules<unknown, unknown>>>;

const bugOverrides: Readonly<Record<Exclude<Bug, "none">, BugOverrides>> = {
  "merge-by-sum": {
    "g-counter": overrideRules<GCounter>({ merge: sum }),
    "pn-counter": overrideRules<PnCounter>({
      merge: (a, b) => ({ added: sum(a.added, b.added), taken: sum(a.taken, b.taken) }),
    }),
  },
  "remove-by-value": { "or-set": overrideRules<OrSet, SetEffect>({ effect: removeByValue }) },
  "tie-by-arrival": {
    "lww-register": overrideRules<LwwRegister, LwwRegister>({ effect: lastArrived, merge: lastArrived }),
  },
  "no-causal-order": { "or-set": { isCausal: false }, text: { isCausal: false } },
};

/** Incorrect merge that counts a peer's additions again each time. */
function sum(a: GCounter, b: GCounter): GCounter {
  return Array.from(
    { length: Math.max(a.length, b.length) },
    (_, node) => entryOf(a, node) + entryOf(b, node),
  );
}

/**
 * Applies a set operation with the injected bug `remove-by-value`. A removal deletes the element outright, whereas a
 * correct observed-remove set keeps it if another replica added it concurrently.
 */
function removeByValue(set: OrSet, effect: SetEffect): OrSet {
  if (effect.do === "add") return DATA_TYPES["or-set"].effect(set, effect) as OrSet;
  const text = toCanonicalJson(effect.element);
  if (memberOf(set, text) === undefined) return set;
  return { ...set, members: withMember(set.members, { element: effect.element, text, tags: [] }) };
}

/** Incorrect merge that breaks timestamp ties by arrival order, so replicas can diverge. */
function lastArrived(stored: LwwRegister, arrived: LwwRegister): LwwRegister {
  if (stored === null || arrived === null) return stored ?? arrived;
  return compareHybrid(arrived.stamp, stored.stamp) < 0 ? stored : arrived;
}

/** The members of a data type that a bug can override. */
type Rules<Content, Effect> = Partial<Pick<DataType<Content, Effect>, "effect" | "merge" | "isCausal">>;

function overrideRules<Content, Effect = unknown>(rules: Rules<Content, Effect>): Rules<unknown, unknown> {
  return rules;
}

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
