import {
  checkBoundedStaleness,
  checkLevels,
  checkLevelsWithTimeLimit,
  checkLinearizable,
  explainLinearizable,
  familyOf,
  checkEmptyHistory,
  worstLevelVerdict,
  type AnyModel,
  type BudgetOptions,
  type Initial,
  type LevelOptions,
  type LevelResult,
  type LevelsReport,
  type LinearizableResult,
  type StalenessBound,
} from "../index.ts";
import { callerName, type Operation } from "../../history/index.ts";
import { findHints, findVacuity } from "./hints.ts";
import type { Expectation, HistoryCheckOptions } from "./check-options.ts";

/**
 * Returns wall-clock time in milliseconds from an arbitrary origin. The caller supplies it because this module has no
 * clock access. It is polled every few thousand steps.
 */
export type Clock = () => number;

const DEFAULT_TIME_LIMIT_US = 60_000_000;

interface CheckInput extends Expectation {
  readonly operations: readonly Operation[];
  readonly names: readonly string[];
  readonly checkOptions: HistoryCheckOptions;
  /** Without a clock, the check is limited by step count and gives the same result on every machine. */
  readonly clock: Clock | undefined;
}

export interface CheckOutcome {
  readonly levels: LevelsReport;
  readonly linearization?: LinearizableResult;
  readonly hints: readonly string[];
  /** The remaining budget. */
  readonly limits: BudgetOptions;
}

/** Checks a history against the named consistency levels. The history must already be validated against its model. */
export function runLevelChecks({
  operations,
  model,
  initial,
  names,
  checkOptions,
  clock,
}: CheckInput): CheckOutcome {
  const family = familyOf(operations, model);
  const time = clock === undefined ? undefined : createTimeLimit(checkOptions, clock);
  const limits: LevelOptions = { ...time, callerOf: callerName };
  const emptyResult = checkEmptyHistory(operations);
  if (emptyResult !== undefined) {
    const results = Object.fromEntries(names.map((name) => [name, emptyResult]));
    return { levels: { family, results }, hints: [], limits };
  }
  const isLinearizableOnly = family === "objects" && names.length === 1 && names[0] === "linearizable";
  const unbounded = time === undefined ? limits : { ...limits, maxSteps: Infinity };
  const linearization = isLinearizableOnly ? checkLinearizable(operations, model, unbounded) : undefined;
  const checked =
    linearization === undefined
      ? checkLevelsWithLimits(operations, model, names, limits)
      : { family, results: { linearizable: explainLinearizable(linearization, operations, model, limits) } };
  const levels = withStalenessBound(checked, operations, checkOptions.staleBy, initial);
  const recheck = (subset: readonly Operation[], other: AnyModel): LevelResult["verdict"] =>
    worstLevelVerdict(checkLevels(subset, other, names, limits));
  const isInvalid = worstLevelVerdict(levels) === "invalid";
  const hints = isInvalid
    ? findHints(operations, model, initial !== undefined, recheck)
    : findVacuity(operations);
  return { levels, ...(linearization === undefined ? {} : { linearization }), hints, limits };
}

function checkLevelsWithLimits(
  operations: readonly Operation[],
  model: AnyModel,
  names: readonly string[],
  limits: LevelOptions,
): LevelsReport {
  const { shouldStop } = limits;
  return shouldStop === undefined
    ? checkLevels(operations, model, names, limits)
    : checkLevelsWithTimeLimit(operations, model, names, { ...limits, shouldStop });
}

function createTimeLimit(
  { timeUs = DEFAULT_TIME_LIMIT_US }: HistoryCheckOptions,
  clock: Clock,
): { shouldStop: () => boolean } {
  const endMs = clock() + timeUs / 1000;
  return { shouldStop: () => clock() > endMs };
}

function withStalenessBound(
  report: LevelsReport,
  operations: readonly Operation[],
  bound: StalenessBound | undefined,
  initial: Initial | undefined,
): LevelsReport {
  if (bound === undefined) return report;
  const result = checkBoundedStaleness(operations, bound, initial);
  return { ...report, results: { ...report.results, "bounded-staleness": result } };
}
