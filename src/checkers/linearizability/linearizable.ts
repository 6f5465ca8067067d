import type { Operation } from "../../history/index.ts";
import { Budget, type BudgetExceeded, type BudgetOptions } from "../budget.ts";
import type { AnyModel } from "../model.ts";
import { historyPrefix, partitionByKey, PartitionCheck, toPartition } from "./partition.ts";
import { buildWitness, findShortestBadPrefix, type BadPrefix, type Witness } from "./witness.ts";

export interface LinearizableOptions extends BudgetOptions {
  /**
   * Whether to return a linearization if one exists. This is slower because it bypasses the model's fast decision
   * procedure.
   */
  readonly wantsOrder?: boolean;
  /** Returns the client name to use in the witness's explanation. Default: the process number, as in `process 3`. */
  readonly callerOf?: (operation: Operation) => string;
}

export interface LinearizableResult {
  readonly verdict: "valid" | "invalid" | "unknown";
  readonly model: string;
  /** The number of operations in the history. `partitions` is the number of keys. */
  readonly operations: number;
  readonly partitions: number;
  /** A machine-independent measure of the work done. */
  readonly steps: number;
  /** The limit that was exceeded. Set if the verdict is `unknown`. */
  readonly budget?: BudgetExceeded;
  /** Set if the verdict is `invalid`. */
  readonly witness?: Witness;
  /** A linearization for each key. Set if the verdict is `valid` and `wantsOrder` is true. */
  readonly orders?: readonly { readonly key: string | undefined; readonly order: readonly Operation[] }[];
}

/**
 * Checks whether a history is linearizable (Herlihy & Wing 1990): whether each operation can be assigned a point
 * between its invocation and completion such that the model accepts the operations in that order.
 *
 * The operations must be valid for the model (see `validateHistoryForModel`). The contents of a history never cause an exception. If
 * the budget is exhausted, the verdict is `unknown`.
 */
export function checkLinearizable(
  operations: readonly Operation[],
  model: AnyModel,
  options: LinearizableOptions = {},
): LinearizableResult {
  const budget = new Budget(options);
  const partitions = partitionByKey(model.expand?.(operations) ?? operations, model);
  const checks = partitions.map(
    (partition) => new PartitionCheck(partition, model, options.wantsOrder === true),
  );
  const bad = runRoundRobin(checks, budget);
  const summary = { model: model.name, operations: operations.length, partitions: partitions.length };
  if (bad !== undefined) {
    const witness = findWitness(bad, checks, model, budget, options.callerOf);
    return { verdict: "invalid", ...summary, steps: budget.steps, witness };
  }
  if (budget.exceeded !== undefined) {
    return { verdict: "unknown", ...summary, steps: budget.steps, budget: budget.exceeded };
  }
  const orders =
    options.wantsOrder === true
      ? { orders: checks.map((check) => ({ key: check.partition.key, order: check.order() })) }
      : {};
  return { verdict: "valid", ...summary, steps: budget.steps, ...orders };
}

/**
 * Returns whether the history is linearizable, without computing a witness. Also returns false if the budget is
 * exhausted.
 */
export function isLinearizable(operations: readonly Operation[], model: AnyModel, budget: Budget): boolean {
  const checks = partitionByKey(operations, model).map(
    (partition) => new PartitionCheck(partition, model, false),
  );
  return runRoundRobin(checks, budget) === undefined && budget.exceeded === undefined;
}

const FIRST_ROUND_STEPS = 4096;

/**
 * Runs the checks round-robin, smallest partition first, doubling the step quota each round. This finds an invalid
 * partition before an expensive partition can consume the whole budget. Returns the first check found to be invalid.
 */
function runRoundRobin(checks: readonly PartitionCheck[], budget: Budget): PartitionCheck | undefined {
  let waiting = checks.toSorted((a, b) => sizeOf(a) - sizeOf(b));
  for (let quota = FIRST_ROUND_STEPS; waiting.length > 0; quota *= 2) {
    const next: PartitionCheck[] = [];
    for (const check of waiting) {
      const result = budget.run(check, quota);
      if (result === "invalid") return check;
      if (budget.exceeded !== undefined) return undefined;
      if (result === "running") next.push(check);
      else budget.release(check);
    }
    waiting = next;
  }
  return undefined;
}

function sizeOf(check: PartitionCheck): number {
  return check.partition.completed.length + check.partition.open.length;
}

/**
 * The search for the shortest invalid prefix may use `WITNESS_FACTOR` times the steps spent on the verdict, plus
 * `WITNESS_STEPS`.
 */
const WITNESS_FACTOR = 4;
const WITNESS_STEPS = 1_000_000;

/**
 * Finds the earliest linearizability violation in the history and returns the evidence for it.
 *
 * Keys are checked round-robin, so the first violation detected is not always the earliest. This function therefore
 * also looks for an earlier violation on every key whose check was still running.
 *
 * @param bad - The check of the key on which a violation was first detected.
 */
function findWitness(
  bad: PartitionCheck,
  checks: readonly PartitionCheck[],
  model: AnyModel,
  budget: Budget,
  callerOf: LinearizableOptions["callerOf"],
): Witness {
  const childBudget = budget.child(budget.steps * WITNESS_FACTOR + WITNESS_STEPS);
  let worst = bad.partition.operations;
  let { entries, isShortest } = findShortestBadPrefix(worst, model, childBudget, bad.search);
  for (const check of checks) {
    if (check === bad || check.isDone) continue;
    const earlier = findBadPrefix(historyPrefix(check.partition.operations, entries - 1), model, childBudget);
    if (earlier === "none") continue;
    isShortest = isShortest && earlier !== "unknown" && earlier.isShortest;
    if (earlier === "unknown") continue;
    worst = check.partition.operations;
    entries = earlier.entries;
  }
  return buildWitness(worst, model, { entries, isShortest }, childBudget, callerOf);
}

function findBadPrefix(
  operations: readonly Operation[],
  model: AnyModel,
  budget: Budget,
): BadPrefix | "none" | "unknown" {
  if (budget.exceeded !== undefined) return "unknown";
  const check = new PartitionCheck(toPartition(operations[0]?.key, operations, model), model, false);
  const result = budget.finish(check);
  budget.release(check);
  if (result === "running") return "unknown";
  return result === "valid" ? "none" : findShortestBadPrefix(operations, model, budget, check.search);
}

/** The keys whose subhistories are not linearizable. */
export interface BadKeys {
  /** The keys, in order of first appearance. */
  readonly keys: readonly (string | undefined)[];
  /** The keys that were not decided within the budget. */
  readonly undecided: readonly (string | undefined)[];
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
  const undecided: (string | undefined)[] = [];
  for (const partition of partitionByKey(operations, model)) {
    const check = new PartitionCheck(partition, model, false);
    const result = budget.exceeded === undefined ? budget.run(check, MAX_STEPS_PER_KEY) : "running";
    budget.release(check);
    if (result === "invalid") keys.push(partition.key);
    if (result === "running") undecided.push(partition.key);
  }
  return { keys, undecided };
}
