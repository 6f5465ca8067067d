import {
  checkBoundedStaleness,
  checkEmptyHistory,
  checkLevels,
  checkLevelsWithTimeLimit,
  checkLinearizable,
  explainLinearizable,
  familyOf,
  findBadKeys,
  resolveInitialValue,
  suggestInitial,
  withInitialValue,
  worstLevelVerdict,
  type AnyModel,
  type BadKeys,
  type BudgetOptions,
  type Initial,
  type LevelOptions,
  type LevelResult,
  type LevelsReport,
  type LinearizableResult,
  type StalenessBound,
} from "../index.ts";
import {
  callerName,
  isObservedMismatch,
  microOperationsOf,
  toKeyString,
  TRANSACTION,
  type Operation,
  type Value,
} from "../../history/index.ts";
import type { Expectation, HistoryCheckOptions } from "./check-options.ts";

/**
 * Returns wall-clock time in milliseconds from an arbitrary origin. The caller supplies it because this module has no
 * clock access. It is polled every few thousand steps.
 */
export type Clock = () => number;

const DEFAULT_TIME_LIMIT_US = 60_000_000;
/** Step budget for finding all non-linearizable keys. */
const MAX_KEY_COUNT_STEPS = 5_000_000;

interface CheckInput extends Expectation {
  readonly operations: readonly Operation[];
  readonly names: readonly string[];
  readonly checkOptions: HistoryCheckOptions;
  /**
   * The wall clock used to enforce the time limit. If undefined, the check is limited by step count instead and gives
   * the same result on every machine.
   */
  readonly clock: Clock | undefined;
}

export interface CheckOutcome {
  readonly levels: LevelsReport;
  readonly linearization?: LinearizableResult;
  /** The keys that are not linearizable. Present if `linearization` has a violation on a key. */
  readonly badKeys?: BadKeys | undefined;
  /**
   * The operations that may include a stale read or a read of an unwritten value. The others belong to registers that
   * are known to be linearizable, so they need no explanation.
   */
  readonly suspects: readonly Operation[];
  readonly hints: readonly string[];
  /**
   * The limits that the checks ran under. Follow-up analysis reuses them, so that it stops at the same wall-clock
   * deadline.
   */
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
    return { levels: { family, results }, suspects: operations, hints: [], limits };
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
  const badKeys =
    linearization?.witness?.key === undefined
      ? undefined
      : findBadKeys(operations, model, { ...limits, maxSteps: MAX_KEY_COUNT_STEPS });
  const suspects = findSuspects(operations, model, levels, badKeys);
  const suggested = isInvalid && initial === undefined ? suggestInitial(suspects) : undefined;
  const hints = isInvalid
    ? findHints(operations, model, suggested, recheck, checkOptions.formatInitial)
    : findVacuity(operations);
  return {
    levels,
    ...(linearization === undefined ? {} : { linearization }),
    badKeys,
    suspects,
    hints,
    limits,
  };
}

function findSuspects(
  operations: readonly Operation[],
  model: AnyModel,
  { results }: LevelsReport,
  badKeys: BadKeys | undefined,
): readonly Operation[] {
  if (model.singleValue === undefined) return operations;
  if (results["linearizable"]?.verdict === "valid") return [];
  if (badKeys === undefined) return operations;
  const keys = new Set([...badKeys.keys, ...badKeys.undecided]);
  return operations.filter(({ key }) => keys.has(key));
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

type Verdict = "valid" | "invalid" | "unknown";

/**
 * Returns hints about assumptions that an invalid verdict depends on. Rechecks the history with the suggested `initial`
 * value, if any, and without the failed compare-and-sets. Each change that makes the history valid produces a hint.
 */
function findHints(
  operations: readonly Operation[],
  model: AnyModel,
  initial: Value | undefined,
  recheck: (operations: readonly Operation[], model: AnyModel) => Verdict,
  formatInitial: ((value: Value) => string) | undefined,
): string[] {
  const hints: string[] = [];
  const resolved = initial === undefined ? undefined : resolveInitialValue(initial, operations, model);
  if (resolved?.ok === true) {
    const initialized = withInitialValue(model, resolved.value);
    if (initialized.ok && recheck(operations, initialized.value) === "valid") {
      const text = resolved.value !== initial ? formatPerKeyInitial(initial!) : toKeyString(initial);
      const read = text === toKeyString(initial!) ? `${text} was` : "each of these values was";
      const option = formatInitial?.(initial!) ?? `--initial ${text}`;
      hints.push(`With ${option} the history is valid: ${read} read, but no operation wrote it.`);
    }
  }
  if (!operations.some(isObservedMismatch)) return hints;
  const rest = operations.filter((operation) => !isObservedMismatch(operation));
  if (recheck(rest, model) === "valid") {
    const count = operations.length - rest.length;
    const which = count === 1 ? "1 cas that failed" : `${count} cas operations that failed`;
    hints.push(
      `The verdict depends on ${which} without an error. Such a failure is taken to mean that the expected value did not match. If a cas failed for another reason, add an error to its entry.`,
    );
  }
  return hints;
}

/** Operations whose success does not depend on the state. */
const BLIND_WRITES = new Set([
  "write",
  "append",
  "add",
  "inc",
  "dec",
  "enqueue",
  "put",
  "increment",
  "decrement",
  "transfer",
]);

/**
 * Returns a warning if a `valid` verdict proves less than the user may assume. There are two cases:
 *
 * - No read succeeded, so any store would pass.
 * - The history is a bank workload. The bank model checks the total balance but does not replay the transfers, so it
 *   misses stale reads and lost transfers.
 */
function findVacuity(operations: readonly Operation[]): string[] {
  if (!operations.some(observesState))
    return ["No read succeeded, so this history says nothing about the values that the store returns."];
  return operations.some(({ f }) => f === "transfer")
    ? ["Balances were not compared with the transfers, so stale reads and lost transfers are not detected."]
    : [];
}

function observesState(operation: Operation): boolean {
  const { type, f, output } = operation;
  if (type !== "ok") return isObservedMismatch(operation);
  if (f !== TRANSACTION) return !BLIND_WRITES.has(f);
  return microOperationsOf(output)?.some(([step]) => step === "r") ?? true;
}

/** Formats per-key initial values in the syntax of `--initial`, such as `x=1,y=2`. */
function formatPerKeyInitial(initial: Value): string {
  return Object.entries(initial as { readonly [key: string]: Value })
    .map(([key, value]) => `${key}=${toKeyString(value)}`)
    .join(",");
}
