import {
  quantitiesOf,
  unitsOf,
  type CellResult,
  type ReadySweep,
  type ResultRecord,
  type SweepColumns,
  type SweepQuestion,
} from "../../../experiments/index.ts";
import { EXIT, worstExitCode, type ExitCode } from "../../exit-code.ts";
import { printJson, printLine } from "../../output/print.ts";
import { explainExitCode, describeSweep, type SweepOutcome } from "./format-sweep.ts";

/** Prints the sweep result as text or JSON, unless its rows were already printed, and returns the exit code. */
export function reportSweep(
  { title, untilUs, violations, cells, columns }: ReadySweep,
  question: SweepQuestion,
  record: ResultRecord,
  outcome: SweepOutcome,
  format: { readonly json?: boolean; readonly rows?: boolean },
): ExitCode {
  const results = cells.result();
  if (format.rows !== true && format.json === true)
    printJson({
      title,
      ...record,
      ...toJson(question, columns, results, outcome),
    });
  else if (format.rows !== true)
    printLine(describeSweep({ title, untilUs }, question, results, outcome), false);
  for (const line of explainExitCode(violations, results))
    printLine(line, format.rows === true || format.json === true);
  const isComplete = outcome.ended === undefined && results.every(({ isPrecise }) => isPrecise !== false);
  return worstExitCode(outcome.code, isComplete ? EXIT.valid : EXIT.unknown);
}

function toJson(
  { vary, baseline }: SweepQuestion,
  columns: SweepColumns,
  cells: readonly CellResult[],
  { ended, wallMs, skippedFaultRuns }: SweepOutcome,
): object {
  return {
    vary: Object.fromEntries(vary),
    ...(baseline === undefined ? {} : { baseline: Object.fromEntries([baseline]) }),
    units: unitsOf(columns),
    stoppedEarly: cells.reduce((sum, cell) => sum + cell.stoppedEarly, 0),
    skippedFaultRuns,
    cells: cells.map(({ set, ...cell }) => ({
      parameters: Object.fromEntries(set),
      quantities: quantitiesOf(columns, set),
      ...cell,
    })),
    ...(ended === undefined ? {} : { ended }),
    wallMs,
  };
}
