import { useState, type ReactNode } from "react";
import type { CheckReport } from "../../../checkers/report/index.ts";
import { formatInteger } from "../../shared/format/time.ts";
import { NO_WITNESS } from "./drawn-operations.ts";
import { HistoryChart } from "./history-chart.tsx";
import { OperationDetails } from "./operation-details.tsx";

/** Shows the recorded history when there is no witness to focus on. */
export function WholeHistory({ judgement }: { readonly judgement: CheckReport }): ReactNode {
  const { operations = [], faults, read } = judgement;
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
      {OUTCOMES.map(([type, words]) => (
        <li key={type}>
          <svg width={28} height={14} aria-hidden="true">
            <path className={`history-bars ${type}`} d="M1 1h26v12h-26z" />
          </svg>
          {words}
        </li>
      ))}
      <li className="quiet">Select an operation to see its times and its lines in the file.</li>
    </ul>
  );
}
