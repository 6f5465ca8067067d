import type { ReactNode } from "react";
import { pluralize, formatTime } from "../../../base/index.ts";
import type { CheckReport } from "../../../checkers/report/index.ts";
import { FORMAT_TITLES } from "../../../history/index.ts";
import { Convergence, Elements } from "./element-facts.tsx";
import { formatOperationLines } from "./operation-labels.ts";
import { formatInteger, formatTimestamp } from "../../shared/format/time.ts";
import { createUniqueKeys } from "../../shared/components/unique-keys.ts";

/** Shows the context of a verdict: how the file was parsed, the faults during recording, and read staleness. */
export function HistoryFacts({ report }: { readonly report: CheckReport }): ReactNode {
  const { read, guess, hints, staleness, elements, convergence, faults, model } = report;
  const notes = [...(guess === undefined ? [] : [guess]), ...read.notes];
  const uniqueKey = createUniqueKeys();
  return (
    <div className="history-facts">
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
