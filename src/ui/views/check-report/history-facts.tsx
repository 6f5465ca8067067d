import type { ReactNode } from "react";
import { formatTime, pluralize } from "../../../base/index.ts";
import type {
  CheckReport,
  ConvergenceReport,
  ElementsSummary,
  ReportedElement,
  ReportedOperation,
} from "../../../checkers/report/index.ts";
import { FORMAT_TITLES } from "../../../history/index.ts";
import { formatOperationLines } from "./drawn-operations.ts";
import { formatInteger, formatTimestamp } from "../../shared/format/time.ts";
import { createUniqueKeys } from "../../shared/components/unique-keys.ts";

/** Shows the context of a verdict: how the file was parsed, the faults during recording, and read staleness. */
export function HistoryFacts({ report }: { readonly report: CheckReport }): ReactNode {
  const { read, guess, hints, staleness, elements, convergence, faults, model } = report;
  const notes = [...(guess === undefined ? [] : [guess]), ...read.notes];
  const uniqueKey = createUniqueKeys();
  return (
    <div className="history-facts second">
      {hints.length > 0 && (
        <section>
          <h3>Assumptions behind the verdict</h3>
          {hints.map((hint) => (
            <p key={uniqueKey(hint)}>{hint}</p>
          ))}
        </section>
      )}
      <section>
        <h3>How the file was parsed</h3>
        <p>
          {pluralize(read.operations, "operation")} of {pluralize(read.processes, "process", "processes")}
          {read.keys > 1 && ` on ${pluralize(read.keys, "key")}`} from {FORMAT_TITLES[read.format]}, as{" "}
          {model}: {formatInteger(read.ok)} ok, {formatInteger(read.fail)} failed,{" "}
          {formatInteger(read.unknown)} unknown.
        </p>
        {notes.map((note) => (
          <p key={uniqueKey(note)}>{note}</p>
        ))}
      </section>
      <Occurrences report={report} />
      {elements !== undefined && <Elements elements={elements} />}
      {convergence !== undefined && <Convergence convergence={convergence} />}
      {staleness !== undefined && <Staleness staleness={staleness} />}
      {faults.length > 0 && <Faults faults={faults} startUs={read.startUs} />}
    </div>
  );
}

/** Lists each anomaly with its count and its first and last occurrence. */
function Occurrences({ report: { anomalies, occurrences } }: { readonly report: CheckReport }): ReactNode {
  const others = (anomalies ?? []).filter((name) => occurrences.every((one) => one.name !== name));
  if (occurrences.length + others.length === 0) return null;
  return (
    <section>
      <h3>How often</h3>
      <ul>
        {occurrences.map(({ name, count, of, first, last }) => (
          <li key={name}>
            <strong>{name}</strong> {formatInteger(count)}
            {of !== undefined && ` of ${formatInteger(of)}`}{" "}
            <span className="quiet">
              {last === undefined
                ? formatOperationLines(first)
                : `from ${formatOperationLines(first)} to ${formatOperationLines(last)}`}
            </span>
          </li>
        ))}
        {others.map((name) => (
          <li key={name}>
            <strong>{name}</strong>
          </li>
        ))}
      </ul>
    </section>
  );
}

function Staleness({ staleness }: { readonly staleness: NonNullable<CheckReport["staleness"]> }): ReactNode {
  const { reads, stale, versions, us } = staleness;
  return (
    <section>
      <h3>Staleness</h3>
      <p>
        {stale === 0 ? "None" : formatInteger(stale)} of {formatInteger(reads)} reads{" "}
        {stale === 0 ? "was certainly stale." : "returned a value that had certainly been replaced."}
        {stale > 0 && ` The oldest was ${pluralize(versions.max, "version")} old`}
        {stale > 0 && us !== undefined && `, replaced ${formatTime(us.max)} before`}
        {stale > 0 && "."}
      </p>
    </section>
  );
}

/** Maximum number of faults listed. The rest appear only in the chart. */
const MAX_FAULTS = 12;

function Faults({
  faults,
  startUs = 0,
}: {
  readonly faults: CheckReport["faults"];
  readonly startUs: number | undefined;
}): ReactNode {
  const uniqueKey = createUniqueKeys();
  return (
    <section>
      <h3>Faults during the recording</h3>
      <ul>
        {faults.slice(0, MAX_FAULTS).map(({ name, text, fromLine, fromUs, toUs }) => (
          <li key={uniqueKey(`${fromLine} ${name}`)}>
            <strong>{name}</strong> {text}{" "}
            <span className="quiet">
              line {fromLine}
              {fromUs !== undefined && `, at ${formatTimestamp(fromUs - startUs)}`}
              {fromUs !== undefined && toUs !== undefined && ` for ${formatTime(toUs - fromUs)}`}
            </span>
          </li>
        ))}
      </ul>
      {faults.length > MAX_FAULTS && <p className="quiet">and {faults.length - MAX_FAULTS} more</p>}
    </section>
  );
}

/** Maximum number of items listed individually. */
const MAX_LISTED = 12;

/**
 * For a set workload, summarizes what happened to the added elements and lists where the anomalous ones were observed.
 */
function Elements({ elements: report }: { readonly elements: ElementsSummary }): ReactNode {
  const counts = [
    [report.stable, "stable"],
    [report.lost, "lost"],
    [report.unexpected, "unexpected"],
    [report.duplicated, "duplicated"],
    [report.reappeared, "resurrected"],
    [report.stale, "stale"],
    [report.neverRead, "never read"],
  ] as const;
  const countLabels = counts
    .filter(([count]) => count > 0)
    .map(([count, label]) => `${formatInteger(count)} ${label}`);
  const anomalous = report.elements.slice(0, MAX_LISTED);
  const hidden = report.elements.length - anomalous.length;
  const uniqueKey = createUniqueKeys();
  return (
    <section>
      <h3>Elements</h3>
      <p>
        {pluralize(report.attempted, "element")} added: {countLabels.join(", ")}.
      </p>
      <ul>
        {anomalous.map((element) => (
          <li key={uniqueKey(`${element.key} ${element.text}`)}>
            <strong>{element.key === undefined ? element.text : `${element.key}: ${element.text}`}</strong>{" "}
            {formatElementOutcome(element)} <span className="quiet">{formatLocations(element)}</span>
          </li>
        ))}
      </ul>
      {hidden > 0 && <p className="quiet">and {hidden} more</p>}
    </section>
  );
}

function formatElementOutcome({ outcome, duplicated, reappeared, isStale }: ReportedElement): string {
  if (outcome === "lost" || outcome === "unexpected") return outcome;
  if (duplicated !== undefined) return "duplicated";
  if (reappeared !== undefined) return "resurrected";
  return isStale ? "stale" : "never read";
}

function formatLocations({ add, firstRead, lastRead, lastMissing }: ReportedElement): string {
  const locations: readonly (readonly [string, ReportedOperation | undefined])[] = [
    ["added", add],
    ["first read", firstRead],
    ["last read", lastRead === undefined || lastRead.index === firstRead?.index ? undefined : lastRead],
    ["missing", lastMissing],
  ];
  return locations
    .flatMap(([label, one]) => (one === undefined ? [] : [`${label} in ${formatOperationLines(one)}`]))
    .join(", ");
}

/** Shows whether the final reads of all processes agree. */
function Convergence({ convergence }: { readonly convergence: ConvergenceReport }): ReactNode {
  const { keys, agreeing, disagreements } = convergence;
  return (
    <section>
      <h3>Last reads</h3>
      <p>
        {keys === agreeing
          ? "All processes read the same values after the last write."
          : keys === 1
            ? "After the last write processes read different values."
            : `After the last write processes read different values of ${formatInteger(keys - agreeing)} of ${formatInteger(keys)} keys.`}
      </p>
      <ul>
        {disagreements.slice(0, MAX_LISTED).map(({ key, results }) => (
          <li key={key ?? ""}>
            {key !== undefined && <strong>{key} </strong>}
            {results.map(({ text, reads }) => `${text} to ${reads[0]!.caller}`).join(", ")}
          </li>
        ))}
      </ul>
    </section>
  );
}
