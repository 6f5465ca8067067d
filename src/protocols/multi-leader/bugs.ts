import type { GCounter } from "../crdt/g-counter.ts";
import type { LwwRegister } from "../crdt/lww-register.ts";
import { memberOf, withMember, type OrSet, type SetEffect } from "../crdt/or-set.ts";
import type { PnCounter } from "../crdt/pn-counter.ts";
import { compareHybrid } from "../timestamps/hybrid.ts";
import { entryOf } from "../timestamps/vector.ts";
import { toCanonicalJson } from "../../runtime/index.ts";
import type { DataType } from "./data-type.ts";
import { DATA_TYPES, type DataName } from "./data-types.ts";

/** Injectable bugs for testing the checkers. Each breaks one rule of a data type. */
export const BUGS = ["none", "merge-by-sum", "remove-by-value", "tie-by-arrival", "no-causal-order"] as const;

export type Bug = (typeof BUGS)[number];

/**
 * The replication mode that each bug needs in order to have an effect. `remove-by-value` needs operation-based
 * replication, because it differs from correct behavior only when a removal is applied on another replica.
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
export function dataTypesWith(bug: Exclude<Bug, "none">): readonly string[] {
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

/** Incorrect effect that also removes additions that the remover has not observed. */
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
