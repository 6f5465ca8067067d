import type { Budget } from "../../budget.ts";
import type { Inference, Version } from "../inference.ts";
import { findOrder } from "./find-order.ts";
import type { OrderForm } from "./problem.ts";
import type { CycleCase, ExplainedDependency } from "../explain.ts";
import { KIND } from "../graph.ts";

/**
 * The step limit for testing whether a subset of the transactions still has no valid order. Subsets that need more
 * steps are skipped.
 */
const MAX_SUBSET_STEPS = 100_000;

/**
 * Finds an unsatisfiable core of a history that has no valid order. The core is usually minimal: removing any
 * transaction makes it satisfiable. `evidence` lists the transactions involved in the original refutation.
 */
export function findCore(
  inference: Inference,
  form: (transactions: number) => OrderForm,
  evidence: readonly number[],
  budget: Budget,
): Inference {
  /**
   * Checks whether the transactions in `subset` have no valid order. If so, returns the smallest part of `subset` found
   * that also has none. Otherwise, or if the search is inconclusive, returns undefined.
   *
   * A failed search for an order reports which transactions caused the conflict. The search is repeated on just those
   * transactions until the set stops shrinking or a step limit is reached.
   */
  const refute = (subset: readonly number[]): readonly number[] | undefined => {
    let refuted: readonly number[] | undefined;
    for (let next = subset; refuted === undefined || next.length < refuted.length;) {
      if (budget.exceeded !== undefined) break;
      const childBudget = budget.child(MAX_SUBSET_STEPS + 100 * next.length);
      const result = findOrder(restrict(inference, next), form(next.length), childBudget);
      budget.absorb(childBudget);
      if (budget.exceeded !== undefined || typeof result === "string") break;
      refuted = next;
      next = result.map((one) => refuted![one]!);
    }
    return refuted;
  };
  const start = refute(evidence) ?? refute([...inference.transactions.keys()]);
  return start === undefined ? inference : restrict(inference, shrink(start, refute, budget));
}

/**
 * Shrinks a set of transactions that has no valid order. It tries to remove several transactions at a time. The batch
 * size doubles if the rest still has no valid order, and halves otherwise. It stops when no single transaction can be
 * removed or the budget is exhausted.
 */
function shrink(
  start: readonly number[],
  refute: (some: readonly number[]) => readonly number[] | undefined,
  budget: Budget,
): readonly number[] {
  const needed: number[] = [];
  let open = start;
  let size = Math.ceil(open.length / 2);
  while (open.length > 0 && budget.exceeded === undefined) {
    const rest = open.slice(0, -size);
    const refuted = refute([...needed, ...rest].sort((a, b) => a - b));
    if (refuted !== undefined) {
      const remaining = new Set(refuted);
      open = rest.filter((one) => remaining.has(one));
      size = Math.min(2 * size, Math.max(1, open.length));
    } else if (size === 1) {
      needed.push(open.at(-1)!);
      open = rest;
    } else size = Math.ceil(size / 2);
  }
  return [...needed, ...open].sort((a, b) => a - b);
}

/**
 * `findEitherOrder` skips histories with more transactions than this, because it runs a cycle search for every pair of
 * writes to a key.
 */
const MAX_TRANSACTIONS = 60;

/**
 * Explains a violation by case analysis when the known dependencies alone have no cycle. Looks for two transactions, A
 * and B, that wrote the same key, such that there is a cycle if A wrote first and also a cycle if B wrote first.
 * Returns the two cases, or undefined if no such pair is found.
 *
 * @param findCycle - Searches for a cycle. It receives a copy of the dependencies with one of the two orders added.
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

/**
 * Restricts the dependencies inferred from a history to the transactions in `retained`. Reads of values written by
 * other transactions are dropped.
 */
export function restrict(inference: Inference, retained: readonly number[]): Inference {
  const numbers = new Map(retained.map((one, number) => [one, number]));
  const renumber = (items: readonly number[]): number[] => items.flatMap((one) => numbers.get(one) ?? []);
  const versions = new Map<Version, Version>();
  const retain = (version: Version): void => {
    const writer = version.writer < 0 ? version.writer : numbers.get(version.writer);
    if (writer === undefined || versions.has(version)) return;
    const { readers, later } = version;
    versions.set(version, { ...version, writer, readers: renumber(readers), later: renumber(later) });
  };
  for (const version of inference.versions) if (version.writer < 0) retain(version);
  for (const one of retained) for (const version of inference.writes[one]!) retain(version);
  for (const one of retained) for (const version of inference.reads[one]!) retain(version);
  const pick = (items: readonly Version[]): Version[] =>
    items.flatMap((version) => versions.get(version) ?? []);
  const all = Array.from(versions.values());
  return {
    ...inference,
    transactions: retained.map((one) => inference.transactions[one]!),
    versions: all,
    links: all,
    reads: retained.map((one) => pick(inference.reads[one]!)),
    writes: retained.map((one) => pick(inference.writes[one]!)),
    shownBy: inference.shownBy.map((one) => (one === undefined ? undefined : numbers.get(one))),
  };
}
