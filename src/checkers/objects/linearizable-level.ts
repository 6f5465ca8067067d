import { pluralize } from "../../base/index.ts";
import { isObservedMismatch, type Operation } from "../../history/index.ts";
import { Budget } from "../budget.ts";
import { formatOperationCount } from "../describe.ts";
import { describeExceeded, type LevelOptions, type LevelResult, type LevelWitness } from "../level-result.ts";
import { checkLinearizable, type LinearizableResult } from "../linearizability/linearizable.ts";
import type { AnyModel } from "../model.ts";
import { historyPrefix, PartitionCheck, toPartition } from "../linearizability/partition.ts";
import type { Witness } from "../linearizability/witness.ts";
import { shrinkLinearizable } from "../sets/shrink-sets.ts";
import { removeWithDependents, orderRelations, shrinkOperations } from "./shrink.ts";

/** Checks linearizability (Herlihy & Wing 1990) and returns the result in the format common to all levels. */
export function checkLinearizableLevel(
  operations: readonly Operation[],
  model: AnyModel,
  options: LevelOptions,
): LevelResult {
  return explainLinearizable(checkLinearizable(operations, model, options), operations, model, options);
}

/** Converts a result of `checkLinearizable` to a `LevelResult` with an explanation and a shrunk witness. */
export function explainLinearizable(
  result: LinearizableResult,
  operations: readonly Operation[],
  model: AnyModel,
  options: LevelOptions,
): LevelResult {
  const size = `${formatOperationCount(result.operations)} on ${pluralize(result.partitions, "key")}`;
  switch (result.verdict) {
    case "valid":
      return {
        verdict: "valid",
        why: `The ${size} can be ordered so that each takes effect atomically between its invocation and its completion.`,
      };
    case "unknown":
      return unknown(result, size);
    case "invalid":
      return {
        verdict: "invalid",
        why: explainWitness(result.witness!),
        witness: toLevelWitness(
          model.expand?.(operations) ?? operations,
          result.witness!,
          model.inferInitial?.(operations) ?? model,
          options,
        ),
      };
  }
}

function unknown({ budget }: LinearizableResult, size: string): LevelResult {
  return {
    verdict: "unknown",
    why: `Whether the ${size} are linearizable is unknown: ${describeExceeded(budget!)}.`,
    budget: budget!,
  };
}

function explainWitness({ because, key, culprit, isShortest }: Witness): string {
  // Special case: the operation was reported as failed, but other operations observed its effect. The text in `because`
  // explains this fully. The extra sentences below apply only to an operation that returned a wrong result.
  if (culprit.type === "fail" && !isObservedMismatch(culprit)) return `${because}.`;
  const on = key === undefined ? "" : ` on ${key}`;
  const without = isShortest ? ` Without the ${culprit.f}, a valid order exists.` : "";
  return `${because}. No order of the operations${on} explains this ${culprit.f}.${without}`;
}

/** The step limit for shrinking the witness. */
const SHRINK_STEPS = 2_000_000;
/** If the latest `SHRINK_WINDOW` operations are enough to show the violation, shrinking ignores all earlier ones. */
const SHRINK_WINDOW = 1_000;

/**
 * Takes the history up to the completion of `culprit`, the operation that cannot be linearized. Shrinks the operations
 * on its key to a small subset that is still not linearizable.
 */
function toLevelWitness(
  operations: readonly Operation[],
  { culprit }: Witness,
  model: AnyModel,
  options: LevelOptions,
): LevelWitness {
  const budget = new Budget({ ...options, maxSteps: SHRINK_STEPS });
  const isViolated = (subset: readonly Operation[]): boolean | undefined => {
    if (!budget.spend(subset.length)) return undefined;
    const check = new PartitionCheck(toPartition(culprit.key, subset, model), model, false);
    const outcome = budget.finish(check);
    budget.release(check);
    return outcome === "running" ? undefined : outcome === "invalid";
  };
  // Cut the history at the completion of the operation that cannot be linearized. Operations still in flight at that
  // point are kept as indeterminate, because a concurrent write may already have taken effect.
  const onKey = operations.filter(({ key }) => key === culprit.key);
  const before = historyPrefix(onKey, culprit.completeEntry + 1);
  const { isSetRead } = model;
  const minimal = isSetRead === undefined ? undefined : shrinkLinearizable(before, isSetRead, budget);
  if (minimal !== undefined) return { operations: minimal, relations: orderRelations(minimal, true) };
  const last = removeWithDependents(before, before.slice(0, -SHRINK_WINDOW), model);
  const isEnough = last.length < before.length && isViolated(last) === true;
  const retained = new Set(
    shrinkOperations(isEnough ? last : before, model, isViolated).map(({ index }) => index),
  );
  const shrunk = onKey.filter(({ index }) => retained.has(index));
  return { operations: shrunk, relations: orderRelations(shrunk, true) };
}
