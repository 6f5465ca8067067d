import {
  formatAnomalyPattern,
  type CheckReport,
  type ConvergenceReport,
  type ElementsSummary,
  type ExpectedReadResult,
  type Fault,
  type ParseSummary,
  type ReportedElement,
  type ReportedLevel,
  type ReportedOccurrence,
  type ReportedOperation,
  type ReportedWitness,
  type StalenessReport,
  type WitnessOperation,
} from "../../../checkers/report/index.ts";
import { formatThousands, verdictMark } from "../../output/print.ts";
import {
  formatDuration,
  parseDuration,
  pluralize,
  type InputError,
  type Result,
} from "../../../base/index.ts";
import { FORMAT_TITLES } from "../../../history/index.ts";
import { formatTable } from "../../output/format-table.ts";
import type { StalenessBound } from "../../../checkers/index.ts";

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

/** Maximum number of lines printed per kind of detail. JSON output has more. */
const MAX_LINES = 5;

/**
 * Formats the details of a report: anomaly counts and times, staleness, element outcomes, convergence and concurrent
 * faults.
 */
function describeCheckDetails(checkReport: CheckReport): string[] {
  const { anomalies = [], occurrences, staleness, elements, convergence, read } = checkReport;
  const { startUs } = read;
  const stale = occurrences.find(({ name }) => name === "stale read");
  const since = stale === undefined ? "" : `, ${formatSpan(stale, startUs)}`;
  return [
    ...(anomalies.length === 0 ? [] : [`  anomalies: ${anomalies.join(", ")}`]),
    ...occurrences
      .filter((one) => one !== stale)
      .slice(0, 2 * MAX_LINES)
      .map((one) => `${anomalies.includes(one.name) ? "  " : ""}  ${describeOccurrence(one, startUs)}`),
    ...(staleness === undefined ? [] : [`${describeStaleness(staleness)}${since}`]),
    ...(elements === undefined ? [] : describeElements(elements, startUs)),
    ...(convergence === undefined ? [] : describeConvergence(convergence)),
    ...describeFaults(checkReport, startUs),
  ];
}

function describeOccurrence(occurrence: ReportedOccurrence, startUs: StartUs): string {
  const { name, count, of } = occurrence;
  const times =
    of === undefined ? formatThousands(count) : `${formatThousands(count)} of ${formatThousands(of)}`;
  return `${name}: ${times}, ${formatSpan(occurrence, startUs)}`;
}

function formatSpan({ first, last }: ReportedOccurrence, startUs: StartUs): string {
  return last === undefined
    ? `in ${formatCompletion(first, startUs)}`
    : `from ${formatCompletion(first, startUs)} to ${formatCompletion(last, startUs)}`;
}

function describeElements(report: ElementsSummary, startUs: StartUs): string[] {
  const counts = [
    [report.stable, "stable"],
    [report.taken, "taken"],
    [report.lost, "lost"],
    [report.unexpected, "unexpected"],
    [report.duplicated, "duplicated"],
    [report.reappeared, "reappeared"],
    [report.stale, "seen late"],
    [report.neverRead, "never read"],
  ] as const;
  const parts = counts
    .filter(([count]) => count > 0)
    .map(([count, label]) => `${formatThousands(count)} ${label}`);
  const anomalous = report.elements.filter(({ outcome }) => outcome === "lost" || outcome === "unexpected");
  return [
    `  elements: ${formatThousands(report.attempted)} added${parts.length === 0 ? "" : `: ${parts.join(", ")}`}`,
    ...anomalous.slice(0, MAX_LINES).map((one) => `    ${describeElement(one, startUs)}`),
    ...(anomalous.length > MAX_LINES
      ? [`    and ${formatThousands(report.lost + report.unexpected - MAX_LINES)} more`]
      : []),
  ];
}

function describeElement(
  { key, text, outcome, add, firstRead, lastRead, lastMissing }: ReportedElement,
  startUs: StartUs,
): string {
  const locations: readonly (readonly [string, ReportedOperation | undefined])[] =
    outcome === "lost"
      ? [
          ["added in", add],
          ["last read in", lastRead],
          ["missing in", lastMissing],
        ]
      : [["read in", firstRead]];
  const parts = locations.flatMap(([label, one]) =>
    one === undefined ? [] : [`${label} ${formatCompletion(one, startUs)}`],
  );
  return `${outcome}: ${key === undefined ? "" : `${key} `}${text}, ${parts.join(", ")}`;
}

function describeConvergence({ keys, agreeing, disagreements }: ConvergenceReport): string[] {
  const objects = keys === 1 ? "" : ` of ${formatThousands(agreeing)} of ${formatThousands(keys)} keys`;
  if (disagreements.length === 0)
    return [`  last reads${keys === 1 ? "" : ` of ${formatThousands(keys)} keys`}: agree`];
  return [
    `  last reads${objects === "" ? ": do not agree" : `: those${objects} agree`}`,
    ...disagreements.slice(0, MAX_LINES).map(({ key, results }) => {
      const parts = results.slice(0, MAX_LINES).map(({ text, reads }) => `${text} to ${reads[0]!.caller}`);
      return `    ${key === undefined ? "" : `${key}: `}${parts.join(", ")}`;
    }),
  ];
}

/** Formats the injected faults that were active during the operations of the first witness. */
function describeFaults({ levels, faults }: CheckReport, startUs: StartUs): string[] {
  const witness = Object.values(levels).find((level) => level.witness !== undefined)?.witness;
  if (witness === undefined) return [];
  const lines = witness.operations.flatMap((one) => [one.invokeLine, one.completeLine ?? one.invokeLine]);
  const [from, to] = [Math.min(...lines), Math.max(...lines)];
  return faults
    .filter(({ fromLine, toLine }) => fromLine <= to && (toLine ?? Infinity) >= from)
    .slice(0, MAX_LINES)
    .map((fault) => describeFault(fault, startUs));
}

function describeFault({ name, text, fromLine, fromUs, toLine, toUs }: Fault, startUs: StartUs): string {
  const end = toLine === undefined ? "to the end" : `to ${formatLineAndTime(toLine, toUs, startUs)}`;
  return `  fault: ${name}${text === undefined ? "" : ` ${text}`}, from ${formatLineAndTime(fromLine, fromUs, startUs)} ${end}`;
}

/** The time of the first entry in a history. Operation times are printed relative to it. */
type StartUs = number | undefined;

/** Formats the invocation and completion lines, entry indices and times of an operation. */
function formatOperationLocation(
  { invokeLine, completeLine, invokeIndex, completeIndex, invokeUs, completeUs }: ReportedOperation,
  startUs: StartUs,
): string {
  const isOneLine = completeLine === undefined || completeLine === invokeLine;
  const parts = [isOneLine ? `line ${invokeLine}` : `lines ${invokeLine} and ${completeLine}`];
  if (invokeIndex !== undefined)
    parts.push(
      `:index ${[invokeIndex, ...(completeIndex === undefined ? [] : [completeIndex])].join(" and ")}`,
    );
  if (invokeUs !== undefined && startUs !== undefined) {
    const times = completeUs === undefined ? [invokeUs] : [invokeUs, completeUs];
    parts.push(`at ${times.map((us) => formatTime(us - startUs)).join(" to ")}`);
  }
  return parts.join(", ");
}

/** Formats the line and time at which an operation completes, such as `line 12 (1.203s)`. */
function formatCompletion(
  { invokeLine, completeLine, invokeUs, completeUs }: ReportedOperation,
  startUs: StartUs,
): string {
  return formatLineAndTime(completeLine ?? invokeLine, completeUs ?? invokeUs, startUs);
}

function formatLineAndTime(line: number, us: number | undefined, startUs: StartUs): string {
  return us === undefined || startUs === undefined
    ? `line ${line}`
    : `line ${line} (${formatTime(us - startUs)})`;
}

/** Formats a time precisely enough to distinguish adjacent operations, such as `0.25us`, `3.4ms` or `1.203s`. */
function formatTime(us: number): string {
  const size = Math.abs(us);
  if (size < 1_000) return us === 0 ? "0" : `${Number(us.toFixed(3))}us`;
  return size < 1_000_000 ? `${Number((us / 1_000).toFixed(3))}ms` : `${(us / 1_000_000).toFixed(3)}s`;
}

/** Formats a staleness report as one line. */
function describeStaleness({ reads, stale, versions, us }: StalenessReport): string {
  if (stale === 0) return `  staleness: none of ${pluralize(reads, "read")} certainly stale`;
  const timeText = us === undefined ? "" : ` and ${formatDuration(Math.round(us.max))}`;
  const versionsText = pluralize(versions.max, "version");
  return `  staleness: ${formatThousands(stale)} of ${pluralize(reads, "read")} certainly stale, by up to ${versionsText}${timeText}`;
}

/** Parses a staleness bound: a number of versions, such as `2`, or a duration, such as `50ms`. */
export function parseStalenessBound(text: string): Result<StalenessBound, InputError> {
  if (/^\d{1,9}$/.test(text)) return { ok: true, value: { versions: Number(text) } };
  const us = parseDuration(text);
  if (us.ok) return { ok: true, value: { us: us.value } };
  return {
    ok: false,
    error: {
      file: "--max-staleness",
      line: 0,
      column: 0,
      problem: "the bound must be a number of versions or a duration",
      found: text,
      accepted: ["2", "50ms"],
    },
  };
}
