import type {
  ConvergenceReport,
  Fault,
  ReportedElement,
  ElementsSummary,
  ReportedOccurrence,
  ReportedOperation,
  CheckReport,
} from "../../../checkers/report/index.ts";
import { describeStaleness } from "./check-staleness.ts";
import { formatCompletion, formatLineAndTime, type StartUs } from "./describe-location.ts";
import { formatThousands } from "../../output/print.ts";

/** Maximum number of lines printed per kind of detail. JSON output has more. */
const MAX_LINES = 5;

/**
 * Formats the details of a report: anomaly counts and times, staleness, element outcomes, convergence and concurrent
 * faults.
 */
export function describeCheckDetails(checkReport: CheckReport): string[] {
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
