import {
  quantitiesOf,
  unitsOf,
  type CellResult,
  type ReadySweep,
  type ResultRecord,
  type SweepColumns,
  type SweepQuestion,
} from "../../../experiments/index.ts";
import { EXIT, worse, type ExitCode } from "../../exit-code.ts";
import { printJson, tell } from "../../output/print.ts";
import { explainExitCode, describeSweep, type SweepCourse } from "./format-sweep.ts";

/** Prints the sweep result as text or JSON, unless its rows were already printed, and returns the exit code. */
export function reportSweep(
  { title, untilUs, violations, cells, columns }: ReadySweep,
  question: SweepQuestion,
  record: ResultRecord,
  course: SweepCourse,
  as: { readonly json?: boolean; readonly rows?: boolean },
): ExitCode {
  const results = cells.result();
  if (as.rows !== true && as.json === true)
    printJson({
      title,
      ...record,
      ...toJson(question, columns, results, course),
    });
  else if (as.rows !== true) tell(describeSweep({ title, untilUs }, question, results, course), false);
  for (const line of explainExitCode(violations, results)) tell(line, as.rows === true || as.json === true);
  const isComplete = course.ended === undefined && results.every(({ isPrecise }) => isPrecise !== false);
  return worse(course.code, isComplete ? EXIT.valid : EXIT.unknown);
}

function toJson(
  { vary, baseline }: SweepQuestion,
  columns: SweepColumns,
  cells: readonly CellResult[],
  { ended, wallMs, missedFaultRuns }: SweepCourse,
): object {
  return {
    vary: Object.fromEntries(vary),
    ...(baseline === undefined ? {} : { baseline: Object.fromEntries([baseline]) }),
    units: unitsOf(columns),
    stoppedEarly: cells.reduce((sum, cell) => sum + cell.stoppedEarly, 0),
    missedFaultRuns,
    cells: cells.map(({ set, ...cell }) => ({
      parameters: Object.fromEntries(set),
      quantities: quantitiesOf(columns, set),
      ...cell,
    })),
    ...(ended === undefined ? {} : { ended }),
    wallMs,
  };
}
