import { counted } from "../../../base/index.ts";
import { TRANSACTION } from "../../../history/index.ts";
import type { Judgement, WitnessOperation } from "../../../judge/index.ts";
import { isWrongRead, linesText, timesText } from "./operation-words.ts";

/** Maximum number of operations listed. The last ones are kept. */
const MOST_TOLD = 20;

/**
 * Formats the result for one consistency level as Markdown for a bug report: the verdict, its explanation, and the
 * witness operations with their line numbers.
 */
export function judgementText(judgement: Judgement, name: string): string {
  const { file, read, model, anomalies = [], hints } = judgement;
  const { verdict, why, witness } = judgement.levels[name]!;
  const operations = witness?.operations ?? [];
  const hidden = Math.max(0, operations.length - MOST_TOLD);
  return [
    `**${file}: ${name} is ${verdict}**`,
    "",
    why,
    "",
    ...(hidden > 0 ? [`- ${hidden} earlier operations`] : []),
    ...operations
      .slice(hidden)
      .flatMap((operation, place) => operationLines(operation, hidden + place + 1, read.startUs)),
    ...(operations.length > 0 ? [""] : []),
    ...(anomalies.length > 0 ? [`Anomalies: ${anomalies.join(", ")}.`] : []),
    ...hints,
    `${counted(read.operations, "operation")} of ${counted(read.processes, "process", "processes")}, judged as ${model} by Lightcone.`,
    "",
  ].join("\n");
}

/** Formats an operation as list items. Transactions are named as in the explanation, such as `T1`. */
function operationLines(operation: WitnessOperation, count: number, startUs: number | undefined): string[] {
  const name = operation.f === TRANSACTION ? `T${count}, ` : "";
  const times = timesText(operation, startUs);
  const place = times === undefined ? linesText(operation) : `${linesText(operation)}, ${times}`;
  const answers = (isWrongRead(operation) ? operation.expected! : []).map(({ key, text, after, isRule }) => {
    const answer = key === undefined ? text : `${key} = ${text}`;
    if (isRule) return `  - right would be ${answer}`;
    const from = after === undefined ? "the initial value" : `after ${after.text} by ${after.caller}`;
    return `  - right would be \`${answer}\`, ${from}`;
  });
  return [`- ${name}${operation.caller}: \`${operation.text}\` (${place})`, ...answers];
}
