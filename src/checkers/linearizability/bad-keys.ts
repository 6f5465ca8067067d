import type { Operation } from "../../history/index.ts";
import { Budget, type BudgetOptions } from "../budget.ts";
import type { AnyModel } from "../model.ts";
import { PartitionCheck } from "./partition-check.ts";
import { partitionByKey } from "./partition.ts";

/** Keys whose own operations are not linearizable. */
export interface BadKeys {
  /** In order of first appearance. */
  readonly keys: readonly (string | undefined)[];
  /** Keys that were not decided within the budget. */
  readonly undecided: number;
}

/** Steps for each key at most. */
const KEY_STEPS = 200_000;

/** Counts how many keys of a history are not linearizable: each by itself is a violation (Herlihy & Wing 1990, theorem 1). */
export function findBadKeys(
  operations: readonly Operation[],
  model: AnyModel,
  options: BudgetOptions,
): BadKeys {
  const budget = new Budget(options);
  const keys: (string | undefined)[] = [];
  let undecided = 0;
  for (const partition of partitionByKey(operations, model)) {
    const check = new PartitionCheck(partition, model, false);
    const answer = budget.exceeded === undefined ? budget.run(check, KEY_STEPS) : "running";
    budget.release(check);
    if (answer === "invalid") keys.push(partition.key);
    if (answer === "running") undecided++;
  }
  return { keys, undecided };
}
