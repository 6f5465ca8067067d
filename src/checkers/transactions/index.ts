import type { Operation } from "../../history/index.ts";
import type { Initial } from "../initial-value.ts";
import { TRANSACTION_LEVELS, weakerThan } from "../consistency-levels.ts";
import type { LevelOptions, LevelResult, LevelsReport } from "../level-result.ts";
import { listAnomalies } from "./anomalies.ts";
import { AssignmentSearch } from "./assignment-search.ts";
import { createJudge, judgeLevel } from "./check-level.ts";
import type { TransactionStyle } from "./misfit.ts";

export { styleOf, type TransactionStyle } from "./misfit.ts";

/**
 * The order in which levels are checked. Cheap levels come first, and those that always finish precede those that may
 * exhaust the budget. Otherwise the order is strong to weak, because a level that holds decides all that it implies.
 * Strong levels are cheap for lists, which reveal their version order, but require a search for registers.
 */
const SEARCHED = [
  "strict-serializable",
  "strong-session-serializable",
  "serializable",
  "repeatable-read",
  "strong-snapshot-isolation",
  "strong-session-snapshot-isolation",
  "snapshot-isolation",
  "prefix",
];
const SEEN = ["monotonic-atomic-view", "read-atomic", "causal"];
const TURNS: Readonly<Record<TransactionStyle, readonly string[]>> = {
  "list-append": [
    "read-uncommitted",
    "read-committed",
    ...SEARCHED,
    "cursor-stability",
    ...SEEN.toReversed(),
  ],
  "rw-register": ["read-uncommitted", "read-committed", ...SEEN, ...SEARCHED, "cursor-stability"],
};

/**
 * Checks a transactional history against isolation levels, like Elle (Kingsbury & Alvaro, VLDB 2020) and dbcop (Biswas
 * & Enea, OOPSLA 2019). The operations must be valid for the style (see `misfitOfTransaction`). `initial` is the value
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
  const judge = createJudge(operations, context);
  const { hasRepeatedWrites, findings } = judge.inference;
  const search = hasRepeatedWrites ? new AssignmentSearch(operations, context, findings) : undefined;
  const check = (name: string): LevelResult => search?.check(name) ?? judgeLevel(name, judge);
  const judged = new Map<string, LevelResult>();
  for (const name of TURNS[style]) {
    if (names.includes(name)) judged.set(name, follow(name, judged) ?? check(name));
  }
  for (const [name, { verdict }] of judged) {
    const followed = verdict === "unknown" ? follow(name, judged) : undefined;
    if (followed !== undefined) judged.set(name, followed);
  }
  const isClean = judged.get("strict-serializable")?.verdict === "valid";
  const { names: found, occurrences } = search?.listAnomalies(isClean) ?? listAnomalies(judge, isClean);
  const anomalies = [...found].filter((one) => !isTold(one, found));
  const wanted = TRANSACTION_LEVELS.filter(({ name }) => judged.has(name));
  return {
    family: "transactions",
    results: Object.fromEntries(wanted.map(({ name }) => [name, judged.get(name)!])),
    anomalies: anomalies.sort(),
    occurrences: occurrences.filter(({ name }) => anomalies.includes(name)),
  };
}

/** Returns whether a real-time anomaly is redundant because process order alone shows the same anomaly. */
function isTold(anomaly: string, all: ReadonlySet<string>): boolean {
  return anomaly.endsWith("-realtime") && all.has(anomaly.replace("-realtime", "-process"));
}

/**
 * Infers a verdict from the levels already checked. A satisfied level satisfies all weaker ones, and a violated level
 * violates all stronger ones.
 */
function follow(name: string, judged: ReadonlyMap<string, LevelResult>): LevelResult | undefined {
  for (const [other, result] of judged) {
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
