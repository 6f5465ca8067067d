import { pluralize } from "../../../base/index.ts";
import { TRANSACTION } from "../../../history/index.ts";
import type { CheckReport, WitnessOperation } from "../../../checkers/report/index.ts";
import { isWrongRead, formatOperationLines, formatOperationTimes } from "./drawn-operations.ts";

/** Maximum number of operations listed. The last ones are kept. */
const MAX_LISTED = 20;

/**
 * Formats the result for one consistency level as Markdown for a bug report: the verdict, its explanation, and the
 * witness operations with their line numbers.
 */
export function formatReportMarkdown(report: CheckReport, name: string): string {
  const { file, read, model, anomalies = [], hints } = report;
  const { verdict, why, witness } = report.levels[name]!;
  const operations = witness?.operations ?? [];
  const hidden = Math.max(0, operations.length - MAX_LISTED);
  return [
    `**${file}: ${name} is ${verdict}**`,
    "",
    why,
    "",
    ...(hidden > 0 ? [`- ${hidden} earlier operations`] : []),
    ...operations
      .slice(hidden)
      .flatMap((operation, position) => operationLines(operation, hidden + position + 1, read.startUs)),
    ...(operations.length > 0 ? [""] : []),
    ...(anomalies.length > 0 ? [`Anomalies: ${anomalies.join(", ")}.`] : []),
    ...hints,
    `${pluralize(read.operations, "operation")} of ${pluralize(read.processes, "process", "processes")}, checked as ${model} by Lightcone.`,
    "",
  ].join("\n");
}

/** Formats an operation as list items. Transactions are named as in the explanation, such as `T1`. */
function operationLines(operation: WitnessOperation, count: number, startUs: number | undefined): string[] {
  const name = operation.f === TRANSACTION ? `T${count}, ` : "";
  const times = formatOperationTimes(operation, startUs);
  const position =
    times === undefined ? formatOperationLines(operation) : `${formatOperationLines(operation)}, ${times}`;
  const expectedLines = (isWrongRead(operation) ? operation.expected! : []).map(
    ({ key, text, after, isRule }) => {
      const expectedText = key === undefined ? text : `${key} = ${text}`;
      if (isRule) return `  - expected ${expectedText}`;
      const from = after === undefined ? "the initial value" : `after ${after.text} by ${after.caller}`;
      return `  - expected \`${expectedText}\`, ${from}`;
    },
  );
  return [`- ${name}${operation.caller}: \`${operation.text}\` (${position})`, ...expectedLines];
}
