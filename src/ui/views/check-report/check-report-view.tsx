import { useState, type ReactNode } from "react";
import {
  formatAnomalyPattern,
  type ReportedLevel,
  type CheckReport,
} from "../../../checkers/report/index.ts";
import { VerdictMark } from "../../shared/components/verdict-mark.tsx";
import { culpritOf } from "./drawn-operations.ts";
import { HistoryFacts } from "./history-facts.tsx";
import { LevelList } from "./level-list.tsx";
import { OperationDetails } from "./operation-details.tsx";
import { OperationList } from "./operation-list.tsx";
import { StrongerLevel } from "./stronger-level.tsx";
import { WholeHistory } from "./whole-history.tsx";
import { WitnessChart } from "./witness-chart.tsx";
import "./judgement.css";

/** Returns the consistency level that decided the verdict, which is shown first. */
export function firstLevel({ levels, verdict }: CheckReport): string {
  const all = Object.entries(levels);
  const deciding = all.filter(([, level]) => level.verdict === verdict);
  return (deciding.find(([, { follows }]) => follows === undefined) ?? deciding[0] ?? all[0])?.[0] ?? "";
}

interface Props {
  readonly judgement: CheckReport;
  /** Selected consistency level. Initially the first violated one. */
  readonly level: string;
  readonly onLevel: (name: string) => void;
}

/**
 * Shows a check report: the verdict of each level, an explanation, and a chart of the operations that prove a
 * violation.
 */
export function CheckReportView({ judgement, level, onLevel }: Props): ReactNode {
  const { levels } = judgement;
  const chosen = levels[level];
  return (
    <article className="judgement">
      <LevelList levels={levels} chosen={level} onChoose={onLevel} />
      {chosen !== undefined && (
        <Level key={level} judgement={judgement} name={level} level={chosen} onLevel={onLevel} />
      )}
      <HistoryFacts judgement={judgement} />
    </article>
  );
}

interface LevelProps extends Pick<Props, "judgement" | "onLevel"> {
  readonly name: string;
  readonly level: ReportedLevel;
}

function Level({ judgement, name, level, onLevel }: LevelProps): ReactNode {
  const { witness, verdict, why, follows, budget } = level;
  const { read, faults, levels } = judgement;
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
        {verdict === "valid" && <StrongerLevel {...{ judgement, name, onLevel }} />}
        {budget !== undefined && <p className="quiet">A longer time limit may yield a verdict.</p>}
        {witness?.pattern !== undefined && (
          <p className="quiet">Known as {formatAnomalyPattern(witness.pattern)}</p>
        )}
      </section>
      {witness === undefined ? (
        <WholeHistory judgement={judgement} />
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
