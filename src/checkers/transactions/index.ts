import type { Operation } from "../../history/index.ts";
import type { Initial } from "../initial-value.ts";
import { TRANSACTION_LEVELS, weakerThan } from "../consistency-levels.ts";
import type { LevelOptions, LevelResult, LevelsReport } from "../level-result.ts";
import { listAnomalies } from "./anomalies.ts";
import { AssignmentSearch } from "./assignment-search.ts";
import { createCheckState, checkIsolationLevel } from "./check-level.ts";
import type { TransactionStyle } from "./steps.ts";

export { styleOf, type TransactionStyle } from "./steps.ts";

/**
 * `CHECK_ORDER`, below, lists the isolation levels in the order in which they are checked. The order follows these
 * rules, most important first:
 *
 * 1. Cheap checks come before expensive ones.
 * 2. Checks that always finish come before those that may exhaust the budget.
 * 3. Strong levels come before weak ones, because a level that holds makes it unnecessary to check the levels that it
 *    implies.
 *
 * Each workload has its own order, because the costs differ. Strong levels are cheap for list-append histories, whose
 * reads reveal the order of the writes. For register histories, they require a search for that order.
 */
const TOTAL_ORDER_LEVELS = [
  "strict-serializable",
  "strong-session-serializable",
  "serializable",
  "repeatable-read",
  "strong-snapshot-isolation",
  "strong-session-snapshot-isolation",
  "snapshot-isolation",
  "prefix",
];
const VISIBILITY_LEVELS = ["monotonic-atomic-view", "read-atomic", "causal"];
const CHECK_ORDER: Readonly<Record<TransactionStyle, readonly string[]>> = {
  "list-append": [
    "read-uncommitted",
    "read-committed",
    ...TOTAL_ORDER_LEVELS,
    "cursor-stability",
    ...VISIBILITY_LEVELS.toReversed(),
  ],
  "rw-register": [
    "read-uncommitted",
    "read-committed",
    ...VISIBILITY_LEVELS,
    ...TOTAL_ORDER_LEVELS,
    "cursor-stability",
  ],
};

/**
 * Checks a transactional history against isolation levels, like Elle (Kingsbury & Alvaro, VLDB 2020) and dbcop (Biswas
 * & Enea, OOPSLA 2019). The operations must be valid for the style (see `findTransactionMismatch`). `initial` is the value
 * of every register before the first transaction. Values may be written more than once; see {@link AssignmentSearch}.
 */
export function checkTransactions(
  operations: readonly Operation[],
  style: TransactionStyle,
  names: readonly string[],
  options: LevelOptions = {},
  initial: Initial = null,
): LevelsReport {
  const context = { style, initial, options };
  const state = createCheckState(operations, context);
  const { hasRepeatedWrites, findings } = state.inference;
  const search = hasRepeatedWrites ? new AssignmentSearch(operations, context, findings) : undefined;
  const check = (name: string): LevelResult => search?.check(name) ?? checkIsolationLevel(name, state);
  const checked = new Map<string, LevelResult>();
  for (const name of CHECK_ORDER[style]) {
    if (names.includes(name)) checked.set(name, inferFromChecked(name, checked) ?? check(name));
  }
  for (const [name, { verdict }] of checked) {
    const inferred = verdict === "unknown" ? inferFromChecked(name, checked) : undefined;
    if (inferred !== undefined) checked.set(name, inferred);
  }
  const isClean = checked.get("strict-serializable")?.verdict === "valid";
  const { names: found, occurrences } = search?.listAnomalies(isClean) ?? listAnomalies(state, isClean);
  const anomalies = [...found].filter((one) => !isRedundant(one, found));
  const wanted = TRANSACTION_LEVELS.filter(({ name }) => checked.has(name));
  return {
    family: "transactions",
    results: Object.fromEntries(wanted.map(({ name }) => [name, checked.get(name)!])),
    anomalies: anomalies.sort(),
    occurrences: occurrences.filter(({ name }) => anomalies.includes(name)),
  };
}

/** Returns whether a real-time anomaly is redundant because process order alone shows the same anomaly. */
function isRedundant(anomaly: string, all: ReadonlySet<string>): boolean {
  return anomaly.endsWith("-realtime") && all.has(anomaly.replace("-realtime", "-process"));
}

/**
 * Infers a verdict from the levels already checked. A satisfied level satisfies all weaker ones, and a violated level
 * violates all stronger ones.
 */
function inferFromChecked(name: string, checked: ReadonlyMap<string, LevelResult>): LevelResult | undefined {
  for (const [other, result] of checked) {
    if (result.verdict === "invalid" && isWeaker(other, name))
      return {
        ...result,
        why: `${name} implies ${other}, which does not hold. ${result.why}`,
        follows: other,
      };
    if (result.verdict === "valid" && isWeaker(name, other))
      return {
        verdict: "valid",
        why: `${other} holds, and it implies ${name}. ${result.why}`,
        follows: other,
      };
  }
  return undefined;
}

function isWeaker(weaker: string, stronger: string): boolean {
  return weakerThan(TRANSACTION_LEVELS, stronger).includes(weaker);
}
