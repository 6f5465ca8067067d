import {
  toOperations,
  TRANSACTION,
  type HistoryEntry,
  type Operation,
  type Value,
} from "../history/index.ts";
import { levelsOf, type Family } from "./consistency-levels.ts";
import { modelForKey } from "./initial-value.ts";
import type { LevelOptions, LevelResult, LevelsReport } from "./level-result.ts";
import type { AnyModel } from "./model.ts";
import { checkObjectLevels } from "./objects/check-objects.ts";
import { checkTransactions, styleOf } from "./transactions/index.ts";
import { findModel } from "./models/index.ts";

/**
 * Returns whether to check a history against the isolation levels (`transactions`) or the single-object consistency
 * levels (`objects`). The first matching rule applies:
 *
 * 1. The model supports only transactions: `transactions`.
 * 2. The model treats a whole transaction as one atomic operation on one object, as `multi-register` does: `objects`.
 * 3. The history contains a transaction: `transactions`.
 * 4. Otherwise: `objects`.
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

const FIRST_RETRY_STEPS = 400_000_000;
const STEP_MULTIPLIER = 8;

/**
 * Runs `checkLevels` under a time limit instead of a step limit. After a first pass over all levels, it retries those
 * that ran out of steps with increasing budgets until `shouldStop` returns true.
 */
export function checkLevelsWithTimeLimit(
  operations: readonly Operation[],
  model: AnyModel,
  names: readonly string[] | "all",
  options: LevelOptions & { readonly shouldStop: () => boolean },
): LevelsReport {
  let report = checkLevels(operations, model, names, options);
  for (let maxSteps = FIRST_RETRY_STEPS; maxSteps < Number.MAX_SAFE_INTEGER; maxSteps *= STEP_MULTIPLIER) {
    const undecided = Object.entries(report.results).flatMap(([name, { budget }]) =>
      budget?.kind === "steps" ? [name] : [],
    );
    if (undecided.length === 0 || options.shouldStop()) break;
    const retried = checkLevels(operations, model, undecided, { ...options, maxSteps });
    report = mergeReports(report, retried);
  }
  return report;
}

function mergeReports(first: LevelsReport, retried: LevelsReport): LevelsReport {
  const results = { ...first.results, ...retried.results };
  if (first.anomalies === undefined || retried.anomalies === undefined) return { ...first, results };
  const anomalies = [...new Set([...first.anomalies, ...retried.anomalies])].sort();
  return { ...first, results, anomalies };
}

/**
 * Checks one history over several calls, so that the caller can display each verdict as it arrives. Run it on a
 * dedicated thread: a check blocks until it reaches a verdict or exhausts its step budget.
 */
export interface LevelChecker {
  /** Resets the checker to an empty history. `callers` maps process IDs to client names. */
  begin(model: string, callers: Readonly<Record<number, string>>): void;
  /** Appends entries to the history. Long histories arrive in chunks. */
  add(entries: readonly HistoryEntry[]): void;
  /** Checks the named levels of the history's family. A level that exceeds the default step budget is `unknown`. */
  check(names: readonly string[]): LevelsReport;
}

/** Creates a checker that counts steps, so its verdicts do not depend on the speed of the machine. */
export function createLevelChecker(): LevelChecker {
  let model = "";
  let callers: Readonly<Record<number, string>> = {};
  let entries: HistoryEntry[] = [];
  let operations: readonly Operation[] | undefined;
  return {
    begin(name, names) {
      model = name;
      callers = names;
      entries = [];
      operations = undefined;
    },
    add(more) {
      for (const entry of more) entries.push(entry);
      operations = undefined;
    },
    check(names) {
      const found = findModel(model);
      if (!found.ok) throw new Error(found.error.problem);
      operations ??= toOperations(entries);
      return checkLevels(operations, found.value, names, {
        callerOf: ({ process }) => callers[process] ?? `process ${process}`,
      });
    },
  };
}
