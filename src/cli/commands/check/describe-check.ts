import {
  formatAnomalyPattern,
  type ReportedLevel,
  type ReportedWitness,
  type CheckReport,
  type ExpectedReadResult,
  type WitnessOperation,
} from "../../../checkers/report/index.ts";
import { describeFacts } from "./describe-facts.ts";
import { placeOf, type StartUs } from "./describe-location.ts";
import { describeReading } from "./describe-reading.ts";
import { verdictMark } from "../../output/print.ts";

/** Number of operations printed from the end of a witness. JSON output includes all of them. */
const MOST_SHOWN = 12;
/** Maximum number of expected results printed for a read. JSON output includes all of them. */
const MOST_ANSWERS = 3;

/**
 * Formats a check report: the verdict, a parse summary, one line per consistency model, and a witness for each
 * violation.
 */
export function describeCheck(judgement: CheckReport): string {
  const { file, verdict, levels, guess, hints, read } = judgement;
  const results = Object.entries(levels);
  const only = results.length === 1 ? `  ${results[0]![0]}` : "";
  const lines = [`${verdictMark(verdict)}  ${file}${only}`, ...describeReading(read)];
  if (guess !== undefined) lines.push(`  note: ${guess} Use --model to override it.`);
  if (only === "") lines.push(...listLevels(results));
  lines.push(...describeFacts(judgement));
  for (const [names, result] of groupByReason(levels))
    lines.push(...explainLevels(names, result, read.startUs));
  return [...lines, ...hints.map((hint) => `  hint: ${hint}`)].join("\n");
}

function listLevels(results: readonly [string, ReportedLevel][]): string[] {
  const width = results.reduce((most, [name]) => Math.max(most, name.length), 0);
  return results.map(([name, { verdict, follows }]) => {
    const because = follows === undefined ? "" : `  (follows from ${follows})`;
    return `  ${verdictMark(verdict)}  ${name.padEnd(because === "" ? 0 : width)}${because}`;
  });
}

/**
 * Groups the consistency models that are not valid by reason. Omits those whose verdict follows from another listed
 * model.
 */
function groupByReason(levels: CheckReport["levels"]): (readonly [names: string[], result: ReportedLevel])[] {
  const groups = new Map<string, readonly [names: string[], result: ReportedLevel]>();
  for (const [name, result] of Object.entries(levels)) {
    const { verdict, why, follows } = result;
    if (verdict === "valid" || (follows !== undefined && levels[follows] !== undefined)) continue;
    const same = groups.get(why);
    if (same === undefined) groups.set(why, [[name], result]);
    else same[0].push(name);
  }
  return Array.from(groups.values());
}

function explainLevels(
  names: readonly string[],
  { why, witness, budget }: ReportedLevel,
  startUs: StartUs,
): string[] {
  const more = budget?.kind === "stopped" ? " Increase --time-limit." : "";
  return [
    `  ${names.join(", ")}: ${why}${more}`,
    ...(witness === undefined ? [] : describeWitness(witness, startUs)),
  ];
}

function describeWitness({ operations, pattern }: ReportedWitness, startUs: StartUs): string[] {
  const lines = pattern === undefined ? [] : [`    pattern: ${formatAnomalyPattern(pattern)}`];
  const earlier = operations.length - MOST_SHOWN;
  if (earlier > 0) lines.push(`    … ${earlier} earlier ${earlier === 1 ? "operation" : "operations"}`);
  for (const operation of operations.slice(-MOST_SHOWN)) {
    lines.push(`    ${operation.caller}: ${operation.text}  (${placeOf(operation, startUs)})`);
    lines.push(...describeAnswers(operation));
  }
  return lines;
}

/** Formats the results that a read could have returned. Returns nothing if its actual result is among them. */
function describeAnswers({ expected = [] }: WitnessOperation): string[] {
  if (expected.some(({ isGiven }) => isGiven)) return [];
  const lines = expected.slice(0, MOST_ANSWERS).map(describeAnswer);
  return lines.map((line, index) => `      ${index === 0 ? "expected" : "      or"} ${line}`);
}

function describeAnswer({ key, text, after, isRule }: ExpectedReadResult): string {
  const answer = key === undefined ? text : `${key} = ${text}`;
  if (isRule) return answer;
  return after === undefined
    ? `${answer}, the initial value`
    : `${answer}, after ${after.text} by ${after.caller} (line ${after.completeLine ?? after.invokeLine})`;
}
