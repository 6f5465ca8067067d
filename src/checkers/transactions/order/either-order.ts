import type { Budget } from "../../budget.ts";
import type { CycleCase, ExplainedDependency } from "../explain.ts";
import { KIND } from "../edge-list.ts";
import type { Inference, Version } from "../inference.ts";
import { restrict } from "./restrict.ts";

/** The maximum history size for which pairs of writers are searched. */
const MAX_TRANSACTIONS = 60;

/**
 * Finds two writers of a key such that either order of them produces a cycle. Used when the known dependencies alone
 * have no cycle. `findCycle` searches a copy of the history with the assumed write order added.
 */
export function findEitherOrder(
  inference: Inference,
  findCycle: (assumed: Inference) => readonly ExplainedDependency[] | undefined,
  budget: Budget,
): readonly CycleCase[] | undefined {
  if (inference.transactions.length > MAX_TRANSACTIONS) return undefined;
  const assume = (before: Version, after: Version, isFirst: boolean): CycleCase | undefined => {
    const cycle = findCycle(assumeOrder(inference, before, after));
    if (cycle === undefined) return undefined;
    const isAssumed = ({ from, to, kind }: ExplainedDependency): boolean =>
      from === before.writer && to === after.writer && kind === KIND.ww;
    return {
      assumed: (names) =>
        `${isFirst ? formatEither(before, after, names) : ""}If ${names(before.writer)} did`,
      cycle: cycle.map((edge) => (isAssumed(edge) ? { ...edge, formatReason: () => "by assumption" } : edge)),
    };
  };
  const formatEither = (one: Version, other: Version, names: (transaction: number) => string): string =>
    `Whichever of ${names(one.writer)} and ${names(other.writer)} wrote ${inference.keys[one.key]!} first, there is a cycle. `;
  const versions = inference.writes.flat();
  for (const [index, one] of versions.entries()) {
    for (const other of versions.slice(index + 1)) {
      if (budget.exceeded !== undefined) return undefined;
      if (other.key !== one.key) continue;
      const first = assume(one, other, true);
      const second = first === undefined ? undefined : assume(other, one, false);
      if (first !== undefined && second !== undefined) return [first, second];
    }
  }
  return undefined;
}

function assumeOrder(inference: Inference, before: Version, after: Version): Inference {
  const copy = restrict(inference, [...inference.transactions.keys()]);
  copy.writes[before.writer]!.find(({ key }) => key === before.key)!.later.push(after.writer);
  return copy;
}
