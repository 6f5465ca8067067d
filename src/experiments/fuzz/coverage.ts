import { isLeadingRole, valuesOf } from "../../base/index.ts";
import type { Trial } from "./run-trial.ts";

/** Coverage counts for a search. They show how much weight to give a search that found nothing. */
export interface FuzzCoverage {
  /** Faults that took effect, by kind. */
  readonly faults: Readonly<Record<string, number>>;
  /** The number of leader changes. */
  readonly leaders: number;
  /** Operations by outcome. */
  readonly operations: Readonly<Record<string, number>>;
  /** Number of runs in which each check gave no verdict. */
  readonly undecided: Readonly<Record<string, number>>;
}

export const EMPTY_COVERAGE: FuzzCoverage = { faults: {}, leaders: 0, operations: {}, undecided: {} };

export function trialCoverage({ result, cluster }: Trial): FuzzCoverage {
  const notes = valuesOf(cluster.notes);
  const faults: Record<string, number> = {};
  for (const { fault } of notes)
    if (fault !== undefined && fault.missed === undefined)
      faults[fault.fault.do] = (faults[fault.fault.do] ?? 0) + 1;
  const leaders = notes.filter(({ kind, text }) => kind === "role" && isLeadingRole(text)).length;
  const undecided = Object.fromEntries(
    result.checks.flatMap(({ name, verdict }) =>
      verdict === "unknown" || verdict === "inapplicable" ? [[name, 1]] : [],
    ),
  );
  return { faults, leaders, operations: result.operations, undecided };
}

export function mergeCoverage(a: FuzzCoverage, b: FuzzCoverage): FuzzCoverage {
  return {
    faults: sumOf(a.faults, b.faults),
    leaders: a.leaders + b.leaders,
    operations: sumOf(a.operations, b.operations),
    undecided: sumOf(a.undecided, b.undecided),
  };
}

function sumOf(a: FuzzCoverage["faults"], b: FuzzCoverage["faults"]): FuzzCoverage["faults"] {
  const sum: Record<string, number> = { ...a };
  for (const [name, count] of Object.entries(b)) sum[name] = (sum[name] ?? 0) + count;
  return sum;
}
