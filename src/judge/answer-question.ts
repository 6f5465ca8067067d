import {
  checkBoundedStaleness,
  checkLevels,
  checkLevelsInTime,
  checkLinearizable,
  explainLinearizable,
  familyOf,
  judgeNothing,
  worstOf,
  type AnyModel,
  type BudgetOptions,
  type Initial,
  type LevelOptions,
  type LevelResult,
  type LevelsReport,
  type LinearizableResult,
  type StalenessBound,
} from "../checkers/index.ts";
import { callerName, type Operation } from "../history/index.ts";
import { findHints, findVacuity } from "./hints.ts";
import type { Expectation, Question } from "./question.ts";

/**
 * Returns wall-clock time in milliseconds from an arbitrary origin. The caller supplies it because this module has no
 * clock access. It is polled every few thousand steps.
 */
export type Clock = () => number;

const USUAL_TIME_US = 60_000_000;

interface Case extends Expectation {
  readonly operations: readonly Operation[];
  readonly names: readonly string[];
  readonly question: Question;
  /** Without a clock, the check is limited by step count and gives the same result on every machine. */
  readonly clock: Clock | undefined;
}

export interface Answer {
  readonly levels: LevelsReport;
  readonly linearization?: LinearizableResult;
  readonly hints: readonly string[];
  /** The remaining budget. */
  readonly limits: BudgetOptions;
}

/** Checks a history against the named consistency levels. The history must already be validated against its model. */
export function answerQuestion({ operations, model, initial, names, question, clock }: Case): Answer {
  const family = familyOf(operations, model);
  const time = clock === undefined ? undefined : limitOf(question, clock);
  const limits: LevelOptions = { ...time, callerOf: callerName };
  const nothing = judgeNothing(operations);
  if (nothing !== undefined) {
    const results = Object.fromEntries(names.map((name) => [name, nothing]));
    return { levels: { family, results }, hints: [], limits };
  }
  const isAlone = family === "objects" && names.length === 1 && names[0] === "linearizable";
  const unbounded = time === undefined ? limits : { ...limits, maxSteps: Infinity };
  const linearization = isAlone ? checkLinearizable(operations, model, unbounded) : undefined;
  const checked =
    linearization === undefined
      ? judgeLevels(operations, model, names, limits)
      : { family, results: { linearizable: explainLinearizable(linearization, operations, model, limits) } };
  const levels = withBound(checked, operations, question.staleBy, initial);
  const judgeAgain = (some: readonly Operation[], other: AnyModel): LevelResult["verdict"] =>
    worstOf(checkLevels(some, other, names, limits));
  const isInvalid = worstOf(levels) === "invalid";
  const hints = isInvalid
    ? findHints(operations, model, initial !== undefined, judgeAgain)
    : findVacuity(operations);
  return { levels, ...(linearization === undefined ? {} : { linearization }), hints, limits };
}

function judgeLevels(
  operations: readonly Operation[],
  model: AnyModel,
  names: readonly string[],
  limits: LevelOptions,
): LevelsReport {
  const { shouldStop } = limits;
  return shouldStop === undefined
    ? checkLevels(operations, model, names, limits)
    : checkLevelsInTime(operations, model, names, { ...limits, shouldStop });
}

function limitOf({ timeUs = USUAL_TIME_US }: Question, clock: Clock): { shouldStop: () => boolean } {
  const endMs = clock() + timeUs / 1000;
  return { shouldStop: () => clock() > endMs };
}

function withBound(
  report: LevelsReport,
  operations: readonly Operation[],
  bound: StalenessBound | undefined,
  initial: Initial | undefined,
): LevelsReport {
  if (bound === undefined) return report;
  const result = checkBoundedStaleness(operations, bound, initial);
  return { ...report, results: { ...report.results, "bounded-staleness": result } };
}
