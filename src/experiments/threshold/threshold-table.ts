import { csvFormatRow } from "d3-dsv";
import type { ThresholdResult } from "./threshold-search.ts";
import { rangeValue, type ValueRange } from "./range.ts";

/** Formats the trials as CSV, with the decided, passing and undecided runs for each value. */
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
