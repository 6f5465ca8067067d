import { useState, type ReactNode } from "react";
import {
  formatAnomalyPattern,
  type CheckReport,
  type ReportedLevel,
} from "../../../checkers/report/index.ts";
import { VerdictMark } from "../../shared/components/verdict-mark.tsx";
import { culpritOf, NO_WITNESS } from "./drawn-operations.ts";
import { HistoryFacts } from "./history-facts.tsx";
import { LevelList } from "./level-list.tsx";
import { OperationDetails } from "./operation-details.tsx";
import { OperationList } from "./operation-list.tsx";
import { StrongerLevel } from "./stronger-level.tsx";
import { WitnessChart } from "./witness-chart.tsx";
import { formatInteger } from "../../shared/format/time.ts";
import { HistoryChart } from "./history-chart.tsx";
import "./check-report.css";

/** Returns the consistency level to show first: the level that determined the report's overall verdict. */
export function firstLevel({ levels, verdict }: CheckReport): string {
  const all = Object.entries(levels);
  const deciding = all.filter(([, level]) => level.verdict === verdict);
  return (deciding.find(([, { follows }]) => follows === undefined) ?? deciding[0] ?? all[0])?.[0] ?? "";
}

interface Props {
  readonly report: CheckReport;
  /** Selected consistency level. Initially the first violated one. */
  readonly level: string;
  readonly onLevel: (name: string) => void;
}

/**
 * Shows a check report: the verdict of each level, an explanation, and a chart of the operations that prove a
 * violation.
 */
export function CheckReportView({ report, level, onLevel }: Props): ReactNode {
  const { levels } = report;
  const chosen = levels[level];
  return (
    <article className="check-report">
      <LevelList levels={levels} chosen={level} onChoose={onLevel} />
      {chosen !== undefined && (
        <Level key={level} report={report} name={level} level={chosen} onLevel={onLevel} />
      )}
      <HistoryFacts report={report} />
    </article>
  );
}

interface LevelProps extends Pick<Props, "report" | "onLevel"> {
  readonly name: string;
  readonly level: ReportedLevel;
}

function Level({ report, name, level, onLevel }: LevelProps): ReactNode {
  const { witness, verdict, why, follows, budget } = level;
  const { read, faults, levels } = report;
  const around = witness?.around ?? (follows === undefined ? undefined : levels[follows]?.witness?.around);
  const [selected, setSelected] = useState(witness === undefined ? undefined : culpritOf(witness)?.index);
  const all = [...(witness?.operations ?? []), ...(around ?? [])];
  const operation = all.find(({ index }) => index === selected);
  return (
    <>
      <section className="level-why" aria-labelledby="level-title">
        <h2 id="level-title">
          <VerdictMark verdict={verdict} /> <span>{name}</span>
        </h2>
        <p className="read">{why}</p>
        {verdict === "valid" && <StrongerLevel {...{ report, name, onLevel }} />}
        {budget !== undefined && <p className="quiet">A longer time limit may yield a verdict.</p>}
        {witness?.pattern !== undefined && (
          <p className="quiet">Known as {formatAnomalyPattern(witness.pattern)}</p>
        )}
      </section>
      {witness === undefined ? (
        <WholeHistory report={report} />
      ) : (
        <>
          <div className="level-witness">
            <WitnessChart
              {...{ witness, around, faults, selected }}
              startUs={read.startUs}
              onSelect={setSelected}
            />
            <OperationList {...{ witness, read, selected }} onSelect={setSelected} />
          </div>
          {operation !== undefined && (
            <OperationDetails {...{ operation, witness, read }} onSelect={setSelected} />
          )}
        </>
      )}
    </>
  );
}

/**
 * Shows the whole recorded history. Used when the verdict has no witness (a subset of operations that proves it) to
 * focus on.
 */
function WholeHistory({ report }: { readonly report: CheckReport }): ReactNode {
  const { operations = [], faults, read } = report;
  const [selected, setSelected] = useState<number>();
  const operation = operations.find(({ index }) => index === selected);
  if (operations.length === 0) return null;
  return (
    <>
      <div className="level-witness">
        <HistoryChart {...{ operations, faults, selected }} startUs={read.startUs} onSelect={setSelected} />
        {operations.length < read.operations && (
          <p className="quiet">
            The first {formatInteger(operations.length)} of {formatInteger(read.operations)} operations are
            drawn; all were checked.
          </p>
        )}
      </div>
      {operation === undefined ? (
        <HistoryLegend />
      ) : (
        <OperationDetails {...{ operation, read }} witness={NO_WITNESS} onSelect={setSelected} />
      )}
    </>
  );
}

const OUTCOMES = [
  ["ok", "ok: it took effect between the two ends of its bar"],
  ["fail", "failed: it did not take effect"],
  ["info", "unknown: it may take effect at any time after its invocation"],
] as const;

function HistoryLegend(): ReactNode {
  return (
    <ul className="operation-details history-key">
      {OUTCOMES.map(([type, label]) => (
        <li key={type}>
          <svg width={28} height={14} aria-hidden="true">
            <path className={`history-bars ${type}`} d="M1 1h26v12h-26z" />
          </svg>
          {label}
        </li>
      ))}
      <li className="quiet">Select an operation to see its times and its lines in the file.</li>
    </ul>
  );
}
