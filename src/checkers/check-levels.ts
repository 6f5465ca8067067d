import { TRANSACTION, type Operation, type Value } from "../history/index.ts";
import type { Family } from "./consistency-levels.ts";
import { modelForKey } from "./initial-value.ts";
import { levelsOf } from "./levels.ts";
import type { LevelOptions, LevelResult, LevelsReport } from "./level-result.ts";
import type { AnyModel } from "./model.ts";
import { checkObjectLevels } from "./objects/check-objects.ts";
import { checkTransactions, styleOf } from "./transactions/index.ts";

/**
 * Returns the family of consistency levels that applies to a history. The family is `transactions` in two cases:
 *
 * - The model supports only transactions.
 * - The history contains a transaction, and the model does not treat transactions as single multi-step operations.
 *
 * Otherwise, the family is `objects`.
 */
export function familyOf(operations: readonly Operation[], model: AnyModel): Family {
  const modelHandlesTransactions = model.operations.includes(TRANSACTION);
  const isTransactional =
    model.operations.length === 0 ||
    (!modelHandlesTransactions && operations.some(({ f }) => f === TRANSACTION));
  return isTransactional ? "transactions" : "objects";
}

/**
 * Checks a history against the named consistency levels, or against all levels of its family (single-object or
 * transactional). The operations must be valid for the model (see `validateHistoryForModel`). The contents of a history
 * never cause an exception. A level that exhausts its budget is reported as `unknown`.
 */
export function checkLevels(
  operations: readonly Operation[],
  model: AnyModel,
  names: readonly string[] | "all",
  options: LevelOptions = {},
): LevelsReport {
  const family = options.family ?? familyOf(operations, model);
  const wanted = levelsOf(family).filter(({ name }) => names === "all" || names.includes(name));
  const levelNames = wanted.map(({ name }) => name);
  if (family === "objects")
    return { family, results: checkObjectLevels(operations, model, levelNames, options) };
  const isRegister = model.transactions === "rw-register";
  const initial = isRegister ? (key: string | undefined) => modelForKey(model, key).init as Value : null;
  return checkTransactions(operations, styleOf(operations, model.transactions), levelNames, options, initial);
}

/** Returns the worst verdict in a report: `invalid`, then `unknown`, then `valid`. */
export function worstLevelVerdict({ results }: LevelsReport): LevelResult["verdict"] {
  const verdicts = Object.values(results).map(({ verdict }) => verdict);
  if (verdicts.includes("invalid")) return "invalid";
  return verdicts.includes("unknown") ? "unknown" : "valid";
}
