/** A pair is a lesson that shows two runs side by side. The second run is a branch of the first. */
import { capitalize, groupDigits } from "../../base/index.ts";
import type { RunResult } from "../../scenario/index.ts";
import type { PairInfo, RunReport } from "../api.ts";
import { formatMetric } from "../text/format-metric.ts";

/** One cell of a pair's outcome table. */
export interface PairOutcome {
  /** The answer to a yes-or-no row. Undefined for a quantity, or if the answer is unknown. */
  readonly holds: boolean | undefined;
  readonly text: string;
  /** A shorter text, for a cell that also shows the row's label and `holds`. */
  readonly brief: string;
}

/** What the outcome table needs from a run's report. */
interface Results extends Pick<RunReport, "requests">, Pick<RunResult, "checks"> {
  readonly metrics: readonly (readonly [name: string, value: number | null, ...unknown[]])[];
}

/** Returns one run's cell for a row of the outcome table. */
export function pairOutcome(
  { check, metric = "" }: PairInfo["outcomes"][number],
  report: Results,
): PairOutcome {
  if (check !== undefined) return checkOutcome(check, report);
  if (metric === "availability") {
    const { succeeded, failed, started } = report.requests;
    const isUndecided = failed === 0 && succeeded < started;
    const count = `${groupDigits(succeeded)} of ${groupDigits(started)}`;
    return {
      holds: isUndecided ? undefined : failed === 0,
      text: `${count} operations succeeded${isUndecided ? "; the rest are in flight" : ""}`,
      brief: `${count} succeeded`,
    };
  }
  const value = metricValue(metric, report);
  const text = value === undefined ? "No value" : formatMetric(metric, value);
  return { holds: undefined, text, brief: text };
}

/**
 * Summarizes each run by the first row that it fails: `CP: not available · AP: not consistent`. A run that fails no row is
 * summarized by the row that the other run fails, or else by the last row. If it passes that row, it lists all that it
 * passes, followed by `in this run`, because one run can refute a guarantee but cannot prove it. If the first row is a
 * quantity, the headline compares its values instead.
 *
 * @param isBrief - Whether to omit the names of the sides from a comparison of values.
 */
export function pairHeadline(
  { sides, outcomes }: PairInfo,
  reports: readonly [RunReport, RunReport],
  isBrief = false,
): string {
  const names = sides.map(({ name }) => name.split(":")[0]!);
  const firsts = reports.map((report) => pairOutcome(outcomes[0]!, report));
  if (firsts.every(({ holds }) => holds === undefined) && firsts[0]!.text !== firsts[1]!.text)
    return `${outcomes[0]!.label}: ${firsts.map(({ text }, side) => (isBrief ? text : `${text} (${names[side]!})`)).join(isBrief ? " vs. " : " · ")}`;
  const columns = reports.map((report) =>
    outcomes.map((row) => ({ label: row.label.toLowerCase(), ...pairOutcome(row, report) })),
  );
  const failed = columns.map((cells) => cells.findIndex(({ holds }) => holds === false));
  const results = columns.map((cells, side) => {
    const row = [failed[side]!, failed[1 - side]!].find((index) => index >= 0) ?? cells.length - 1;
    const { label, holds, text } = cells[row]!;
    const passed = cells.filter((cell) => cell.holds === true).map((cell) => cell.label);
    if (holds === undefined) return `${label} ${text}`;
    return holds ? `${passed.join(" and ")} in this run` : `not ${label}`;
  });
  if (results[0] === results[1]) return `Both: ${results[0]!}`;
  return results.map((result, side) => `${names[side]!}: ${result}`).join(" · ");
}

function checkOutcome(name: string, report: Results): PairOutcome {
  const verdict = report.checks.find((check) => check.name === name)?.verdict;
  if (verdict !== "valid" && verdict !== "invalid")
    return { holds: undefined, text: "Unknown", brief: "Unknown" };
  // The name of a program's invariant starts with that of the program.
  const words = name
    .replace(/^.*\//, "")
    .replace(/^strict-/, "strictly-")
    .replaceAll("-", " ");
  const label = capitalize(words);
  const isAdjective = name.endsWith("able");
  const holds = verdict === "valid";
  const [kept, violated] = isAdjective
    ? [label, `Not ${words}`]
    : name.startsWith("no-")
      ? [label, capitalize(words.slice("no ".length))]
      : [`${label} holds`, `${label} is violated`];
  const stale = holds ? 0 : (metricValue("stale-reads", report) ?? 0);
  const text = holds ? kept : violated;
  const evidence = `${groupDigits(stale)} stale ${stale === 1 ? "read" : "reads"}`;
  return stale === 0
    ? { holds, text, brief: text }
    : { holds, text: `${text}: ${evidence}`, brief: evidence };
}

function metricValue(metric: string, { metrics }: Results): number | undefined {
  return metrics.find(([name]) => name === metric)?.[1] ?? undefined;
}
