/** A pair is a lesson that shows two runs side by side. The second run is a branch of the first. */
import { groupDigits } from "../base/index.ts";
import type { PairInfo, RunReport, SavedBranch } from "./api.ts";
import { formatMetric } from "./format-metric.ts";

/** One cell of a pair's outcome table. */
export interface PairOutcome {
  /** The answer to a yes-or-no row. Undefined for a quantity, or if the answer is unknown. */
  readonly holds: boolean | undefined;
  readonly text: string;
}

/** Returns the branch that holds a pair's second run. */
export function pairBranch({ sides, set }: PairInfo): SavedBranch {
  return {
    name: sides[1].name,
    parent: 0,
    changes: set.map(([path, value]) => ({ do: "set", path, value })),
  };
}

/** Returns one run's cell for a row of the outcome table. */
export function pairOutcome(
  { check, metric = "" }: PairInfo["outcomes"][number],
  report: RunReport,
): PairOutcome {
  if (check !== undefined) return checkOutcome(check, report);
  if (metric === "availability") {
    const { ok, invoke } = report.operations;
    return {
      holds: ok === invoke,
      text: `${groupDigits(ok)} of ${groupDigits(invoke)} operations succeeded`,
    };
  }
  const value = metricValue(metric, report);
  return { holds: undefined, text: value === undefined ? "No value" : formatMetric(metric, value) };
}

/** Summarizes each run by the first row that it fails, or else by the last row: `CP: not available · AP: not consistent`. */
export function pairHeadline(
  { sides, outcomes }: PairInfo,
  reports: readonly [RunReport, RunReport],
): string {
  const parts = reports.map((report, side) => {
    const cells = outcomes.map((row) => ({ label: row.label.toLowerCase(), ...pairOutcome(row, report) }));
    const { label, holds, text } = cells.find((cell) => cell.holds === false) ?? cells.at(-1)!;
    const result = holds === undefined ? `${label} ${text}` : holds ? label : `not ${label}`;
    return `${sides[side]!.name.split(":")[0]!}: ${result}`;
  });
  return parts.join(" · ");
}

function checkOutcome(name: string, report: RunReport): PairOutcome {
  const verdict = report.checks.find((check) => check.name === name)?.verdict;
  if (verdict !== "valid" && verdict !== "invalid") return { holds: undefined, text: "Unknown" };
  const words = name.replace(/^strict-/, "strictly-").replaceAll("-", " ");
  const label = words.charAt(0).toUpperCase() + words.slice(1);
  const isAdjective = name.endsWith("able");
  if (verdict === "valid") return { holds: true, text: isAdjective ? label : `${label} holds` };
  const stale = metricValue("stale-reads", report) ?? 0;
  const evidence = stale === 0 ? "" : `: ${groupDigits(stale)} stale ${stale === 1 ? "read" : "reads"}`;
  return { holds: false, text: (isAdjective ? `Not ${words}` : `${label} is violated`) + evidence };
}

function metricValue(metric: string, { metrics }: RunReport): number | undefined {
  return metrics.find(([name]) => name === metric)?.[1] ?? undefined;
}
