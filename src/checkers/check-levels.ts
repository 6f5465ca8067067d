import { TRANSACTION, type Operation, type Value } from "../history/index.ts";
import type { Family } from "./consistency-levels.ts";
import { modelUnder } from "./initial-value.ts";
import { levelsOf } from "./levels.ts";
import type { LevelOptions, LevelResult, LevelsReport } from "./level-result.ts";
import type { AnyModel } from "./model.ts";
import { judgeObjects } from "./objects/judge-objects.ts";
import { checkTransactions, styleOf } from "./transactions/index.ts";

/**
 * Returns `transactions` if the model supports only transactions, or if the history contains a transaction that the
 * model does not treat as a single multi-step operation. Otherwise, returns `objects`.
 */
export function familyOf(operations: readonly Operation[], model: AnyModel): Family {
  const knows = model.operations.includes(TRANSACTION);
  const isTransactional =
    model.operations.length === 0 || (!knows && operations.some(({ f }) => f === TRANSACTION));
  return isTransactional ? "transactions" : "objects";
}

/**
 * Checks a history against the named consistency levels of its family, or against all of them. The operations must be
 * valid for the model (see `fitHistory`). The contents of a history never cause an exception. A level that exhausts its
 * budget is reported as `unknown`.
 */
export function checkLevels(
  operations: readonly Operation[],
  model: AnyModel,
  names: readonly string[] | "all",
  options: LevelOptions = {},
): LevelsReport {
  const family = options.family ?? familyOf(operations, model);
  const wanted = levelsOf(family).filter(({ name }) => names === "all" || names.includes(name));
  const judged = wanted.map(({ name }) => name);
  if (family === "objects") return { family, results: judgeObjects(operations, model, judged, options) };
  const isRegister = model.transactions === "rw-register";
  const initial = isRegister ? (key: string | undefined) => modelUnder(model, key).init as Value : null;
  return checkTransactions(operations, styleOf(operations, model.transactions), judged, options, initial);
}

/** Returns the worst verdict in a report: `invalid`, then `unknown`, then `valid`. */
export function worstOf({ results }: LevelsReport): LevelResult["verdict"] {
  const verdicts = Object.values(results).map(({ verdict }) => verdict);
  if (verdicts.includes("invalid")) return "invalid";
  return verdicts.includes("unknown") ? "unknown" : "valid";
}
