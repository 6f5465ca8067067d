import {
  formatAnomalyPattern,
  type CheckReport,
  type ExpectedReadResult,
  type ParseSummary,
  type ReportedLevel,
  type ReportedWitness,
  type WitnessOperation,
} from "../../../checkers/report/index.ts";
import { describeCheckDetails } from "./describe-details.ts";
import { formatOperationLocation, type StartUs } from "./describe-location.ts";
import { formatThousands, verdictMark } from "../../output/print.ts";
import { pluralize } from "../../../base/index.ts";
import { FORMAT_TITLES } from "../../../history/index.ts";
import { formatTable } from "../../output/format-table.ts";

/** Number of operations printed from the end of a witness. JSON output includes all of them. */
const MAX_WITNESS_OPERATIONS = 12;
/** Maximum number of expected results printed for a read. JSON output includes all of them. */
const MAX_EXPECTED_RESULTS = 3;

/**
 * Formats a check report: the verdict, a parse summary, one line per consistency model, and a witness for each
 * violation.
 */
export function describeCheck(report: CheckReport): string {
  const { file, verdict, levels, guess, hints, read } = report;
  const results = Object.entries(levels);
  const only = results.length === 1 ? `  ${results[0]![0]}` : "";
  const lines = [`${verdictMark(verdict)}  ${file}${only}`, ...describeParseSummary(read)];
  if (guess !== undefined) lines.push(`  note: ${guess} Use --model to override it.`);
  if (only === "") lines.push(...listLevels(results));
  lines.push(...describeCheckDetails(report));
  for (const [names, result] of groupByReason(levels))
    lines.push(...explainLevels(names, result, read.startUs));
  return [...lines, ...hints.map((hint) => `  hint: ${hint}`)].join("\n");
}

function listLevels(results: readonly [string, ReportedLevel][]): string[] {
  const rows = results.map(([name, { verdict, follows }]) => [
    verdictMark(verdict),
    name,
    follows === undefined ? "" : `(follows from ${follows})`,
  ]);
  return formatTable(rows).map((line) => `  ${line}`);
}

/**
 * Groups the consistency levels whose verdict is not `valid` by their explanation. Omits a level whose verdict was
 * derived from another level in the report.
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
  const advice = budget?.kind === "stopped" ? " Increase --time-limit." : "";
  return [
    `  ${names.join(", ")}: ${why}${advice}`,
    ...(witness === undefined ? [] : describeWitness(witness, startUs)),
  ];
}

function describeWitness({ operations, pattern }: ReportedWitness, startUs: StartUs): string[] {
  const lines = pattern === undefined ? [] : [`    pattern: ${formatAnomalyPattern(pattern)}`];
  const earlier = operations.length - MAX_WITNESS_OPERATIONS;
  if (earlier > 0) lines.push(`    … ${earlier} earlier ${earlier === 1 ? "operation" : "operations"}`);
  for (const operation of operations.slice(-MAX_WITNESS_OPERATIONS)) {
    lines.push(
      `    ${operation.caller}: ${operation.text}  (${formatOperationLocation(operation, startUs)})`,
    );
    lines.push(...describeExpectedResults(operation));
  }
  return lines;
}

/** Formats the results that a read could have returned. Returns nothing if its actual result is among them. */
function describeExpectedResults({ expected = [] }: WitnessOperation): string[] {
  if (expected.some(({ isGiven }) => isGiven)) return [];
  const lines = expected.slice(0, MAX_EXPECTED_RESULTS).map(describeExpectedResult);
  return lines.map((line, index) => `      ${index === 0 ? "expected" : "      or"} ${line}`);
}

function describeExpectedResult({ key, text, after, isRule }: ExpectedReadResult): string {
  const formatted = key === undefined ? text : `${key} = ${text}`;
  if (isRule) return formatted;
  return after === undefined
    ? `${formatted}, the initial value`
    : `${formatted}, after ${after.text} by ${after.caller} (line ${after.completeLine ?? after.invokeLine})`;
}

/** Formats a parse summary as one line, followed by one line per note. */
function describeParseSummary(report: ParseSummary): string[] {
  const { format, model, operations, ok, fail, unknown, processes, keys, notes } = report;
  const on = keys > 1 ? ` on ${formatThousands(keys)} keys` : "";
  const size = `${pluralize(operations, "operation")} of ${pluralize(processes, "process", "processes")}${on}`;
  return [
    `  read: ${size} (${formatThousands(ok)} ok, ${formatThousands(fail)} failed, ${formatThousands(unknown)} unknown) from ${FORMAT_TITLES[format]}, as ${model}`,
    ...notes.map((note) => `  note: ${note}`),
  ];
}
