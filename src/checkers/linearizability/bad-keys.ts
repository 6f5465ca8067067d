import type { Operation } from "../../history/index.ts";
import { Budget, type BudgetOptions } from "../budget.ts";
import type { AnyModel } from "../model.ts";
import { PartitionCheck } from "./partition-check.ts";
import { partitionByKey } from "./partition.ts";

/** The keys whose subhistories are not linearizable. */
export interface BadKeys {
  /** The keys, in order of first appearance. */
  readonly keys: readonly (string | undefined)[];
  /** The number of keys that were not decided within the budget. */
  readonly undecided: number;
}

const MAX_STEPS_PER_KEY = 200_000;

/**
 * Finds the keys whose subhistories are not linearizable. Each is a violation on its own (Herlihy & Wing 1990, theorem
 * 1).
 */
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
    const result = budget.exceeded === undefined ? budget.run(check, MAX_STEPS_PER_KEY) : "running";
    budget.release(check);
    if (result === "invalid") keys.push(partition.key);
    if (result === "running") undecided++;
  }
  return { keys, undecided };
}
