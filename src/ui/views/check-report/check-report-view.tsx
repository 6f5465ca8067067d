import { useState, type ReactNode } from "react";
import {
  formatAnomalyPattern,
  type CheckReport,
  type ReportedLevel,
  type ReportedWitness,
} from "../../../checkers/report/index.ts";
import { VerdictMark, VerdictShape } from "../../shared/components/verdict-mark.tsx";
import {
  culpritOf,
  formatOperationLines,
  formatOperationTimes,
  NO_WITNESS,
  witnessTransactionName,
} from "./drawn-operations.ts";
import { HistoryFacts } from "./history-facts.tsx";
import { OperationDetails } from "./operation-details.tsx";
import { formatInteger } from "../../shared/format/time.ts";
import { useIsNarrow } from "../../shared/browser/use-media.ts";
import { Button, Select, TextButton } from "../../shared/components/controls.tsx";
import { levelsOf, weakerThan } from "../../../checkers/index.ts";
import { OperationChart } from "./operation-chart.tsx";
import { DataTable } from "../../shared/components/data-table.tsx";
import "./check-report.css";

/** Returns the consistency level to show first: the level that determined the report's overall verdict. */
export function firstLevel({ levels, verdict }: CheckReport): string {
  const all = Object.entries(levels);
  const deciding = all.filter(([, level]) => level.verdict === verdict);
  return (deciding.find(([, { follows }]) => follows === undefined) ?? deciding[0] ?? all[0])?.[0] ?? "";
}

interface CheckReportViewProps {
  readonly report: CheckReport;
  /** Selected consistency level. Initially the first violated one. */
  readonly level: string;
  readonly onLevel: (name: string) => void;
}

/**
 * Shows a check report: the verdict of each level, an explanation, and a chart of the operations that prove a
 * violation.
 */
export function CheckReportView({ report, level, onLevel }: CheckReportViewProps): ReactNode {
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

interface LevelProps extends Pick<CheckReportViewProps, "report" | "onLevel"> {
  readonly name: string;
  readonly level: ReportedLevel;
}

function Level({ report, name, level, onLevel }: LevelProps): ReactNode {
  const { witness = NO_WITNESS, verdict, why, follows, budget } = level;
  const { read, levels, operations = [] } = report;
  // Without a witness to focus on, the chart shows the whole history.
  const isWhole = witness === NO_WITNESS;
  const around = isWhole ? operations : (witness.around ?? levels[follows ?? ""]?.witness?.around);
  const [selected, onSelect] = useState(culpritOf(witness)?.index);
  const operation = [...witness.operations, ...(around ?? [])].find(({ index }) => index === selected);
  return (
    <>
      <section className="level-why" aria-labelledby="level-title">
        <h2 id="level-title" className="actions">
          <VerdictMark verdict={verdict} /> <span>{name}</span>
        </h2>
        <p className="read">{why}</p>
        {verdict === "valid" && <StrongerLevel {...{ report, name, onLevel }} />}
        {budget !== undefined && <p className="quiet">A longer time limit may yield a verdict.</p>}
        {witness.pattern !== undefined && (
          <p className="quiet">Known as {formatAnomalyPattern(witness.pattern)}</p>
        )}
      </section>
      {(!isWhole || operations.length > 0) && (
        <>
          <div className="level-witness">
            <OperationChart {...{ report, witness, around, selected, onSelect }} />
            {!isWhole && <OperationList {...{ witness, read, selected, onSelect }} />}
            {isWhole && operations.length < read.operations && (
              <p className="quiet">
                The first {formatInteger(operations.length)} of {formatInteger(read.operations)} operations
                are drawn; all were checked.
              </p>
            )}
          </div>
          {operation === undefined ? (
            isWhole && <HistoryLegend />
          ) : (
            <OperationDetails {...{ operation, witness, read, onSelect }} />
          )}
        </>
      )}
    </>
  );
}

const OUTCOMES = [
  ["ok", "ok: it took effect between the two ends of its bar"],
  ["fail", "failed: it did not take effect"],
  ["info", "unknown (:info): it may take effect at any time after its invocation"],
] as const;

function HistoryLegend(): ReactNode {
  return (
    <ul className="operation-details history-key second">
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

interface LevelListProps {
  readonly levels: CheckReport["levels"];
  readonly chosen: string;
  readonly onChoose: (name: string) => void;
}

const SIGNS = { valid: "✓", invalid: "✗", unknown: "?" } as const;

/** Lists all consistency levels with their verdicts, strongest first, and lets the user select one. */
function LevelList({ levels, chosen, onChoose }: LevelListProps): ReactNode {
  const isNarrow = useIsNarrow();
  const all = Object.entries(levels);
  if (isNarrow)
    return (
      <label className="level-choice field">
        Consistency level
        <Select value={chosen} onChange={onChoose}>
          {all.map(([name, { verdict }]) => (
            <option key={name} value={name}>{`${SIGNS[verdict]} ${name}: ${verdict}`}</option>
          ))}
        </Select>
      </label>
    );
  return (
    <nav className="level-list" aria-label="Consistency levels">
      <p className="label">Consistency levels</p>
      <ul>
        {all.map(([name, { verdict }]) => (
          <li key={name}>
            <Button
              aria-current={name === chosen ? "true" : undefined}
              aria-label={`${name}: ${verdict}`}
              onClick={() => onChoose(name)}
            >
              <VerdictShape verdict={verdict} />
              <span>{name}</span>
            </Button>
          </li>
        ))}
      </ul>
    </nav>
  );
}

/**
 * Given a consistency level that holds (`name`), shows the weakest level above it that the history violates, and why.
 */
function StrongerLevel({ report: { family, levels }, name, onLevel }: Omit<LevelProps, "level">): ReactNode {
  const stronger = violatedAbove(family, levels, name);
  if (stronger === undefined) return null;
  return (
    <p className="read stronger-level">
      The next stronger level, <TextButton onClick={() => onLevel(stronger)}>{stronger}</TextButton>, is
      violated: {levels[stronger]!.why}
    </p>
  );
}

/** Returns the weakest violated level that implies the given level. */
export function violatedAbove(
  family: CheckReport["family"],
  levels: CheckReport["levels"],
  name: string,
): string | undefined {
  const all = levelsOf(family);
  return all.findLast(
    (level) => levels[level.name]?.verdict === "invalid" && weakerThan(all, level.name).includes(name),
  )?.name;
}

interface OperationListProps {
  readonly witness: ReportedWitness;
  readonly read: CheckReport["read"];
  readonly selected: number | undefined;
  readonly onSelect: (index: number) => void;
}

/** Number of rows shown initially. These are the last rows, where the violation appears. */
const INITIAL_ROWS = 12;

/** Lists the witness operations in order. Clicking a row selects its operation. */
function OperationList({ witness, read, selected, onSelect }: OperationListProps): ReactNode {
  const { operations } = witness;
  const [isExpanded, setExpanded] = useState(false);
  const hidden = isExpanded ? 0 : Math.max(0, operations.length - INITIAL_ROWS);
  const isTimed = operations.some(({ invokeUs }) => invokeUs !== undefined);
  return (
    <div className="operation-list">
      {hidden > 0 && (
        <TextButton onClick={() => setExpanded(true)}>Show {hidden} earlier operations</TextButton>
      )}
      <DataTable
        aria-label="Operations of the witness"
        columns={["Operation", "By", "Lines", isTimed && ["Time", "list-time"]]}
      >
        {operations.slice(hidden).map((operation) => (
          <tr key={operation.index} className={operation.index === selected ? "selected" : ""}>
            <td>
              <Button aria-pressed={operation.index === selected} onClick={() => onSelect(operation.index)}>
                <span className="strong">{witnessTransactionName(witness, operation.index)}</span>{" "}
                {operation.text}
              </Button>
            </td>
            <td>{operation.caller}</td>
            <td>{formatOperationLines(operation).replace(/^lines? /, "")}</td>
            {isTimed && <td className="list-time">{formatOperationTimes(operation, read.startUs)}</td>}
          </tr>
        ))}
      </DataTable>
    </div>
  );
}
