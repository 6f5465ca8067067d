import { csvFormatRow } from "d3-dsv";
import type { ThresholdResult } from "./threshold-search.ts";
import { rangeValue, type ValueRange } from "./range.ts";

/**
 * Formats the results of a threshold search as CSV, with one row per tried parameter value. The columns count the runs
 * that gave a verdict, the runs that passed, and the runs without a verdict.
 */
export function formatThresholdCsv(
  [parameter, range]: readonly [parameter: string, range: ValueRange],
  { trials }: Pick<ThresholdResult, "trials">,
): string {
  const rows = trials.map(({ at, passed, runs, undecided }) => [
    rangeValue(range, at),
    String(runs),
    String(passed),
    String(undecided),
  ]);
  return [[parameter, "runs", "passed", "undecided"], ...rows]
    .map((row) => `${csvFormatRow(row)}\n`)
    .join("");
}
